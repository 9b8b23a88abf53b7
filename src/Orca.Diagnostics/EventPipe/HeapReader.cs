using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Reads how many bytes each garbage collection leaves in a service with circuits. The meters would add free space.</summary>
internal sealed class HeapReader(Feed feed)
{
    private const int Oldest = 2;

    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(10), BetweenYoung = TimeSpan.FromSeconds(1);

    private volatile bool _hasCircuits;
    private DateTime _lastYoung;

    public bool HasCircuits { get => _hasCircuits; set => _hasCircuits = value; }

    /// <summary>Follows the collections under load.</summary>
    public void Follow(EventPipeEventSource source) => Subscribe(source, (isFull, at, bytes) =>
    {
        if (HasCircuits && isFull)
        {
            Add(Instrument.HeapAfterFull, at, bytes);
        }
        else if (HasCircuits && at >= _lastYoung + BetweenYoung)
        {
            Add(Instrument.HeapAfterYoung, _lastYoung = at, bytes);
        }
    });

    /// <summary>Reads the session of the forced collection. Blocks.</summary>
    public void ReadEnd(Stream stream)
    {
        using var source = new EventPipeEventSource(stream);
        Subscribe(source, (isFull, at, bytes) => Add(isFull ? Instrument.HeapAtEnd : "", at, bytes));
        source.Process();
    }

    // A collection reports its summary, and then each heap. That can come after its end, if it ran in the background.
    private static void Subscribe(EventPipeEventSource source, Action<bool, DateTime, long> take)
    {
        var (isFull, heaps, bytes) = (false, 0, 0L);
        source.Clr.GCGlobalHeapHistory += all => (isFull, heaps, bytes) = (all.CondemnedGeneration >= Oldest, all.NumHeaps, 0);
        source.Clr.GCPerHeapHistory += heap =>
        {
            // The youngest generation has only what was allocated meanwhile.
            var generations = Enumerable.Range(1, Math.Max(0, heap.Count - 1)).Select(generation => heap.GenData((Gens)generation));
            bytes += generations.Sum(data => data.SizeAfter - data.FreeListSpaceAfter - data.FreeObjSpaceAfter);
            if (--heaps == 0)
            {
                take(isFull, heap.TimeStamp, bytes);
            }
        };
    }

    private void Add(string instrument, DateTimeOffset at, long bytes) => feed.Add(Instrument.Find(instrument), at - Moment, at, bytes);
}
