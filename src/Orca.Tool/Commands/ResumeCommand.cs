using System.CommandLine;
using Orca.Hosting;
using Orca.Hosting.Commands;

namespace Orca.Tool.Commands;

/// <summary><c>orca resume</c>: takes over a run that has lost its leader.</summary>
internal sealed class ResumeCommand : ToolCommand
{
    private readonly Argument<string> _run = new("run") { Description = "The run ID, as listed by 'orca runs'." };

    public ResumeCommand()
        : base(
            "resume",
            "Takes over a distributed run that has lost its leader, leads it to its end, and writes its report.",
            "orca resume 20260102-030405-a1b2 --redis redis.internal:6379")
    {
        Arguments.Add(_run);
        this.AddOptions([.. RunOptions.Connection, .. RunOptions.Output]);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        if (await CommandHost.ReachAsync(parsed, ct).ConfigureAwait(false) is { } unreachable)
        {
            return output.Problem(unreachable);
        }

        return CommandHost.BuildLeader(parsed, isSwarm: true, options => (options.Mode, options.RunId) = (LeaderMode.Resume, parsed.GetValue(_run))).TryGet(out var host, out var problems)
            ? (await CommandHost.RunAsync(host, parsed, output, ct).ConfigureAwait(false)).ExitCode
            : output.Problems(problems);
    }
}
