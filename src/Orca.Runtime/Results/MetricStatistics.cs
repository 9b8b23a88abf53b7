using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orca.Measurement;

namespace Orca.Results;

/// <summary>A custom metric of a test, in its own unit.</summary>
public sealed record MetricStatistics
{
    /// <summary>Gets the metric's name.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the kind of metric: <c>counter</c>, <c>gauge</c> or <c>distribution</c>.</summary>
    public required string Kind { get; init; }

    /// <summary>Gets <c>ms</c> for a distribution of times; otherwise <see langword="null"/>.</summary>
    public string? Unit { get; init; }

    /// <summary>Gets the sum of a counter, or the number of values of a gauge or distribution.</summary>
    public long Count { get; init; }

    /// <summary>Gets <see cref="Count"/> per second.</summary>
    public double Rate { get; init; }

    /// <summary>Gets the last value of a gauge.</summary>
    public double? Last { get; init; }

    /// <summary>Gets the minimum of a gauge or distribution.</summary>
    public double? Min { get; init; }

    /// <summary>Gets the maximum of a gauge or distribution.</summary>
    public double? Max { get; init; }

    /// <summary>Gets the mean of a distribution.</summary>
    public double? Mean { get; init; }

    /// <summary>Gets the median of a distribution.</summary>
    public double? P50 { get; init; }

    /// <summary>Gets the 90th percentile of a distribution.</summary>
    public double? P90 { get; init; }

    /// <summary>Gets the 95th percentile of a distribution.</summary>
    public double? P95 { get; init; }

    /// <summary>Gets the 99th percentile of a distribution.</summary>
    public double? P99 { get; init; }

    /// <summary>Gets the histogram of a distribution, from the smallest value; decimals are in millionths. Only available from <see cref="RunInterval.GetDetails"/>; otherwise empty.</summary>
    [JsonIgnore]
    public ImmutableArray<BucketStatistics> Buckets { get; init; } = [];

    internal static MetricStatistics Create(string name, MetricMeasurement metric, double seconds, bool withBuckets)
    {
        var values = metric.Values is { Count: > 0 } some ? some : null;
        var count = metric.Values?.Count ?? metric.Count;
        var isGauge = metric is { Kind: MetricKind.Gauge, Count: > 0 };
        return new()
        {
            Name = name,
            Kind = metric.KindName,
            Unit = metric.Kind == MetricKind.Times ? "ms" : null,
            Count = count,
            Rate = seconds > 0 ? count / seconds : 0,
            Last = isGauge ? metric.Last : null,
            Min = isGauge ? metric.Min : values?.Min / metric.Scale,
            Max = isGauge ? metric.Max : values?.Max / metric.Scale,
            Mean = values?.Mean / metric.Scale,
            P50 = values?.ValueAt(50) / metric.Scale,
            P90 = values?.ValueAt(90) / metric.Scale,
            P95 = values?.ValueAt(95) / metric.Scale,
            P99 = values?.ValueAt(99) / metric.Scale,
            Buckets = withBuckets && values is not null ? BucketStatistics.Create(values, metric.Scale) : [],
        };
    }
}
