using System.Collections.Immutable;

namespace Orca.Plans.Schedule;

/// <summary>What a drone needs to know if it sets up during the load, to replace another.</summary>
/// <param name="Predecessors">How many drones have had its index before.</param>
/// <param name="At">The run time of its setup. It gets no earlier load.</param>
/// <param name="Changes">All changes of the load so far.</param>
internal sealed record LateStart(int Predecessors, TimeSpan At, ImmutableArray<LoadChange> Changes)
{
    /// <summary>Gets the timestamp of run time zero, which the stamps need that the drone receives before it has slots.</summary>
    public long Start { get; init; }
}
