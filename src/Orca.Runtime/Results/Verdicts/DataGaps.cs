using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;
using Orca.Results.Thresholds;

namespace Orca.Results.Verdicts;

/// <summary>Finds out whether the measurements can't decide a limit. That also applies to a threshold that held.</summary>
internal sealed class DataGaps(RunOutcome run, Violation one)
{
    private readonly JudgedWork _work = one.FindWork(run);

    /// <summary>Gets by how many milliseconds the drones' clocks can falsify a threshold on the delay of messages, or 0.</summary>
    public double ClockError => one.Result?.Value is not null && StatisticText.IsTime(one.Planned!.Statistic)
        ? (QueueThresholds.QueueOf(one.Planned, run.Judged)?.Witnesses.ClockError ?? new(Channel?.ClockError ?? 0)).TotalMilliseconds
        : 0;

    /// <summary>Gets the value of a threshold on requests with the waits that their times leave out.</summary>
    public double WithWaits => one.Result!.Value!.Value + _work.Delays.ReadWaits(Set, one.Planned!.Statistic);

    private ScenarioMeasurement Set => _work.FindScenario(one.Scenario)!;

    private DeliveryMeasurement? Channel => one is { Planned.Statistic: { Of: not null, Name: { } name }, Result.Value: not null }
        ? Set.Deliveries.GetValueOrDefault(name)
        : null;

    public DataGap? Find() => one switch
    {
        { Rule: Rule.MessagesUnknown } => DataGap.MissingMessages,
        { Rule: Rule.NothingMeasured } when run.Totals.WarmUp.All(work => work.Finished == 0) && !IsBusy() => DataGap.NoIterations,
        { Rule: not Rule.ThresholdHeld } when AreLostRows() => DataGap.LostRows,
        { Planned: { } planned, Result: { } result } => FindIn(planned, result),
        _ => null,
    };

    private DataGap? FindIn(Threshold planned, ThresholdResult result) => result switch
    {
        { Passed: false } when planned.IsOfStage && _work.FindStage(planned) is null => DataGap.StageInWarmUp,
        _ when TargetThresholds.HasGap(planned, result, _work) => DataGap.MissingSamples,
        _ when DependsOnMissingMessages(planned, result) => DataGap.MissingMessages,
        _ when ClockError > 0 && Math.Abs(result.Value!.Value - result.Limit) <= ClockError => DataGap.Clocks,
        _ when CountThresholds.IsInDoubt(planned, result, run.Judged) => DataGap.Uncounted,
        { Passed: true } when planned.Statistic.Kind == StatisticKind.StreamErrors && Channel?.Unfollowed > 0 => DataGap.TooManySenders,
        { Passed: true } when MetricFlaws.FindDoubt(planned, result, run.Judged) is not null => DataGap.MetricValues,
        { Passed: true } when HoldsOnlyWithoutWaits(planned) => DataGap.StarvedUsers,
        { Unknown: true, Value: { } value } when one.Holds(value) && !ThresholdJudge.StaysUnknownWithoutThinking(one.AsJudged, _work) =>
            DataGap.CutThinking,
        _ => null,
    };

    private bool IsBusy() => !_work.Delays.KeptUp(Set) || LimitFacts.LacksLoad(run);

    // During the run, some messages are always on their way.
    private bool DependsOnMissingMessages(Threshold planned, ThresholdResult result) =>
        QueueThresholds.QueueOf(planned, run.Judged) is { } queue && !result.EndedRun && !(run.Ending.IsProvisional && result.Passed)
        && QueueThresholds.IsInDoubt(planned, result, queue, run.Judged);

    // Starved users send less, so the target looks faster than it is under their whole load.
    private bool HoldsOnlyWithoutWaits(Threshold planned) => planned is { Operator: "<" or "<=", Statistic.Of: null }
        && StatisticText.IsTime(planned.Statistic)
        && (planned.Statistic.OfRequests is not null || ThresholdEvaluator.SubjectOf(one.AsJudged, Set).Kind == Counted.Endpoint)
        && run.Judged.HasStarvedUsers && !one.Holds(WithWaits);

    // The drones that take over from a lost one don't get its unique rows.
    private bool AreLostRows() => run.Judged.Delays.LostDrone && new CountedFailures(run, one) is var failures
        && failures.Count(kind => kind == DroneDelays.NoRowLeft) is > 0 and var withoutRows && withoutRows >= failures.FindExcess();
}

/// <summary>Why the measurements can't decide a limit.</summary>
internal enum DataGap
{
    StageInWarmUp,
    MissingSamples,
    MissingMessages,
    Clocks,
    TooManySenders,
    Uncounted,
    MetricValues,
    StarvedUsers,
    LostRows,
    CutThinking,
    NoIterations,
}
