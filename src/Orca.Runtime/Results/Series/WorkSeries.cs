using Orca.Measurement;

namespace Orca.Results.Series;

/// <summary>
/// The series that follow from merged measurements. They are exact for any period, so they are never merged.
/// </summary>
internal static class WorkSeries
{
    public static bool Has(SeriesValue value) =>
        value is { Group: RunSeries.Checks or RunSeries.Metrics or RunSeries.Delivery or RunSeries.Locations }
            or { Group: RunSeries.Streams, Name: not StreamSeries.Open };

    /// <summary>Returns the series of a scenario. Like all charts, they include the warm-up.</summary>
    public static IEnumerable<SeriesValue> Of(string scenario, ScenarioMeasurement warmUp, ScenarioMeasurement measured)
    {
        var checks = ByName(warmUp.Checks.Concat(measured.Checks)).SelectMany(check => OfCheck(check.Key, check));
        var metrics = ByName(warmUp.Metrics.Concat(measured.Metrics))
            .SelectMany(metric => OfMetric(metric.Key, Sum(metric, measured.Precision)));
        return checks.Concat(metrics).Concat(StreamSeries.Of(warmUp, measured)).Select(value => value with { Owner = scenario });
    }

    private static IEnumerable<IGrouping<string, T>> ByName<T>(IEnumerable<KeyValuePair<string, T>> parts) =>
        parts.GroupBy(part => part.Key, part => part.Value, StringComparer.Ordinal).OrderBy(named => named.Key, StringComparer.Ordinal);

    private static IEnumerable<SeriesValue> OfCheck(string name, IEnumerable<CheckCount> parts)
    {
        foreach (var (figure, count) in new[] { ("passed", parts.Sum(part => part.Passed)), ("failed", parts.Sum(part => part.Failed)) })
        {
            if (count > 0)
            {
                yield return new(RunSeries.Checks, name, "", SeriesKind.Count, count) { Figure = figure };
            }
        }
    }

    private static IEnumerable<SeriesValue> OfMetric(string name, MetricMeasurement measured)
    {
        var metric = MetricStatistics.Create(name, measured, seconds: 0, withBuckets: false);
        var level = new SeriesValue(RunSeries.Metrics, name, metric.Unit ?? "", SeriesKind.Level, 0);
        return metric switch
        {
            { Count: 0 } => [],
            { Last: { } last } => [level with { Value = last }],
            { P50: { } p50, P95: { } p95, P99: { } p99 } =>
            [
                level with { Figure = "p50", Value = p50 },
                level with { Figure = "p95", Kind = SeriesKind.Peak, Value = p95 },
                level with { Figure = "p99", Kind = SeriesKind.Peak, Value = p99 },
            ],
            _ => [level with { Kind = SeriesKind.Count, Value = metric.Count }],
        };
    }

    private static MetricMeasurement Sum(IEnumerable<MetricMeasurement> parts, int precision)
    {
        var sum = MetricMeasurement.Create(precision);
        foreach (var part in parts.Where(part => part.Recorded > 0 || part.Count != 0))
        {
            MetricMeasurement.AddSince(sum, part, null, precision);
        }

        return sum;
    }
}
