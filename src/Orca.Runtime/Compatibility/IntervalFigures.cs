using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Orca.Results;

public sealed partial record TimeSpread
{
    /// <summary>Returns where a bucket begins, in milliseconds.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static double BeginOf(int bucket) => Math.Pow(10, (double)bucket / BucketsPerDecade) / 1e6;
}

/// <summary>Use <see cref="TimeStatistics"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record IntervalTimes
{
    /// <inheritdoc cref="TimeStatistics.Min"/>
    public double Min { get; init; }

    /// <inheritdoc cref="TimeStatistics.Mean"/>
    public double Mean { get; init; }

    /// <inheritdoc cref="TimeStatistics.P50"/>
    public double P50 { get; init; }

    /// <inheritdoc cref="TimeStatistics.P90"/>
    public double P90 { get; init; }

    /// <inheritdoc cref="TimeStatistics.P95"/>
    public double P95 { get; init; }

    /// <inheritdoc cref="TimeStatistics.P99"/>
    public double P99 { get; init; }

    /// <inheritdoc cref="TimeStatistics.Max"/>
    public double Max { get; init; }

    /// <summary>Copies the figures.</summary>
    [return: NotNullIfNotNull(nameof(times))]
    public static implicit operator IntervalTimes?(TimeStatistics? times) =>
        times is null ? null : new() { Min = times.Min, Mean = times.Mean, P50 = times.P50, P90 = times.P90, P95 = times.P95, P99 = times.P99, Max = times.Max };

    /// <summary>Copies the figures.</summary>
    [return: NotNullIfNotNull(nameof(times))]
    public static implicit operator TimeStatistics?(IntervalTimes? times) =>
        times is null ? null : new() { Min = times.Min, Mean = times.Mean, P50 = times.P50, P90 = times.P90, P95 = times.P95, P99 = times.P99, Max = times.Max };
}

/// <summary>Use <see cref="StepStatistics"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record IntervalStep
{
    /// <inheritdoc cref="StepStatistics.Name"/>
    public required string Name { get; init; }

    /// <inheritdoc cref="StepStatistics.Ok"/>
    public long Ok { get; init; }

    /// <inheritdoc cref="StepStatistics.Failed"/>
    public long Failed { get; init; }

    /// <inheritdoc cref="StepStatistics.Service"/>
    public IntervalTimes? Service { get; init; }

    /// <summary>Copies the figures.</summary>
    public static implicit operator IntervalStep(StepStatistics step) => new() { Name = step.Name, Ok = step.Ok, Failed = step.Failed, Service = step.Service };

    /// <summary>Copies the figures.</summary>
    public static implicit operator StepStatistics(IntervalStep step) => new() { Name = step.Name, Ok = step.Ok, Failed = step.Failed, Service = step.Service };
}

/// <summary>Use <see cref="ErrorStatistics"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record IntervalErrors(string Kind, long Count)
{
    /// <summary>Copies the figures.</summary>
    public static implicit operator IntervalErrors(ErrorStatistics errors) => new(errors.Kind, errors.Count);

    /// <summary>Copies the figures.</summary>
    public static implicit operator ErrorStatistics(IntervalErrors errors) => new(errors.Kind, errors.Count, null);
}
