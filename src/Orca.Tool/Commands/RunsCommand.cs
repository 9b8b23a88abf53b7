using System.CommandLine;
using System.Globalization;
using Orca.Hosting.Commands;
using Orca.Outputs.Views;
using Orca.Results.Text;
using Orca.Swarm;
using Orca.Tool.Output;
using Orca.Tool.Servers;
using RunDocument = Orca.Tool.Output.RunDocument;

namespace Orca.Tool.Commands;

/// <summary><c>orca runs</c>: lists a swarm's recent runs.</summary>
internal sealed class RunsCommand : SwarmCommand, IServerCommand
{
    public RunsCommand()
        : base(
            "runs",
            "Lists a swarm's recent runs, most recently changed first.",
            "orca runs --redis redis.internal:6379",
            "orca runs --server https://load.example/ --json")
    {
    }

    public async Task<int> AskServerAsync(ParseResult parsed, CommandOutput output, CancellationToken ct)
    {
        var call = ServerCall.SendAsync(parsed, "api/runs?all=true", body: null, ServerJsonContext.Default.ServerRunDocumentArray, ct);
        if (!(await call.ConfigureAwait(false)).TryGet(out var runs, out var problems))
        {
            return output.Problems(problems);
        }

        return output.Result(
            runs,
            ToolJsonContext.Default.IReadOnlyListServerRunDocument,
            runs.Length == 0 ? "No runs found." : CommandOutput.Format(Table.Of("Runs", runs,
            [
                new("run", run => run.Run),
                new("state", run => run.State),
                new("started", run => run.Time.ToString("u", CultureInfo.InvariantCulture)),
                new("by", run => run.StartedBy is { } user ? new Cell(user) : null),
                new("team", run => run.Team is { } team ? new Cell(team) : null),
                new("plan", run => run.Name),
            ])));
    }

    protected override async Task<int> InspectAsync(SwarmOverview swarm, ParseResult parsed, CommandOutput output, CancellationToken ct)
    {
        if (!(await swarm.GetRunsAsync(ct).ConfigureAwait(false)).TryGet(out var runs, out var problems))
        {
            return output.Problems(problems);
        }

        return output.Result(
            [.. runs.Select(run =>
                new RunDocument(run.Run, run.Name, GetPhase(run), run.Verdict, run.Leader, run.Announced, run.Changed))],
            ToolJsonContext.Default.IReadOnlyListRunDocument,
            runs.Length == 0 ? "No recent runs found." : CommandOutput.Format(Table.Of("Runs", runs,
            [
                new("run", run => run.Run),
                new("phase", run => GetPhase(run)),
                new("verdict", run => run.Verdict ?? ""),
                new("took", run => run.Verdict is null ? "" : Figures.Clock(run.Changed - run.Announced)),
                new("changed", run => run.Changed.ToString("u", CultureInfo.InvariantCulture)),
                new("leader", run => run.Leader),
                new("plan", run => run.Name),
            ])));
    }

    private static string GetPhase(RunEntry run) => run.Phase.ToString().ToLowerInvariant();
}
