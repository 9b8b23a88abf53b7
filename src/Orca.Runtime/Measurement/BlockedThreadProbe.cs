namespace Orca.Measurement;

/// <summary>Counts the probes between which threads stayed occupied without computing, as in <c>Thread.Sleep</c>.</summary>
/// <param name="processors">How much processor time the process may use, in processors.</param>
/// <param name="clock">The clock.</param>
/// <param name="readProcessorTime">Returns the processor time of the process so far.</param>
internal sealed class BlockedThreadProbe(double processors, TimeProvider clock, Func<TimeSpan> readProcessorTime)
{
    /// <summary>The share of their processors below which occupied threads count as waiting.</summary>
    private const double WaitingShare = 0.5;

    private (long At, TimeSpan Used)? _previous;
    private long _count;

    /// <summary>Gets how many probes found blocked threads. Thread-safe.</summary>
    public long Count => Volatile.Read(ref _count);

    /// <summary>Takes one probe. It counts once however late it is, because a process that stood still has no blocked thread.</summary>
    public void Probe(long now, int occupiedThreads)
    {
        if (occupiedThreads == 0)
        {
            _previous = null;
            return;
        }

        var used = readProcessorTime();
        var computing = Math.Min(occupiedThreads, processors);
        if (_previous is { } previous && used - previous.Used < WaitingShare * computing * clock.GetElapsedTime(previous.At, now))
        {
            Interlocked.Increment(ref _count);
        }

        _previous = (now, used);
    }
}
