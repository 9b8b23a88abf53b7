using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;

namespace Orca.Diagnostics.Heaps;

/// <summary>What a forced garbage collection found.</summary>
/// <param name="Number">How many collections the process has had.</param>
/// <param name="Bytes">The bytes of the objects that survived.</param>
/// <param name="Committed">The memory that the garbage collector has taken from the system, or null.</param>
internal sealed record HeapWeight(int Number, long Bytes, long? Committed)
{
    /// <summary>Reads the session of a forced collection. Returns null if there was none. Blocks.</summary>
    public static HeapWeight? Read(Stream stream)
    {
        using var source = new EventPipeEventSource(stream);
        var (isForced, number) = (false, 0);
        long? bytes = null, committed = null;
        source.Clr.GCStart += start =>
        {
            isForced = start is { Depth: 2, Reason: GCReason.Induced, Type: GCType.NonConcurrentGC };
            number = start.Count;
        };
        source.Clr.GCHeapStats += stats => bytes = isForced ? stats.TotalPromoted : bytes;
        source.Clr.GCDynamicEvent.GCCommittedUsage += usage => committed = usage.TotalCommittedInUse + usage.TotalCommittedInFree
            + usage.TotalCommittedInGlobalFree + usage.TotalCommittedInGlobalDecommit;
        source.Process();
        return bytes is { } survived && source.EventsLost == 0 ? new(number, survived, committed) : null;
    }
}
