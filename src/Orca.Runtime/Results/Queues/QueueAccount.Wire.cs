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
        WriteAll(_outstanding, one =>
        {
            one.Key.Write(to);
            to.Varints(one.Value.SentAt, one.Value.Iteration, one.Value.HasFailed ? 1 : 0, one.Value.IsWithdrawn ? 1 : 0);
        });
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

        for (var left = from.Varint(); left > 0 && !from.Failed; left--)
        {
            _outstanding[MessageId.Read(ref from)] = new(QueueTime.Read(ref from), Count(ref from), from.Varint() == 1, from.Varint() == 1);
        }

        return !from.Failed;
    }
}
