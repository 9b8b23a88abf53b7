using Orca.Measurement.Wire;

namespace Orca.Measurement.Queues;

/// <summary>What happened to a message of a declared queue on one drone. Times are those of <see cref="QueueTime"/>.</summary>
internal readonly record struct QueueEvent(QueueEventKind Kind, int Queue, MessageId Message)
{
    public long SentAt { get; init; }

    public long ArrivedAt { get; init; }

    /// <summary>Gets the number of the iteration that sent or failed, or that of the group of receivers.</summary>
    public long By { get; init; }

    /// <summary>Reads the next event of a log. Check the reader afterwards.</summary>
    public static QueueEvent Read(ref WireReader log) => new((QueueEventKind)log.Varint(), (int)log.Varint(), MessageId.Read(ref log))
    {
        SentAt = QueueTime.Read(ref log),
        ArrivedAt = QueueTime.Read(ref log),
        By = (long)log.Varint(),
    };

    public void Write(List<byte> log)
    {
        Span<byte> digits = stackalloc byte[10];
        foreach (var number in (ReadOnlySpan<long>)[(long)Kind, Queue, (long)Message.Sender, Message.Sequence, SentAt, ArrivedAt, By])
        {
            log.AddRange(digits[..WireWriter.Varint((ulong)number, digits)]);
        }
    }
}

internal enum QueueEventKind
{
    Sent,
    Arrived,
    Withdrawn,
    IterationFailed,
}

/// <summary>Identifies a message within its queue. Each life of a drone is one sender, and numbers its messages without gaps.</summary>
internal readonly record struct MessageId(ulong Sender, long Sequence)
{
    // FNV-1a.
    public static ulong SenderOf(string drone, string life) =>
        $"{drone}/{life}".Aggregate(14695981039346656037, (hash, character) => (hash ^ character) * 1099511628211);

    public static MessageId Read(ref WireReader from) => new(from.Varint(), (long)from.Varint());

    public void Write(WireWriter to)
    {
        to.Varint(Sender);
        to.Varint((ulong)Sequence);
    }
}

/// <summary>The times in stamps and queues: ticks since a minute before the run's start, because users can send a little early.</summary>
internal static class QueueTime
{
    /// <summary>The time of all that happens before the start of the run is known.</summary>
    public const long SetUp = 0;

    public const long Never = 1L << 56;

    public static readonly TimeSpan Origin = TimeSpan.FromMinutes(-1);

    public static long Of(TimeSpan runTime) => Math.Max(SetUp, (runTime - Origin).Ticks);

    public static TimeSpan ToRunTime(long time) => TimeSpan.FromTicks(Math.Max(0, time + Origin.Ticks));

    public static long Read(ref WireReader from) => (long)Math.Min(from.Varint(), Never);
}
