using Orca.Execution.Scenarios;

namespace Orca.Execution.Users;

/// <summary>
/// The waits of a user that were given up, with no progress between them. Once they are long enough, the user is stuck. Thread-safe.
/// </summary>
internal sealed class Silence(UserLoop user, int step, bool hasThink, long since)
{
    private const int UsualWaits = 10;
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly ScenarioLoad _load = user.Load;
    private readonly long _usualWait = user.Load.Recorder.UsualWait(step, hasThink);
    private long _length;
    private long _unrecorded;
    private bool _isStuck;
    private bool _hasReachedEnd;
    private bool _isCanceled;

    public bool IsStuck => _isStuck;

    /// <summary>Adds a wait from one timestamp to another.</summary>
    public void Extend(long from, long to)
    {
        var (clock, dismissedAt) = (_load.Run.Clock, user.DismissedAt);
        lock (_lock)
        {
            _length += to - from;
            _unrecorded += Math.Max(0, Math.Min(to, dismissedAt) - Math.Max(from, _load.MeasuredFrom));
            var isLong = clock.Duration(_length) >= Shortest && clock.Nanoseconds(_length) >= UsualWaits * _usualWait;
            if (!isLong || to < _load.MeasuredFrom || (user.HasPlannedTime && since >= dismissedAt))
            {
                return;
            }

            _load.Recorder.Rare.Stuck(step, stuck =>
            {
                if (!_isStuck)
                {
                    stuck.Since.Record((long)Math.Max(0, clock.At(since).TotalMilliseconds));
                    stuck.UsualWait.Record(_usualWait);
                }

                var isCanceled = user.IsCut || user.IsInterrupted;
                stuck.UserTicks += user.HasPlannedTime ? clock.Duration(_unrecorded).Ticks : 0;
                stuck.Canceled += isCanceled && !_isCanceled && !user.HasPlannedTime ? 1 : 0;
                (_isStuck, _isCanceled, _unrecorded) = (true, isCanceled, 0);
            });
        }

        if (to >= dismissedAt)
        {
            ReachEnd();
        }
    }

    /// <summary>Notes that the silence lasted until the plan dismissed the user.</summary>
    public void ReachEnd()
    {
        lock (_lock)
        {
            if (_isStuck && !_hasReachedEnd && user.HasPlannedTime && user.DismissedAt > _load.LastUsersFrom)
            {
                _hasReachedEnd = true;
                _load.Recorder.Rare.Stuck(step, static stuck => stuck.AtEnd++);
            }
        }
    }
}
