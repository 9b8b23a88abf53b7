using System.Diagnostics.CodeAnalysis;

namespace Orca.Execution.Platform;

/// <summary>Lets one thread sleep until a timestamp, as precisely as the system allows. Any thread can wake it earlier.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Finalizers close the handles, because an abandoned iteration can still ring.")]
internal sealed class Alarm
{
    private readonly AutoResetEvent _event = new(initialState: false);
    private readonly Futex? _futex;
    private readonly WindowsTimer? _timer;
    private readonly RunClock _clock;
    private readonly long _millisecond;

    /// <param name="clock">The clock of the timestamps.</param>
    /// <param name="isPortable">Whether to wait as on a system that is neither Linux nor Windows.</param>
    public Alarm(RunClock clock, bool isPortable = false)
    {
        _clock = clock;
        _millisecond = clock.Units(TimeSpan.FromMilliseconds(1));
        if (!isPortable)
        {
            _futex = Futex.IsSupported ? new() : null;
            _timer = WindowsTimer.TryCreate(_event);
        }
    }

    /// <summary>Ends the current sleep, or else the next one. A sleep of up to 2 ms may go on.</summary>
    public void Ring()
    {
        if (_futex is null)
        {
            _event.Set();
        }
        else
        {
            _futex.Set();
        }
    }

    /// <summary>Sleeps for at most a second. It can end early, so the caller checks the clock and sleeps again.</summary>
    public void SleepUntil(long due)
    {
        var left = Math.Min(due - _clock.Now, 1000 * _millisecond);
        if (left <= 0 || _timer?.TrySleep(_clock.Duration(left)) == true)
        {
            return;
        }

        if (left <= 2 * _millisecond)
        {
            PreciseSleep.Until(due, _clock);
        }
        else if (_futex is not null)
        {
            _futex.WaitUntil(TimeProvider.System.GetTimestamp() + _clock.Nanoseconds(left));
        }
        else
        {
            // The event is coarse, so this ends early, and the next sleep is a precise one.
            _event.WaitOne((int)(left / _millisecond) - 1);
        }
    }
}
