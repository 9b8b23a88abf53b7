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

    private readonly Lock _lock = new();
    private long? _since;
    private long _ran = clock.GetTimestamp();
    private TimeSpan _recorded;

    /// <summary>Queues the item that was due at a timestamp, unless it is still waiting from before.</summary>
    public void Queue(long due)
    {
        lock (_lock)
        {
            if (_since is not null)
            {
                return;
            }

            // A caller that is late by more than a period was held up with the whole process. That delay counts too, from the end of
            // the previous measurement on.
            var now = clock.GetTimestamp();
            var free = Math.Max(due, _ran);
            (_since, _recorded) = (clock.GetElapsedTime(free, now) > period ? free : now, TimeSpan.Zero);
        }

        queue(this);
    }

    /// <summary>Records the wait so far of an item that hasn't run yet. On a starved drone, it may not run before the end.</summary>
    public void RecordWaiting()
    {
        lock (_lock)
        {
            if (_since is { } since && clock.GetElapsedTime(since) is var delay && delay >= _recorded + period)
            {
                Record(delay);
            }
        }
    }

    public void Execute()
    {
        lock (_lock)
        {
            _ran = clock.GetTimestamp();
            Record(clock.GetElapsedTime(_since!.Value, _ran));
            _since = null;
        }
    }

    // Items that would have been queued meanwhile would have waited too.
    private void Record(TimeSpan delay)
    {
        delays.Record((long)delay.TotalNanoseconds);
        for (var records = 1; delay - (records * period) >= _recorded + period && records < MaxRecords; records++)
        {
            delays.Record((long)(delay - (records * period)).TotalNanoseconds);
        }

        _recorded = delay;
    }
}
