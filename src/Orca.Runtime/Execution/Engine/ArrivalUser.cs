using System.Collections.Concurrent;
using Orca.Execution.Scenarios;
using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Engine;

/// <summary>A user of open load. It runs one iteration for each arrival that it gets.</summary>
internal sealed class ArrivalUser(ScenarioLoad load, long id, OpenLoadScheduler scheduler) : SimulatedUser(load)
{
    public override long Number => id;

    // Which user an arrival gets must not change what the target sees.
    public override bool KeepsCookies => Load.Scenario.Http.NamedCookies is null ? HasIdentity : base.KeepsCookies;

    /// <summary>Gets whether the target can tell this user from the others, so that it must not get more than its share of work.</summary>
    public bool TakesTurns => HasIdentity || KeepsCookies || Load.Scenario.Http.Auth?.Accounts is not null;

    /// <summary>Gets or sets the next user in the list of idle ones. Only <see cref="ArrivalUsers"/> sets it.</summary>
    public ArrivalUser? NextIdle { get; set; }

    /// <summary>Gets or sets the user's index in the list of all. Only <see cref="ArrivalUsers"/> sets it.</summary>
    public int Index { get; set; }

    /// <summary>Gets or sets the number of the arrival that waits for this user, or −1.</summary>
    public long Arrival { get; set; } = -1;

    /// <summary>Gets or sets the timestamp at which the waiting or current arrival is due.</summary>
    public long Due { get; set; }

    /// <summary>Gets or sets whether it is queued to start, without an arrival.</summary>
    public bool StartsAhead { get; set; }

    protected override bool RepeatsByItself => false;

    protected override long IterationDue => Due;

    protected override bool MustLeave => Arrival < 0 && base.MustLeave;

    private bool HasIdentity => Load.StartsUsers || (IsKnown && Load.HasCode);

    public override void LateRequestEnded(int endpoint, MeasuredPart part, MeasuredPart ofIteration, long end) =>
        CountBacklog(Counted.Endpoint, endpoint, part, ofIteration, end, amount: 1);

    protected override UserAction Next(long now) => scheduler.Next(this, now);

    protected override void StartFailed(long now) => scheduler.StartFailed(this);

    protected override void AbandonedInQueue() => scheduler.AbandonedInQueue(this);

    // Think time delays work without any fault of the target. So an event is in the backlog only if it would be there without it.
    protected override void CountForRate(Counted kind, int number, MeasuredPart part, long now, long amount) =>
        CountBacklog(kind, number, part, Part, now - Activity.ThinkTime(now), amount);

    protected override void EndForRate(IterationEnd end, long now, long thinkTime)
    {
        var clock = Load.Run.Clock;
        if (end != IterationEnd.TimedOut && Load.OverdueAt(now - thinkTime) is > 0 and var overdue)
        {
            Load.Recorder.Rare.Overdue(clock.Nanoseconds(overdue), isInterrupted: end == IterationEnd.Interrupted);
        }

        if (end is IterationEnd.TimedOut or IterationEnd.Interrupted)
        {
            return;
        }

        CountForRate(Counted.Iterations, 0, Part, now, 1);
        if (Part == MeasuredPart.Measured && Due < Load.FirstArrivalsTo)
        {
            Load.Recorder.FirstArrival(clock.Nanoseconds(now - thinkTime - Due));
        }
    }

    private void CountBacklog(Counted kind, int number, MeasuredPart part, MeasuredPart ofIteration, long end, long amount)
    {
        var atStart = ofIteration == MeasuredPart.WarmUp && end >= Load.MeasuredFrom;
        var (atEnd, isCarried) = (Load.OverdueAt(end) > 0, part != ofIteration);
        if (amount > 0 && (atStart || atEnd || isCarried))
        {
            Load.Recorder.Rare.Backlog(kind, number, atStart ? amount : 0, atEnd ? amount : 0, isCarried ? amount : 0);
        }
    }
}

/// <summary>The users that open load has created on this drone, and those of them that are idle.</summary>
/// <remarks>Users that take turns wait in a queue. The others are on a stack, which reuses a few users and their connections.</remarks>
internal sealed class ArrivalUsers
{
    private readonly Lock _lock = new();
    private readonly List<ArrivalUser> _all = [];
    private readonly ConcurrentQueue<ArrivalUser> _inTurn = new();
    private ArrivalUser? _idle;

    /// <summary>Gets a copy of the list of all users.</summary>
    public IReadOnlyList<ArrivalUser> All
    {
        get
        {
            lock (_lock)
            {
                return [.. _all];
            }
        }
    }

    public void Add(ArrivalUser user)
    {
        lock (_lock)
        {
            user.Index = _all.Count;
            _all.Add(user);
        }
    }

    public void Remove(ArrivalUser user)
    {
        lock (_lock)
        {
            // The last user takes its place in the list.
            var last = _all[^1];
            (_all[user.Index], last.Index) = (last, user.Index);
            _all.RemoveAt(_all.Count - 1);
        }
    }

    /// <summary>Makes a user available for arrivals. Thread-safe.</summary>
    public void PushIdle(ArrivalUser user)
    {
        if (user.TakesTurns)
        {
            _inTurn.Enqueue(user);
            return;
        }

        var first = Volatile.Read(ref _idle);
        while (true)
        {
            user.NextIdle = first;
            var found = Interlocked.CompareExchange(ref _idle, user, first);
            if (ReferenceEquals(found, first))
            {
                return;
            }

            first = found;
        }
    }

    /// <summary>Takes an idle user, or null. The stack comes first, because a user can get its state in its first iteration.</summary>
    /// <remarks>Only the dispatcher calls this, so the first user can't leave and return meanwhile.</remarks>
    public ArrivalUser? PopIdle()
    {
        var first = Volatile.Read(ref _idle);
        while (first is not null)
        {
            var found = Interlocked.CompareExchange(ref _idle, first.NextIdle, first);
            if (ReferenceEquals(found, first))
            {
                first.NextIdle = null;
                return first;
            }

            first = found;
        }

        return _inTurn.TryDequeue(out var next) ? next : null;
    }
}
