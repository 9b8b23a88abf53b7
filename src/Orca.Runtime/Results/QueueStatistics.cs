namespace Orca.Results;

/// <summary>What became of the messages that were stamped for a declared queue after the warm-up, on all drones.</summary>
public sealed record QueueStatistics
{
    /// <summary>Gets the channel.</summary>
    public required string Name { get; init; }

    /// <summary>Gets how long a message was awaited before it counted as lost.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>Gets the number of stamps. It is the sum of the delivered, lost, withdrawn, and unknown ones.</summary>
    public long Sent { get; init; }

    /// <summary>Gets how many messages reached a receiver.</summary>
    public long Delivered { get; init; }

    /// <summary>Gets how many never arrived, although receivers were there for their whole wait.</summary>
    public long Lost { get; init; }

    /// <summary>Gets how many the test withdrew.</summary>
    public long Withdrawn { get; init; }

    /// <summary>Gets how many are missing, but can't be called lost.</summary>
    public long Unknown { get; init; }

    /// <summary>Gets how often a message arrived again.</summary>
    public long Duplicates { get; init; }

    /// <summary>Gets how many of the delivered messages came after their wait.</summary>
    public long Late { get; init; }

    /// <summary>Gets the most messages that had been sent and had not arrived, at the end of an interval.</summary>
    public long PeakBacklog { get; init; }

    /// <summary>Gets whether the delay rose steadily, so that the consumers did not keep up.</summary>
    public bool IsGrowing { get; init; }

    /// <summary>Gets the time from the last stamp to the last arrival; <see langword="null"/> if that is unknown.</summary>
    public TimeSpan? Drain { get; init; }

    /// <summary>Gets the times from sending to the first arrival of the delivered messages, or <see langword="null"/>.</summary>
    public TimeStatistics? Delay { get; init; }

    /// <summary>Gets by how many milliseconds the drones' clocks can make a delay wrong.</summary>
    public double ClockError { get; init; }
}
