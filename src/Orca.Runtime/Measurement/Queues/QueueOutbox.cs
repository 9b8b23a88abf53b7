using System.Runtime.InteropServices;

namespace Orca.Measurement.Queues;

/// <summary>Keeps a drone's events until a receipt replaces them, and chooses those that a snapshot carries. Not thread-safe.</summary>
/// <remarks><code>
/// the drone's log   ── in the receipt ──┬── acknowledged ──┬── new ──
/// a whole snapshot         the receipt  ├────────────────────────────
/// a partial one                                            ├─────────
/// </code></remarks>
internal sealed class QueueOutbox(ulong sender)
{
    public const int MostBytes = 32 << 20;

    // If acknowledgments stop, the leader may be gone, and its successor may need everything.
    private const int PartialsPerAcknowledgment = 3;

    private readonly List<byte> _events = [];
    private byte[] _receipt = [];
    private double _progress;
    private long _offset;
    private QueueReceipt _acknowledgment = new();
    private int _partialsLeft;
    private bool _isFull;

    /// <summary>Gets whether the leader awaits no more message.</summary>
    public bool IsDrained { get; private set; }

    public void Add(in QueueEvent happened)
    {
        _isFull |= _events.Count >= MostBytes;
        if (!_isFull)
        {
            happened.Write(_events);
        }
    }

    /// <summary>Takes a receipt or an acknowledgment, unless the drone has a later receipt.</summary>
    public void Take(QueueReceipt receipt, byte[] encoded)
    {
        var taken = CountTaken(receipt);
        if (receipt.Progress < _progress || taken < 0 || taken > _events.Count)
        {
            return;
        }

        IsDrained = receipt.IsDrained;
        if (receipt.IsAcknowledgment)
        {
            (_acknowledgment, _partialsLeft) = (receipt, PartialsPerAcknowledgment);
            return;
        }

        _events.RemoveRange(0, (int)taken);
        _offset += taken;
        (_receipt, _progress) = (encoded, receipt.Progress);
    }

    public QueueSnapshot Cut(bool isFinal)
    {
        var acknowledged = CountTaken(_acknowledgment);
        var isPartial = !isFinal && _partialsLeft > 0 && _acknowledgment.Progress >= _progress && acknowledged >= 0;
        var skipped = isPartial ? (int)acknowledged : 0;
        _partialsLeft = isPartial ? _partialsLeft - 1 : 0;
        return new()
        {
            IsPartial = isPartial,
            Receipt = isPartial ? [] : _receipt,
            Offset = _offset + skipped,
            Log = [.. CollectionsMarshal.AsSpan(_events)[skipped..]],
            IsFull = _isFull,
            Peaks = _acknowledgment.Peaks,
        };
    }

    private long CountTaken(QueueReceipt receipt) => receipt.Taken.GetValueOrDefault(sender) - _offset;
}
