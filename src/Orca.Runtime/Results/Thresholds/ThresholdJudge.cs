using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Thresholds;

/// <summary>Checks thresholds against the measured work. It doesn't ask who broke one, so none is undecided yet.</summary>
internal static class ThresholdJudge
{
    public static ThresholdResult Judge(Threshold threshold, JudgedWork work)
    {
        work = work.For(threshold);
        if (threshold.IsWildcard && Wildcards.Judge(threshold, work) is { } ofMatches)
        {
            return ofMatches;
        }

        // A wildcard means each step and each endpoint.
        return SharedNames.ForEndpoint(threshold, work) is { } ofEndpoint
            && (threshold.Condition is not null || SharedNames.IsNamedByOrca(threshold, work))
            ? SharedNames.Worse(JudgeOne(threshold, work), JudgeOne(ofEndpoint, work))
            : JudgeOne(threshold, work);
    }

    private static ThresholdResult JudgeOne(Threshold threshold, JudgedWork work)
    {
        var reading = threshold.IsWildcard ? Wildcards.ExplainNoMatch(threshold, work) : ThresholdEvaluator.Read(threshold, work);

        // As doubles, 0.07 * 100 is more than 7.
        var limit = threshold.InPercent ? (double)((decimal)threshold.Value * 100) : threshold.Value;
        var result = new ThresholdResult
        {
            Text = threshold.Text,
            Step = threshold.Step,
            Passed = false,
            Limit = limit,
            Unit = reading.Unit,
            Few = reading.Few,
            Note = reading.Note,
            Times = reading.Times,
            Excess = reading.Excess,
        };
        if (reading.Value is not { } value)
        {
            return result with { Reason = reading.Why, Unit = reading.Unit.Length > 0 ? reading.Unit : GetUnit(threshold) };
        }

        // A limit such as 40/min is rounded to millionths per second.
        value = reading.Unit == "/s" && Math.Abs(value - limit) <= 0.5 / PlanLimits.MicrosPerUnit ? limit : value;
        result = result with { Value = value, Margin = GetMargin(threshold, value, limit) };
        if (reading.Percentile is { } percentile && UnknownShare(threshold, reading, work) is var unknown
            && IsUnknown(percentile, unknown))
        {
            var gap = $"{Figures.Beside(100 * unknown, 100 - percentile, "%").Value} of the work was dropped, missed, interrupted, or lost";
            if (IsBrokenAnyway(threshold, reading, unknown))
            {
                return result.Saying($"{Was(result)}, and {gap}.") with { Unknown = true, IsBrokenAnyway = true };
            }

            var highest = Figures.Beside(100 * (1 - unknown), percentile, "").Value;
            return result.Saying($"is unknown, because {gap}. No percentile above {highest} is known.") with { Unknown = true };
        }

        return Holds(threshold.Operator, value, limit) ? AddCutWork(threshold, result, work) : result.Saying($"{Was(result)}.");
    }

    // An interrupted iteration took the grace period at least, so a mean mustn't pass by the others alone.
    private static ThresholdResult AddCutWork(Threshold threshold, ThresholdResult held, JudgedWork work)
    {
        var isMeanOfAll = threshold is { Step: null, IsOfStage: false, Operator: "<" or "<=" }
            && threshold.Statistic is { Kind: StatisticKind.Mean, Of: null, OfRequests: null, Ok: null, OfActive: false };
        if (isMeanOfAll && work.FindScenario(threshold.Scenario) is { } set
            && set.Interrupted - set.InterruptedThinking is > 0 and var cut)
        {
            var least = ((held.Value!.Value * held.Times) + (work.Plan.Grace.TotalMilliseconds * cut)) / (held.Times + cut);
            if (!Holds(threshold.Operator, least, held.Limit))
            {
                var text = $"was at least {Figures.Time(least)}, with {Figures.Count(cut, "interrupted iteration")}.";
                return held.Saying(text) with { Value = least, Margin = GetMargin(threshold, least, held.Limit), Excess = cut };
            }
        }

        return held with { Passed = true };
    }

    public static string Was(ThresholdResult result) => $"was {Figures.Value(result)}{(result.Few ? ", based on few samples" : "")}";

    /// <summary>Judges the thresholds of a run from which some drones are left out.</summary>
    /// <remarks>If a location has no drone left, those of the others show whether its threshold would have held.</remarks>
    public static RunOutcome JudgeRest(RunOutcome rest) => rest.With(
        [.. rest.Plan.Thresholds.Select(one => Judge(IsEmptied(rest, one) ? one with { Location = null } : one, rest.Judged))]);

    /// <summary>Whether an unknown percentile stays so without the iterations that were canceled in think time.</summary>
    /// <param name="threshold">The threshold.</param>
    /// <param name="work">The work of its location.</param>
    public static bool StaysUnknownWithoutThinking(Threshold threshold, JudgedWork work)
    {
        var set = work.FindScenario(threshold.Scenario)!;
        var thinking = SubjectOf(threshold, work).Kind == Counted.Iterations
            ? StageThresholds.WeighUnknown(threshold, work) * set.InterruptedThinking / Math.Max(1, set.Started + set.Dropped + set.Missed)
            : 0;
        var reading = ThresholdEvaluator.Read(threshold, work);
        return IsUnknown(reading.Percentile ?? 100, UnknownShare(threshold, reading, work) - thinking);
    }

    /// <summary>Whether an upper limit on a time is broken even if all work without a time was quick.</summary>
    private static bool IsBrokenAnyway(Threshold threshold, ThresholdReading reading, double unknownShare) =>
        threshold is { Operator: "<" or "<=", Statistic.Kind: StatisticKind.Percentile or StatisticKind.Max } && reading.Times > 0
        && reading.Excess > (1 - (reading.Percentile!.Value / 100)) * reading.Times * unknownShare / (1 - unknownShare);

    private static bool IsEmptied(RunOutcome rest, Threshold threshold) =>
        threshold.Location is { } name && rest.Locations.Contains(name) && rest.In(name).Totals.IsEmpty;

    private static double UnknownShare(Threshold threshold, ThresholdReading reading, JudgedWork work)
    {
        var (kind, name) = SubjectOf(threshold, work);
        var share = StageThresholds.WeighUnknown(threshold, work) * work.UnknownShare(threshold.Scenario, kind, name);
        return share + reading.Untimed - (share * reading.Untimed);
    }

    // A stream that is cut off has recorded its messages and its silence. Requests count their own interruptions.
    private static (Counted Kind, string Name) SubjectOf(Threshold threshold, JudgedWork work) =>
        threshold.Statistic is { Of: null, OfRequests: null }
            ? ThresholdEvaluator.SubjectOf(threshold, work.FindScenario(threshold.Scenario)!)
            : (Counted.Step, "");

    /// <summary>Whether a percentile is unknown because of work without a time, which could be slower than all other work.</summary>
    private static bool IsUnknown(double percentile, double unknownShare) => unknownShare > 0 && percentile / 100 > 1 - unknownShare + 1e-12;

    public static bool IsAmount(Statistic statistic) =>
        statistic.Kind is StatisticKind.Rate or StatisticKind.Count or StatisticKind.Checks
        || statistic is { Kind: StatisticKind.Metric, MetricStatistic: null or "count" or "sum" or "rate" };

    public static bool IsRate(Statistic statistic) => statistic is { Kind: StatisticKind.Rate } or { MetricStatistic: "rate" };

    /// <summary>Whether a threshold counts as failed before the end of the run. For example, <c>count &gt; 100</c> doesn't, because the count still grows.</summary>
    public static bool IsBrokenEarly(Threshold threshold, ThresholdResult result)
    {
        if (result.Passed || result.Undecided || result.Value is not { } value)
        {
            return false;
        }

        var (grows, shrinks) = GetTrend(threshold);
        return threshold.Operator switch
        {
            "<" or "<=" => !shrinks,
            ">" or ">=" => !grows,
            "==" => (!grows || value > result.Limit) && (!shrinks || value < result.Limit),
            _ => !grows && !shrinks,
        };
    }

    /// <summary>Whether a threshold is a lower limit on a rate that the rest of the plan could reach, or waits for its stage.</summary>
    public static bool CanStillBeReached(Threshold threshold, ThresholdResult result, JudgedWork work)
    {
        if (result.Value is not { } value)
        {
            return false;
        }

        work = work.For(threshold);
        var isRate = StatisticText.IsRate(threshold.Statistic);
        if (work.FindStage(threshold) is { } stage)
        {
            return (isRate || (result.Unknown && Holds(threshold.Operator, value, result.Limit)))
                && StageThresholds.IsUnsettled(threshold, stage, work);
        }

        return isRate && threshold.Operator is ">" or ">="
            && Holds(threshold.Operator, work.GetReachableRate(threshold.Scenario, value), result.Limit);
    }

    // Counts and maximums only grow, and minimums only shrink.
    private static (bool Grows, bool Shrinks) GetTrend(Threshold threshold) => threshold.Statistic switch
    {
        { Kind: StatisticKind.Count or StatisticKind.Max } => (true, false),
        { Kind: StatisticKind.Errors or StatisticKind.HttpErrors or StatisticKind.Dropped or StatisticKind.Checks } => (!threshold.InPercent, false),
        { Kind: StatisticKind.StreamErrors } => (!threshold.InPercent, false),
        { Kind: StatisticKind.Metric, MetricStatistic: null or "count" or "sum" or "max" } => (true, false),
        { Kind: StatisticKind.TargetMetric, MetricStatistic: "max" } => (true, false),
        { Kind: StatisticKind.Min } or { MetricStatistic: "min" } => (false, true),
        _ => (false, false),
    };

    public static bool Holds(string comparison, double value, double limit) => comparison switch
    {
        "<" => value < limit,
        "<=" => value <= limit,
        ">" => value > limit,
        ">=" => value >= limit,
        "==" => Same(value, limit),
        "!=" => !Same(value, limit),
        _ => throw new InvalidOperationException($"A valid plan has no threshold operator '{comparison}'."),
    };

    private static bool Same(double value, double limit) => Math.Abs(value - limit) <= 1e-9 * Math.Max(1, Math.Abs(limit));

    private static double? GetMargin(Threshold threshold, double value, double limit)
    {
        if (limit == 0)
        {
            return null;
        }

        return threshold.Operator switch
        {
            // A share can't exceed 100%, so what counts is how many of the allowed failures are left.
            ">" or ">=" when threshold is { InPercent: true, Statistic.IsOfTarget: false } =>
                limit < 100 ? (value - limit) / (100 - limit) : null,
            "<" or "<=" => (limit - value) / Math.Abs(limit),
            ">" or ">=" => (value - limit) / Math.Abs(limit),
            _ => null,
        };
    }

    public static string GetUnit(Threshold threshold) => threshold.Statistic.Kind switch
    {
        StatisticKind.Percentile or StatisticKind.Mean or StatisticKind.Min or StatisticKind.Max => "ms",
        StatisticKind.Rate => "/s",
        StatisticKind.TargetWork => CountLimits.IsSize(threshold.Statistic.Work) ? "B" : "",
        StatisticKind.TargetMetric when threshold.IsSize => "B",
        _ => threshold.InPercent ? "%" : threshold.IsMetricTime ? "ms" : "",
    };
}
