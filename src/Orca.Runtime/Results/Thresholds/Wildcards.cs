using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;
using Match = (Orca.Plans.Threshold Planned, Orca.Results.ThresholdResult Result);

namespace Orca.Results.Thresholds;

/// <summary>Judges a threshold such as <c>*/* p95 &lt; 500ms</c> as one threshold for each of its matches.</summary>
internal static class Wildcards
{
    /// <summary>Returns the result of the worst match under the wildcard's text, or null if nothing matches.</summary>
    public static ThresholdResult? Judge(Threshold wildcard, JudgedWork work)
    {
        var others = work.Plan.Thresholds.Where(other => MayReplace(other, wildcard)).ToList();
        List<Match> matches =
        [
            .. ListMatches(wildcard, work)
                .Where(match => !others.Exists(other => other.IsAbout(match.Scenario) && other.Covers(match.Step)))
                .Select(match => (Planned: match, Result: ThresholdJudge.Judge(match, work)))
                .OrderBy(match => Rank(match.Result)).ThenBy(match => match.Planned.Text, StringComparer.Ordinal),
        ];
        return matches is [var worst, ..] ? Summarize(wildcard, matches, worst) : null;
    }

    /// <summary>Returns the result of one match as that of its wildcard.</summary>
    public static ThresholdResult Summarize(Threshold wildcard, List<Match> matches, Match worst)
    {
        var place = worst.Planned.Text[..^wildcard.Condition!.Length].TrimEnd();
        return worst.Result with
        {
            Text = wildcard.Text,
            Note = matches.Count == 1 ? place : $"worst of {matches.Count}: {place}",
            Wildcard = new(matches.Count, worst.Planned.Text) { Matches = matches, Planned = worst.Planned },
        };
    }

    public static ThresholdReading ExplainNoMatch(Threshold wildcard, JudgedWork work) => ThresholdReading.Missing(
        StageThresholds.ExplainAbsence(wildcard, work)
        ?? $"'{wildcard.Text}' matches nothing that ran in the measured time and has no threshold of its own.");

    private static IEnumerable<Threshold> ListMatches(Threshold wildcard, JudgedWork work) =>
        from scenario in wildcard.IsOfEachScenario ? wildcard.FindScenarios(work.Plan).Select(one => one.Name) : [wildcard.Scenario]
        from step in wildcard.Step is null ? [null] : ListNames(wildcard with { Scenario = scenario }, work).Where(wildcard.Covers)
        select ThresholdText.ForMatch(wildcard, scenario, step);

    /// <summary>Lists the steps and endpoints that have the wildcard's statistic, or would have if they had finished.</summary>
    private static IEnumerable<string?> ListNames(Threshold wildcard, JudgedWork work)
    {
        var (set, statistic) = (work.FindScenario(wildcard.Scenario)!, wildcard.Statistic);
        if (statistic.Of is not null)
        {
            return set.Streams.Keys;
        }

        var needsRequests = statistic is { OfRequests: not null } or { Kind: StatisticKind.HttpErrors or StatisticKind.TargetWork };
        var steps = set.Steps.Where(step => step.Value.Ok + step.Value.Failed + step.Value.Interrupted + step.Value.CutPolls > 0)
            .Select(step => step.Key).Where(name => !needsRequests || set.RequestsWithin(name).Any(http => http.Requests > 0));
        var endpoints = set.Endpoints.Where(endpoint => endpoint.Value.Http.Requests > 0).Select(endpoint => endpoint.Key);
        if (wildcard.IsOfStage)
        {
            var stage = work.FindStage(wildcard)?.Measured ?? new(set.Precision);
            (steps, endpoints) = (steps.Where(name => Occurs(stage.Steps, name)), endpoints.Where(name => Occurs(stage.Endpoints, name)));
        }

        return steps.Except([StepMeasurement.StartUser, StepMeasurement.StopUser, StepMeasurement.OutsideSteps]).Union(endpoints);

        bool Occurs(Dictionary<string, StagePart> parts, string name) => parts.GetValueOrDefault(name) is { } part
            && (needsRequests && statistic.Work is null ? part.Requests : part.Times.Count + part.Interrupted) > 0;
    }

    // A threshold for another stage or location would leave the match without a limit in this one.
    private static bool MayReplace(Threshold other, Threshold wildcard) => other.Statistic == wildcard.Statistic
        && CountNames(other) > CountNames(wildcard)
        && (other.Location ?? wildcard.Location) == wildcard.Location
        && (!other.IsOfStage || (other.Stage, other.StageName) == (wildcard.Stage, wildcard.StageName));

    private static int CountNames(Threshold threshold) =>
        (threshold is { Step: not null, IsOfEachStep: false } ? 2 : 0) + (threshold.Scenario == JudgedWork.SwarmName ? 0 : 1);

    private static (int Kind, double Margin) Rank(ThresholdResult result) => (
        result switch { { Passed: true } => 3, { Value: null } => 2, { Unknown: true, IsBrokenAnyway: false } => 1, _ => 0 },
        result.Margin ?? -Math.Abs((result.Value ?? 0) - result.Limit));
}
