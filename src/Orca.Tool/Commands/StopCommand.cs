using System.CommandLine;
using System.Text.Json.Nodes;
using Orca.Hosting.Commands;
using Orca.Swarm;
using Orca.Tool.Servers;

namespace Orca.Tool.Commands;

/// <summary><c>orca stop</c>: asks a run's leader to end it.</summary>
internal sealed class StopCommand : RunRequestCommand, IServerCommand
{
    public StopCommand()
        : base(
            "stop",
            "Stops a distributed run, which then writes its report.",
            "orca stop 20260102-030405-a1b2 --redis redis.internal:6379 --reason \"the target is down\"",
            "orca stop 20260102-030405-a1b2 --server https://load.example/")
    {
    }

    public async Task<int> AskServerAsync(ParseResult parsed, CommandOutput output, CancellationToken ct)
    {
        var run = parsed.GetValue(Run)!;
        JsonObject stop = new() { ["reason"] = parsed.Get(Reason) ?? "stopped with 'orca stop'" };
        var call = ServerCall.SendAsync(parsed, GetPath(parsed, "stop"), stop, ServerJsonContext.Default.CommandedRun, ct);
        return (await call.ConfigureAwait(false)).TryGet(out _, out var problems) ? Confirm(run, output) : output.Problems(problems);
    }

    protected override async Task<int> InspectAsync(SwarmOverview swarm, ParseResult parsed, CommandOutput output, CancellationToken ct)
    {
        var run = parsed.GetValue(Run)!;
        return await swarm.StopAsync(run, GetSender(parsed), ct).ConfigureAwait(false) is { } problem
            ? output.Problem(problem)
            : Confirm(run, output);
    }

    private static int Confirm(string run, CommandOutput output)
    {
        if (!output.Json)
        {
            output.Text($"Asked run '{run}' to stop. Its leader writes the report once the running iterations have ended.");
        }

        return ExitCode.Passed;
    }
}
