using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Measurement.Histograms;

namespace Orca.Results;

/// <summary>The complete measurements of one interval, merged from all drones. Contains one item for each scenario, in the order of the plan.</summary>
internal sealed record IntervalDetail(ImmutableArray<ScenarioMeasurement> Measured, ImmutableArray<ScenarioMeasurement> WarmUp)
{
    /// <summary>How long each drone's work waited for a thread during the warm-up. Only set in the interval in which the warm-up ends.</summary>
    public ImmutableArray<MemberDelay> DelaysAtWarmUp { get; init; } = [];

    /// <summary>The work of each location.</summary>
    public ImmutableArray<LocationWork> Locations { get; init; } = [];

    /// <summary>The traced requests of all drones that ended in this interval, or were reported late. Each comes once.</summary>
    public ImmutableArray<TracedRequest> Traces { get; init; } = [];

    /// <summary>How long the oldest traced request without a response has waited at the end of this interval, or zero.</summary>
    public TimeSpan LongestWait { get; init; }

    /// <summary>The run time at which the load is now expected to end, if the plan has followers; otherwise null.</summary>
    public TimeSpan? ExpectedEnd { get; init; }

    /// <summary>The report up to the end of this interval, without intervals. Only set every few seconds.</summary>
    public RunReport? ReportSoFar { get; init; }
}

/// <summary>One life of a drone. A restarted drone has a new one.</summary>
internal sealed record MemberKey(string Drone, string Life);

/// <summary>How long the work of one member waited for a thread.</summary>
internal sealed record MemberDelay(MemberKey Member, Histogram Delay);
