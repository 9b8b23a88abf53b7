using Orca.Measurement;
using Orca.Plans;

namespace Orca.Results.Facts;

/// <summary>The starts of a scenario's users that failed, and which thresholds cover them.</summary>
internal sealed class StartWork(RunOutcome run, int scenario)
{
    private const double MostNotStarted = 0.01;

    private readonly ScenarioMeasurement _measured = run.Totals.Measured[scenario];

    public StartMeasurement Users => _measured.Starting ?? new();

    /// <summary>Gets the work after the warm-up or, if no user started there, that of the warm-up.</summary>
    public ScenarioMeasurement Work => _measured.CountOf(StepMeasurement.StartUser) > 0 ? _measured : run.Totals.WarmUp[scenario];

    public StepMeasurement? Step => Work.Steps.GetValueOrDefault(StepMeasurement.StartUser);

    /// <summary>Gets the steps of a start.</summary>
    public IEnumerable<StepMeasurement> Steps => Work.Steps.Where(step => IsOfStart(Work, step.Key)).Select(step => step.Value);

    // A start that fails without an exception isn't among the errors of its step.
    public Dictionary<string, ErrorCount> Errors => Step is { Failed: > 0 } start ? start.Errors : Users.Errors;

    public long Failed => Step is { Failed: > 0 } start ? start.Failed : Errors.Values.Sum(error => error.Count);

    public bool HaveFailed => Users.Tried > Users.Started || CountFailed(_measured, StepMeasurement.StartUser) > 0;

    public bool TooFewStarted => Users.Tried - Users.Started > MostNotStarted * Users.Tried;

    /// <summary>Gets whether thresholds allow the failures. They aren't meant for the rows that a lost drone took with it.</summary>
    public bool AreAllowed =>
        CountAllowed(run, run.Plan.Scenarios[scenario].Name, Work) >= Failed && 2 * run.Judged.Delays.CountWithoutRows(Errors) <= Failed;

    /// <summary>Returns whether the missing time of virtual users is time in which they couldn't start.</summary>
    public bool Explain(TimeSpan missing) => _measured.Steps.GetValueOrDefault(StepMeasurement.StartUser) is { Failed: > 0 } start
        && missing <= start.Failed * (StepMeasurement.RetryStartAfter + TimeSpan.FromMilliseconds(start.Service.Mean / 1e6));

    /// <summary>Counts the failures within thresholds on the start's own steps and endpoints.</summary>
    private static long CountAllowed(RunOutcome run, string scenario, ScenarioMeasurement work) => (
        from limit in run.Limits.Where(one => one.Result.Passed && one.Planned.IsAbout(scenario)).Select(one => one.Planned)
        where limit is { Step: not null, IsOfStage: false } && IsOfStart(work, limit.Step)
        where limit.CountsFailures || limit.Statistic.Kind == StatisticKind.HttpErrors
        let totals = limit.Location is null ? run.Totals : run.In(limit.Location).Totals
        let own = (run.Totals.Measured.Contains(work) ? totals.Measured : totals.WarmUp)[run.IndexOf(scenario)]
        let count = limit.CountsFailures ? CountFailed(own, limit.Step!) : own.RequestsWithin(limit.Step).Sum(http => http.Failed)
        group (limit.Location, Count: count) by limit.Step).Sum(CountOnce);

    // A limit on all locations contains those on single ones.
    private static long CountOnce(IEnumerable<(string? Location, long Count)> limits) => limits
        .GroupBy(limit => limit.Location, limit => limit.Count).GroupBy(counts => counts.Key is null, counts => counts.Max())
        .Max(counts => counts.Sum());

    // Requests aren't counted by step and endpoint together, so an endpoint goes by how rare it is.
    public static bool IsOfStart(ScenarioMeasurement work, string name) => work.Steps.ContainsKey(name)
        ? work.PathOf(name).Contains(StepMeasurement.StartUser)
        : work.CountOf(name) <= work.RequestsWithin(StepMeasurement.StartUser).Sum(http => http.Requests);

    private static long CountFailed(ScenarioMeasurement work, string name) =>
        work.Steps.GetValueOrDefault(name)?.Failed ?? work.RequestsOf(name).Sum(http => http.Failed);
}
