using Orca.Measurement.Histograms;
using Orca.Measurement.Wire;

namespace Orca.Measurement;

/// <summary>The stamps of one channel that a scenario made or received.</summary>
internal sealed class DeliveryMeasurement(int precision) : IMeasured<DeliveryMeasurement>
{
    /// <summary>How many senders a receiver follows.</summary>
    public const int MostSenders = 1_000;

    /// <summary>How long before the end of its scenario a stamp must be made for its arrival to be expected.</summary>
    public static readonly TimeSpan TimeToArrive = TimeSpan.FromSeconds(2);

    public long Sent;

    /// <summary>The valid stamps that arrived, with duplicates.</summary>
    public long Received;

    /// <summary>The times from sending to the first arrival at each receiver, in nanoseconds.</summary>
    public Histogram Delay = new(precision);

    /// <summary>The messages that were missing between two that a receiver got from one sender.</summary>
    public long Skipped;

    /// <summary>Of those, the ones that arrived later.</summary>
    public long Found;

    public long Duplicates;

    public long Reordered;

    /// <summary>The stamps of senders beyond <see cref="MostSenders"/>. Only their delay is known.</summary>
    public long Unfollowed;

    /// <summary>The stamps of other runs. Like damaged ones, they count in the channel <c>(other)</c>.</summary>
    public long Foreign;

    public long Damaged;

    /// <summary>The most by which the clocks of a sender and a receiver can have differed, in ticks.</summary>
    public long ClockError;

    /// <summary>The run time of the last stamp that had <see cref="TimeToArrive"/>, in ticks.</summary>
    public long LastSent;

    /// <summary>The run time in the newest stamp that arrived, in ticks.</summary>
    public long LastArrived;

    /// <summary>For each sender, the run time of its first stamp, in milliseconds. Recorded at the end, like the next two.</summary>
    public Histogram FirstSends = new(precision);

    public Histogram LastSends = new(precision);

    /// <summary>For each sender, the longest time between two of its stamps.</summary>
    public Histogram SendPauses = new(precision);

    /// <summary>The most other senders that one receiver heard. It is 0 if the target only echoes.</summary>
    public long MostHeard;

    /// <summary>The receivers that heard the fewest senders. Replaced, never changed.</summary>
    public ReceiverMeasurement[] Receivers = [];

    public static FigureList<DeliveryMeasurement> Figures { get; } = new FigureList<DeliveryMeasurement>()
        .Count(2, static channel => ref channel.Sent)
        .Count(3, static channel => ref channel.Received)
        .Histogram(4, static channel => ref channel.Delay)
        .Count(5, static channel => ref channel.Skipped)
        .Count(6, static channel => ref channel.Found)
        .Count(7, static channel => ref channel.Duplicates)
        .Count(8, static channel => ref channel.Reordered)
        .Count(9, static channel => ref channel.Unfollowed)
        .Count(10, static channel => ref channel.Foreign)
        .Count(11, static channel => ref channel.Damaged)
        .Highest(12, static channel => ref channel.ClockError, SnapshotReader.MostTicks)
        .Highest(13, static channel => ref channel.LastSent, SnapshotReader.MostTicks)
        .Highest(14, static channel => ref channel.LastArrived, SnapshotReader.MostTicks)
        .Histogram(15, static channel => ref channel.FirstSends)
        .Histogram(16, static channel => ref channel.LastSends)
        .Histogram(17, static channel => ref channel.SendPauses)
        .Highest(18, static channel => ref channel.MostHeard, int.MaxValue)
        .Examples(19, static channel => ref channel.Receivers, ReceiverMeasurement.Choose);

    public long Lost => Math.Max(0, Skipped - Found);

    /// <summary>Gets how many messages should have arrived, as far as the receivers know.</summary>
    public long Expected => Received - Duplicates + Lost;

    public static DeliveryMeasurement Create(int precision) => new(precision);

    /// <summary>Returns how many users, at least, made a stamp between two run times in milliseconds.</summary>
    public long CountSenders(long from, long to)
    {
        var begun = Count(FirstSends, first => first.Highest <= to);
        var earlier = Count(FirstSends, first => first.Lowest < from);
        var silent = Count(LastSends, last => last.Lowest < from) + Count(SendPauses, pause => pause.Highest > to - from);
        return to < from ? 0 : begun - Math.Min(earlier, silent);

        static long Count(Histogram times, Func<HistogramBucket, bool> counts) => times.Buckets.Where(counts).Sum(bucket => bucket.Count);
    }
}

/// <summary>How many of a channel's senders a receiver heard during one connection. Run times are in milliseconds.</summary>
internal sealed record ReceiverMeasurement : IMeasured<ReceiverMeasurement>
{
    private const int MostKept = 16;

    public long From;

    public long To;

    /// <summary>The senders that it heard, without itself.</summary>
    public long Heard;

    /// <summary>1 if it is one of the channel's senders, or else 0.</summary>
    public long Own;

    public static FigureList<ReceiverMeasurement> Figures { get; } = new FigureList<ReceiverMeasurement>()
        .Count(2, static receiver => ref receiver.From)
        .Count(3, static receiver => ref receiver.To)
        .Count(4, static receiver => ref receiver.Heard)
        .Count(5, static receiver => ref receiver.Own);

    public static ReceiverMeasurement Create(int precision) => new();

    /// <summary>Keeps those that heard the fewest senders, and those that heard the fewest for their time.</summary>
    public static ReceiverMeasurement[] Choose(IEnumerable<ReceiverMeasurement> receivers)
    {
        var all = receivers.Distinct().OrderBy(one => (one.Heard + one.Own, one.From - one.To, one.From)).ToList();
        return [.. all.Take(MostKept).Union(all.OrderBy(one => (one.Heard + one.Own) / (1.0 + one.To - one.From)).Take(MostKept))];
    }
}
