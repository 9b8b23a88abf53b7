using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Runs.Workers;
using Orca.Swarm;

namespace Orca.Runs.Drones;

/// <summary>The story of one run on one drone, from the announcement until the drone is idle again.</summary>
/// <param name="options">What the drone works with.</param>
/// <param name="membership">The drone's membership in the run.</param>
/// <param name="findNeedierRun">Returns the ID of a run that should have this drone instead, or null.</param>
internal sealed partial class DroneRun(
    DroneOptions options, RunMembership membership, Func<CancellationToken, Task<string?>> findNeedierRun)
{
    private readonly TestLogRelay _testLog = new(options, membership);
    private bool _hasSetUpSwarm;
    private Task<Outcome<SwarmSetUp>>? _swarmSetUp;
    private Task<Problem?>? _setUp;
    private Share? _expectedShare;
    private RosterEntry? _predecessor;
    private bool _hasFailed;

    /// <summary>How the drone's part has ended, once <see cref="RunAsync"/> has returned.</summary>
    public DroneRunEnd End { get; private set; }

    private RunDocument Document => membership.Document;

    private DroneInfo Place => field ??= new((_predecessor ?? membership.Entry!).Index, Document.Places);

    private string?[] Locations => [.. Document.Roster.DistinctBy(entry => entry.Index).Select(entry => entry.Location)];

    // Kept from the setup: after Redis has lost data, the roster may no longer have this drone when it tears down.
    private Share ExpectedShare => _expectedShare ??= new(0, TimeSpan.Zero, SlotDeal.GetSlots(membership.Plan!, Locations, Place.Index));

    public async Task RunAsync(CancellationToken ct)
    {
        DroneLog.Considering(options.Logger, options.Drone, Document.Run, Document.Lock.Root);
        await using var worker = options.Workers.Create();
        await (Document.Phase == RunPhase.Announcing ? RunFromStartAsync(worker, ct) : RunAsSpareAsync(worker, ct));
    }

    private async Task RunFromStartAsync(ITestWorker worker, CancellationToken ct)
    {
        if (await PrepareAsync(worker, ct) is { } refusal)
        {
            await DeclineAsync(refusal, ct);
            return;
        }

        await membership.JoinAsync(worker, isSpare: false, ct);
        await TakePartAsync(worker, GetReadyAsync, ct);
        if (Document.Phase == RunPhase.Announcing && End == DroneRunEnd.TookNoPart)
        {
            // The run has lost its leader, and a later one will need this drone again.
            End = DroneRunEnd.Moved;
        }

        async Task<Share?> GetReadyAsync(CancellationToken token) =>
            await AwaitSwarmSetUpAsync(worker, token) && await ArmForStartAsync(worker, token) ? await AwaitStartAsync(token) : null;
    }

    private async Task TakePartAsync(ITestWorker worker, Func<CancellationToken, Task<Share?>> getReady, CancellationToken ct)
    {
        // 1. From here on, the drone sends heartbeats and follows the run document.
        DroneLog.Joined(options.Logger, options.Drone, options.Life, Document.Run);
        await using var beating = membership.BeginBeating();
        await using var logging = new OwnedLoop(_testLog.KeepSendingAsync);

        // 2. Set up, and wait for the share that applies at run time zero.
        if (await UnlessStoppedAsync(getReady, ct) is not { } share)
        {
            await TearDownAsync(worker, ct);
            ct.ThrowIfCancellationRequested();
            return;
        }

        // 3. Load, and send snapshots until the final one. If the drone is asked to stop, it leaves the run in order.
        var start = membership.Clock.GetTimestamp(Document.StartTime!.Value);
        worker.Start(share, start);
        membership.BeginLoading(worker, start, Document.StartTime.Value);
        var slots = (membership.GetShares().FirstOrDefault() ?? share).Slots;
        DroneLog.Started(options.Logger, options.Drone, Document.Run, slots.Count, slots.Total);
        using var timeout = new CancellationTokenSource();
        bool hasFinished;
        await using (new OwnedLoop(over => LeaveWhenAskedAsync(timeout, ct, over)))
        await using (new OwnedLoop(over => PassReceiptsAsync(worker, over)))
        {
            hasFinished = await SendSnapshotsAsync(worker, timeout.Token);
        }

        // 4. Wait until the leader has everything.
        if (hasFinished)
        {
            await AwaitEndAsync(worker, ct);
            DroneLog.Finished(options.Logger, options.Drone, Document.Run);
        }
    }

    // Returns why this drone isn't allowed to run the test, or isn't able to.
    private async Task<Problem?> PrepareAsync(ITestWorker worker, CancellationToken ct)
    {
        if (options.Policy.Refuse(Document.Lock, Document.LeaderSendsPackages) is { } refusal)
        {
            return refusal;
        }

        if (!Document.Spec.Decode().TryGet(out var spec, out var problems))
        {
            return problems[0];
        }

        var plan = spec.Plan.ForDroneIn(options.Location);
        membership.Plan = plan;
        return DronePolicy.RefuseLocation(plan, options.Location)
            ?? options.Policy.Refuse(plan)
            ?? await worker.PrepareAsync(CreateAssignment(spec with { Plan = plan }), ct);
    }

    private WorkerAssignment CreateAssignment(RunSpec spec) => new(Document.Run, options.Drone, options.Life, spec, Document.Lock)
    {
        Targets = options.Policy.AllowedTargets,
        Location = options.Location,
        RequestStop = membership.RequestStop,
        Logged = options.SharesConsole ? null : _testLog.Add,
        WroteFiles = options.WroteFiles,
        Receive = Document.LeaderSendsPackages && options is { Policy.AcceptsFromLeader: true, Chunks: { } chunks } ? new PackageReceiver(options, chunks, Document.Run).ReceiveAsync : null,
    };

    private async Task DeclineAsync(Problem refusal, CancellationToken ct)
    {
        if (refusal.IsTemporary)
        {
            End = DroneRunEnd.WaitsForFeed;
            refusal = refusal with { Advice = $"{refusal.Advice} The drone waits for the feed, up to the plan's joinTimeout.".TrimStart() };
        }

        if (!options.SharesConsole)
        {
            DroneLog.Declined(options.Logger, options.Drone, Document.Run, refusal);
        }

        await membership.ShowAsync(own => own with { State = MemberState.Declined, Reason = refusal.ToString() }, ct);
    }

    private async Task<Share?> UnlessStoppedAsync(Func<CancellationToken, Task<Share?>> getReady, CancellationToken ct)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, membership.Over);
        try
        {
            return await getReady(either.Token);
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            // Tell the others, so that they don't wait.
            using var soon = new CancellationTokenSource(RunTimings.HeartbeatPeriod, options.Clock);
            try
            {
                await FailAsync(new("The drone was asked to stop."), soon.Token);
            }
            catch (OperationCanceledException)
            {
                // The store is away.
            }
        }
        catch (OperationCanceledException) when (membership.Over.IsCancellationRequested)
        {
            DroneLog.NotNeeded(options.Logger, options.Drone, Document.Run, Document.Reason ?? "it has no leader");
        }

        return null;
    }

    // Ends a run without a load. The worker has no lease, so it starts nothing before it tears the tests down. A failed setup is torn down as well.
    private async Task TearDownAsync(ITestWorker worker, CancellationToken ct)
    {
        // A canceled setup for the swarm tears down the scenarios that it has finished, unless it has just finished all.
        if (_swarmSetUp is not null && await EndsAsync(_swarmSetUp) && _swarmSetUp.IsCompletedSuccessfully)
        {
            _hasSetUpSwarm |= (await _swarmSetUp).Problems.IsEmpty;
        }

        if (_setUp is not null && await EndsAsync(_setUp))
        {
            worker.Start(ExpectedShare, options.Clock.GetTimestamp());
            worker.Stop();
            if (await worker.Completion is { } problem && !_hasFailed)
            {
                DroneLog.Failed(options.Logger, options.Drone, Document.Run, problem);
            }
        }

        // If the run continues without this drone, another one tears the swarm down.
        while (_hasSetUpSwarm && !ct.IsCancellationRequested && !Document.IsOver && !membership.LeaderIsGone && membership.Entry is { State: RosterState.Active })
        {
            await membership.Changed.WaitAsync(RunTimings.Poll, CancellationToken.None);
        }

        if (_hasSetUpSwarm && Document.Phase == RunPhase.Aborted && await TearDownSwarmAsync(worker, CancellationToken.None) is { } failure)
        {
            DroneLog.Failed(options.Logger, options.Drone, Document.Run, failure);
        }
    }

    // A setup that has failed by its time limit has had its time to end.
    private async Task<bool> EndsAsync(Task setUp) =>
        await Task.WhenAny(setUp, Task.Delay(_hasFailed ? RunTimings.Poll : membership.Plan!.CleanUpTime, options.Clock)) == setUp;

    private Task<Problem?> TearDownSwarmAsync(ITestWorker worker, CancellationToken ct) =>
        TimeLimit.RunAsync("The teardown for the swarm (grace)", membership.Plan!.CleanUpTime, options.Clock, worker.TearDownSwarmAsync, ct);

    // Returns true when this drone should set up, and false if it doesn't take part.
    private async Task<bool> AwaitSwarmSetUpAsync(ITestWorker worker, CancellationToken ct)
    {
        while (!TakesNoPart(Document.Roster.Length > 0, "the roster is full"))
        {
            if (Document.SwarmSetUp is not null)
            {
                return true;
            }

            if (!_hasSetUpSwarm && Document.SwarmSetUpBy == membership.Name)
            {
                var outcome = await TimeLimit.RunAsync(
                    "The setup for the swarm (setUpTimeout)",
                    membership.Plan!.SetUpTimeout,
                    options.Clock,
                    token => _swarmSetUp = worker.SetUpSwarmAsync(Place, token),
                    ct);
                if (!outcome.TryGet(out var result, out var problems))
                {
                    await FailAsync(problems[0], ct);
                    return false;
                }

                _hasSetUpSwarm = true;
                await membership.ShowAsync(own => own with { State = MemberState.SwarmSetUp, SwarmSetUp = result }, ct);
            }

            await membership.Changed.WaitAsync(RunTimings.Poll, ct);
            if (await MoveToOtherRunAsync(ct))
            {
                return false;
            }
        }

        return false;
    }

    // Otherwise, two runs could each hold some of the drones that both need.
    private async Task<bool> MoveToOtherRunAsync(CancellationToken ct)
    {
        if (Document.Phase == RunPhase.Announcing && await findNeedierRun(ct) is { } other
            && Document.Phase == RunPhase.Announcing && await membership.TryMoveAsync(other, ct))
        {
            End = DroneRunEnd.Moved;
            DroneLog.Moved(options.Logger, options.Drone, Document.Run, other);
        }

        return End == DroneRunEnd.Moved;
    }

    // If its users can't start, the leader decides whether the drone stays.
    private async Task<bool> ArmForStartAsync(ITestWorker worker, CancellationToken ct)
    {
        var problem = await SetUpAsync(worker, late: null, ct);
        if (problem is { Code: not ProblemCode.FailedStarts })
        {
            await FailAsync(problem, ct);
            return false;
        }

        await ShowArmedAsync(problem, await CheckConnectionAsync(worker, ct), ct);
        return true;
    }

    private Task<Problem?> SetUpAsync(ITestWorker worker, LateStart? late, CancellationToken ct)
    {
        End = DroneRunEnd.TookPart;
        var place = new WorkerPlace(Place, ExpectedShare, Document.SwarmSetUp ?? SwarmSetUp.None)
        {
            Locations = membership.Plan!.Locations.IsEmpty ? null : Locations,
            Placements = Document.Placements,
            Late = late,
        };
        return TimeLimit.RunAsync(
            "The setup (setUpTimeout)", membership.Plan.SetUpTimeout, options.Clock, token => _setUp = worker.SetUpAsync(place, token), ct);
    }

    private async Task<ConnectionCheck?> CheckConnectionAsync(ITestWorker worker, CancellationToken ct) =>
        Document.ChecksConnections ? await worker.CheckConnectionAsync(ct) : null;

    private async Task ShowArmedAsync(Problem? problem, ConnectionCheck? check, CancellationToken ct)
    {
        var (reason, replaces) = (problem?.ToString(), _predecessor?.Member);
        await membership.ShowAsync(
            own => own with { State = MemberState.Armed, Reason = reason, Request = problem?.Request, Check = check, Replaces = replaces },
            ct);
        DroneLog.Armed(options.Logger, options.Drone, Document.Run, membership.Clock.Error.TotalMilliseconds);
    }

    // A drone that learns of the start late joins at the current run time.
    private async Task<Share?> AwaitStartAsync(CancellationToken ct)
    {
        while (!TakesNoPart(true, "it was not armed in time"))
        {
            if (Document.StartTime is not null)
            {
                return membership.GetShares().First();
            }

            await membership.Changed.WaitAsync(RunTimings.Poll, ct);
        }

        return null;
    }

    private async Task LeaveWhenAskedAsync(CancellationTokenSource timeout, CancellationToken asked, CancellationToken over)
    {
        var wait = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var onAsked = asked.UnsafeRegister(static wait => ((TaskCompletionSource)wait!).TrySetResult(), wait);
        using var onOver = over.UnsafeRegister(static (wait, ct) => ((TaskCompletionSource)wait!).TrySetCanceled(ct), wait);
        await wait.Task;
        await membership.AwaitSpareAsync(over);
        DroneLog.Leaving(options.Logger, options.Drone, Document.Run);
        await membership.LeaveAsync(over);

        // Running iterations have their grace period, and so has the teardown of the tests.
        await Task.Delay(membership.Plan!.EndingTime + RunTimings.FinalWait, options.Clock, over);
        timeout.Cancel();
    }

    private async Task PassReceiptsAsync(ITestWorker worker, CancellationToken ct)
    {
        var registers = new QueueRegisters(options.Store, options.Names.Log(Document.Run));
        while (!membership.Plan!.Queues.IsEmpty)
        {
            await Task.Delay(membership.Plan.Interval / 3, options.Clock, ct);
            await registers.ReadAsync(QueueRegisters.Receipt, worker.TakeReceipt, ct);
            await registers.ReadAsync(QueueRegisters.Acknowledgment, worker.TakeReceipt, ct);
        }
    }

    // Each snapshot contains all measurements so far, so a later one replaces one that got lost. Returns false if the worker ended without a final one.
    private async Task<bool> SendSnapshotsAsync(ITestWorker worker, CancellationToken ct)
    {
        EncodedSnapshot? newest = null;
        while (await worker.Snapshots.WaitToReadAsync(ct))
        {
            while (worker.Snapshots.TryRead(out var snapshot))
            {
                newest = snapshot;
            }

            if (!newest!.Final)
            {
                // Drones send at different times within half an interval, so that a large swarm doesn't send everything at once.
                await Task.Delay(membership.Plan!.Interval / 2 * Place.Index / Place.Count, options.Clock, ct);
                await membership.SendAsync(newest, static own => own, RunTimings.WakesLeader(Place.Index, Place.Count), ct);
            }
        }

        var problem = await worker.Completion;
        if (newest is not { Final: true })
        {
            // The process of the test has ended. The leader gives its slots to others.
            await FailAsync(problem ?? new("The worker ended without its final measurements."), ct);
            await membership.RepeatSnapshotAsync(ct);
            return false;
        }

        if (problem is not null)
        {
            DroneLog.Failed(options.Logger, options.Drone, Document.Run, problem);
        }

        MemberRecord Finish(MemberRecord own) => own with
        {
            State = MemberState.Finished,
            Reason = problem?.ToString(),
            Failures = problem is null ? [] : [PartFailure.From(problem)],
        };

        if (membership.Leaves)
        {
            // The leader must read the last interval's snapshot before the final one replaces it, or it merges two intervals.
            await Task.Delay(RunTimings.HeartbeatPeriod, options.Clock, ct);
        }

        await _testLog.SendAsync(ct);
        while (!await membership.SendAsync(newest, Finish, wakes: true, ct))
        {
            await Task.Delay(RunTimings.HeartbeatPeriod, options.Clock, ct);
        }

        return true;
    }

    private async Task AwaitEndAsync(ITestWorker worker, CancellationToken ct)
    {
        var hasTornDown = false;
        while (!Document.IsOver && !membership.LeaderIsGone)
        {
            if (!hasTornDown && Document.SwarmTearsDown && Document.SwarmSetUpBy == membership.Name)
            {
                hasTornDown = true;
                var problem = await TearDownSwarmAsync(worker, ct);
                await membership.ShowAsync(own => own with { State = MemberState.SwarmTornDown, Reason = problem?.ToString() }, ct);
            }

            await membership.Changed.WaitAsync(RunTimings.Poll, ct);
            await membership.RepeatSnapshotAsync(ct);
        }

        if (!Document.IsOver)
        {
            DroneLog.Unacknowledged(options.Logger, options.Drone, Document.Run);
        }
    }

    private bool TakesNoPart(bool isRosterClosed, string reason)
    {
        var takesNoPart = Document.IsOver || membership.LeaderIsGone || (isRosterClosed && membership.Entry is not { State: RosterState.Active });
        if (takesNoPart)
        {
            DroneLog.NotNeeded(options.Logger, options.Drone, Document.Run, Document.Reason ?? reason);
        }

        return takesNoPart;
    }

    private async Task FailAsync(Problem problem, CancellationToken ct)
    {
        _hasFailed = true;
        if (!options.SharesConsole)
        {
            DroneLog.Failed(options.Logger, options.Drone, Document.Run, problem);
        }

        await _testLog.SendAsync(ct);
        await membership.ShowAsync(
            own => own with { State = MemberState.Failed, Reason = problem.ToString(), Request = problem.Request }, ct);
    }
}

/// <summary>How a drone's part in a run has ended, which decides whether it may come back.</summary>
internal enum DroneRunEnd
{
    /// <summary>It has declined, or wasn't needed.</summary>
    TookNoPart,

    /// <summary>It has declined only because a feed doesn't serve a package yet.</summary>
    WaitsForFeed,

    /// <summary>It has left before the run had its quorum: for another run, or because there was no leader.</summary>
    Moved,

    /// <summary>It came as a spare, but the run had no place for it this time.</summary>
    NotChosen,

    /// <summary>It had a place, and has at least begun its setup.</summary>
    TookPart,
}
