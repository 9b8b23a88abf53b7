using Orca.Measurement.Queues;
using Orca.Measurement.Wire;
using Orca.Plans;

namespace Orca.Results.Queues;

/// <summary>The bytes of an account in a receipt.</summary>
internal sealed partial class QueueAccount
{
    private const int FiguresField = 1;
    private const int DelayField = 2;

    /// <summary>Decodes an account. Invalid bytes give an empty one with a gap.</summary>
    public static QueueAccount Decode(ReadOnlySpan<byte> bytes, QueueSettings queue, RunPlan plan)
    {
        var account = new QueueAccount(queue, plan);
        var fields = new WireReader(bytes);
        var isValid = fields.Next() && account.ReadFigures(new(fields.Bytes()));
        if (isValid && fields.Next())
        {
            var delay = HistogramWire.Read(new(fields.Bytes()), new(DecodeBudget.Usual));
            isValid = delay?.Precision == plan.Precision;
            account.Delay.Add(isValid ? delay! : new(plan.Precision));
        }

        return isValid && !fields.Failed ? account : new(queue, plan) { Gap = QueueGap.EventsMissing };
    }

    public byte[] Encode()
    {
        using var to = new WireWriter();
        var start = to.Begin(FiguresField);
        to.Varints(Sent, Delivered, Withdrawn, Duplicates, Late, PeakBacklog, LastSent, LastArrived, (long)Gap);
        Trend.Write(to);
        WriteAll(Groups, group => to.Varints(group));
        WriteAll(_known, known => new MessageId(known.Key, known.Value).Write(to));
        WriteAll(_early, id => id.Write(to));
        WriteOutstanding(to);
        to.Varints(FirstSent, FirstArrived, LostBeforeGap.Count, LostBeforeGap.First, LostBeforeGap.Last);
        to.End(start);
        HistogramWire.Write(DelayField, Delay, to);
        return to.Written.ToArray();

        void WriteAll<T>(IReadOnlyCollection<T> all, Action<T> write)
        {
            to.Varints(all.Count);
            foreach (var one in all)
            {
                write(one);
            }
        }
    }

    private static long Count(ref WireReader from) => (long)Math.Min(from.Varint(), QueueTime.Never);

    // Each message has its differences to the one before it, which are short and compress well.
    private void WriteOutstanding(WireWriter to)
    {
        var ids = _outstanding.Keys.ToArray();
        Array.Sort(ids, static (one, other) => (one.Sender, one.Sequence).CompareTo((other.Sender, other.Sequence)));
        to.Varints(ids.Length);
        (MessageId Id, OutstandingMessage Message) last = default;
        foreach (var id in ids)
        {
            var message = _outstanding[id];
            to.Varints((long)(id.Sender - last.Id.Sender), id.Sequence - last.Id.Sequence);
            to.Varints(message.SentAt - last.Message.SentAt, message.Iteration - last.Message.Iteration);
            to.Varints(message.HasFailed ? 1 : 0, message.IsWithdrawn ? 1 : 0);
            last = (id, message);
        }
    }

    private void ReadOutstanding(ref WireReader from)
    {
        (MessageId Id, OutstandingMessage Message) last = default;
        for (var left = from.Varint(); left > 0 && !from.Failed; left--)
        {
            var id = new MessageId(last.Id.Sender + from.Varint(), last.Id.Sequence + (long)from.Varint());
            var sentAt = Math.Clamp(last.Message.SentAt + (long)from.Varint(), QueueTime.SetUp, QueueTime.Never);
            var iteration = last.Message.Iteration + (long)from.Varint();
            var message = new OutstandingMessage(sentAt, iteration, HasFailed: from.Varint() == 1, IsWithdrawn: from.Varint() == 1);
            _outstanding[id] = message;
            last = (id, message);
        }
    }

    private bool ReadFigures(WireReader from)
    {
        (Sent, Delivered, Withdrawn) = (Count(ref from), Count(ref from), Count(ref from));
        (Duplicates, Late, PeakBacklog) = (Count(ref from), Count(ref from), Count(ref from));
        (LastSent, LastArrived) = (QueueTime.Read(ref from), QueueTime.Read(ref from));
        Gap = (QueueGap)from.Varint();
        Trend = DelayTrend.Read(ref from);
        for (var left = from.Varint(); left > 0 && !from.Failed; left--)
        {
            Groups.Add((int)from.Varint());
        }

        for (var left = from.Varint(); left > 0 && !from.Failed; left--)
        {
            var next = MessageId.Read(ref from);
            _known[next.Sender] = next.Sequence;
        }

        for (var left = from.Varint(); left > 0 && !from.Failed; left--)
        {
            _early.Add(MessageId.Read(ref from));
        }

        ReadOutstanding(ref from);
        (FirstSent, FirstArrived) = (QueueTime.Read(ref from), QueueTime.Read(ref from));
        var lost = new LostMessages(Count(ref from), QueueTime.Read(ref from), QueueTime.Read(ref from));
        LostBeforeGap = Gap == QueueGap.TooManyOutstanding ? lost : default;
        return !from.Failed;
    }
}
