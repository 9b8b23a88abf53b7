namespace Orca.Measurement;

/// <summary>How the time is recorded that users have spent waiting for their drone.</summary>
internal sealed partial class ScenarioRecorder
{
    public void AskedForPace(TimeSpan period)
    {
        var set = Shard.Measured;
        set.Paces++;
        set.PacedTicks += period.Ticks;
    }

    /// <summary>Records the measured time for which a user waited for a thread.</summary>
    public void Queued(TimeSpan time, bool neverBegan)
    {
        var set = Shard.Measured;
        set.QueuedTicks += time.Ticks;
        set.NeverBegan += neverBegan ? 1 : 0;
    }
}
