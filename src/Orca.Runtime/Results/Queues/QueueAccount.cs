using Orca.Measurement.Histograms;
using Orca.Measurement.Queues;
using Orca.Plans;

namespace Orca.Results.Queues;

/// <summary>Accounts for the messages of one queue. It keeps those that are outstanding, and only counts the others.</summary>
/// <remarks>A sender's numbers have no gaps. So a known number that isn't outstanding has arrived before.</remarks>
internal sealed partial class QueueAccount(QueueSettings queue, RunPlan plan)
{
    public const int MostOutstanding = 200_000;

    private readonly long _measuredFrom = plan.WarmUp == TimeSpan.Zero ? QueueTime.SetUp : QueueTime.Of(plan.WarmUp);
    private readonly Dictionary<MessageId, OutstandingMessage> _outstanding = [];
    private readonly Dictionary<ulong, long> _known = [];

    // Messages that arrived before the log of their sender did.
    private readonly HashSet<MessageId> _early = [];

    public QueueSettings Queue => queue;

    public long Sent { get; private set; }

    public long Delivered { get; private set; }

    public long Withdrawn { get; private set; }

    public long Duplicates { get; private set; }

    public long Late { get; private set; }

    public long Backlog { get; private set; }

    public long PeakBacklog { get; private set; }

    /// <summary>Gets the number of messages that the account lists one by one.</summary>
    public int Listed => _outstanding.Count + _early.Count;

    /// <summary>Gets when the first of the messages in <see cref="Delay"/> was sent.</summary>
    public long FirstSent { get; private set; } = QueueTime.Never;

    public long FirstArrived { get; private set; } = QueueTime.Never;

    public long LastSent { get; private set; }

    public long LastArrived { get; private set; }

    public Histogram Delay { get; } = new(plan.Precision);

    public DelayTrend Trend { get; private set; }

    /// <summary>Gets why messages are no longer followed. From then on, only those that are sent are counted.</summary>
    public QueueGap Gap { get; private set; }

    /// <summary>Gets the messages that were lost when the account gave up.</summary>
    public LostMessages LostBeforeGap { get; private set; }

    /// <summary>Gets the groups of receivers that have got a message.</summary>
    public HashSet<int> Groups { get; } = [];

    /// <summary>Gets the measured messages that have neither arrived nor been withdrawn.</summary>
    public IEnumerable<OutstandingMessage> Missing => _outstanding.Values.Where(one => !one.IsWithdrawn && one.SentAt >= _measuredFrom);

    public void Send(in QueueEvent sent)
    {
        _known[sent.Message.Sender] = sent.Message.Sequence + 1;
        if (_early.Remove(sent.Message))
        {
            return;
        }

        CountSent(sent.SentAt);
        if (Gap == QueueGap.None)
        {
            _outstanding[sent.Message] = new(sent.SentAt, sent.By);
        }
    }

    public void Arrive(in QueueEvent arrival)
    {
        if (Gap != QueueGap.None)
        {
            return;
        }

        Groups.Add((int)arrival.By);
        if (_outstanding.Remove(arrival.Message, out var message))
        {
            Withdrawn -= message.IsWithdrawn ? Weight(message.SentAt) : 0;
            CountDelivered(message.SentAt, arrival.ArrivedAt);
        }
        else if (arrival.Message.Sequence >= _known.GetValueOrDefault(arrival.Message.Sender) && _early.Add(arrival.Message))
        {
            CountSent(arrival.SentAt);
            CountDelivered(arrival.SentAt, arrival.ArrivedAt);
        }
        else
        {
            Duplicates += Weight(arrival.SentAt);
        }
    }

    public void Withdraw(MessageId id)
    {
        if (_outstanding.TryGetValue(id, out var message) && !message.IsWithdrawn)
        {
            _outstanding[id] = message with { IsWithdrawn = true };
            Withdrawn += Weight(message.SentAt);
        }
    }

    /// <summary>Ends a batch of events. A withdrawn message is kept for its wait, because it may arrive all the same.</summary>
    public void Settle(long now, HashSet<(ulong Sender, long Iteration)> failed)
    {
        Backlog = 0;
        foreach (var (id, message) in _outstanding)
        {
            if (message.IsWithdrawn && message.SentAt + queue.Wait.Ticks < now)
            {
                _outstanding.Remove(id);
            }
            else if (failed.Contains((id.Sender, message.Iteration)))
            {
                _outstanding[id] = message with { HasFailed = true };
            }
            else if (message is { IsWithdrawn: false, HasFailed: false })
            {
                Backlog++;
            }
        }

        PeakBacklog = now > _measuredFrom ? Math.Max(PeakBacklog, Backlog) : 0;
    }

    /// <summary>Takes a peak that an earlier leader has seen.</summary>
    public void RaisePeak(long backlog) => PeakBacklog = Math.Max(PeakBacklog, backlog);

    public void GiveUp(QueueGap why, LostMessages lost = default)
    {
        if (Gap == QueueGap.None)
        {
            (Gap, LostBeforeGap) = (why, lost);
        }

        _outstanding.Clear();
    }

    /// <summary>Returns the counts that don't depend on what becomes of the missing messages.</summary>
    public QueueStatistics ToCounts() => new()
    {
        Name = queue.Name,
        Wait = queue.Wait,
        Sent = Sent,
        Delivered = Delivered,
        Withdrawn = Withdrawn,
        Duplicates = Duplicates,
        Late = Late,
        PeakBacklog = PeakBacklog,
    };

    private int Weight(long sentAt) => sentAt >= _measuredFrom ? 1 : 0;

    private void CountSent(long at)
    {
        Sent += Weight(at);
        LastSent = Math.Max(LastSent, at);
    }

    private void CountDelivered(long sentAt, long arrivedAt)
    {
        Delivered += Weight(sentAt);
        LastArrived = Math.Max(LastArrived, arrivedAt);
        if (sentAt == QueueTime.SetUp || sentAt < _measuredFrom)
        {
            return;
        }

        FirstSent = Math.Min(FirstSent, sentAt);
        FirstArrived = Math.Min(FirstArrived, arrivedAt);
        var delay = TimeSpan.FromTicks(Math.Max(0, arrivedAt - sentAt));
        Delay.Record(delay.Ticks * TimeSpan.NanosecondsPerTick);
        Late += delay > queue.Wait ? 1 : 0;
        Trend = Trend.Plus(QueueTime.ToRunTime(sentAt).TotalSeconds, delay.TotalSeconds);
    }
}

internal readonly record struct OutstandingMessage(long SentAt, long Iteration, bool HasFailed = false, bool IsWithdrawn = false);

/// <summary>How many messages are lost, and when the first and the last of them were sent.</summary>
internal readonly record struct LostMessages(long Count, long First, long Last)
{
    public LostMessages Plus(long sentAt) => new(Count + 1, Count == 0 ? sentAt : Math.Min(First, sentAt), Math.Max(Last, sentAt));
}

internal enum QueueGap
{
    None,
    TooManyOutstanding,
    EventsMissing,
}
