using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;
using Orca.Results.Facts;

namespace Orca.Results.Thresholds;

/// <summary>Finds the values that a custom metric couldn't take as they were, and the thresholds that they put in doubt.</summary>
internal static class MetricFlaws
{
    // A histogram counts both kinds of values together, and has the large ones in its last bucket.
    public static long Count(MetricMeasurement metric, MetricFlaw flaw)
    {
        var clamped = metric.Values?.Clamped ?? 0;
        var large = metric.Values is { Max: HistogramLayout.Highest } values ? Math.Min(clamped, values.Buckets.Last().Count) : 0;
        return flaw switch { MetricFlaw.Ignored => metric.Rejected, MetricFlaw.TooLarge => large, _ => clamped - large };
    }

    /// <summary>Returns a flaw without which a threshold that was met could have failed, or null.</summary>
    public static (MetricMeasurement Metric, MetricFlaw Flaw)? FindDoubt(Threshold threshold, ThresholdResult result, JudgedWork work)
    {
        if (threshold.Statistic is not { Kind: StatisticKind.Metric, Name: { } name }
            || work.For(threshold).FindScenario(threshold.Scenario)?.Metrics.GetValueOrDefault(name) is not { } metric)
        {
            return null;
        }

        foreach (var flaw in Enum.GetValues<MetricFlaw>())
        {
            if (Count(metric, flaw) > 0 && CouldBreak(threshold, result, metric, flaw))
            {
                return (metric, flaw);
            }
        }

        return null;
    }

    private static bool CouldBreak(Threshold threshold, ThresholdResult result, MetricMeasurement metric, MetricFlaw flaw)
    {
        var statistic = threshold.Statistic.MetricStatistic;
        var isCount = statistic is null or "count" or "rate";
        if (flaw == MetricFlaw.Ignored)
        {
            return !isCount || threshold.Operator[0] != '>';
        }

        var (bound, safeSign) = flaw == MetricFlaw.Negative ? (0, '<') : (HistogramLayout.Highest / metric.Scale, '>');
        var isChanged = statistic is "mean" or "sum" || (!isCount && result.Value == bound);
        return isChanged && threshold.Operator[0] != safeSign;
    }
}

internal enum MetricFlaw
{
    Ignored,
    Negative,
    TooLarge,
}
