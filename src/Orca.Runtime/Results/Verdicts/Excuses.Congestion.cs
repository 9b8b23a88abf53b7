using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;
using Orca.Results.Thresholds;

namespace Orca.Results.Verdicts;

/// <summary>What congested drones can explain: the rows of <see cref="Excuse.Swamped"/>.</summary>
internal sealed partial class Excuses
{
    private bool IsCongested(Violation one) => WorkOf(one).Delays.Congestion.Prevails(SetOf(one));

    private bool IsLowForCongestion(Violation one) => CanBeLowForDelays(one) && IsCongested(one) && ScenariosOf(one).Any(scenario =>
        WorkOf(one).RatesOf(scenario).FellBehind == FellBehind.Yes
        || (!run.Planned[scenario].IsOpenOnly && Holds(one, one.Result!.Value!.Value / (1 - Congestion.BoundLostShare(SetOf(one))))));

    private bool IsUnknownForCongestion(Violation one) =>
        one.Result is { Unknown: true } && IsCongested(one) && FindLongestDelay(one) >= run.Plan.Grace && HoldsWithoutOwnDelay(one);

    private bool WereSwamped(Violation one) => WorkOf(one).Delays.WereSwamped(SetOf(one));

    // An iteration that began in the warm-up has its requests there, but its failure counts if it ends later.
    private double ShareOfOwnTimeouts(Violation one)
    {
        var congestion = WorkOf(one).Delays.Congestion;
        return congestion.FindShareOfTimeouts(SetOf(one))
            ?? ScenariosOf(one).Max(scenario => congestion.FindShareOfTimeouts(run.Totals.WarmUp[scenario]))
            ?? 0;
    }

    // Drones don't say why the iterations of a stage failed, so there most failures must be their own.
    private bool AreOwnTimeouts(Violation one) => HasFailures(one, HttpMeasurement.IsTimeout) && ShareOfOwnTimeouts(one) > 0
        && !OtherFailuresBreak(one) && (one.Planned?.Stage is null || (CountFailures(one) is var (own, others) && own > others));

    /// <summary>Whether requests that timed out, never ended, or came late explain a violation.</summary>
    private bool CanBeUnanswered(Violation one) => one switch
    {
        { Rule: Rule.StuckUsers } or { Planned.Statistic.Kind: StatisticKind.Stuck } => true,
        { Rule: Rule.ArrivalsDropped } when run.IndexOf(one.Scenario) is var scenario =>
            !run.Judged.ThinksTooLong(scenario, run.Judged.ArrivalsDue(one.Scenario), run.Planned[scenario].MaxUsers),
        { Result.Value: null } when SetOf(one) is { Finished: 0, Interrupted: > 0 } => true,
        { Result.Value: null, Planned.Statistic: { Ok: true } or { OfRequests: RequestFigure.FirstByte } } =>
            ErrorsOf(one, StatisticKind.HttpErrors).Concat(ErrorsOf(one, StatisticKind.Errors)).Any(error => IsUnanswered(error.Key)),
        { Result.Unknown: true } => HoldsWithoutOwnDelay(one),
        _ => CanBeLowForDelays(one) || IsUndoneWork(one) || (HasFailures(one, IsUnanswered) && !OtherFailuresBreak(one)),
    };

    private bool CanBeLowForDelays(Violation one) => IsLowAmount(one) && !IsFinalCount(one);

    /// <summary>Whether a threshold counts work that the plan fixes, and all of that got its answers. Faster drones add nothing.</summary>
    private bool IsFinalCount(Violation one) => !StatisticText.IsRate(one.Planned!.Statistic) && IsOncePerIteration(one)
        && ScenariosOf(one).All(run.Judged.FinishedFixedWork) && !HasUnanswered(SetOf(one));

    // An iteration can repeat something for a time, such as receiving messages. A limit above the number of iterations suggests that.
    private bool IsOncePerIteration(Violation one) => one.Result!.Limit <= SetOf(one).Finished
        || one.Planned is { Step: null, Statistic: { Kind: StatisticKind.Count, Of: null, OfRequests: null } };

    // A test can catch the timeout of a step or a request.
    private static bool HasUnanswered(ScenarioMeasurement work) => work.AllErrors
        .Concat(work.Steps.Values.SelectMany(step => step.Errors))
        .Concat(work.Requests.Concat(work.OtherClients.Values.Select(endpoint => endpoint.Http)).SelectMany(http => http.Errors))
        .Any(error => IsUnanswered(error.Key));
}
