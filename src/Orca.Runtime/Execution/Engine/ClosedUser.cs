using Orca.Execution.Scenarios;
using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Engine;

/// <summary>A user of closed load. It repeats iterations while its load wants it to.</summary>
internal sealed class ClosedUser(ScenarioLoad load, int id, IterationSource source) : SimulatedUser(load)
{
    private IterationSource _source = source;
    private volatile bool _isActive;
    private volatile bool _isHeldBack;
    private bool _hasReturned;
    private long _events;
    private long _lastThought;
    private long _queuedAt = long.MaxValue;

    // Kept in 32 bits, because a drone can have 100,000 users.
    public override long Number => id;

    /// <summary>Gets or sets how many iterations the user has begun, except shared ones.</summary>
    public long OwnIterations { get; set; }

    /// <summary>Gets or sets whether the load wants the user to iterate.</summary>
    public bool IsActive
    {
        get => _isActive;
        set => _isActive = value;
    }

    /// <summary>Gets or sets whether the user has begun an iteration since its last start.</summary>
    public bool HasIterated { get; set; }

    /// <summary>Gets or sets whether the user must wait: for the scenario's pace, or because it failed to start.</summary>
    public bool IsHeldBack
    {
        get => _isHeldBack;
        set => _isHeldBack = value;
    }

    /// <summary>Gets or sets the timestamp since which the user waits for a lease, or 0.</summary>
    public long PausedAt
    {
        get => Extras?.PausedAt ?? 0;
        set => OwnExtras.PausedAt = value;
    }

    public IterationSource Source
    {
        get => Volatile.Read(ref _source);
        set => Volatile.Write(ref _source, value);
    }

    /// <summary>
    /// Gets the timestamp until which the user makes up for think time that an exception has skipped, or waits to reconnect.
    /// </summary>
    public long ThinksUntil { get => Math.Max(field, Extras?.Streams?.ReconnectAt ?? field); private set; } = long.MinValue;

    public override bool HasPlannedTime => Source is EndlessIterationSource;

    protected override ulong SeedOfIteration => Source.SeedOf(this);

    protected override long PlaceOfIteration => Source.PlaceOf(this);

    protected override bool RepeatsByItself => true;

    protected override long IterationDue => Began;

    /// <summary>Queues the user for work that was due at a timestamp. Returns false if it is already at work.</summary>
    public bool TryLaunch(long due)
    {
        if (!IsIdle)
        {
            return false;
        }

        _queuedAt = due;
        return TryQueue();
    }

    protected override UserAction Next(long now) => Source.Next(this, now);

    protected override void AbandonedInQueue() => LeftQueue(Load.Run.Clock.Now);

    protected override void LeftQueue(long now)
    {
        if (_queuedAt != long.MaxValue)
        {
            RecordQueued(_queuedAt, now, isFirst: OwnIterations == 0);
            _queuedAt = long.MaxValue;
        }
    }

    protected override void StartFailed(long now) => Source.Scheduler.RetryStart(this, now);

    protected override void Left() => Source.Scheduler.Wake(this);

    protected override void CountForRate(Counted kind, int number, MeasuredPart part, long now, long amount) =>
        _events += part == MeasuredPart.Measured ? 1 : 0;

    // An iteration across an edge of the user's time counts by the part that lies inside.
    protected override void EndForRate(IterationEnd end, long now, long thinkTime)
    {
        if (!Source.HasWorkFor(this))
        {
            Load.Recorder.Rare.LastIterationEnded(Load.Run.Clock.At(now));
        }

        var (events, from, to) = (_events, Math.Max(Began, Load.MeasuredFrom), Math.Max(Began, DismissedAt));
        _events = 0;
        var paused = Load.PausedBetween(from, Math.Min(now, to));
        if ((Part == MeasuredPart.Measured && now <= to && paused == 0) || now <= from)
        {
            return;
        }

        var (inside, length) = ((double)Math.Max(0, Math.Min(now, to) - from - paused), now - Began);
        if (end == IterationEnd.Interrupted && HasPlannedTime)
        {
            Load.Recorder.Rare.CutUser(Load.Run.Clock.Nanoseconds(Math.Max(0, length - thinkTime)), Load.Run.Clock.Duration((long)inside));
        }

        var share = end is IterationEnd.TimedOut or IterationEnd.Interrupted ? (double?)null : inside / length;
        Load.Recorder.Rare.Parts(
            carried: Part == MeasuredPart.WarmUp ? share ?? 0 : 0,
            over: Part == MeasuredPart.Measured ? 1 - (share ?? 1) : 0,
            eventsOver: events * (1 - (inside / (now - from))));
    }

    protected override void KeepThinkTime(bool hasFailed, bool hasThrown, long now, long thinkTime)
    {
        // A listener's think time is as long as its stage.
        if (Extras?.Streams?.HasListened == true)
        {
            return;
        }

        var usual = _hasReturned ? _lastThought : Load.FirstThinkTime;
        if (hasThrown)
        {
            ThinksUntil = now + usual - thinkTime;
            return;
        }

        // After a failure, a test may return before it thinks.
        _lastThought = hasFailed ? Math.Max(usual, thinkTime) : thinkTime;
        _hasReturned = true;
        if (thinkTime > 0 && Load.FirstThinkTime == 0)
        {
            Load.FirstThinkTime = thinkTime;
        }
    }
}

/// <summary>The users that closed load has created on this drone, by number.</summary>
/// <remarks>Only the dispatcher adds and removes users, or the caller that prepares the load before. Reading is thread-safe.</remarks>
internal sealed class ClosedUsers(ScenarioLoad load)
{
    private volatile ClosedUser?[] _users = new ClosedUser?[load.Schedule.PeakUsers];

    public IEnumerable<ClosedUser> All => _users.OfType<ClosedUser>();

    /// <summary>Gets the users that the load wants to iterate.</summary>
    public IEnumerable<ClosedUser> Active => All.Where(user => user.IsActive);

    public ClosedUser? this[int number] => number < _users.Length ? _users[number] : null;

    public ClosedUser GetOrAdd(int number, IterationSource source)
    {
        if (this[number] is { } user)
        {
            return user;
        }

        if (number >= _users.Length)
        {
            // A change of the load asks for more users than the plan.
            _users = [.. _users, .. new ClosedUser?[number + 1]];
        }

        user = new ClosedUser(load, number, source);
        Volatile.Write(ref _users[number], user);
        return user;
    }

    /// <summary>Removes users, and returns them.</summary>
    public IReadOnlyList<ClosedUser> RemoveAll(Func<ClosedUser, bool> isLost)
    {
        var lost = All.Where(isLost).ToList();
        foreach (var user in lost)
        {
            _users[user.Id] = null;
        }

        return lost;
    }
}
