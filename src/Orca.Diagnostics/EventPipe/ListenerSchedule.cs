namespace Orca.Diagnostics.EventPipe;

/// <summary>
/// Decides when the listeners of queries are on. They also report untraced requests, so a busy service has them on only for moments,
/// unless it is slow. Times are in seconds. Thread-safe.
/// </summary>
internal sealed class ListenerSchedule
{
    private const double CheapEventsPerSecond = 300, Moment = 2, Pause = 30, AfterSlow = 15;

    private readonly Lock _lock = new();
    private double _onSince = double.MinValue;
    private double? _offSince;
    private double? _busySince;
    private double _neededUntil;
    private double _last;
    private long _slow;
    private int _events;

    public void CountEvent() => Interlocked.Increment(ref _events);

    /// <summary>Returns whether they were on for all of a period that has just ended.</summary>
    public bool Covers(double from, double to)
    {
        lock (_lock)
        {
            return from >= _onSince && !(to >= _offSince);
        }
    }

    /// <summary>Returns whether to switch them on or off now, or null.</summary>
    /// <param name="now">The time.</param>
    /// <param name="slow">The slow requests so far.</param>
    public bool? Next(double now, long slow)
    {
        lock (_lock)
        {
            // Events arrive in batches, so a shorter period can be empty.
            if (now >= _last + 1)
            {
                var isBusy = Interlocked.Exchange(ref _events, 0) > CheapEventsPerSecond * (now - _last);
                (_busySince, _last) = (isBusy ? _busySince ?? _last : null, now);
            }

            _neededUntil = slow > _slow ? now + AfterSlow : _neededUntil;
            _slow = slow;
            if (_offSince is not null)
            {
                return now < _neededUntil || now >= _offSince + Pause ? true : null;
            }

            _offSince = now >= _neededUntil && now >= _busySince + Moment ? now : null;
            return _offSince is null ? null : false;
        }
    }

    public void SwitchedOn(double now)
    {
        lock (_lock)
        {
            (_onSince, _offSince) = (now, null);
        }
    }
}
