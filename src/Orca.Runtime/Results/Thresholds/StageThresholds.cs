using Orca.Plans;
using Orca.Results.Facts;

namespace Orca.Results.Thresholds;

/// <summary>Gets the value of a threshold on one stage, and what the figures of its whole scenario say about that stage.</summary>
internal static class StageThresholds
{
    public static ThresholdReading Read(Threshold threshold, JudgedWork work)
    {
        var (name, kind) = ($"Stage {threshold.Stage} of {ThresholdEvaluator.Name(threshold)}", threshold.Statistic.Kind);
        if (work.FindStage(threshold) is not { Measured: var measured } stage)
        {
            // Fixed iterations can end sooner than the plan expects.
            return ThresholdReading.Missing($"{name} ended within the warm-up.");
        }

        if (!HasBegun(threshold, work))
        {
            return ThresholdReading.Missing($"{name} didn't begin.");
        }

        if (threshold.Statistic.OfRequests is not null)
        {
            return RequestThresholds.Read(threshold, work.FindScenario(threshold.Scenario)!, work);
        }

        if (kind == StatisticKind.HttpErrors)
        {
            return measured.Requests == 0
                ? ThresholdReading.Missing($"{name} sent no request.")
                : ThresholdEvaluator.Part(threshold, measured.FailedRequests, measured.Requests);
        }

        return kind switch
        {
            _ when measured.Response.Count == 0 => ThresholdReading.Missing($"{name} has no iteration that began in it and finished."),
            StatisticKind.Rate => new(stage.Rate, "/s"),
            StatisticKind.Count => new(measured.Response.Count, ""),
            StatisticKind.Errors => ThresholdEvaluator.Part(threshold, measured.Failed, measured.Response.Count),
            _ => ThresholdEvaluator.Time(threshold, stage.GetTimes(threshold.Statistic)),
        };
    }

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
}
