using System.Collections.Immutable;

namespace Orca.Results.Series;

/// <summary>The named series of a run. Every output loops over them, so it needs no change for a new one.</summary>
internal static class RunSeries
{
    public const string Checks = "checks";
    public const string Metrics = "metrics";
    public const string Streams = "streams";
    public const string Delivery = "delivery";
    public const string Queues = "queues";
    public const string Drones = "drones";
    public const string Locations = "locations";

    public const string Target = "target";

    public const string Milliseconds = "ms";
    public const string Bytes = "bytes";
    public const string Share = "share";

    /// <summary>
    /// Combines the values of consecutive periods into those of one. A level is the mean over the time in which it's known.
    /// </summary>
    public static ImmutableArray<SeriesValue> Merge(IEnumerable<SeriesSample> samples) =>
    [
        .. from sample in samples
           from value in sample.Values
           group (Value: value, Seconds: Math.Max((sample.To - sample.From).TotalSeconds, 1e-7)) by value.Key into series
           select Combine([.. series]),
    ];

    /// <summary>
    /// Returns the values of all named series: those that follow from <see cref="RunInterval.Drones"/>,
    /// and <see cref="RunInterval.Series"/>.
    /// </summary>
    public static IEnumerable<SeriesValue> GetAllSeries(this RunInterval interval) =>
        [.. DroneSeries.FromFigures(interval.Drones), .. interval.Series];

    private static SeriesValue Combine(List<(SeriesValue Value, double Seconds)> parts)
    {
        var first = parts[0].Value;
        if (parts.Count == 1)
        {
            return first;
        }

        return first with
        {
            Value = first.Kind switch
            {
                SeriesKind.Count => parts.Sum(part => part.Value.Value),
                SeriesKind.Peak => parts.Max(part => part.Value.Value),
                _ => parts.Sum(part => part.Value.Value * part.Seconds) / parts.Sum(part => part.Seconds),
            },
        };
    }
}

/// <summary>The values of series between two run times.</summary>
internal sealed record SeriesSample(TimeSpan From, TimeSpan To, ImmutableArray<SeriesValue> Values);
