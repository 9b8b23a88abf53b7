using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Reads how many bytes each garbage collection leaves in a service with circuits. The meters would add free space.</summary>
internal sealed class HeapReader(Feed feed)
{
    private const int FullDepth = 2;

    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(10), BetweenYoung = TimeSpan.FromSeconds(1);

    private volatile bool _hasCircuits;
    private DateTime _lastYoung;

    public bool HasCircuits { get => _hasCircuits; set => _hasCircuits = value; }

    /// <summary>Follows the collections under load.</summary>
    public void Follow(EventPipeEventSource source) => Subscribe(source, (end, bytes) =>
    {
        if (HasCircuits && end.Depth >= FullDepth)
        {
            Add(Instrument.HeapAfterFull, end.TimeStamp, bytes);
        }
        else if (HasCircuits && end.TimeStamp >= _lastYoung + BetweenYoung)
        {
            Add(Instrument.HeapAfterYoung, _lastYoung = end.TimeStamp, bytes);
        }
    });

    /// <summary>Reads the session of the forced collection. Blocks.</summary>
    public void ReadEnd(Stream stream)
    {
        using var source = new EventPipeEventSource(stream);
        Subscribe(source, (end, bytes) => Add(end.Depth >= FullDepth ? Instrument.HeapAtEnd : "", end.TimeStamp, bytes));
        source.Process();
    }

    // Each heap reports its generations before the collection ends. The youngest has only what was allocated meanwhile.
    private static void Subscribe(EventPipeEventSource source, Action<GCEndTraceData, long> take)
    {
        var bytes = 0L;
        source.Clr.GCPerHeapHistory += heap => bytes += Enumerable.Range(1, Math.Max(0, heap.Count - 1))
            .Select(generation => heap.GenData((Gens)generation))
            .Sum(data => data.SizeAfter - data.FreeListSpaceAfter - data.FreeObjSpaceAfter);
        source.Clr.GCStop += end =>
        {
            if (bytes > 0)
            {
                take(end, bytes);
            }

            bytes = 0;
        };
    }

    private void Add(string instrument, DateTimeOffset at, long bytes) => feed.Add(Instrument.Find(instrument), at - Moment, at, bytes);
}
