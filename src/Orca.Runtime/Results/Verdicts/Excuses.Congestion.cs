using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;
using Orca.Results.Thresholds;

namespace Orca.Results.Verdicts;

/// <summary>What congested drones can explain: the rows of <see cref="Excuse.Swamped"/>.</summary>
internal sealed partial class Excuses
{
    /// <summary>Returns whether a violation is about the starts of users, or about work with them, and they met congestion.</summary>
    public bool IsOfCongestedStarts(Violation one)
    {
        var (delays, work) = (WorkOf(one).Delays, WarmUpOf(one) ?? SetOf(one));
        return Congestion.FindLongestInStart(work) > 0 && one switch
        {
            { Rule: Rule.StartsFailed } => true,
            { Planned: { Step: { } name, Statistic.Of: null } } => StartWork.IsOfStart(work, name),
            { Planned.Statistic: { OfRequests: not null } or { Kind: StatisticKind.HttpErrors } } =>
                delays.Congestion.WasWorstInStarts(work),
            _ => false,
        };
    }

    private bool IsCongested(Violation one) => WorkOf(one).Delays.Congestion.Prevails(SetOf(one));

    private bool IsLowForCongestion(Violation one) => CanBeLowForDelays(one) && IsCongested(one) && ScenariosOf(one).Any(scenario =>
        WorkOf(one).RatesOf(scenario).FellBehind == FellBehind.Yes
        || (!run.Planned[scenario].IsOpenOnly && Holds(one, one.Result!.Value!.Value / (1 - Congestion.BoundLostShare(SetOf(one))))));

    private bool IsUnknownForCongestion(Violation one) =>
        one.Result is { Unknown: true } && IsCongested(one) && FindLongestDelay(one) >= run.Plan.Grace && HoldsWithoutOwnDelay(one);

    private bool WereSwamped(Violation one) => WorkOf(one).Delays.WereSwamped(SetOf(one));

    private bool AreOwnTimeouts(Violation one) => HasFailures(one, HttpMeasurement.IsTimeout) && CountOwnTimeouts(one) > 0
        && !OtherFailuresBreak(one) && HoldsInStageWithoutOwnFailures(one);

    private bool IsLowForOwnTimeouts(Violation one) => IsLowAmount(one)
        && WorkOf(one).Delays.Congestion.CountTimeouts(SetOf(one)) is > 0 and var timeouts
        && HoldsWith(one, timeouts + WorkOf(one).Undelivered(one.Scenario));

    /// <summary>Counts how many of a violation's timeouts congestion can have caused.</summary>
    private double CountOwnTimeouts(Violation one)
    {
        var (work, set) = (WorkOf(one), SetOf(one));
        var occurrences = one.Planned?.Step is { } name ? set.OtherClients.GetValueOrDefault(name)?.Http.Requests ?? set.CountOf(name) : 0;
        var measured = work.Delays.Congestion.CountTimeouts(set, ofIteration: Math.Max(1, (double)occurrences / Math.Max(1, set.Started)));
        var inWarmUp = work.Delays.CongestionOfWarmUp.CountTimeouts(work.FindWarmUp(one.Scenario));

        // An iteration that began in the warm-up has its requests there, but its failure counts if it ends later.
        var coversWarmUp = one.Rule == Rule.StartsFailed || WarmUpOf(one) is not null;
        var counted = measured + (coversWarmUp ? inWarmUp : Math.Min(inWarmUp, WorkRates.CountTimeouts(set.ErrorsWithoutTime)));
        return IsOfCongestedStarts(one) ? Math.Max(counted, Congestion.CountHeldUpStarts(WarmUpOf(one) ?? set)) : counted;
    }

    // Drones don't say why the iterations of a stage failed, so all their own failures can be in it.
    private bool HoldsInStageWithoutOwnFailures(Violation one)
    {
        if (one.Planned is null || WorkOf(one).FindStage(one.Planned) is not { Measured: var stage })
        {
            return true;
        }

        var failed = one.Planned.Statistic.Kind == StatisticKind.HttpErrors ? stage.FailedRequests : stage.Failed;
        return Holds(one, one.Result!.Value!.Value * Math.Max(0, failed - CountFailures(one).Own) / Math.Max(1, failed));
    }

    /// <summary>Whether requests that timed out, never ended, or came late explain a violation.</summary>
    private bool CanBeUnanswered(Violation one) => one switch
    {
        { Rule: Rule.StuckUsers } or { Planned.Statistic.Kind: StatisticKind.Stuck } => true,
        { Rule: Rule.ArrivalsDropped } when run.IndexOf(one.Scenario) is var scenario =>
            !run.Judged.ThinksTooLong(scenario, run.Judged.ArrivalsDue(one.Scenario), run.Planned[scenario].MaxUsers),
        { Result.Value: null } when SetOf(one) is { Finished: 0, Interrupted: > 0 } => true,
        { Result.Value: null, Planned.Statistic: { Ok: true } or { OfRequests: RequestFigure.FirstByte } } =>
            ErrorsOf(one, StatisticKind.HttpErrors).Concat(ErrorsOf(one, StatisticKind.Errors))
                .Any(error => HttpMeasurement.IsUnanswered(error.Key)),
        { Result.Unknown: true } => HoldsWithoutOwnDelay(one),
        _ => CanBeLowForDelays(one) || IsUndoneWork(one)
            || (HasFailures(one, HttpMeasurement.IsUnanswered) && !OtherFailuresBreak(one)),
    };

    private bool CanBeLowForDelays(Violation one) => IsLowAmount(one) && !IsFinalCount(one);

    /// <summary>Whether all work got its answers, and a count would be too low also with the work that faster drones could add.</summary>
    private bool IsFinalCount(Violation one) => IsLowCount(one) && IsOncePerIteration(one) && !HasUnanswered(SetOf(one))
        && (one.Result!.Value == 0 || !HoldsWith(one, SourcesOf(one).Sum(run.Judged.CountUndone)));

    // An iteration can repeat something for a time, such as receiving messages. A limit above the number of iterations suggests that.
    private bool IsOncePerIteration(Violation one) => one.Result!.Limit <= CountIterations(one)
        || one.Planned is { Step: null, Statistic: { Kind: StatisticKind.Count, Of: null, OfRequests: null } };

    /// <summary>Whether a rate or count would hold with some more iterations. Each adds the average, or at least one.</summary>
    private bool HoldsWith(Violation one, double iterations)
    {
        var (work, value) = (WorkOf(one), one.Result!.Value!.Value);
        var span = work.FindStage(one.Planned!) is { Period: var stage } ? stage.To - stage.From : work.GetSpan(one.Scenario);
        var least = StatisticText.IsRate(one.Planned!.Statistic) ? 1 / span.TotalSeconds : 1;
        var average = value / Math.Max(1, CountIterations(one) - WorkRates.CountTimeouts(SetOf(one).Errors));
        return Holds(one, Math.Round(value + (iterations * Math.Max(least, average)), 9));
    }

    private long CountIterations(Violation one) => WorkOf(one).FindStage(one.Planned!)?.Measured.Response.Count
        ?? SourcesOf(one).Sum(scenario => WorkOf(one).Measured[scenario].Finished);

    /// <summary>Returns the scenarios that add to a threshold's value, or may not have come that far.</summary>
    private IEnumerable<int> SourcesOf(Violation one) =>
        from scenario in ScenariosOf(one)
        let own = AsJudged(one) with { Scenario = run.Plan.Scenarios[scenario].Name }
        where WorkOf(one).Measured[scenario].Finished == 0 || ThresholdEvaluator.Read(own, WorkOf(one)).Value is not null
        select scenario;

    // A test can catch the timeout of a step or a request.
    private static bool HasUnanswered(ScenarioMeasurement work) => work.AllErrors
        .Concat(work.Steps.Values.SelectMany(step => step.Errors))
        .Concat(work.Requests.Concat(work.OtherClients.Values.Select(endpoint => endpoint.Http)).SelectMany(http => http.Errors))
        .Any(error => HttpMeasurement.IsUnanswered(error.Key));
}
