using Orca.Measurement.Queues;

namespace Orca.Results.Queues;

/// <summary>Says for how long the receivers of a queue are known to have waited for a message.</summary>
internal sealed class QueueWitnesses
{
    private readonly List<ReceiverSpan> _spans;
    private readonly long _knownUntil;

    /// <param name="groups">The groups that have received from the queue. If none has, any user that listened may have tried.</param>
    /// <param name="members">All drones.</param>
    /// <param name="knownUntil">The time up to which all have reported.</param>
    /// <param name="services">The group of receivers that are no users. Only a message shows that there are any.</param>
    public QueueWitnesses(HashSet<int> groups, List<QueueMember> members, long knownUntil, int services)
    {
        var all = members.SelectMany(member => member.Snapshot.Receivers);
        _spans = [.. all.Where(span => groups.Count == 0 ? span.Group != services : groups.Contains(span.Group))];
        _knownUntil = knownUntil;
        LostDrone = members.Exists(member => member.IsLost);
        ClockError = TimeSpan.FromTicks(members.Select(member => member.Snapshot.ClockError).OrderDescending().Take(2).Sum());
    }

    /// <summary>Gets whether a drone is gone without its last report. It may have received or withdrawn any missing message.</summary>
    public bool LostDrone { get; }

    /// <summary>Gets whether the services of a spare drone may have received messages that it never reported.</summary>
    public bool HasSilentSpare => _spans.Exists(span => span is { IsStop: true, To: QueueTime.Never });

    /// <summary>Gets the most by which the clocks of two drones can have differed.</summary>
    public TimeSpan ClockError { get; }

    /// <summary>Returns how long a missing message took at least: until the first receiver was stopped.</summary>
    public TimeSpan Awaited(OutstandingMessage message)
    {
        if (LostDrone || message.HasFailed || message.SentAt == QueueTime.SetUp)
        {
            return TimeSpan.Zero;
        }

        var (present, stopped) = (message.SentAt, _knownUntil);
        foreach (var span in _spans)
        {
            if (span.IsStop && span.To >= message.SentAt)
            {
                stopped = Math.Min(stopped, span.From);
            }
            else if (!span.IsStop && span.From <= message.SentAt)
            {
                present = Math.Max(present, span.To);
            }
        }

        return TimeSpan.FromTicks(Math.Max(0, Math.Min(present, stopped) - message.SentAt));
    }
}
