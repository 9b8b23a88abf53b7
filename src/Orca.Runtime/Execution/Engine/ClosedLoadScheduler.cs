using System.Collections.Concurrent;
using Orca.Execution.Scenarios;
using Orca.Measurement;
using Orca.Plans.Schedule;

namespace Orca.Execution.Engine;

/// <summary>Closed load of a scenario. It decides which of this drone's users work at which time, and on which iterations.</summary>
internal sealed class ClosedLoadScheduler
{
    // The dispatcher calls more often than this for the drone's health, so accounting wakes no thread of its own.
    private static readonly TimeSpan AccountEvery = TimeSpan.FromMilliseconds(25);

    // Each snapshot then lacks the same short time, also if its timer is early.
    private static readonly TimeSpan AccountBeforeSnapshot = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LongestSkip = TimeSpan.FromSeconds(30);

    private readonly RunState _run;
    private readonly EndlessIterationSource _endless;
    private readonly UserTimeAccount _account;
    private readonly Dismissals _dismissals;
    private readonly long _pace;
    private readonly TimeSpan _interval;

    // Users that are held back: any thread adds to the first queue, and the dispatcher moves them to the second.
    private readonly ConcurrentQueue<Hold> _newHolds = new();
    private readonly PriorityQueue<Hold, long> _holds = new();
    private readonly List<ClosedUser> _dismissed = [];
    private ScenarioSchedule _schedule;
    private ShareTimeline? _timeline;
    private Share? _share;
    private TimeSpan? _nextChange = TimeSpan.Zero;
    private long _endsAt = long.MaxValue;
    private int _wanted;
    private long _calledAt = long.MaxValue;
    private (long From, long To) _standstill;
    private volatile bool _hasWaiting;

    public ClosedLoadScheduler(ScenarioLoad load)
    {
        _run = load.Run;
        _schedule = load.Schedule;
        _dismissals = load.Dismissals;
        _pace = _run.Clock.Units(load.Scenario.Pace);
        _interval = load.Interval;
        Users = new ClosedUsers(load);
        _endless = new EndlessIterationSource(this);
        _account = new UserTimeAccount(load);
        Blocks = new BlockParts(this, load);
    }

    public ClosedUsers Users { get; }

    /// <summary>Gets this drone's parts of the iterations stages.</summary>
    public BlockParts Blocks { get; }

    public bool IsOver { get; private set; }

    /// <summary>Creates the users that work at time zero under a share.</summary>
    public IReadOnlyList<ClosedUser> UsersAtZero(Share share) =>
        [.. Enumerable.Range(0, CountWantedAtZero()).Where(user => share.Slots.Owns(user)).Select(user => Users.GetOrAdd(user, _endless))];

    public int CountWantedAtZero()
    {
        var users = _schedule.UsersAt(TimeSpan.Zero);
        foreach (var block in _schedule.IterationBlocks)
        {
            users = block.From == TimeSpan.Zero ? Math.Max(users, block.Users) : users;
        }

        return users;
    }

    /// <summary>Takes the run's first share. Returns the users that were created for a provisional share and belong to other drones now.</summary>
    public IReadOnlyList<ClosedUser> Begin(ShareTimeline timeline)
    {
        _timeline = timeline;
        _endsAt = _run.Clock.TimestampAt(_schedule.End);
        Blocks.Take(timeline.At(TimeSpan.Zero), TimeSpan.Zero);
        return Users.RemoveAll(user => !timeline.Owns(user.Id, TimeSpan.Zero));
    }

    /// <summary>Continues in a changed schedule. A change whose time has passed applies at once.</summary>
    public void Follow(ScenarioSchedule changed)
    {
        _schedule = changed;
        _endsAt = _run.Clock.TimestampAt(changed.End);
        Blocks.Follow(changed);
        _nextChange = _share is null || changed.UsersAt(_account.UpTo) != _wanted ? _account.UpTo : changed.NextUserChange(_account.UpTo);
    }

    /// <summary>Starts and stops users as planned, and returns the timestamp of the next call.</summary>
    public long Advance(long now)
    {
        if (IsOver)
        {
            return long.MaxValue;
        }

        var at = _run.Clock.At(now);
        if (at < TimeSpan.Zero)
        {
            return _run.Clock.TimestampAt(TimeSpan.Zero);
        }

        NoteStandstill(now);
        TimeSpan next;
        while ((next = NextEvent()) <= at)
        {
            _account.RecordUpTo(next);
            Apply(next);
        }

        if (!ReferenceEquals(_timeline!.At(at), _share))
        {
            Apply(at);
        }

        LetDismissedLeave(at);
        _account.RecordUpTo(at);
        _account.NoteLease(now);
        if (at >= _schedule.End || _run.IsStopped)
        {
            End();
            return long.MaxValue;
        }

        if (_hasWaiting && _run.Lease.Holds(now))
        {
            Resume();
        }

        return Math.Min(EndHolds(now), NextCall(now, at, next));
    }

    /// <summary>Starts the users that wait for a valid lease.</summary>
    public void Resume()
    {
        // Cleared first, so that a user that begins to wait meanwhile sets it again.
        _hasWaiting = false;
        foreach (var user in Users.Active)
        {
            Launch(user);
        }

        _run.Queue.Flush();
    }

    public bool MayWork(ClosedUser user, long now)
    {
        if (!user.IsActive || now >= _endsAt || _run.IsStopped)
        {
            return false;
        }

        if (!_run.Lease.Holds(now))
        {
            user.PausedAt = user.PausedAt == 0 ? now : user.PausedAt;
            _hasWaiting = true;
            return false;
        }

        return true;
    }

    /// <summary>Gets whether nothing is left to start at a run time: no timed stage, and no iteration up to the share of an epoch. Thread-safe.</summary>
    public bool HasGivenAll(TimeSpan at, int epoch) => at >= _schedule.TimedEnd && (at >= _schedule.End || Blocks.AreGivenOut(at, epoch));

    /// <summary>Makes a user idle, and starts it again if the load wanted it meanwhile.</summary>
    public void Rest(ClosedUser user)
    {
        user.Park();
        Wake(user);
    }

    /// <summary>Starts an idle user if the load wants it.</summary>
    public void Wake(ClosedUser user)
    {
        if (Launch(user))
        {
            _run.Queue.Flush();
        }
    }

    /// <summary>Lets a user that failed to start try again after a second.</summary>
    public void RetryStart(ClosedUser user, long now)
    {
        _account.StartFailed();
        HoldBack(new(user, now + _run.Clock.Units(StepMeasurement.RetryStartAfter), FailedToStart: true));
    }

    /// <summary>
    /// Parks a user until its next iteration is due, by the pace, after a failure, or after a pause. Returns false if it's due now.
    /// </summary>
    public bool TryPace(ClosedUser user, long now)
    {
        var due = user.PausedAt == 0 ? Math.Max(user.Began + _pace, user.ThinksUntil) : EndPause(user, now);
        if (!user.HasIterated || now >= due)
        {
            return false;
        }

        HoldBack(new(user, due, FailedToStart: false));
        return true;
    }

    // The dispatcher calls when the lease ends. If it is far too late for that, the whole process has stood still since its last call.
    private void NoteStandstill(long now)
    {
        var until = _run.Lease.Until;
        if (_calledAt < until && now - _run.Clock.Units(AccountEvery) > until)
        {
            _standstill = (_calledAt, now);
        }

        _calledAt = now;
    }

    // A user skips whole iterations of the length of its last one, so that the users don't all continue at once.
    private long EndPause(ClosedUser user, long now)
    {
        var ready = Math.Max(user.PausedAt, user.Began + _pace);
        var stoodStill = Math.Max(0, Math.Min(ready, _standstill.To) - Math.Max(user.Began, _standstill.From));
        var length = Math.Clamp(Math.Max(_pace, ready - user.Began - stoodStill), 1, _run.Clock.Units(LongestSkip));
        user.PausedAt = 0;
        return ready + ((Math.Max(0, now - ready) + length - 1) / length * length);
    }

    private void HoldBack(Hold hold)
    {
        // Parked first, as the dispatcher can only launch an idle user.
        hold.User.IsHeldBack = true;
        hold.User.Park();
        _newHolds.Enqueue(hold);
        _run.Dispatcher.WakeBy(hold.Until);
    }

    private TimeSpan NextEvent()
    {
        var next = TimeSpan.Min(_nextChange ?? TimeSpan.MaxValue, Blocks.NextEvent(_account.UpTo));
        var newest = _timeline!.Current;
        return ReferenceEquals(newest, _share) ? next : TimeSpan.Min(next, TimeSpan.Max(newest.From, _account.UpTo));
    }

    private void Apply(TimeSpan at)
    {
        var dismissedBefore = _dismissed.Count;
        Dismiss(Blocks.EndingAt(at));
        var share = _timeline!.At(at);
        var users = _schedule.UsersAt(at);
        if (ReferenceEquals(share, _share))
        {
            SetWorking(Math.Min(users, _wanted), Math.Max(users, _wanted), users, share);
        }
        else
        {
            _share = share;
            SetWorking(0, Math.Max(users, _wanted), users, share);
            DismissLost(share);
            Engage(Blocks.Take(share, at));
        }

        _wanted = users;
        _nextChange = _schedule.NextUserChange(at);
        Engage(Blocks.Begin(at));
        Blocks.SetTaken(share);
        foreach (var user in _dismissed.Skip(dismissedBefore).Where(user => !user.IsActive && at < _schedule.End))
        {
            user.EndTimeAt(_run.Clock.TimestampAt(at));
        }
    }

    // Not before, because the next stage can want the same users at once. At the end, the scenario dismisses all.
    private void LetDismissedLeave(TimeSpan at)
    {
        foreach (var user in _dismissed)
        {
            if (!user.IsActive && at < _schedule.End)
            {
                user.Dismiss();
            }
        }

        _dismissed.Clear();
    }

    /// <summary>Starts the users in a range that the users stage needs and this drone owns, and stops the others.</summary>
    private void SetWorking(int from, int to, int below, Share share)
    {
        for (var number = from; number < to; number++)
        {
            var works = Users[number] is { IsActive: true } working && working.Source == _endless;
            var isWanted = number < below && share.Slots.Owns(number);
            if (isWanted && !works)
            {
                _account.Working++;
                Engage(number, _endless);
            }
            else if (works && !isWanted)
            {
                _account.Working--;
                Dismiss(Users[number]!);
            }
        }
    }

    private void Engage(IEnumerable<FixedIterationSource> portions)
    {
        foreach (var portion in portions)
        {
            foreach (var number in portion.Users)
            {
                Engage(number, portion);
            }
        }
    }

    private void Dismiss(IEnumerable<FixedIterationSource> portions)
    {
        foreach (var portion in portions)
        {
            foreach (var number in portion.Users)
            {
                if (Users[number] is { } user && user.Source == portion)
                {
                    Dismiss(user);
                }
            }
        }
    }

    private void DismissLost(Share share)
    {
        foreach (var user in Users.Active.Where(user => !share.Slots.Owns(user.Id)))
        {
            Dismiss(user);
        }
    }

    private void Dismiss(ClosedUser user)
    {
        user.IsActive = false;
        _dismissals.Add(user);
        _dismissed.Add(user);
    }

    private void Engage(int number, IterationSource source)
    {
        var user = Users.GetOrAdd(number, source);
        user.Source = source;
        user.Keep();
        user.IsActive = true;
        _dismissals.Remove(user);
        Launch(user);
    }

    private bool Launch(ClosedUser user, long due = long.MaxValue)
    {
        // Either this thread sees that the user is idle, or the user sees what the caller has just changed.
        Interlocked.MemoryBarrier();
        var now = _run.Clock.Now;
        return !user.IsHeldBack && user.Source.HasWorkFor(user) && MayWork(user, now) && user.TryLaunch(Math.Min(due, now));
    }

    private long EndHolds(long now)
    {
        while (_newHolds.TryDequeue(out var hold))
        {
            _holds.Enqueue(hold, hold.Until);
        }

        while (_holds.TryPeek(out var hold, out var until))
        {
            if (until > now)
            {
                return until;
            }

            _holds.Dequeue();
            if (hold.FailedToStart)
            {
                _account.StartRetried();
            }

            hold.User.IsHeldBack = false;
            Launch(hold.User, until);
        }

        return long.MaxValue;
    }

    private long NextCall(long now, TimeSpan at, TimeSpan nextEvent)
    {
        var next = Math.Min(_endsAt, nextEvent == TimeSpan.MaxValue ? long.MaxValue : _run.Clock.TimestampAt(nextEvent));
        if (_account.Working > 0 && _run.Lease.Holds(now))
        {
            var beforeSnapshot = TimeSpan.FromTicks(_interval.Ticks - ((at + AccountBeforeSnapshot).Ticks % _interval.Ticks));
            next = Math.Min(next, Math.Min(now + _run.Clock.Units(TimeSpan.Min(AccountEvery, beforeSnapshot)), _run.Lease.Until));
        }

        return next;
    }

    private void End()
    {
        IsOver = true;
        foreach (var user in Users.Active)
        {
            user.IsActive = false;
        }
    }

    private readonly record struct Hold(ClosedUser User, long Until, bool FailedToStart);
}

/// <summary>Records the user time that users stages deliver on this drone. Called by the dispatcher unless noted.</summary>
internal sealed class UserTimeAccount(ScenarioLoad load)
{
    private bool _heldLease = true;
    private int _failedToStart;

    /// <summary>Gets the run time up to which user time is recorded.</summary>
    public TimeSpan UpTo { get; private set; }

    /// <summary>Gets or sets how many users work under users stages now.</summary>
    public int Working { get; set; }

    /// <summary>Leaves out a user that waits to start again. Thread-safe.</summary>
    public void StartFailed() => Interlocked.Increment(ref _failedToStart);

    public void StartRetried() => Interlocked.Decrement(ref _failedToStart);

    /// <summary>Records the time of the working users up to a run time.</summary>
    public void RecordUpTo(TimeSpan to)
    {
        // Time without a valid lease doesn't count. The dispatcher always calls when the lease ends.
        var leaseEnd = load.Run.Clock.At(load.Run.Lease.Until);
        var delivered = to < leaseEnd ? to : leaseEnd;
        if (_heldLease && delivered > UpTo)
        {
            load.RecordUserTime(Working - Volatile.Read(ref _failedToStart), UpTo, delivered);
        }

        UpTo = to > UpTo ? to : UpTo;
    }

    /// <summary>Notes whether the time after a timestamp counts.</summary>
    public void NoteLease(long now) => _heldLease = load.Run.Lease.Holds(now);
}
