using Microsoft.Extensions.Logging;
using Orca.Execution.Scenarios;
using Orca.Execution.Users;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Execution.Engine;

/// <summary>Runs one scenario on this drone, from setup to teardown.</summary>
internal sealed class ScenarioEngine : IAsyncDisposable
{
    private readonly ScenarioLoad _load;
    private readonly ILogger _logger;
    private readonly TestLifecycle _hooks;
    private readonly OpenLoadScheduler _arrivals;
    private readonly ClosedLoadScheduler _users;
    private readonly bool _hasTearDown;
    private ShareTimeline? _timeline;
    private Problem? _undisposed;
    private bool _isSetUp;
    private bool _startsAhead;
    private bool _hasDismissedAll;
    private long _dismissAt = long.MaxValue;
    private Task _canceling = Task.CompletedTask;
    private Task<Problem?> _stoppingLost = Task.FromResult<Problem?>(null);

    public ScenarioEngine(ScenarioLoad load, ILogger logger)
    {
        _load = load;
        _logger = logger;
        _hooks = load.Lifecycle;
        _hasTearDown = ScenarioTest.Implements(load.Test, nameof(ILoadTest.TearDownAsync));
        _arrivals = new OpenLoadScheduler(load);
        _users = new ClosedLoadScheduler(load);
        if (load.Dismissals.ArePossible)
        {
            load.Run.Cut.Register(() => _canceling = Task.WhenAll(AllUsers().Select(user => user.CancelAsync(logger))));
        }
    }

    /// <summary>Gets whether nothing more is started.</summary>
    public bool IsOver => _arrivals.IsOver && _users.IsOver;

    public TimeSpan End => _load.Scenario.End;

    public bool HasListeners => _load.HasListeners;

    /// <summary>Gets whether a user is at work that may send to a queue.</summary>
    public bool HasSenders => AllUsers().Exists(user => !user.IsIdle && !user.IsListening && !user.Queues!.OnlyReceives);

    /// <summary>Gets what says whether the listeners stay after the scenario's end. Default: they don't.</summary>
    public Func<bool>? KeepsListeners { get; init; }

    /// <inheritdoc cref="ClosedLoadScheduler.Blocks"/>
    public BlockParts Blocks => _users.Blocks;

    public async Task<Problem?> SetUpAsync(Share provisional, CancellationToken ct)
    {
        // Set first, so that a failed setup is torn down as well.
        _isSetUp = true;
        provisional = Shift(provisional);
        var problem = _load.Http.SetUp() ?? await _hooks.StartHostedAsync(ct) ?? await _hooks.SetUpAsync(ct);
        await _load.Context.CloseHttpAsync();
        _arrivals.SkipPast();
        if (problem is not null)
        {
            return problem;
        }

        // On a spare drone, the users of closed load can't start yet, because they still work on another.
        List<SimulatedUser> users = [.. _load.Late is null ? _users.UsersAtZero(provisional) : [], .. _arrivals.UsersAtZero(provisional)];
        return await _load.Http.Tokens.SetUpAsync(users.FirstOrDefault()?.Number ?? _load.Drone.Index, ct)
            ?? await _hooks.StartUsersAsync(users, inSwarm: Math.Max(_users.CountWantedAtZero(), _arrivals.CountWantedAtZero()), ct);
    }

    public Task<ConnectionCheck?> CheckConnectionAsync(CancellationToken ct) => _load.Http.CheckConnectionAsync(ct);

    public void Begin(Share share)
    {
        _timeline = new(Shift(share));
        _load.Begin();
        _dismissAt = _load.Dismissals.EndsEarly ? _load.Run.Clock.TimestampAt(_load.Scenario.End) : long.MaxValue;
        _arrivals.Begin(_timeline);
        _stoppingLost = _hooks.StopUsersAsync(_users.Begin(_timeline), _load.Run.Cut);
    }

    public long Advance(long now)
    {
        if (_startsAhead && now < _load.EndsAt)
        {
            _startsAhead = false;
            _arrivals.StartAhead();
        }

        var next = Math.Min(_arrivals.Advance(now), _users.Advance(now));
        if (now >= _dismissAt)
        {
            _dismissAt = long.MaxValue;
            var leaving = ListLeaving();
            leaving.ForEach(_load.Dismissals.Add);

            // The end of their stage has begun the grace of the listeners that stay.
            AllUsers().Except(leaving).ToList().ForEach(_load.Dismissals.Remove);
        }

        DismissAllIfOver();
        return Math.Min(Math.Min(next, _dismissAt), _load.Dismissals.Advance(now));
    }

    /// <summary>Takes all changes of the load so far.</summary>
    public void Follow(IEnumerable<LoadChange> changes)
    {
        var latestStart = _load.Scenario.StartAfter;
        if (_load.Follow(changes))
        {
            _dismissAt = _load.EndsAt;
            _startsAhead |= _load.Scenario.StartAfter < latestStart;
        }

        _arrivals.Follow(_load.Schedule);
        _users.Follow(_load.Schedule);
    }

    public void Stop(long now)
    {
        _load.Stop(now);
        _arrivals.Stop(now);
        _users.Advance(now);
        DismissAllIfOver();
    }

    /// <summary>Takes a later share, and counts the arrivals as missed that it adds too late.</summary>
    public void Apply(Share share, long now)
    {
        share = Shift(share);
        var missed = _arrivals.CountMissed(share, _timeline!, now);
        _timeline!.Apply(share);
        Blocks.Inherit(share.Leftovers ?? []);
        if (missed > 0)
        {
            ExecutionLog.ArrivalsCameLate(_logger, missed, _load.Scenario.Name);
        }
    }

    /// <summary>Gets whether nothing is left to start at a run time, including the share of an epoch. Thread-safe.</summary>
    public bool HasGivenAll(TimeSpan at, int epoch) => _arrivals.IsOver && _users.HasGivenAll(at, epoch);

    /// <summary>Gets whether all that is left are fixed iterations, whose users listen and so wouldn't get to the next.</summary>
    public bool HasOnlyListeningLeft(TimeSpan at) => HasListeners && _arrivals.IsOver && at >= _load.Schedule.TimedEnd;

    /// <summary>Ends the wait of the listeners that have stayed for the messages of a queue.</summary>
    public void ReleaseListeners() =>
        AllUsers().FindAll(user => user.IsListening).ForEach(IsOver ? user => user.Dismiss() : user => user.Streams.EndListening());

    /// <summary>Gives up all users, and returns how many iterations that interrupts.</summary>
    public int Abandon() => AllUsers().Count(user => user.Abandon());

    public async Task<Problem?> StopUsersAsync(CancellationToken ct)
    {
        if (!_isSetUp)
        {
            return null;
        }

        var lost = await _stoppingLost;
        var dismissed = await _hooks.WaitForDismissedAsync(ct);
        var stopped = await _hooks.StopUsersAsync(AllUsers(), ct);
        _load.Senders.Record(_load.Recorder, _load.Run.Clock);
        _load.Rows.Report();
        _undisposed = await _hooks.CloseScopesAsync(ct);
        var problem = (_load.StopsUsers ? lost ?? dismissed ?? stopped : null) ?? _undisposed;
        return problem is null ? null : problem with { Code = ProblemCode.FailedStop };
    }

    public async Task<Problem?> TearDownAsync(CancellationToken ct)
    {
        var isDue = _isSetUp && _hasTearDown;
        _isSetUp = false;
        var ofTest = isDue ? await _hooks.TearDownAsync(ct) : null;
        var ofHosted = await _hooks.StopHostedAsync(ct);
        var ofScopes = _undisposed?.Code == ProblemCode.FailedTearDown ? _undisposed : null;
        return (ofScopes ?? ofTest ?? ofHosted) is { } problem ? problem with { Code = ProblemCode.FailedTearDown } : null;
    }

    public async ValueTask DisposeAsync()
    {
        await _canceling;
        await _stoppingLost;
        await _hooks.CancelDismissedAsync();
        foreach (var user in AllUsers())
        {
            user.Release();
        }

        // A run that was abandoned has had no teardown, and doesn't wait.
        await _hooks.CloseScopesAsync(new(canceled: true));
        await _load.Context.CloseHttpAsync();
        _load.Dispose();
    }

    // Users that have nothing to say or to close can wait for the teardown, if that comes next.
    private void DismissAllIfOver()
    {
        if (IsOver && !_hasDismissedAll && (_load.StopsUsers || _load.Dismissals.EndsEarly || _load.HasListeners))
        {
            _hasDismissedAll = true;
            ListLeaving().ForEach(user => user.Dismiss());
        }
    }

    private List<SimulatedUser> ListLeaving() =>
        KeepsListeners?.Invoke() == true ? AllUsers().FindAll(user => !user.IsListening) : AllUsers();

    private Share Shift(Share share) => share with { Slots = share.Slots.Shift(_load.Shift) };

    private List<SimulatedUser> AllUsers() => [.. _users.Users.All, .. _arrivals.Users.All];
}
