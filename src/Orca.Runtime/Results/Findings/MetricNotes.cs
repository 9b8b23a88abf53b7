using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>Says which values a custom metric couldn't take as they were. It's a warning if they could have broken a threshold.</summary>
internal static class MetricNotes
{
    private const int MaxNotes = 5;

    private enum Flaw
    {
        Ignored,
        Negative,
        TooLarge,
    }

    public static IEnumerable<RunFinding> OnValues(RunOutcome run) => (
        from metric in run.Judged.Swarm.Metrics.OrderBy(metric => metric.Key, StringComparer.Ordinal)
        from flaw in Enum.GetValues<Flaw>()
        where Count(metric.Value, flaw) > 0
        let finding = Create(run, metric.Key, metric.Value, flaw)
        orderby finding.Severity descending
        select finding).Take(MaxNotes);

    private static FlawedValues Create(RunOutcome run, string name, MetricMeasurement metric, Flaw flaw)
    {
        var count = Count(metric, flaw);
        var (text, advice) = Word(name, metric, flaw, Figures.Count(count, "value"));
        var held = run.Plan.Thresholds.Zip(run.Thresholds).FirstOrDefault(limit =>
            limit.Second.Passed && limit.First.Statistic.Kind == StatisticKind.Metric && limit.First.Statistic.Name == name
            && run.Judged.For(limit.First).FindScenario(limit.First.Scenario)!.Metrics[name] is var own && Count(own, flaw) > 0
            && CouldBreak(limit.First, limit.Second, own, flaw)).First;
        return held is null
            ? new(count, $"{text} {advice}") { Subject = name }
            : new(count, $"{text} So '{held.Text}' may have passed only for that reason.")
            {
                Subject = name,
                Threshold = held.Text,
                Severity = Severity.Warning,
                Mention = Mention.Aside,
                Advice = new("mend-metric", advice),
            };
    }

    // A histogram counts both kinds of values together, and has the large ones in its last bucket.
    private static long Count(MetricMeasurement metric, Flaw flaw)
    {
        var clamped = metric.Values?.Clamped ?? 0;
        var large = metric.Values is { Max: HistogramLayout.Highest } values ? Math.Min(clamped, values.Buckets.Last().Count) : 0;
        return flaw switch { Flaw.Ignored => metric.Rejected, Flaw.TooLarge => large, _ => clamped - large };
    }

    private static bool CouldBreak(Threshold threshold, ThresholdResult result, MetricMeasurement metric, Flaw flaw)
    {
        var statistic = threshold.Statistic.MetricStatistic;
        if (flaw == Flaw.Ignored)
        {
            return true;
        }

        var (bound, safeSign) = flaw == Flaw.Negative ? (0, '<') : (HistogramLayout.Highest / metric.Scale, '>');
        var isChanged = statistic is "mean" or "sum" || (statistic is not ("count" or "rate") && result.Value == bound);
        return isChanged && threshold.Operator[0] != safeSign;
    }

    private static (string Text, string Advice) Word(string name, MetricMeasurement metric, Flaw flaw, string values)
    {
        const string OneKind = "each name for one kind: a counter, a gauge, whole numbers, decimals, or times.";
        var highest = Figures.InUnit(HistogramLayout.Highest / metric.Scale, metric.Kind == MetricKind.Times ? "ms" : "");
        var negative = $"The metric '{name}' got {values} below 0, and recorded 0 instead.";
        var large = $"The metric '{name}' got {values} above {highest}, and recorded that instead.";
        return (flaw, metric.Kind) switch
        {
            (Flaw.Ignored, MetricKind.Gauge or MetricKind.Decimals) => (
                $"The metric '{name}' ignored {values} with no finite number, or of another kind than its first.",
                $"Look for a division by zero, and use {OneKind}"),
            (Flaw.Ignored, _) => ($"The metric '{name}' ignored {values} of another kind than its first.", $"Use {OneKind}"),
            (Flaw.Negative, MetricKind.Times) => (negative, "Subtract the earlier time from the later one, and take both from one clock."),
            (Flaw.Negative, _) => (negative, "Add an offset, or use Gauge, which takes negative values."),
            (_, MetricKind.Times) => (large, "Record longer times as whole numbers of seconds."),
            (_, MetricKind.Decimals) => (large, "Record large values as whole numbers of the type long, or in a larger unit."),
            _ => (large, "Record them in a larger unit."),
        };
    }
}

internal sealed record FlawedValues(long Count, string Text) : RunFinding("metric-values", Severity.Note)
{
    public override (string, double?)[] Values => [("values", Count)];

    public override string? Topic => Subject;

    public override string Describe() => Text;
}
