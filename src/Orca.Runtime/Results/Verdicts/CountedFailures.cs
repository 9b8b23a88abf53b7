using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Thresholds;

namespace Orca.Results.Verdicts;

/// <summary>The failures that a violation is about. Most violations have none.</summary>
internal sealed class CountedFailures(RunOutcome run, Violation one)
{
    private readonly ScenarioMeasurement _set = one.FindSet(run);

    public long All => Count(_ => true);

    private FailedWork Failed => run.Failed[run.IndexOf(one.Scenario)];

    private List<KeyValuePair<string, ErrorCount>> Errors => field ??= [.. FindErrors()];

    public long Count(Func<string, bool> isOfKind) => Count(Errors, isOfKind);

    public FailureCounts Sort()
    {
        // After an error response, a test can fail with any exception.
        var requests = FindRequestErrors().ToList();
        var timeouts = Count(HttpMeasurement.IsTimeout);
        var responses = Math.Min(All - timeouts, Math.Max(Count(IsResponse), Count(requests, IsResponse)));
        var refusals = Math.Min(responses, Math.Max(Count(IsRefusal), Count(requests, IsRefusal)));
        return new()
        {
            Excess = FindExcess(),
            Timeouts = timeouts,
            Refusals = refusals,
            Responses = responses - refusals,
            Others = All - timeouts - responses,
        };
    }

    /// <summary>Finds the fewest failures without which the limit would hold.</summary>
    public long FindExcess()
    {
        var (tooFew, enough) = (0L, All);
        while (enough - tooFew > 1)
        {
            var middle = tooFew + ((enough - tooFew) / 2);
            (tooFew, enough) = IsBrokenWithout(middle) ? (middle, enough) : (tooFew, middle);
        }

        return enough;
    }

    private static long Count(IEnumerable<KeyValuePair<string, ErrorCount>> errors, Func<string, bool> isOfKind) =>
        errors.Where(error => error.Key != HttpMeasurement.Interrupted && isOfKind(error.Key)).Sum(error => error.Value.Count);

    private static string StatusOf(string kind) =>
        kind.StartsWith(HttpMeasurement.StatusPrefix, StringComparison.Ordinal) ? kind[HttpMeasurement.StatusPrefix.Length..] : kind;

    private static bool IsResponse(string kind) => !HttpMeasurement.IsTimeout(kind)
        && (HttpMeasurement.IsStatus(StatusOf(kind)) || kind is HttpMeasurement.GraphQl or HttpMeasurement.TooManyRedirects);

    private static bool IsRefusal(string kind) => StatusOf(kind) is "401" or "403" or "grpc:Unauthenticated" or "grpc:PermissionDenied";

    private bool IsBrokenWithout(long count) => one.Rule switch
    {
        Rule.IterationsFailed => Failed.AreTooMany(excused: count),
        Rule.StraysFailed => Failed.AreTooManyStrays(excused: count),

        // The limit counts users, and each can have failed several times.
        Rule.StartsFailed => 2 * count <= All,
        Rule.ThresholdBroken => !one.Holds(Math.Round(one.Result!.Value!.Value * (1 - ((double)count / CountInThreshold())), 9)),
        _ => true,
    };

    // Drones don't say why the iterations of a stage failed, so it can have any of its scenario's failures.
    private long CountInThreshold() => one.FindWork(run).FindStage(one.Planned!)?.FindPart(one.AsJudged) is { } part
        ? Math.Max(1, one.Planned!.Statistic.Kind == StatisticKind.HttpErrors ? part.FailedRequests : part.Failed)
        : All;

    private IEnumerable<KeyValuePair<string, ErrorCount>> FindErrors() => one switch
    {
        { Rule: Rule.IterationsFailed } => _set.AllErrors.Any() ? _set.AllErrors : FindRequestErrors(),
        { Rule: Rule.StraysFailed or Rule.RequestsFailedOnce } => FindRequestErrors(),
        { Rule: Rule.StartsFailed } => new StartWork(run, run.IndexOf(one.Scenario)).Errors,
        { Planned.Operator: "<" or "<=" or "==", Result.Value: not null } => ThresholdEvaluator.FailuresOf(one.AsJudged, _set),
        _ => [],
    };

    private IEnumerable<KeyValuePair<string, ErrorCount>> FindRequestErrors() => one.Planned is null
        ? _set.RequestsWithin(one.Rule == Rule.StartsFailed ? StepMeasurement.StartUser : null).SelectMany(http => http.Errors)
        : ThresholdEvaluator.FailuresOf(one.AsJudged with { Statistic = new(StatisticKind.HttpErrors) }, _set);
}
