using System.Collections.Concurrent;
using System.Collections.Immutable;
using Orca.Execution.Platform;
using Orca.Execution.Queues;
using Orca.Execution.Scenarios;
using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Measurement.Queues;
using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Execution.Engine;

/// <summary>Runs the load of all scenarios on one drone.</summary>
internal sealed class LoadEngine : IAsyncDisposable
{
    private readonly LoadEngineOptions _options;
    private readonly RunClock _clock;
    private readonly CancellationTokenSource _cut = new();
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<Share> _updates = new();
    private readonly ConcurrentQueue<ImmutableArray<LoadChange>> _changes = new();
    private readonly Dispatcher _dispatcher;
    private readonly RunState _run;
    private readonly LoadDrain _drain;
    private readonly ImmutableArray<ScenarioEngine> _scenarios;
    private readonly QueueWait? _queueWait;
    private Share? _share;
    private volatile DroneHealthProbe? _health;
    private Task _cutting = Task.CompletedTask;
    private int _newestEpoch;
    private long _startAt = long.MaxValue;
    private long _endsAt = long.MaxValue;
    private bool _dispatches;
    private long _checkHeadroomAt;
    private bool _hasStopped;
    private bool _hasReportedLimit;
    private volatile string? _limit;
    private volatile Leftover[]? _leftovers;
    private volatile bool _isStopAsked;

    public LoadEngine(LoadEngineOptions options)
    {
        _options = options;
        _clock = new RunClock(options.Clock);
        _dispatcher = options.Dispatcher ?? new Dispatcher(_clock);
        var seed = SeededRandom.Mix((ulong)(options.Plan.Seed ?? 0), (ulong)options.Drone.Index);
        _run = new RunState(_clock, _cut.Token, _dispatcher, options.Plan.Limits.Lateness)
        {
            Traces = options.Plan.Traces is { } traces ? new(_clock, seed, traces.PerEndpoint) : null,
            Mark = (uint)SeededRandom.Hash(options.RunId),
            Shared = options.Late is { } late ? new(late.Start, TimeSpan.Zero) : null,
        };
        _drain = new LoadDrain(_run, options.Plan.Grace, Cut, Abandon, options.Logger);
        _run.Queues = options.Plan.Queues.IsEmpty ? null : new(_run, options.Plan.Queues, options.Sender);
        _scenarios = [.. options.Tests.Select((_, index) => CreateScenario(index))];
        _queueWait = _run.Queues is { } log ? new(_run, log, options.Plan, _scenarios) : null;
    }

    /// <inheritdoc cref="RunState.Queues"/>
    public QueueLog? Queues => _run.Queues;

    /// <summary>Gets a task that completes when the last stage is over, or <see cref="Stop"/> was called, and no iteration is running.</summary>
    public Task Completion => _completion.Task;

    /// <summary>Gets the run time, which is negative before the start. Valid after <see cref="Start"/>. Thread-safe.</summary>
    public TimeSpan RunTime => _clock.At(_clock.Now);

    /// <summary>Sets up each test, and starts the users that a share needs at time zero.</summary>
    /// <returns>Null, <see cref="ProblemCode.FailedStarts"/>, or why the drone can't take part in the run.</returns>
    public async Task<Problem?> SetUpAsync(Share provisional, CancellationToken ct)
    {
        Headroom.Join(EndAtLimit);
        _run.Traces?.Follow(provisional);

        // Users may already wait while they start.
        BeginDispatching();
        Problem? failedStarts = null;
        foreach (var scenario in _scenarios)
        {
            var problem = await scenario.SetUpAsync(provisional, ct);
            if (problem is { Code: not ProblemCode.FailedStarts })
            {
                return problem;
            }

            failedStarts ??= problem;
        }

        return failedStarts;
    }

    /// <summary>Opens one connection to the target, after the setup. Returns null if no scenario would.</summary>
    public async Task<ConnectionCheck?> CheckConnectionAsync(CancellationToken ct)
    {
        ConnectionCheck? check = null;
        foreach (var scenario in _scenarios)
        {
            check ??= await scenario.CheckConnectionAsync(ct);
        }

        return check;
    }

    /// <summary>Starts the load. Run time 0 is at <paramref name="start"/>, a timestamp of the engine's clock, usually in the future.</summary>
    /// <remarks>No work starts before the first call of <see cref="ExtendLease"/>.</remarks>
    public void Start(Share share, long start)
    {
        if (_share is not null)
        {
            throw new InvalidOperationException("The load has already started.");
        }

        _share = share;
        _run.Traces?.Follow(share);
        _clock.StartAt(start);
        _run.Shared = new(start, TimeSpan.Zero);
        _endsAt = _clock.TimestampAt(_options.Plan.Duration);
        Queues?.Receivers.Join(group: _scenarios.Length, _options.Late is null ? QueueTime.SetUp : Queues.TimeOf(_clock.Now));
        foreach (var scenario in _scenarios)
        {
            scenario.Begin(share);
        }

        ExecutionLog.LoadBegins(_options.Logger, _clock.Duration(start - _clock.Now), share.Slots.Count, share.Slots.Total);
        Volatile.Write(ref _startAt, start);
        BeginDispatching();
        _dispatcher.WakeNow();
    }

    /// <summary>Begins anew to measure the process, and the users' waits for a thread. Only the longest wait so far stays.</summary>
    public DroneHealthProbe MeasureHealth() => _health =
        new(_options.Plan.Precision, _options.Clock, _dispatcher.RunAfterBacklog, _dispatcher.CountOccupiedThreads)
        {
            SharesProcess = !OwnProcess.IsTuned,
            DelayBeforeLoad = _health?.LongestDelay ?? TimeSpan.Zero,
        };

    /// <summary>Takes a share of a higher epoch, which applies from its own run time on.</summary>
    public void Update(Share share)
    {
        _newestEpoch = Math.Max(_newestEpoch, share.Epoch);
        _updates.Enqueue(share);
        _dispatcher.WakeNow();
    }

    /// <summary>Takes all changes of the load so far, each of which applies from its own run time on.</summary>
    public void Follow(ImmutableArray<LoadChange> changes)
    {
        _changes.Enqueue(changes);
        _dispatcher.WakeNow();
    }

    /// <summary>
    /// Gets whether nothing is left to start or to finish under the newest share. Valid after <see cref="Start"/>, for the caller of
    /// <see cref="Update"/> only.
    /// </summary>
    public bool IsDone
    {
        get
        {
            // The order matters: a user becomes busy before it gets an iteration, and idle after that has ended.
            var at = RunTime;
            return _scenarios.All(scenario => scenario.HasGivenAll(at, _newestEpoch)) && _run.Busy == 0 && !AwaitsMessages;
        }
    }

    /// <summary>Gets how far the iterations stages have come under the newest share, or null if no other drone needs to know.</summary>
    public IterationProgress? Progress => HasMovableIterations
        ? new(
            [.. _scenarios.Select(scenario => scenario.Blocks.CountDone(RunTime, _newestEpoch))],
            _leftovers is { } leftovers ? [.. leftovers] : null)
        : null;

    private bool AwaitsMessages => _queueWait is { IsOver: false };

    private bool HasMovableIterations => _options.Plan.Scenarios.Any(scenario => scenario.Load.Any(stage => stage is IterationsStage));

    /// <summary>Allows work to start until a timestamp of the engine's clock. An earlier timestamp than before changes nothing.</summary>
    public void ExtendLease(long until)
    {
        if (_run.Lease.Extend(until))
        {
            _dispatcher.WakeNow();
        }
    }

    /// <summary>Takes the timestamp of run time 0 by the latest comparison of clocks, for stamps. The load keeps its schedule.</summary>
    public void Synchronize(long start, TimeSpan error)
    {
        // A drone that is alone has only its own clock.
        if (_options.Drone.Count > 1)
        {
            _run.Shared = new(start, error);
        }
    }

    /// <summary>Ends the load now. Running iterations get the plan's grace.</summary>
    public void Stop()
    {
        _isStopAsked = true;
        BeginDispatching();
        _dispatcher.WakeNow();
    }

    /// <summary>Stops the users and tears the tests down. A problem leaves the measurements valid.</summary>
    /// <param name="ct">Ends the time of the stops. The teardowns have their own, so that a stop that hangs doesn't fail them.</param>
    public async Task<Problem?> TearDownAsync(CancellationToken ct)
    {
        var stopped = await StopUsersAsync(ct);
        using var limit = new CancellationTokenSource(_options.Plan.CleanUpTime, _options.Clock);
        return await TearDownTestsAsync(limit.Token) ?? stopped;
    }

    public async Task<Problem?> StopUsersAsync(CancellationToken ct)
    {
        Queues?.Receivers.End(Queues.TimeOf(_clock.Now));
        var problem = await ForEachAsync(scenario => scenario.StopUsersAsync(ct));
        await _run.LateRequests.EndAsync(ct);
        return problem;
    }

    public Task<Problem?> TearDownTestsAsync(CancellationToken ct) => ForEachAsync(scenario => scenario.TearDownAsync(ct));

    public async ValueTask DisposeAsync()
    {
        _run.Stop();
        Headroom.Leave(EndAtLimit);
        await _dispatcher.DisposeAsync();
        await _cutting;
        await CancelAsync();
        _run.Wheel.Cancel();
        _run.Close();
        _completion.TrySetResult();
        foreach (var scenario in _scenarios)
        {
            await scenario.DisposeAsync();
        }

        _cut.Dispose();
        ExtraThreads.Remove();
    }

    private ScenarioEngine CreateScenario(int index)
    {
        var load = new ScenarioLoad(_options, index, _run);
        QueueConsumers.Connect(load, _options);
        return new(load, _options.Logger) { KeepsListeners = () => _queueWait?.Keeps(_scenarios[index], RunTime, _share!.Epoch) == true };
    }

    // Returns the first problem.
    private async Task<Problem?> ForEachAsync(Func<ScenarioEngine, Task<Problem?>> call)
    {
        Problem? first = null;
        foreach (var scenario in _scenarios)
        {
            var problem = await call(scenario);
            first ??= problem;
        }

        return first;
    }

    // Called by the dispatcher.
    private long Advance(long now)
    {
        var next = Math.Min(_health?.Advance(now) ?? long.MaxValue, CheckHeadroom(now));
        if (Volatile.Read(ref _startAt) != long.MaxValue && !_drain.IsOver)
        {
            next = Math.Min(next, AdvanceLoad(now));
        }
        else if (_isStopAsked && !_drain.IsOver)
        {
            _run.Stop();
            _drain.Begin(now);
            _drain.Advance(now, schedulersAreOver: true);
        }

        next = Math.Min(next, _run.Wheel.Turn(now));
        _run.Queue.Flush();
        next = Math.Min(next, _run.Queue.ReplaceBlockedRunners(now));
        if (_drain.IsOver && _completion.TrySetResult())
        {
            ExtraThreads.AddIfBlocked();
        }

        return next;
    }

    private long AdvanceLoad(long now)
    {
        TakeUpdates(now);
        var next = now < _endsAt ? _endsAt : long.MaxValue;
        var areOver = true;
        foreach (var scenario in _scenarios)
        {
            next = Math.Min(next, scenario.Advance(now));
            areOver &= scenario.IsOver;
        }

        // A test or a limit may have stopped the run before its start. The leader must still see the load begin.
        var hasBegun = now >= _startAt;
        next = hasBegun ? next : Math.Min(next, _startAt);
        if (!_hasStopped && (_isStopAsked || (_run.IsStopped && hasBegun)))
        {
            _hasStopped = true;
            _run.Stop();
            foreach (var scenario in _scenarios)
            {
                scenario.Stop(now);
            }

            areOver = true;
            _drain.Begin(now);
        }

        next = Math.Min(next, _queueWait?.Advance(now, _share!.Epoch) ?? long.MaxValue);
        if (now >= _endsAt && !AwaitsMessages)
        {
            next = next == _endsAt ? long.MaxValue : next;
            _drain.Begin(_queueWait is null ? _endsAt : now);
        }

        if (_limit is { } limit && _hasStopped && !_hasReportedLimit)
        {
            // Running iterations would use up the headroom too.
            _drain.SkipGrace();
            _options.LimitMet?.Invoke(limit);
            _hasReportedLimit = true;
        }

        return Math.Min(next, _drain.Advance(now, areOver));
    }

    private long CheckHeadroom(long now)
    {
        if (!Headroom.IsOn || _drain.IsOver)
        {
            return long.MaxValue;
        }

        Headroom.Check(now);
        if (now >= _checkHeadroomAt)
        {
            _checkHeadroomAt = now + _clock.Units(Headroom.CheckEvery);
            _ = Headroom.HasRoomForThread();
        }

        // During the load, a call for the drone's health comes first.
        return _checkHeadroomAt + _clock.Units(DroneHealthProbe.Period);
    }

    private void EndAtLimit(string kind)
    {
        _limit = kind;
        _run.Stop();
        _dispatcher.WakeNow();
    }

    private void TakeUpdates(long now)
    {
        while (_changes.TryDequeue(out var changes))
        {
            foreach (var scenario in _scenarios)
            {
                scenario.Follow(changes);
            }
        }

        while (_updates.TryDequeue(out var share))
        {
            if (share.Epoch <= _share!.Epoch)
            {
                continue;
            }

            foreach (var scenario in _scenarios)
            {
                scenario.Apply(share, now);
            }

            // A drone that leaves must know now which iterations it won't run, because it tells the leader with the time of its leaving.
            if (share.Slots.Count == 0 && HasMovableIterations)
            {
                var handsOver = _options.Plan.OnDroneLost == LostDronePolicy.Redistribute;
                _leftovers = handsOver ? [.. _scenarios.SelectMany(scenario => scenario.Blocks.Close())] : [];
            }

            _share = share;
            _run.Traces?.Follow(share);
            ExecutionLog.ShareApplied(_options.Logger, share.Epoch, share.From, share.Slots.Count, share.Slots.Total);
        }
    }

    private void BeginDispatching()
    {
        lock (_cut)
        {
            if (_dispatches)
            {
                return;
            }

            _dispatches = true;
        }

        _dispatcher.Start(Advance, Failed);
    }

    private void Cut()
    {
        // Cancelling runs callbacks of the tests, which must not hold up the dispatcher.
        _cutting = CancelAsync();
        _run.Wheel.Cancel();
    }

    /// <summary>Cancels the token of all iterations, and so what they have left running.</summary>
    public async Task CancelAsync()
    {
        _run.LateRequests.GiveUp();
        try
        {
            await _dispatcher.CancelAsync(_cut);
        }
        catch (AggregateException e)
        {
            ExecutionLog.CallbackFailed(_options.Logger, e);
        }
    }

    private int Abandon() => _scenarios.Sum(scenario => scenario.Abandon());

    private void Failed(Exception exception)
    {
        ExecutionLog.DispatcherFailed(_options.Logger, exception);
        _run.Stop();
        _run.Close();
        _completion.TrySetException(exception);
    }
}
