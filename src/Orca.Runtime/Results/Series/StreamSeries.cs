using Orca.Measurement;
using Orca.Measurement.Histograms;

namespace Orca.Results.Series;

/// <summary>The series of a scenario's streams and stamps.</summary>
internal static class StreamSeries
{
    /// <summary>The name of the only series that doesn't follow from the work of an interval.</summary>
    public const string Open = "open";

    public const string Messages = "messages";

    /// <summary>Returns whether a value is one of the three that the console adds up over all scenarios.</summary>
    public static bool IsSummed(SeriesValue value) => value is { Group: RunSeries.Streams, Name: Open or Messages };

    public static IEnumerable<SeriesValue> Of(ScenarioMeasurement warmUp, ScenarioMeasurement measured)
    {
        if (warmUp.Streams.Count + measured.Streams.Count + warmUp.Deliveries.Count + measured.Deliveries.Count == 0)
        {
            return [];
        }

        var names = warmUp.Streams.Keys.Union(measured.Streams.Keys).Order(StringComparer.Ordinal);
        var channels = warmUp.Deliveries.Concat(measured.Deliveries).GroupBy(channel => channel.Key, channel => channel.Value);
        return
        [
            .. OfStreams("", StreamMeasurement.Sum(null, warmUp, measured)),
            .. names.SelectMany(name => OfStreams($" of {name}", StreamMeasurement.Sum(name, warmUp, measured))),
            .. channels.OrderBy(channel => channel.Key, StringComparer.Ordinal)
                .SelectMany(channel => OfChannel(channel.Key, [.. channel])),
        ];
    }

    /// <summary>Returns how many streams of a scenario are open in the snapshots of some drones; null if it has had none.</summary>
    public static SeriesValue? CountOpen(string scenario, IEnumerable<ScenarioSnapshot> drones)
    {
        var sets = drones.SelectMany(drone => drone.WarmUp.Streams.Values.Concat(drone.Measured.Streams.Values)).ToList();
        var level = sets.Count == 0 ? 0 : sets.Min(stream => stream.Level);
        var open = Math.Max(0, sets.Where(stream => stream.Level == level).Sum(stream => stream.LeftOpen));
        return sets.Count == 0 ? null : new(RunSeries.Streams, Open, "", SeriesKind.Level, open) { Owner = scenario };
    }

    private static IEnumerable<SeriesValue> OfStreams(string of, StreamMeasurement? stream) => stream is null ? [] :
    [
        .. Counts(RunSeries.Streams, Messages + of, ("sent", stream.Sent), ("received", stream.Received)),
        .. Times(RunSeries.Streams, "first" + of, stream.First),
        .. Times(RunSeries.Streams, "gap" + of, stream.Gap),
        .. Counts(RunSeries.Streams, "ends" + of, ("normal", stream.Duration.Count - stream.Failed), ("failed", stream.Failed)),
    ];

    // A message that was missing can arrive in a later interval, which then has a negative number of lost ones.
    private static IEnumerable<SeriesValue> OfChannel(string name, DeliveryMeasurement[] parts) =>
    [
        .. Times(RunSeries.Delivery, name, parts.Select(part => part.Delay).Aggregate((sum, delay) => sum.Plus(delay))),
        .. Counts(
            RunSeries.Delivery,
            $"messages of {name}",
            ("sent", parts.Sum(part => part.Sent)),
            ("received", parts.Sum(part => part.Received)),
            ("lost", parts.Sum(part => part.Skipped - part.Found)),
            ("duplicates", parts.Sum(part => part.Duplicates)),
            ("reordered", parts.Sum(part => part.Reordered))),
    ];

    private static IEnumerable<SeriesValue> Counts(string within, string name, params (string Figure, long Count)[] figures) =>
        from figure in figures
        where figure.Count != 0
        select new SeriesValue(within, name, "", SeriesKind.Count, figure.Count) { Figure = figure.Figure };

    public static IEnumerable<SeriesValue> Times(string group, string name, Histogram times) => times.Count == 0 ? [] :
    [
        new(group, name, RunSeries.Milliseconds, SeriesKind.Level, TimeStatistics.Milliseconds(times.ValueAt(50))) { Figure = "p50" },
        new(group, name, RunSeries.Milliseconds, SeriesKind.Peak, TimeStatistics.Milliseconds(times.ValueAt(99))) { Figure = "p99" },
    ];
}
