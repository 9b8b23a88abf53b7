using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.EventPipe;

/// <summary>
/// Decides when the listeners of queries are on. They also report untraced requests, so a busy service has them on only for moments,
/// unless it fails. Times are in seconds. Thread-safe.
/// </summary>
internal sealed class ListenerSchedule
{
    private const double CheapEventsPerSecond = 300, Moment = 2, Pause = 30, AfterSlow = 3, AfterFailing = 15;

    // The first signs take this long to come from the drones.
    private const double FirstMoment = 5;

    // A context of EF Core remembers for this long that nobody listens.
    public const double Unnoticed = 1;

    // A moment ends early once its first traced requests have all ended quickly.
    private const int EnoughRequests = 20;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, bool> _firstRequests = [];
    private Period _current = new(IsOn: true, From: double.MinValue);
    private Period? _previous;
    private double? _busySince;
    private double _neededUntil;
    private double _nextLook;
    private double _last;
    private SlowSigns _signs;
    private int _events;

    public void CountEvent() => Interlocked.Increment(ref _events);

    /// <summary>Notes a query of a traced request, or its end.</summary>
    public void Notice(string trace, bool hasEndedQuickly)
    {
        lock (_lock)
        {
            if (_firstRequests.TryGetValue(trace, out var wasQuick) || _firstRequests.Count < EnoughRequests)
            {
                _firstRequests[trace] = wasQuick || hasEndedQuickly;
            }
        }
    }

    /// <summary>Returns whether they were on during a request that has just ended, or null if a switch can have lost any spans.</summary>
    public bool? WereOn(double from, double to)
    {
        lock (_lock)
        {
            var period = from >= _current.From ? _current : _previous;
            return period is not null && from >= period.From && to < period.To ? period.IsOn && from >= period.From + Unnoticed : null;
        }
    }

    /// <summary>Returns whether to switch them on or off now, or null.</summary>
    public bool? Next(double now, SlowSigns signs)
    {
        lock (_lock)
        {
            // Events arrive in batches, so a shorter period can be empty.
            if (now >= _last + 1 || _events > CheapEventsPerSecond)
            {
                var isBusy = Interlocked.Exchange(ref _events, 0) > CheapEventsPerSecond * (now - _last);
                (_busySince, _last) = (isBusy ? _busySince ?? _last : null, now);
            }

            // The listeners can make requests slow themselves, so that alone must not keep them on.
            if (signs.Slow > _signs.Slow && now >= _nextLook)
            {
                (_neededUntil, _nextLook) = (Math.Max(_neededUntil, now + AfterSlow), now + AfterSlow + Pause);
            }

            _neededUntil = signs.Failing > _signs.Failing ? now + AfterFailing : _neededUntil;
            _signs = signs;
            var isHealthy = _firstRequests.Count(request => request.Value) == EnoughRequests;
            var moment = _previous is null ? FirstMoment : Moment;
            var isDue = _current.IsOn
                ? now >= _neededUntil && now >= _busySince + (isHealthy ? 0 : moment)
                : now < _neededUntil || now >= _current.From + Pause;
            if (isDue && _current.To > now)
            {
                _current = _current with { To = now };
            }

            // A switch that failed is tried again.
            return _current.To <= now ? !_current.IsOn : null;
        }
    }

    public void Switched(double now)
    {
        lock (_lock)
        {
            (_previous, _current) = (_current, new(!_current.IsOn, now));
            _firstRequests.Clear();
        }
    }

    private sealed record Period(bool IsOn, double From, double To = double.MaxValue);
}
