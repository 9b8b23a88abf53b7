using Orca.Measurement.Wire;

namespace Orca.Measurement.Queues;

/// <summary>What a drone knows of the queues: the leader's latest receipt, and its own events that the receipt lacks.</summary>
/// <remarks>So the newest snapshots are all that a new leader needs, and yet they don't grow with the length of the run.</remarks>
internal sealed record QueueSnapshot
{
    /// <summary>Gets whether it leaves out the receipt, and the events that the leader has acknowledged.</summary>
    public bool IsPartial { get; init; }

    public byte[] Receipt { get; init; } = [];

    /// <summary>Gets how many bytes of the drone's log came before <see cref="Log"/>.</summary>
    public long Offset { get; init; }

    public byte[] Log { get; init; } = [];

    /// <summary>Gets whether no user is left that may still send.</summary>
    public bool IsQuiet { get; init; }

    /// <summary>Gets whether the log has met its limit, so that it lacks events.</summary>
    public bool IsFull { get; init; }

    /// <summary>Gets how far the drone's clock can have been off, in ticks.</summary>
    public long ClockError { get; init; }

    public List<ReceiverSpan> Receivers { get; init; } = [];

    /// <summary>Gets the peak backlogs of the latest acknowledgment.</summary>
    public List<long> Peaks { get; init; } = [];

    public static QueueSnapshot? Read(WireReader fields)
    {
        var read = new QueueSnapshot();
        while (fields.Next())
        {
            read = fields.Field switch
            {
                1 => read with { Receipt = fields.Bytes().ToArray() },
                2 => read with { Offset = fields.Count(QueueTime.Never) },
                3 => read with { Log = fields.Bytes().ToArray() },
                4 => read with { IsQuiet = fields.Count(1) == 1 },
                5 => read with { IsFull = fields.Count(1) == 1 },
                6 => read with { ClockError = fields.Count(QueueTime.Never) },
                7 => read with { Receivers = ReadReceivers(new(fields.Bytes())) },
                8 => read with { Peaks = QueueReceipt.ReadPeaks(new(fields.Bytes())) },
                9 => read with { IsPartial = fields.Count(1) == 1 },
                _ => read,
            };
        }

        return fields.Failed ? null : read;
    }

    public void Write(WireWriter to)
    {
        to.Bytes(1, Receipt);
        to.Number(2, Offset);
        to.Bytes(3, Log);
        to.Number(4, IsQuiet ? 1 : 0);
        to.Number(5, IsFull ? 1 : 0);
        to.Number(6, ClockError);
        var start = to.Begin(7);
        Receivers.ForEach(span => to.Varints(span.Group, span.IsStop ? 1 : 0, span.From, span.To));
        to.End(start);
        QueueReceipt.WritePeaks(8, Peaks, to);
        to.Number(9, IsPartial ? 1 : 0);
    }

    private static List<ReceiverSpan> ReadReceivers(WireReader from)
    {
        List<ReceiverSpan> spans = [];
        while (!from.AtEnd && !from.Failed)
        {
            spans.Add(new((int)from.Varint(), from.Varint() == 1, QueueTime.Read(ref from), QueueTime.Read(ref from)));
        }

        return spans;
    }
}

/// <summary>A time in which a group of receivers was there, or in which Orca stopped some of them.</summary>
/// <remarks>The users of each scenario are a group. The group after the last scenario has the receivers that are no users.</remarks>
internal readonly record struct ReceiverSpan(int Group, bool IsStop, long From, long To);
