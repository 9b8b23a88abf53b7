using Orca.Measurement.Wire;

namespace Orca.Measurement.Queues;

/// <summary>The leader's accounts of the queues, and how much of each drone's log is in them.</summary>
/// <remarks>Without the accounts, it's an <i>acknowledgment</i>: a drone then keeps those events, but stops sending them.</remarks>
internal sealed record QueueReceipt
{
    /// <summary>Gets or sets whether no more message is sent or awaited.</summary>
    public bool IsDrained { get; set; }

    /// <summary>Gets the number of bytes that were taken from the log of each sender.</summary>
    public Dictionary<ulong, long> Taken { get; init; } = [];

    public List<byte[]> Accounts { get; init; } = [];

    /// <summary>Gets the peak backlog of each queue, in an acknowledgment. The events alone don't give it.</summary>
    public List<long> Peaks { get; init; } = [];

    public bool IsAcknowledgment => Accounts.Count == 0;

    /// <summary>Gets a number that is higher for a later receipt.</summary>
    public double Progress => Taken.Values.Sum(bytes => (double)bytes);

    public static QueueReceipt? Decode(ReadOnlySpan<byte> bytes)
    {
        var receipt = new QueueReceipt();
        var fields = new WireReader(bytes);
        while (fields.Next())
        {
            switch (fields.Field)
            {
                case 1:
                    receipt.IsDrained = fields.Count(1) == 1;
                    break;
                case 2:
                    var pair = new WireReader(fields.Bytes());
                    receipt.Taken[pair.Varint()] = (long)Math.Min(pair.Varint(), long.MaxValue);
                    break;
                case 3:
                    receipt.Accounts.Add(fields.Bytes().ToArray());
                    break;
                case 4:
                    receipt.Peaks.AddRange(ReadPeaks(new(fields.Bytes())));
                    break;
            }
        }

        return fields.Failed ? null : receipt;
    }

    public static List<long> ReadPeaks(WireReader from)
    {
        List<long> peaks = [];
        while (!from.AtEnd)
        {
            peaks.Add((long)Math.Min(from.Varint(), int.MaxValue));
        }

        return peaks;
    }

    public static void WritePeaks(int field, List<long> peaks, WireWriter to)
    {
        var start = to.Begin(field);
        to.Varints([.. peaks]);
        to.End(start);
    }

    public byte[] Encode()
    {
        using var to = new WireWriter();
        to.Number(1, IsDrained ? 1 : 0);
        foreach (var (sender, bytes) in Taken)
        {
            var start = to.Begin(2);
            to.Varints((long)sender, bytes);
            to.End(start);
        }

        Accounts.ForEach(account => to.Bytes(3, account));
        WritePeaks(4, Peaks, to);
        return to.Written.ToArray();
    }
}
