using Orca.Measurement.Histograms;

namespace Orca.Measurement;

/// <summary>A work item that only records how long it waited for a thread. It is queued at most once at a time.</summary>
/// <param name="delays">Gets the delays; nothing else writes to it.</param>
/// <param name="period">How often the item is queued.</param>
/// <param name="clock">The clock.</param>
/// <param name="queue">Queues the item where the users run.</param>
internal sealed class SchedulingProbe(Histogram delays, TimeSpan period, TimeProvider clock, Action<IThreadPoolWorkItem> queue) : IThreadPoolWorkItem
{
    // A limit for when the whole machine was suspended: enough to show in every percentile.
    private const int MaxRecords = 10_000;

    private long _since;
    private long _ran = clock.GetTimestamp();
    private int _isQueued;

    /// <summary>Queues the item that was due at a timestamp, unless it is still waiting from before.</summary>
    public void Queue(long due)
    {
        if (Interlocked.Exchange(ref _isQueued, 1) == 1)
        {
            return;
        }

        // A caller that is late by more than a period was held up with the whole process. That delay counts too, from the end of
        // the previous measurement on.
        var now = clock.GetTimestamp();
        var free = Math.Max(due, _ran);
        _since = clock.GetElapsedTime(free, now) > period ? free : now;
        queue(this);
    }

    public void Execute()
    {
        _ran = clock.GetTimestamp();
        var delay = clock.GetElapsedTime(_since, _ran);
        delays.Record((long)delay.TotalNanoseconds);

        // Items that would have been queued meanwhile would have waited too.
        for (var records = 1; (delay -= period) >= period && records < MaxRecords; records++)
        {
            delays.Record((long)delay.TotalNanoseconds);
        }

        Volatile.Write(ref _isQueued, 0);
    }
}
