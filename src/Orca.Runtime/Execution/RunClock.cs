namespace Orca.Execution;

/// <summary>Converts between the timestamps of a clock and run time, the time since the common start.</summary>
internal sealed class RunClock
{
    private const long NanosecondsPerSecond = 1_000_000_000;

    // Short enough to fit in timestamp units of any clock.
    private static readonly TimeSpan LongDuration = TimeSpan.FromDays(10_000);

    private readonly TimeProvider _time;
    private readonly long _frequency;
    private readonly long _nanosecondsPerUnit;
    private readonly long _unitsPerTick;
    private long _start = long.MaxValue;

    public RunClock(TimeProvider time)
    {
        _time = time;
        _frequency = time.TimestampFrequency;
        _nanosecondsPerUnit = NanosecondsPerSecond % _frequency == 0 ? NanosecondsPerSecond / _frequency : 0;
        _unitsPerTick = _frequency % TimeSpan.TicksPerSecond == 0 ? _frequency / TimeSpan.TicksPerSecond : 0;
    }

    /// <summary>Gets the current timestamp.</summary>
    public long Now => _time.GetTimestamp();

    public void StartAt(long timestamp) => Volatile.Write(ref _start, timestamp);

    /// <summary>Returns the run time at a timestamp, rounded down so that nothing is due early.</summary>
    public TimeSpan At(long timestamp)
    {
        var start = Volatile.Read(ref _start);
        if (timestamp < start - (long.MaxValue / 2))
        {
            return TimeSpan.MinValue;
        }

        var units = timestamp - start;
        if (_unitsPerTick != 0 && units >= 0)
        {
            return TimeSpan.FromTicks(units / _unitsPerTick);
        }

        var ticks = Math.BigMul(units, TimeSpan.TicksPerSecond);
        var (quotient, remainder) = Int128.DivRem(ticks, _frequency);
        var floor = remainder < 0 ? quotient - 1 : quotient;
        return floor > long.MaxValue ? TimeSpan.MaxValue : TimeSpan.FromTicks((long)floor);
    }

    /// <summary>Returns the first timestamp at which a run time is reached.</summary>
    public long TimestampAt(TimeSpan runTime) => Volatile.Read(ref _start) + Units(runTime);

    /// <summary>Converts a duration to timestamp units, rounded up.</summary>
    public long Units(TimeSpan duration)
    {
        if (_unitsPerTick != 0 && duration < LongDuration)
        {
            return duration.Ticks * _unitsPerTick;
        }

        var product = Math.BigMul(duration.Ticks, _frequency);
        var (quotient, remainder) = Int128.DivRem(product, TimeSpan.TicksPerSecond);
        var units = remainder > 0 ? quotient + 1 : quotient;
        return units > long.MaxValue / 4 ? long.MaxValue / 4 : (long)units;
    }

    public long Nanoseconds(long units) =>
        _nanosecondsPerUnit != 0 ? units * _nanosecondsPerUnit : (long)((Int128)units * NanosecondsPerSecond / _frequency);

    public long FromNanoseconds(long nanoseconds) =>
        _nanosecondsPerUnit != 0 ? nanoseconds / _nanosecondsPerUnit : (long)((Int128)nanoseconds * _frequency / NanosecondsPerSecond);

    public TimeSpan Duration(long units) => TimeSpan.FromTicks(Nanoseconds(units) / 100);
}
