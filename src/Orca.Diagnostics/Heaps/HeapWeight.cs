using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;

namespace Orca.Diagnostics.Heaps;

/// <summary>What a forced garbage collection found.</summary>
internal sealed class HeapWeight
{
    /// <summary>Gets how many collections the process has had.</summary>
    public int Number { get; private init; }

    /// <summary>Gets the bytes of the objects that survived.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets the size of the heap afterward, with its gaps.</summary>
    public long Size { get; private set; }

    /// <summary>Gets the bytes of the small objects that were allocated since the previous collection.</summary>
    public long Allocated { get; private set; }

    /// <summary>Gets the memory that the garbage collector has taken from the system, or null.</summary>
    public long? Committed { get; private set; }

    /// <summary>Reads the session of a forced collection. Returns null if there was none. Blocks.</summary>
    public static HeapWeight? Read(Stream stream)
    {
        using var source = new EventPipeEventSource(stream);
        HeapWeight? forced = null;
        var current = new HeapWeight();
        source.Clr.GCStart += start =>
        {
            current = new() { Number = start.Count };
            forced = start is { Depth: 2, Reason: GCReason.Induced, Type: GCType.NonConcurrentGC } ? current : forced;
        };
        source.Clr.GCPerHeapHistory += heap => current.Add(heap);
        source.Clr.GCHeapStats += stats => current.Add(stats);
        source.Clr.GCDynamicEvent.GCCommittedUsage += usage => current.Committed = usage.TotalCommittedInUse + usage.TotalCommittedInFree
            + usage.TotalCommittedInGlobalFree + usage.TotalCommittedInGlobalDecommit;
        source.Process();
        return forced is { Size: > 0 } && source.EventsLost == 0 ? forced : null;
    }

    // The runtime reports no survivors for the pinned object heap, so its size counts instead.
    private void Add(GCPerHeapHistoryTraceData heap)
    {
        var pinned = heap.GenData(Gens.GenPinObj);
        Bytes += pinned.SizeAfter - pinned.FreeListSpaceAfter - pinned.FreeObjSpaceAfter;
        var young = heap.GenData(Gens.Gen0);
        Allocated += young.SizeBefore - young.FreeListSpaceBefore - young.FreeObjSpaceBefore;
    }

    private void Add(GCHeapStatsTraceData stats)
    {
        Bytes += stats.TotalPromotedSize0 + stats.TotalPromotedSize1 + stats.TotalPromotedSize2 + stats.TotalPromotedSize3;
        Size = stats.TotalHeapSize;
    }
}
