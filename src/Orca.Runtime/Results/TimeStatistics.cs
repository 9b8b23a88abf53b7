using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orca.Measurement;
using Orca.Measurement.Histograms;

namespace Orca.Results;

/// <summary>Statistics of measured times, in milliseconds. Percentiles are as exact as the plan's <c>precision</c>; in intervals, so are the minimum and maximum.</summary>
public sealed record TimeStatistics
{
    /// <summary>Gets the number of measured times.</summary>
    public long Count { get; init; }

    /// <summary>Gets the minimum.</summary>
    public double Min { get; init; }

    /// <summary>Gets the mean.</summary>
    public double Mean { get; init; }

    /// <summary>Gets the median.</summary>
    public double P50 { get; init; }

    /// <summary>Gets the 75th percentile. Intervals don't have it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double P75 { get; init; }

    /// <summary>Gets the 90th percentile.</summary>
    public double P90 { get; init; }

    /// <summary>Gets the 95th percentile.</summary>
    public double P95 { get; init; }

    /// <summary>Gets the 99th percentile.</summary>
    public double P99 { get; init; }

    /// <summary>Gets the 99.9th percentile. Intervals don't have it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double P999 { get; init; }

    /// <summary>Gets the 99.99th percentile. Intervals don't have it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double P9999 { get; init; }

    /// <summary>Gets the maximum.</summary>
    public double Max { get; init; }

    /// <summary>Gets the number of times outside the supported range of 1 ns to 1 h. They count as the nearest supported value.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Clamped { get; init; }

    /// <summary>Gets the histogram of the times, from the shortest to the longest, in milliseconds. Only available from <see cref="RunInterval.GetDetails"/>; otherwise empty.</summary>
    [JsonIgnore]
    public ImmutableArray<BucketStatistics> Buckets { get; init; } = [];

    internal static TimeStatistics? Create(Histogram times, bool withBuckets = false) => times.Count == 0 ? null : CreateForInterval(times)! with
    {
        Buckets = withBuckets ? BucketStatistics.Create(times, 1e6) : [],
        P75 = Milliseconds(times.ValueAt(75)),
        P999 = Milliseconds(times.ValueAt(99.9)),
        P9999 = Milliseconds(times.ValueAt(99.99)),
    };

    /// <summary>Creates the statistics of an interval, without the less common percentiles, to keep reports short.</summary>
    internal static TimeStatistics? CreateForInterval(Histogram times) => times.Count == 0 ? null : new()
    {
        Count = times.Count,
        Min = Milliseconds(times.Min),
        Mean = times.Mean / 1e6,
        P50 = Milliseconds(times.ValueAt(50)),
        P90 = Milliseconds(times.ValueAt(90)),
        P95 = Milliseconds(times.ValueAt(95)),
        P99 = Milliseconds(times.ValueAt(99)),
        Max = Milliseconds(times.Max),
        Clamped = times.Clamped,
    };

    internal static double Milliseconds(long nanoseconds) => nanoseconds / 1e6;
}

/// <summary>A bucket of a histogram.</summary>
/// <param name="From">The lowest value that belongs to the bucket.</param>
/// <param name="To">The highest value that belongs to it.</param>
/// <param name="Count">The number of values.</param>
public readonly record struct BucketStatistics(double From, double To, long Count)
{
    internal static ImmutableArray<BucketStatistics> Create(Histogram values, double scale) =>
        [.. values.Buckets.Select(bucket => new BucketStatistics(bucket.Lowest / scale, bucket.Highest / scale, bucket.Count))];
}
