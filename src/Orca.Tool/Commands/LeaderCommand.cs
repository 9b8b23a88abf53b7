using System.CommandLine;
using Orca.Hosting;
using Orca.Hosting.Commands;

namespace Orca.Tool.Commands;

/// <summary><c>orca leader</c>: starts a leader that reads its configuration from the environment, as a service does, or that stands by for another leader.</summary>
internal sealed class LeaderCommand : ToolCommand
{
    private static readonly CommandOption RunId = new("--run-id", "id", "The ID of the new run, or of the run to stand by for.", (options, text) => options.RunId = text);
    private static readonly CommandOption StandBy = new("--stand-by", null, "Wait, and take over the run of --run-id only if its leader is lost.", (options, _) => options.Mode = LeaderMode.StandBy);
    private static readonly CommandOption Package = new("--package", "id", "The ID of the test package, in place of Orca__Package.", (options, text) => options.Package = text);
    private static readonly CommandOption Plan = new("--plan", "file", "The plan file, in place of Orca__Plan.", (options, text) => options.Plan = text);

    public LeaderCommand()
        : base(
            "leader",
            "Starts a leader, the process that coordinates a distributed run. It reads its configuration from the environment (Orca__Package, Orca__Redis__Endpoints__0, …), as a service does. It ends with its run.",
            "orca leader --redis redis.internal:6379 --package Acme.Shop.LoadTests --quorum 10",
            "orca leader --redis redis.internal:6379 --run-id nightly-42 --stand-by")
    {
        this.AddOptions([.. RunOptions.Connection, Package, Plan, RunId, StandBy, .. RunOptions.Plan, .. RunOptions.Packages, .. RunOptions.Output]);
    }

    protected override async Task<int> InvokeAsync(ParseResult parsed, CancellationToken ct)
    {
        var output = new CommandOutput(parsed.Has(RunOptions.Json));
        if (parsed.Has(StandBy) && !parsed.Has(RunId))
        {
            return output.Problem(new("'--stand-by' needs the run to stand by for. Add --run-id."));
        }

        OptionUses.Warn(parsed, "a standby starts no run", parsed.Has(StandBy) ? [Package, Plan] : []);

        // A service, which reads the address from its environment, may start before its server, and waits for it.
        if (parsed.Has(RunOptions.Redis) && await CommandHost.ReachAsync(parsed, ct).ConfigureAwait(false) is { } unreachable)
        {
            return output.Problem(unreachable);
        }

        return CommandHost.BuildLeader(parsed, isSwarm: true).TryGet(out var host, out var problems)
            ? (await CommandHost.RunAsync(host, parsed, output, ct).ConfigureAwait(false)).ExitCode
            : output.Problems(problems);
    }
}
