using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Thresholds;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>Says which values a custom metric couldn't take as they were.</summary>
internal static class MetricNotes
{
    private const int MaxNotes = 5;

    public static IEnumerable<RunFinding> OnValues(RunOutcome run) => (
        from metric in run.Judged.Swarm.Metrics.OrderBy(metric => metric.Key, StringComparer.Ordinal)
        from flaw in Enum.GetValues<MetricFlaw>()
        let count = MetricFlaws.Count(metric.Value, flaw)
        where count > 0
        let words = Word(metric.Key, metric.Value, flaw)
        select new FlawedValues(count, $"{words.Text} {words.Advice}") { Subject = metric.Key }).Take(MaxNotes);

    /// <summary>Words the flaw that leaves a threshold undecided.</summary>
    public static (string Text, string Advice) Explain(Violation threshold, RunOutcome run)
    {
        var (metric, flaw) = MetricFlaws.FindDoubt(threshold.Planned!, threshold.Result!, run.Judged)!.Value;
        return Word(threshold.Planned!.Statistic.Name!, metric, flaw);
    }

    private static (string Text, string Advice) Word(string name, MetricMeasurement metric, MetricFlaw flaw)
    {
        const string OneKind = "each name for one kind: a counter, a gauge, whole numbers, decimals, or times.";
        var values = Figures.Count(MetricFlaws.Count(metric, flaw), "value");
        var highest = Figures.InUnit(HistogramLayout.Highest / metric.Scale, metric.Kind == MetricKind.Times ? "ms" : "");
        var negative = $"The metric '{name}' got {values} below 0, and recorded 0 instead.";
        var large = $"The metric '{name}' got {values} above {highest}, and recorded that instead.";
        return (flaw, metric.Kind) switch
        {
            (MetricFlaw.Ignored, MetricKind.Gauge or MetricKind.Decimals) => (
                $"The metric '{name}' ignored {values} with no finite number, or of another kind than its first.",
                $"Look for a division by zero, and use {OneKind}"),
            (MetricFlaw.Ignored, _) => ($"The metric '{name}' ignored {values} of another kind than its first.", $"Use {OneKind}"),
            (MetricFlaw.Negative, MetricKind.Times) =>
                (negative, "Subtract the earlier time from the later one, and take both from one clock."),
            (MetricFlaw.Negative, _) => (negative, "Add an offset, or use Gauge, which takes negative values."),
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
