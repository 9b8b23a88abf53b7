using Orca.Measurement.Histograms;
using Orca.Measurement.Queues;

namespace Orca.Results.Queues;

/// <summary>What became of the messages of a queue. A missing one is lost if it was awaited for its whole wait, or else unknown.</summary>
/// <remarks>
/// A message is unknown if its iteration failed, no receiver listened yet, Orca stopped a receiver early, a drone was lost, or a spare
/// ran a consuming service without joining.
/// </remarks>
internal sealed class QueueTally
{
    private const long Endless = TimeSpan.TicksPerDay * TimeSpan.NanosecondsPerTick;

    public QueueTally(QueueAccount account, QueueWitnesses witnesses)
    {
        (Account, Witnesses) = (account, witnesses);
        (Shortest, Longest) = (account.Delay.Copy(), account.Delay.Copy());
        Losses = account.LostBeforeGap;
        foreach (var message in account.Missing)
        {
            var awaited = witnesses.Awaited(message);
            Shortest.Record(awaited.Ticks * TimeSpan.NanosecondsPerTick);
            Longest.Record(Endless);
            OfFailedIterations += message.HasFailed ? 1 : 0;
            if (awaited >= account.Queue.Wait)
            {
                Losses = Losses.Plus(message.SentAt);
            }
        }
    }

    public QueueAccount Account { get; }

    public QueueWitnesses Witnesses { get; }

    public string Name => Account.Queue.Name;

    public LostMessages Losses { get; }

    public long Lost => Losses.Count;

    public long Unknown => Account.Sent - Account.Delivered - Account.Withdrawn - Lost;

    /// <summary>Gets how many of the unknown messages may never have left.</summary>
    public long OfFailedIterations { get; }

    /// <summary>Gets when the first and the last lost message were sent, or null.</summary>
    public RunWindow? LostIn => Lost == 0 ? null : new(QueueTime.ToRunTime(Losses.First), QueueTime.ToRunTime(Losses.Last));

    /// <summary>Gets the delays with the least that each missing message can have taken.</summary>
    public Histogram Shortest { get; }

    /// <summary>Gets the delays if no missing message ever arrives.</summary>
    public Histogram Longest { get; }

    /// <summary>Gets how many messages arrived per second, from the first arrival to the last.</summary>
    public double ArrivalRate => GetRate(Account.Delay.Count, Account.LastArrived - Account.FirstArrived);

    /// <summary>Gets how many messages entered the queue per second.</summary>
    public double SendingRate => GetRate(Account.Sent - Account.Withdrawn, Account.LastSent - Account.FirstSent);

    /// <summary>Gets whether nothing arrived anymore while the senders went on.</summary>
    public bool HasStopped => Lost > 1 && Account.LastArrived + LongGap < Losses.Last;

    /// <summary>Gets whether the lost messages are just the rest of a backlog: none has waited longer than those that arrived.</summary>
    public bool AreLostStillWaiting => IsStillDraining && Account.LastArrived - Losses.First <= LongestDelay + LongGap;

    // The consumers were still working through a backlog when the last wait ended, and hadn't reached its end.
    private bool IsStillDraining => Lost > 0 && Account.Trend.IsRising
        && Account.LastArrived + LongGap >= Losses.Last + Account.Queue.Wait.Ticks
        && Account.LastArrived - Losses.Last <= LongestDelay;

    private long LongestDelay => Account.Delay.Max / TimeSpan.NanosecondsPerTick;

    // Clearly more ticks than lie between two arrivals.
    private double LongGap => TimeSpan.TicksPerSecond * Math.Max(1, 3 / ArrivalRate);

    public QueueStatistics ToCounts() => Account.ToCounts() with { Lost = Lost, Unknown = Unknown };

    public QueueStatistics ToStatistics()
    {
        var hasDrained = Unknown == 0 && !IsStillDraining && Account.LastArrived > Account.LastSent;
        return ToCounts() with
        {
            IsGrowing = Account.Trend.IsRising,
            Drain = hasDrained ? TimeSpan.FromTicks(Account.LastArrived - Account.LastSent) : null,
            Delay = TimeStatistics.Create(Account.Delay),
            ClockError = Witnesses.ClockError.TotalMilliseconds,
        };
    }

    private static double GetRate(long events, long ticks) =>
        events > 1 && ticks > 0 ? (events - 1) / TimeSpan.FromTicks(ticks).TotalSeconds : double.PositiveInfinity;
}
