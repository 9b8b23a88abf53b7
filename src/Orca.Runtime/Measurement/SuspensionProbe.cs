namespace Orca.Measurement;

/// <summary>Finds the times in which the process was suspended: no probe ran for a second, and hardly any CPU time was used.</summary>
/// <param name="clock">The clock.</param>
/// <param name="readProcessor">Returns the CPU time of the process.</param>
internal sealed class SuspensionProbe(TimeProvider clock, Func<TimeSpan> readProcessor)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);

    private long? _probedAt;
    private TimeSpan _processor;
    private long _ticks;

    /// <summary>Gets their sum. Thread-safe.</summary>
    public TimeSpan Total => new(Interlocked.Read(ref _ticks));

    public void Probe(long now)
    {
        var gap = _probedAt is { } last ? clock.GetElapsedTime(last, now) : Period;
        if (gap < Period)
        {
            return;
        }

        var processor = readProcessor();
        if (gap >= Shortest && processor - _processor < gap / 10)
        {
            Interlocked.Add(ref _ticks, gap.Ticks);
        }

        _probedAt = now;
        _processor = processor;
    }
}
