using System.Collections.Immutable;

namespace Orca.Measurement;

/// <summary>Everything that one life of a drone has measured so far. A later snapshot replaces an earlier one.</summary>
internal sealed record Snapshot
{
    public required SnapshotHeader Header { get; init; }

    /// <summary>Gets the scenarios, in the plan's order.</summary>
    public required ImmutableArray<ScenarioSnapshot> Scenarios { get; init; }

    public required DroneHealth Health { get; init; }

    /// <summary>Gets the results that tests attached.</summary>
    public ImmutableArray<Attachment> Attachments { get; init; } = [];

    /// <summary>Gets what the drone knows of the plan's queues, or null if there are none.</summary>
    public Queues.QueueSnapshot? Queues { get; init; }
}

/// <summary>A result that a test attached.</summary>
internal sealed record Attachment(string Scenario, string Name, string Json);

/// <summary>Identifies a snapshot.</summary>
/// <param name="Drone">The drone's ID.</param>
/// <param name="Life">Identifies one start of the drone in the run.</param>
/// <param name="Epoch">The epoch of the drone's share.</param>
/// <param name="Sequence">The number of the snapshot, from 1. Within a life, the highest one wins.</param>
/// <param name="RunTime">The end of the measured time: a boundary that all drones share, except in the final snapshot.</param>
/// <param name="Final">Whether this is the last snapshot.</param>
internal sealed record SnapshotHeader(string Drone, string Life, int Epoch, long Sequence, TimeSpan RunTime, bool Final);

/// <summary>The measurements of one scenario on one drone.</summary>
internal sealed record ScenarioSnapshot
{
    public required string Name { get; init; }

    public required ScenarioMeasurement Measured { get; init; }

    public required ScenarioMeasurement WarmUp { get; init; }

    /// <summary>Gets how many users are started now.</summary>
    public int Users { get; init; }

    /// <summary>Gets how many measurements count as <c>(other)</c>, as the scenario has too many names.</summary>
    public long NamesOverCap { get; init; }

    public TraceLog Traces { get; init; } = TraceLog.Empty;

    /// <summary>Gets the events of a run with one iteration; otherwise empty.</summary>
    public ImmutableArray<TranscriptEntry> Transcript { get; init; } = [];
}
