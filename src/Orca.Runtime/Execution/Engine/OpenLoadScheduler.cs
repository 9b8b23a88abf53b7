using Orca.Execution.Scenarios;
using Orca.Execution.Users;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Execution.Engine;

/// <summary>Open load of a scenario. Each arrival of this drone's share takes an idle user or creates one; else it is dropped, or missed if the drone is too late.</summary>
/// <remarks>
/// While users wait for a thread, more of them would only open connections and slow the drone further. So arrivals then wait without
/// a user. Users that wait for a slow target don't count for this.
/// </remarks>
internal sealed class OpenLoadScheduler
{
    // The user IDs of a drone and of each one that replaces it come from alternating blocks of this size.
    private const long IdBlock = 1_000_000, Generations = 10_000;

    private static readonly TimeSpan MaxLateness = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(1);

    // An arrival that waited without a user must have time left to reach a thread.
    private static readonly TimeSpan MaxWait = MaxLateness - TimeSpan.FromMilliseconds(50);
    private static readonly int LeastQueue = 64 * Environment.ProcessorCount;

    private readonly ScenarioLoad _load;
    private readonly RunState _run;
    private readonly ArrivalCursor _arrivals;
    private readonly long _maxLateness;
    private ShareTimeline? _timeline;
    private Share? _share;
    private int _maxUsers;
    private int _users;
    private int _atWork;
    private int _queued;
    private int _queuedBefore;
    private bool _isBehind;
    private bool _isPaused;
    private long _nextId;

    public OpenLoadScheduler(ScenarioLoad load)
    {
        _load = load;
        _run = load.Run;
        _arrivals = load.Schedule.Arrivals();
        _maxLateness = _run.Clock.Units(MaxLateness);
    }

    public ArrivalUsers Users { get; } = new();

    public bool IsOver { get; private set; }

    /// <summary>Creates the users to start before time zero under a share.</summary>
    public IReadOnlyList<ArrivalUser> UsersAtZero(Share share)
    {
        var users = Enumerable.Range(0, (int)share.Slots.CountBelow(CountWantedAtZero())).Select(_ => CreateUser()).ToList();
        users.ForEach(Users.PushIdle);
        return users;
    }

    // The users of a follower may need what its predecessor creates, such as their accounts.
    public int CountWantedAtZero() => _load.Scenario.Follows is null ? CountFirstUsers() : 0;

    /// <summary>Starts a follower's first users in the moments before its load, so that no arrival waits for their logins.</summary>
    public void StartAhead()
    {
        var wanted = _timeline!.At(_load.Scenario.StartAfter).Slots.CountBelow(CountFirstUsers());
        while (_nextId < wanted && !_run.IsStopped)
        {
            var user = CreateUser();
            user.StartsAhead = true;
            Interlocked.Increment(ref _atWork);
            user.TryQueue();
        }
    }

    /// <summary>Counts the arrivals before a late start now, because after hours of load that would hold up the dispatcher.</summary>
    public void SkipPast()
    {
        if (_load.Late is not { } late)
        {
            return;
        }

        _arrivals.Follow(_load.Schedule.With(late.Changes));
        while (_arrivals.TryPeek(out var arrival) && arrival.Due < late.At)
        {
            _arrivals.Advance();
        }
    }

    public void Begin(ShareTimeline timeline) => _timeline = timeline;

    /// <summary>Continues in a changed schedule, which can have further arrivals and allow more users.</summary>
    public void Follow(ScenarioSchedule changed)
    {
        _arrivals.Follow(changed);
        (IsOver, _share) = (_run.IsStopped, null);
    }

    /// <summary>Starts the arrivals that are due, and returns the timestamp of the next call.</summary>
    public long Advance(long now)
    {
        // The threads get enough to stay busy until the next call, and to speed up.
        var left = Volatile.Read(ref _queued);
        var taken = _queuedBefore - left;
        var isDue = !IsOver && _arrivals.TryPeek(out var arrival) && arrival.Due <= _run.Clock.At(now);
        var next = StartArrivals(now, isDue && _run.Dispatcher.Backlog > LeastQueue / 2 ? 0 : LeastQueue + (2 * taken));
        _queuedBefore = Volatile.Read(ref _queued);

        // While users are still waiting, an earlier call would only interrupt the threads that run them.
        return left > 1 ? Math.Max(next, now + _run.Clock.Units(RetryAfter / 2)) : next;
    }

    private long StartArrivals(long now, int maxQueued)
    {
        var maxLateness = _isBehind ? _run.Clock.Units(MaxWait) : _maxLateness;
        _isBehind = false;
        if (_isPaused)
        {
            // What came due during a pause would reach the target all at once.
            (_isPaused, maxLateness) = (false, 0);
        }

        var at = _run.Clock.At(now);
        while (!IsOver)
        {
            if (!_arrivals.TryPeek(out var arrival))
            {
                IsOver = true;
                break;
            }

            if (arrival.Due > at)
            {
                return _run.Clock.TimestampAt(arrival.Due);
            }

            if (!_timeline!.Owns(SlotOf(arrival), arrival.Due))
            {
                _arrivals.Advance();
                continue;
            }

            var due = _run.Clock.TimestampAt(arrival.Due);
            var wasGranted = _run.Lease.WasGranted; // Read first: if the first lease comes between the two reads, nothing has paused.
            if (_run.Lease.Holds(now))
            {
                if (now - due > maxLateness || _run.IsStopped)
                {
                    _load.Recorder.Missed(_load.PartAt(due));
                }
                else if (Volatile.Read(ref _queued) >= maxQueued)
                {
                    _isBehind = true;
                    return now + _run.Clock.Units(RetryAfter);
                }
                else
                {
                    Dispatch(arrival.Number, due, at);
                }
            }
            else if (!_run.IsStopped)
            {
                // Without a valid lease, the arrival may by now belong to another drone. It waits until the lease is extended,
                // which wakes the dispatcher. If that never happens, the report names it as a gap.
                _isPaused = wasGranted;
                return long.MaxValue;
            }

            _arrivals.Advance();
        }

        return long.MaxValue;
    }

    /// <summary>Ends the load: arrivals that are due and not started count as missed.</summary>
    public void Stop(long now)
    {
        if (_timeline is not null)
        {
            Advance(now);
        }

        IsOver = true;
    }

    /// <summary>Counts arrivals as missed if a new share adds them after their time has passed.</summary>
    /// <returns>The number of these arrivals.</returns>
    public long CountMissed(Share share, ShareTimeline before, long now)
    {
        var at = _run.Clock.At(now);
        if (share.From >= at)
        {
            return 0;
        }

        var missed = 0L;
        var next = _arrivals.TryPeek(out var pending) ? pending.Number : long.MaxValue;
        var passed = _load.Schedule.Arrivals();
        for (; passed.TryPeek(out var arrival) && arrival.Number < next; passed.Advance())
        {
            if (arrival.Due >= share.From && share.Slots.Owns(SlotOf(arrival)) && !before.Owns(SlotOf(arrival), arrival.Due))
            {
                _load.Recorder.Missed(_load.PartAt(_run.Clock.TimestampAt(arrival.Due)));
                missed++;
            }
        }

        return missed;
    }

    /// <summary>Begins the arrival that a user was queued for, unless it is too late by now; else makes the user idle.</summary>
    public UserAction Next(ArrivalUser user, long now)
    {
        if (user.StartsAhead)
        {
            user.StartsAhead = false;
            user.BeginStart(now);
            return UserAction.Start;
        }

        var number = user.Arrival;
        if (number >= 0)
        {
            user.Arrival = -1;
            Interlocked.Decrement(ref _queued);
            var due = user.Due;
            var part = _load.PartAt(due);
            if (now - due <= _maxLateness && !_run.IsStopped && _run.Lease.Holds(now))
            {
                _load.Recorder.Late(part, _run.Clock.Nanoseconds(now - due));
                user.Begin(number, now, part);
                return user.IsStarted ? UserAction.Iterate : UserAction.Start;
            }

            _load.Recorder.Missed(part);
        }

        user.Park();
        Interlocked.Decrement(ref _atWork);
        Users.PushIdle(user);
        return UserAction.Parked;
    }

    /// <summary>Removes a user that failed to start. Its arrival has failed.</summary>
    public void StartFailed(ArrivalUser user)
    {
        Users.Remove(user);
        user.Release();
        Interlocked.Decrement(ref _atWork);
        Interlocked.Decrement(ref _users);
        user.Park();
    }

    public void AbandonedInQueue(ArrivalUser user)
    {
        if (user.Arrival >= 0)
        {
            _load.Recorder.Missed(_load.PartAt(user.Due));
        }
    }

    private int CountFirstUsers() => _load.Scenario.Load.OfType<RateStage>()
        .Select(stage => Math.Min(stage.UsersAtStart, _load.Scenario.MaxUsers)).DefaultIfEmpty().Max();

    private long SlotOf(Arrival arrival) => _load.Scenario.ArrivalSlots is { } slots ? arrival.Number % slots : arrival.Number;

    private void Dispatch(long number, long due, TimeSpan at)
    {
        var share = _timeline!.At(at);
        if (!ReferenceEquals(share, _share))
        {
            _share = share;
            _maxUsers = (int)share.Slots.CountBelow(_load.Schedule.MaxUsers);
        }

        // If the share became smaller, more users can be idle than may work.
        ArrivalUser? user = null;
        if (Volatile.Read(ref _atWork) < _maxUsers)
        {
            user = Users.PopIdle() ?? (Volatile.Read(ref _users) < _maxUsers ? CreateUser() : null);
        }

        if (user is null)
        {
            _load.Recorder.Dropped(_load.PartAt(due));
            return;
        }

        (user.Arrival, user.Due) = (number, due);
        Interlocked.Increment(ref _atWork);
        Interlocked.Increment(ref _queued);
        user.TryQueue();
    }

    private ArrivalUser CreateUser()
    {
        // The numbers follow those of closed load, and differ between drones.
        var (block, rest) = Math.DivRem(_nextId++, IdBlock);
        var round = (((block * Generations) + (_load.Late?.Predecessors ?? 0)) * IdBlock) + rest;
        var id = _load.Schedule.PeakUsers + _load.Drone.Index + (round * _load.Drone.Count);
        var user = new ArrivalUser(_load, id, this);
        Interlocked.Increment(ref _users);
        Users.Add(user);
        return user;
    }
}
