using Orca.Plans;
using Orca.Results.Facts;

namespace Orca.Results.Thresholds;

/// <summary>Gets the value of a threshold on one stage, and what the figures of its whole scenario say about that stage.</summary>
internal static class StageThresholds
{
    public static ThresholdReading Read(Threshold threshold, JudgedWork work)
    {
        var (name, statistic) = (Name(threshold), threshold.Statistic);
        if (ExplainAbsence(threshold, work) is { } absence)
        {
            return ThresholdReading.Missing(absence);
        }

        var stage = work.FindStage(threshold)!;
        if (stage.FindPart(threshold) is not { } part)
        {
            return ThresholdReading.Missing($"{name} never occurred: no such step or endpoint began in that stage.");
        }

        if (statistic.OfRequests is not null)
        {
            return RequestThresholds.Read(threshold, work.FindScenario(threshold.Scenario)!, work);
        }

        if (statistic.Kind == StatisticKind.HttpErrors)
        {
            return part.Requests == 0
                ? ThresholdReading.Missing($"{name} sent no request.")
                : ThresholdEvaluator.Part(threshold, part.FailedRequests, part.Requests);
        }

        var count = part.Times.Count;
        return statistic.Kind switch
        {
            _ when count == 0 && threshold.Step is null =>
                ThresholdReading.Missing($"{name} has no iteration that began in it and finished."),
            _ when count == 0 => ThresholdReading.Missing($"{name} never finished."),

            // A step or an endpoint falls behind as its iterations do.
            StatisticKind.Rate => new(stage.Rate * count / Math.Max(1, stage.Measured.Response.Count), "/s"),
            StatisticKind.Count => new(count, ""),
            StatisticKind.Errors => ThresholdEvaluator.Part(threshold, Math.Min(part.Failed, count), count),
            _ => ThresholdEvaluator.Time(threshold, part.Times),
        };
    }

    /// <summary>
    /// Says why the stage of a threshold has no measured time. Returns null if it has some, or the threshold names none.
    /// </summary>
    public static string? ExplainAbsence(Threshold threshold, JudgedWork work) => threshold switch
    {
        { IsOfStage: false } => null,

        // Fixed iterations can end sooner than the plan expects.
        _ when work.FindStage(threshold) is null => $"{Name(threshold with { Step = null })} ended within the warm-up.",
        _ => HasBegun(threshold, work) ? null : $"{Name(threshold with { Step = null })} didn't begin.",
    };

    /// <summary>Returns false for a threshold whose stage is still to come.</summary>
    public static bool HasBegun(Threshold threshold, JudgedWork work) =>
        work.FindStage(threshold) is not { } stage || work.Until > stage.Period.From;

    /// <summary>Returns whether a stage can still have running iterations, which its figures lack so far.</summary>
    public static bool IsUnsettled(Threshold threshold, StageWork stage, JudgedWork work)
    {
        var set = work.FindScenario(threshold.Scenario)!;
        var slowest = TimeSpan.FromTicks(Math.Max(set.ResponseOk.Max, set.ResponseFailed.Max) / 100);
        return work.Until <= stage.Period.To + (2 * slowest);
    }

    /// <summary>Gets the share of a stage's work without a time, as a multiple of its scenario's share: 1 without a stage.</summary>
    public static double WeighUnknown(Threshold threshold, JudgedWork work) =>
        work.FindStage(threshold) is { } stage && work.UnknownShare(threshold.Scenario) is > 0 and var ofScenario
            ? stage.Unfinished / (ofScenario * (stage.Unfinished + stage.Measured.Response.Count))
            : 1;

    private static string Name(Threshold threshold)
    {
        var (stage, subject) = (threshold.StageName is { } name ? $"'{name}'" : $"{threshold.Stage}", ThresholdEvaluator.Name(threshold));
        return threshold.Step is null ? $"Stage {stage} of {subject}" : $"In stage {stage}, {subject}";
    }
}
