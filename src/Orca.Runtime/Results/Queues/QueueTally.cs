using Orca.Measurement.Histograms;
using Orca.Measurement.Queues;

namespace Orca.Results.Queues;

/// <summary>What became of the messages of a queue. A missing one is lost if it was awaited for its whole wait, or else unknown.</summary>
internal sealed class QueueTally
{
    private const long Endless = TimeSpan.TicksPerDay * TimeSpan.NanosecondsPerTick;

    public QueueTally(QueueAccount account, QueueWitnesses witnesses)
    {
        (Account, Witnesses) = (account, witnesses);
        (Shortest, Longest) = (account.Delay.Copy(), account.Delay.Copy());
        var (firstLost, lastLost) = (QueueTime.Never, 0L);
        foreach (var message in account.Missing)
        {
            var awaited = witnesses.Awaited(message);
            Shortest.Record(awaited.Ticks * TimeSpan.NanosecondsPerTick);
            Longest.Record(Endless);
            OfFailedIterations += message.HasFailed ? 1 : 0;
            if (awaited >= account.Queue.Wait)
            {
                Lost++;
                (firstLost, lastLost) = (Math.Min(firstLost, message.SentAt), Math.Max(lastLost, message.SentAt));
            }
        }

        LostIn = Lost == 0 ? null : new(QueueTime.ToRunTime(firstLost), QueueTime.ToRunTime(lastLost));
    }

    public QueueAccount Account { get; }

    public QueueWitnesses Witnesses { get; }

    public string Name => Account.Queue.Name;

    public long Lost { get; }

    public long Unknown => Account.Sent - Account.Delivered - Account.Withdrawn - Lost;

    /// <summary>Gets how many of the unknown messages may never have left.</summary>
    public long OfFailedIterations { get; }

    /// <summary>Gets when the first and the last lost message were sent, or null.</summary>
    public RunWindow? LostIn { get; }

    /// <summary>Gets the delays with the least that each missing message can have taken.</summary>
    public Histogram Shortest { get; }

    /// <summary>Gets the delays if no missing message ever arrives.</summary>
    public Histogram Longest { get; }

    public QueueStatistics ToStatistics() => new()
    {
        Name = Name,
        Wait = Account.Queue.Wait,
        Sent = Account.Sent,
        Delivered = Account.Delivered,
        Lost = Lost,
        Withdrawn = Account.Withdrawn,
        Unknown = Unknown,
        Duplicates = Account.Duplicates,
        Late = Account.Late,
        PeakBacklog = Account.PeakBacklog,
        IsGrowing = Account.Trend.IsRising,
        Drain = Unknown == 0 && Account.LastArrived > Account.LastSent ? TimeSpan.FromTicks(Account.LastArrived - Account.LastSent) : null,
        Delay = TimeStatistics.Create(Account.Delay),
        ClockError = Witnesses.ClockError.TotalMilliseconds,
    };
}
