using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Orca.Results;
using Orca.Results.Series;

namespace Orca.Hosting.Telemetry;

/// <summary>The named series of a host's runs on its meter. Thread-safe.</summary>
/// <remarks>
/// A test's counter can fall, so the sums aren't counters. A successor gets all intervals again, and so continues the sums.
/// </remarks>
internal sealed class SeriesInstruments
{
    private readonly ConcurrentDictionary<RunLabels, ImmutableArray<SeriesValue>> _runs = new();

    public SeriesInstruments(Meter meter)
    {
        meter.CreateObservableGauge("orca.series.latest", () => Read(isCount: false), description: "Named levels in the latest interval.");
        meter.CreateObservableGauge("orca.series.cumulative", () => Read(isCount: true), description: "Named counts since the run began.");
    }

    public void Add(RunLabels run, RunInterval interval)
    {
        var kept = _runs.GetValueOrDefault(run, []).Where(value => IsCount(value) || interval.Correction);
        var added = interval.GetAllSeries().Where(value => IsCount(value) || !interval.Correction);
        _runs[run] = RunSeries.Merge([new(interval.From, interval.To, [.. kept, .. added])]);
    }

    public void Remove(RunLabels run) => _runs.TryRemove(run, out _);

    private static bool IsCount(SeriesValue value) => value.Kind == SeriesKind.Count;

    private IEnumerable<Measurement<double>> Read(bool isCount) =>
        from run in _runs
        from value in run.Value
        where IsCount(value) == isCount
        let tags = new KeyValuePair<string, object?>[]
        {
            new("group", value.Group), new("name", value.Name),
            new("owner", value.Owner), new("figure", value.Figure), new("unit", value.Unit),
            new("location", value.Group == RunSeries.Locations ? value.Owner : null),
        }
        select new Measurement<double>(value.Value, run.Key.Tags.Concat(tags).Where(tag => tag.Value is string { Length: > 0 }));
}
