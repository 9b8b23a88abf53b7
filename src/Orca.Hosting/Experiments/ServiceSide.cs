using Orca.Analysis.Comparing;
using Orca.Plans;
using Orca.Results;
using Orca.Runs.Leading;

namespace Orca.Hosting.Experiments;

/// <summary>A build that Orca starts for each run, so that the sides never run at the same time.</summary>
internal sealed class ServiceSide(ServiceTarget target, PreparedRun prepared, Func<PreparedRun, string, Task<LoadTestResult>> run) : Side
{
    private const string ColdStarts =
        "Each run began with a cold service. To leave that time out, add a warm-up that is shorter than the run, such as --set warmUp=5s.";

    /// <summary>Gets what follows the changed methods of the new build. Null for the baseline.</summary>
    public ChangeCoverage? Coverage { get; init; }

    public override string StartedFile => target.Build.Program.Assembly;

    public override bool Restarts => true;

    public override Task<LoadTestResult> RunAsync(Turn turn, string folder)
    {
        // A database that nothing resets still has the unique rows of earlier runs.
        var rows = target.Settings.Prepare is null ? turn.Rows : FeedPositions.Start;
        var spec = prepared.Spec with { Plan = prepared.Plan with { Seed = prepared.Plan.Seed ^ (turn.Round - 1) }, Rows = rows };
        return target.RunAsync(prepared with { Spec = spec }, async (ready, service, ct) =>
        {
            var result = await run(ready, folder).ConfigureAwait(false);
            if (Coverage is not null && service.FindExit() is null)
            {
                await Coverage.ReadAsync(service.ProcessId, ct).ConfigureAwait(false);
            }

            return result;
        });
    }

    public override RunComparison Annotate(RunComparison result)
    {
        if (Coverage is not null)
        {
            result = result with { UntestedMethods = prepared.HasHook ? Coverage.Untested : null };
            var text = result.ExitCode == ExitCode.Passed ? Coverage.Describe() : null;
            return result.UntestedMethods is [_, ..] ? result.Warn(text) : Note(result, text);
        }

        var commit = target.Build.Commit;
        result = result.Warn(target.Build.Warning) with { BaselineCommit = commit?.Id };
        result = Note(result, !prepared.HasHook && prepared.Plan.WarmUp == TimeSpan.Zero ? ColdStarts : null);
        return Note(result, commit is null ? null : $"The baseline is commit {commit}.");
    }

    private static RunComparison Note(RunComparison result, string? note) =>
        note is null ? result : result with { Notes = result.Notes.Add(note) };
}
