using Orca.Measurement;
using Orca.Measurement.Histograms;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>Says which values a custom metric couldn't take as they were.</summary>
internal static class MetricNotes
{
    private const int MaxNotes = 5;

    public static IEnumerable<RunFinding> OnValues(RunOutcome run) => (
        from metric in run.Judged.Swarm.Metrics.OrderBy(metric => metric.Key, StringComparer.Ordinal)
        from text in Of(metric.Key, metric.Value)
        select new PlainFinding("metric-values", Severity.Note, text) { Subject = metric.Key }).Take(MaxNotes);

    private static IEnumerable<string> Of(string name, MetricMeasurement metric)
    {
        if (metric.Rejected > 0)
        {
            yield return $"The metric '{name}' ignored {Figures.Count(metric.Rejected, "value")} that had another kind than its first, "
                + "or no finite number. Use each name for one kind: a counter, a gauge, whole numbers, decimals, or times.";
        }

        if (metric.Values is { Clamped: > 0 and var clamped })
        {
            var highest = Figures.InUnit(HistogramLayout.Highest / metric.Scale, metric.Kind == MetricKind.Times ? "ms" : "");
            yield return $"The metric '{name}' got {Figures.Count(clamped, "value")} outside 0 to {highest}, and took the nearest limit."
                + (metric.Kind == MetricKind.Decimals ? " Record large values as whole numbers." : "");
        }
    }
}
