using System.Collections.Immutable;
using Orca.Execution.Scenarios;
using Orca.Execution.Streams;
using Orca.Measurement.Queues;
using Orca.Plans;

namespace Orca.Execution.Queues;

/// <summary>Keeps what happens to the messages of declared queues on this drone, until the leader has it. Thread-safe.</summary>
internal sealed class QueueLog(RunState run, ImmutableArray<QueueSettings> queues, ulong sender)
{
    private readonly Lock _lock = new();
    private readonly QueueOutbox _outbox = new(sender);
    private readonly long[] _sent = new long[queues.Length];
    private long _iterations;
    private long _clockError;
    private volatile bool _isQuiet;
    private volatile bool _isDrained;
    private volatile bool _isReleased;

    public ReceiverPresence Receivers { get; } = new(queues.Min(queue => queue.Wait));

    /// <inheritdoc cref="QueueSnapshot.IsQuiet"/>
    public bool IsQuiet
    {
        get => _isQuiet;
        set => _isQuiet = value;
    }

    /// <summary>Gets whether the leader awaits no more message.</summary>
    public bool IsDrained => _isDrained;

    /// <summary>Gets or sets whether the wait for messages is over on this drone, so that nobody listens anymore.</summary>
    public bool IsReleased
    {
        get => _isReleased;
        set => _isReleased = value;
    }

    public int? IndexOf(ReadOnlySpan<char> channel)
    {
        for (var i = 0; i < queues.Length; i++)
        {
            if (channel.SequenceEqual(queues[i].Name))
            {
                return i;
            }
        }

        return null;
    }

    public long TimeOf(long timestamp) =>
        run.Shared is { } shared ? QueueTime.Of(run.Clock.Duration(timestamp - shared.Start)) : QueueTime.SetUp;

    public long NumberIteration() => Interlocked.Increment(ref _iterations);

    public string Send(int queue, long iteration)
    {
        var now = TimeOf(run.Clock.Now);
        long sequence;
        lock (_lock)
        {
            sequence = _sent[queue]++;
            Add(new(QueueEventKind.Sent, queue, new(sender, sequence)) { SentAt = now, By = iteration });
        }

        return new Stamp { Run = run.Mark, Channel = queues[queue].Name, Sender = sender, Sequence = sequence, Time = now }.ToString();
    }

    public void Receive(int queue, in Stamp stamp, int group) => Add(new(QueueEventKind.Arrived, queue, new(stamp.Sender, stamp.Sequence))
    {
        SentAt = stamp.Time,
        ArrivedAt = TimeOf(run.Clock.Now),
        By = group,
    });

    public void Withdraw(int queue, in Stamp stamp) => Add(new(QueueEventKind.Withdrawn, queue, new(stamp.Sender, stamp.Sequence)));

    public void Fail(long iteration) => Add(new(QueueEventKind.IterationFailed, 0, new(sender, 0)) { By = iteration });

    /// <inheritdoc cref="QueueOutbox.Take"/>
    public void Take(byte[] encoded)
    {
        if (QueueReceipt.Decode(encoded) is not { } receipt)
        {
            return;
        }

        lock (_lock)
        {
            _outbox.Take(receipt, encoded);
            _isDrained = _outbox.IsDrained;
        }
    }

    public QueueSnapshot Cut(bool isFinal)
    {
        // In this order, the log has all that happened while these receivers were there, and before the users were quiet.
        var (isQuiet, receivers) = (IsQuiet, Receivers.List(TimeOf(run.Clock.Now)));
        lock (_lock)
        {
            _clockError = Math.Max(_clockError, run.Shared?.Error.Ticks ?? 0);
            return _outbox.Cut(isFinal) with { IsQuiet = isQuiet, ClockError = _clockError, Receivers = receivers };
        }
    }

    private void Add(in QueueEvent happened)
    {
        lock (_lock)
        {
            _outbox.Add(happened);
        }
    }
}
