using Orca.Analysis.Trends;
using Orca.Hosting;
using Orca.Hosting.History;
using Orca.Hosting.Leaders;
using Orca.Plans;
using Orca.Swarm;

namespace Orca.Dashboard.Access;

/// <summary>The only way from an endpoint to stored runs and drones. It leaves out what the host's filters hide from the sender.</summary>
internal sealed class VisibleRuns(
    RunGate gate, RunBoard board, SwarmWatch swarm, ReportHistory history, RunCatalog catalog, RunRemover remover, TimeProvider clock)
{
    public bool HidesAny => gate.HidesRuns;

    public bool Shows(Visit visit, OrcaRun run) => !HidesAny || gate.Shows(visit.Context.User, run.Summary);

    /// <summary>Lists the drones. One that works on a hidden run has <see cref="RunDemand.HiddenName"/> in place of its ID.</summary>
    public List<ListedDrone> ListDrones(Visit visit)
    {
        var shown = board.Going.Where(run => Shows(visit, run)).Select(run => run.Id).ToHashSet();
        return [.. swarm.Drones.Select(drone => IsHidden(drone.Run) ? drone with { Run = RunDemand.HiddenName } : drone)];

        bool IsHidden(string? run) => HidesAny && run is not null && !shown.Contains(run);
    }

    /// <inheritdoc cref="ReportHistory.ListAsync"/>
    public async Task<List<PastRun>> ListReportsAsync(Visit visit) =>
        [.. (await history.ListAsync(visit.Aborted)).Where(run => Shows(visit, run))];

    /// <inheritdoc cref="ReportHistory.ListRowsAsync"/>
    public async Task<List<HistoryEntry>> ListRowsAsync(Visit visit) =>
        [.. (await history.ListRowsAsync(visit.Aborted)).Where(row => Shows(visit, row))];

    public async Task<PastRun?> FindReportAsync(Visit visit, string folder) =>
        await history.FindAsync(folder, visit.Aborted) is { } run && Shows(visit, run) ? run : null;

    /// <inheritdoc cref="ReportHistory.FindRunAsync"/>
    public async Task<PastRun?> FindReportOfRunAsync(Visit visit, string reference) =>
        await history.FindRunAsync(reference, visit.Aborted) is { } run && Shows(visit, run) ? run : null;

    /// <summary>
    /// Lists the finished runs of the folder and the store. If it doesn't wait, those of the store are the last known ones.
    /// </summary>
    public Task<FinishedRuns> ListFinishedAsync(Visit visit, bool waitsForStore)
    {
        return waitsForStore ? catalog.ListAsync(IsShown, visit.Aborted) : catalog.ListKnownAsync(IsShown, visit.Aborted);

        bool IsShown(RunSummary run) => !HidesAny || gate.Shows(visit.Context.User, OrcaRunSummary.Of(run));
    }

    /// <summary>Returns the visit with whether it may delete a run.</summary>
    public async Task<Visit> OfferDeleteAsync(Visit visit, OrcaRunSummary run, RunPlan? plan) => visit with
    {
        MayDelete = visit.MayOperate && remover.IsOn && !run.IsOfExperiment
            && await gate.OffersAsync(OrcaAction.Delete, visit.Context.User, run, plan, visit.Aborted),
    };

    /// <summary>The same for a report. The command has only the run's identity, which must lead to this report.</summary>
    public async Task<Visit> OfferDeleteAsync(Visit visit, PastRun run) =>
        remover.IsOn && run is { Summary: { } summary, IsFoundByIdentity: true } && !run.IsRunning(clock.GetUtcNow())
            ? await OfferDeleteAsync(visit, OrcaRunSummary.Of(summary), RunFinder.ReadPlan(run.Head!))
            : visit;

    // A damaged report, and an experiment without runs, have no team.
    private bool Shows(Visit visit, HistoryEntry row) => !HidesAny || row switch
    {
        PastRun { Summary: { } summary } => gate.Shows(visit.Context.User, OrcaRunSummary.Of(summary)),
        PastExperiment { Runs.Count: > 0 } experiment => experiment.Runs.All(run => Shows(visit, run)),
        _ => gate.Shows(visit.Context.User, new(row.Folder, row.Name ?? "", OrcaRunState.Ended)),
    };
}
