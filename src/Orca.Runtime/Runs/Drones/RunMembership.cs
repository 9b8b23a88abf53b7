using System.Collections.Immutable;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Runs.Workers;
using Orca.Swarm;

namespace Orca.Runs.Drones;

/// <summary>A drone's membership in a run. Every half second, it writes the drone's register, obeys a later run document, and renews the right to load.</summary>
internal sealed class RunMembership
{
    private const int MostOutages = 20;

    private readonly DroneOptions _options;
    private readonly string _hash;
    private readonly AsyncSignal _beatNow;
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _over = new();
    private Register _run;
    private volatile RunDocument _document;
    private MemberRecord _own;
    private long _version;
    private volatile Register[] _snapshot = [];
    private Register[] _stopRequest = [];
    private ITestWorker? _worker;
    private ImmutableArray<LoadChange> _changes = [];
    private bool _isLoading;
    private bool _leaves;
    private long _aliveAt;
    private long? _inTouch;
    private long _aliveSentAt;
    private long _inTouchSentAt;
    private bool _wasUnanswered;
    private long _trustedFrom = long.MinValue;
    private long _leader;
    private long _leaderSeen;
    private long _foreignVersion;
    private long? _start;
    private DateTimeOffset _startTime;

    /// <param name="options">What the drone works with.</param>
    /// <param name="since">When the drone's life began, in milliseconds of the store's clock.</param>
    /// <param name="run">The run document as it is stored.</param>
    /// <param name="document">The run document.</param>
    public RunMembership(DroneOptions options, long since, Register run, RunDocument document)
    {
        (_options, _run, _document) = (options, run, document);
        _hash = options.Names.Run(document.Run);
        _own = new()
        {
            Drone = options.Drone,
            Life = options.Life,
            Since = since,
            Host = options.Host,
            Location = options.Location,
            State = MemberState.Joined,
            NotIsolated = options.Workers.NotIsolated?.ToString(),
        };
        Name = MemberRecord.NameOf(options.Drone, options.Life);
        Clock = new(options.Clock);
        Changed = new(options.Clock);
        _beatNow = new(options.Clock);
        _aliveAt = _aliveSentAt = _leaderSeen = options.Clock.GetTimestamp();
    }

    public string Name { get; }

    /// <summary>The version of the drone's register. A drone that declined the run before must continue from there.</summary>
    public long Version { get => _version; init => _version = value; }

    /// <summary>The latest run document.</summary>
    public RunDocument Document => _document;

    public SwarmClock Clock { get; }

    /// <summary>Set when there is a later run document, or no leader any more.</summary>
    public AsyncSignal Changed { get; }

    /// <summary>Canceled when the run is over, or has no leader any more.</summary>
    public CancellationToken Over => _over.Token;

    /// <summary>The plan, once the drone has read it.</summary>
    public RunPlan? Plan { get; set; }

    /// <summary>This drone's entry in the roster, or null.</summary>
    public RosterEntry? Entry => Document.Find(Name);

    /// <summary>Whether there was no sign of a leader for longer than the plan's <c>leaderTimeout</c>.</summary>
    public bool LeaderIsGone => Plan is not null && _options.Clock.GetElapsedTime(Interlocked.Read(ref _leaderSeen)) > Plan.LeaderTimeout;

    /// <summary>Whether this drone hands its slots over, because it was asked to stop.</summary>
    public bool Leaves => _leaves;

    private bool MayLoad =>
        Document is { Phase: RunPhase.Running or RunPhase.Draining, Ended: null } && Entry is { State: RosterState.Active };

    /// <summary>Returns the shares assigned to this drone, by epoch.</summary>
    public IEnumerable<Share> GetShares() =>
        Document.Shares.Where(share => share.Member == Name)
            .Select(share => new Share(share.Epoch, TimeSpan.FromMilliseconds(share.FromMs), share.Slots) { Leftovers = share.Leftovers });

    /// <summary>Sends heartbeats until disposed.</summary>
    public IAsyncDisposable BeginBeating() => new OwnedLoop(async ct =>
    {
        await using var listening = await _options.Store.ListenAsync(_options.Names.DronesChannel, _beatNow, ct);
        while (true)
        {
            var began = _options.Clock.GetTimestamp();
            if (await BeatAsync(null, ct) && _options.Clock.GetElapsedTime(Interlocked.Read(ref _aliveAt), began) > RunTimings.Poll)
            {
                // A test that stands still sends no further snapshot to replace one that the store has lost.
                await RepeatSnapshotAsync(ct);
            }

            if (LeaderIsGone)
            {
                GiveUp();
                _over.Cancel();
                Changed.Set();
            }

            var silence = _options.Clock.GetElapsedTime(Interlocked.Read(ref _aliveSentAt));
            await _beatNow.WaitAsync(RunTimings.NextHeartbeat(silence), ct);
        }
    });

    /// <summary>Joins the run: the leader sees the drone from now on.</summary>
    public Task JoinAsync(ITestWorker worker, bool isSpare, CancellationToken ct) => ShowAsync(
        own => own with
        {
            WaitsForCompiler = worker.WaitsForCompiler ? true : null,
            Warnings = worker.Warnings,
            IsSpare = isSpare ? true : null,
        },
        ct);

    /// <summary>Changes what the drone says about itself, and returns when the store has it.</summary>
    public async Task ShowAsync(Func<MemberRecord, MemberRecord> change, CancellationToken ct)
    {
        lock (_lock)
        {
            _own = change(_own);
            _version++;
        }

        while (!await BeatAsync(_options.Names.LeaderChannel(Document.Run), ct))
        {
            await Task.Delay(RunTimings.HeartbeatPeriod, _options.Clock, ct);
        }
    }

    /// <summary>Leaves for another run. Returns false, and stays, if the leader has put this drone on its roster meanwhile.</summary>
    /// <remarks>Once the store has the move, it rejects a roster from a leader that hasn't seen it.</remarks>
    public async Task<bool> TryMoveAsync(string other, CancellationToken ct)
    {
        var reason = $"It takes part in run {other} first.";
        await ShowAsync(own => own with { State = MemberState.Declined, Reason = reason, MovesTo = other }, ct);
        while (!await FollowAsync(version: null, ct))
        {
            await Task.Delay(RunTimings.Poll, _options.Clock, ct);
        }

        if (Entry is null)
        {
            return true;
        }

        await ShowAsync(static own => own with { State = MemberState.Joined, Reason = null, MovesTo = null }, ct);
        return false;
    }

    /// <summary>Sends a snapshot, and changes what the drone says about itself. Returns false if the store doesn't answer.</summary>
    public async Task<bool> SendAsync(EncodedSnapshot snapshot, Func<MemberRecord, MemberRecord> change, bool wakes, CancellationToken ct)
    {
        _snapshot = [new(Name, snapshot.Sequence, snapshot.Bytes)];
        if (!await RepeatSnapshotAsync(ct))
        {
            return false;
        }

        lock (_lock)
        {
            _own = change(_own) with { Snapshot = snapshot.Sequence };
            _version++;
        }

        return await BeatAsync(wakes ? _options.Names.LeaderChannel(Document.Run) : null, ct);
    }

    /// <summary>Sends the latest snapshot again, because the store may have lost it. Returns false if the store doesn't answer.</summary>
    public async Task<bool> RepeatSnapshotAsync(CancellationToken ct) =>
        (await _options.Store.PutAsync(_options.Names.Snapshots(Document.Run), _snapshot, [], null, ct)).TryGet(out _, out _);

    /// <summary>The worker has started: from now on, it gets the right to load, and each change of its share.</summary>
    /// <param name="worker">The worker.</param>
    /// <param name="start">The timestamp of run time zero.</param>
    /// <param name="startTime">The same by the store's clock.</param>
    public void BeginLoading(ITestWorker worker, long start, DateTimeOffset startTime)
    {
        lock (_lock)
        {
            (_worker, _start, _startTime, _isLoading) = (worker, start, startTime, true);
            ObeyLocked();
        }

        _beatNow.Set();
    }

    public void StopLoading()
    {
        lock (_lock)
        {
            if (_isLoading)
            {
                _isLoading = false;
                _worker!.Stop();
            }
        }
    }

    /// <summary>Asks the leader to end the load, as <c>orca stop</c> does. Thread-safe; only the first call counts.</summary>
    /// <remarks>Each heartbeat repeats the request, so it arrives no later than the news that this drone has finished.</remarks>
    public void RequestStop(StopRequest request)
    {
        Register[] register = [new(StopRequest.Prefix + Name, 1, SwarmJson.Write(request))];
        if (Volatile.Read(ref _stopRequest) is [] none && Interlocked.CompareExchange(ref _stopRequest, register, none) == none)
        {
            _beatNow.Set();
        }
    }

    /// <summary>Tells the leader that this drone was asked to stop, and continues the load for as long as that waits for a spare.</summary>
    public async Task AwaitSpareAsync(CancellationToken ct)
    {
        if (!Document.WantsSpares)
        {
            return;
        }

        var asked = _options.Clock.GetTimestamp();
        lock (_lock)
        {
            _own = _own with { IsStopping = true };
            _version++;
        }

        await BeatAsync(_options.Names.LeaderChannel(Document.Run), ct);
        while (Document.WantsSpares && Entry is { State: RosterState.Active, Departure: not Departure.Allowed } entry)
        {
            // Without an answer, nothing says that a spare exists. But another leader has the time to take over.
            var left = (entry.Departure is null ? RunTimings.LostAfter : RunTimings.SpareWait) - _options.Clock.GetElapsedTime(asked);
            if (left < TimeSpan.FromMilliseconds(1))
            {
                return;
            }

            await Changed.WaitAsync(left, ct);
        }
    }

    /// <summary>Hands the slots over: this drone loads up to a run time that it tells the leader, and the others from then on.</summary>
    public async Task LeaveAsync(CancellationToken ct)
    {
        var at = GetRunTimeMs(_options.Clock.GetTimestamp()) + RunTimings.HandoverDelay.TotalMilliseconds;
        lock (_lock)
        {
            // This is the drone's last share, even if it never hears from the leader again.
            var epoch = GetShares().Select(share => share.Epoch).DefaultIfEmpty().Max() + 1;
            _worker!.Update(new(epoch, TimeSpan.FromMilliseconds(at), SlotSet.Create(Document.Shares[0].Slots.Total, [])));
            _leaves = true;
        }

        while (_worker.Heartbeat.Progress is { Leftovers: null } && !_worker.Completion.IsCompleted)
        {
            await Task.Delay(RunTimings.LeftoversPoll, _options.Clock, ct);
        }

        lock (_lock)
        {
            _own = _own with { LeavesAtMs = at, Leftovers = _worker.Heartbeat.Progress?.Leftovers };
            _version++;
        }

        await BeatAsync(_options.Names.LeaderChannel(Document.Run), ct);
        await Task.Delay(RunTimings.HandoverDelay + RunTimings.HeartbeatPeriod, _options.Clock, ct);
        StopLoading();
    }

    private void GiveUp()
    {
        lock (_lock)
        {
            if (_isLoading && !_leaves && !_worker!.Heartbeat.IsDone
                && GetRunTimeMs(_options.Clock.GetTimestamp()) is var at && at < Plan!.Duration.TotalMilliseconds)
            {
                _own = _own with { GaveUpAtMs = Math.Max(0, Math.Round(at)) };
                _version++;
            }
        }

        StopLoading();
    }

    private async Task<bool> BeatAsync(string? channel, CancellationToken ct)
    {
        var sent = _options.Clock.GetTimestamp();
        Register own;
        Register[] move;
        long alive;
        long aliveSent;
        lock (_lock)
        {
            // While a test loads, its process sends the heartbeats, and the drone passes them on. So if that process stands still, this register does too.
            var heartbeat = _worker is { Completion.IsCompleted: false } ? _worker.Heartbeat : new(sent, IsDone: false);
            if (heartbeat.Timestamp > _aliveAt)
            {
                _aliveAt = heartbeat.Timestamp;
                _aliveSentAt = sent;
                _version++;
            }

            NoteOutageLocked(sent);
            if (!_leaves && heartbeat.Epoch > (_own.Taken?.Epoch ?? 0))
            {
                _own = _own with { Taken = new(heartbeat.Epoch, GetRunTimeMs(heartbeat.Timestamp)) };
            }

            // A drone that leaves has given its iterations away, not done them.
            var blocksDone = _leaves ? null : heartbeat.Progress?.BlocksDone;
            _own = _own with
            {
                RunTimeMs = _start is null ? null : GetRunTimeMs(sent),
                DoneAt = heartbeat.IsDone && !_leaves ? _run.Version : 0,
                BlocksDone = blocksDone,
                BlocksDoneAt = blocksDone is null ? null : _run.Version,
            };

            // Shared values can be megabytes. The drone keeps them, in case a later leader has an earlier document.
            var shown = Document.SwarmSetUp is null ? _own : _own with { SwarmSetUp = null };
            (own, alive) = (new(Name, _version, SwarmJson.Write(shown)), _aliveAt);
            aliveSent = _aliveSentAt;
            move = _own.MovesTo is null ? [] : [own with { Name = MemberRecord.MovePrefix + Name }];
        }

        var stop = Volatile.Read(ref _stopRequest);
        channel ??= stop.Length > 0 && Document is { Ended: null, IsOver: false } ? _options.Names.LeaderChannel(Document.Run) : null;
        _ = (await _options.Store.PutAsync(_hash, [own, .. move, .. stop], [], channel, ct)).TryGet(out var reply, out _);
        lock (_lock)
        {
            _wasUnanswered |= reply is null || _options.Clock.GetElapsedTime(sent) > RunTimings.DisconnectedAfter;
        }

        if (reply is null)
        {
            return false;
        }

        Clock.Add(sent, reply.Time);
        if (reply.Leader > _leader)
        {
            _leader = reply.Leader;
            Interlocked.Exchange(ref _leaderSeen, sent);
        }

        if (reply.Run < _run.Version)
        {
            // The store has lost data.
            await _options.Store.PutAsync(_hash, [_run], [], null, ct);
        }
        else if (reply.Run == _run.Version || await FollowAsync(reply.Run, ct))
        {
            ExtendLease(alive, aliveSent);
        }

        return true;
    }

    // The right to load counts from when the heartbeat was sent, and only with the latest run document. If it has ended, the drone may have been
    // declared lost. So it begins again only after a while in touch: by then, if the store has lost that document, another member has restored it.
    private void ExtendLease(long alive, long aliveSent)
    {
        lock (_lock)
        {
            var now = _options.Clock.GetTimestamp();
            if (_options.Store.CanLoseData && MayBeLostLocked(now))
            {
                _trustedFrom = now + ToUnits(RunTimings.Distrust);
            }

            NoteOutageLocked(now);
            _wasUnanswered = false;
            _inTouch = Math.Max(_inTouch ?? alive, alive);
            _inTouchSentAt = Math.Max(_inTouchSentAt, aliveSent);
            if (_isLoading && MayLoad && now >= _trustedFrom)
            {
                _worker!.Synchronize(Clock.GetTimestamp(_startTime), Clock.ErrorNow);
                _worker.ExtendLease(alive + ToUnits(RunTimings.LoadLease));
            }
        }
    }

    // If the store took all heartbeats, the leader counts the silence from when the last new one was sent, at the earliest.
    private bool MayBeLostLocked(long now) => _inTouch is { } inTouch && _options.Clock.GetElapsedTime(inTouch, now) > RunTimings.LoadLease
        && (_wasUnanswered || _options.Clock.GetElapsedTime(_inTouchSentAt, now) >= RunTimings.LostAfter);

    // A lease also ends if this process or the test's stands still. Only with unanswered heartbeats is the store the cause.
    private void NoteOutageLocked(long now)
    {
        if (_wasUnanswered && _start is not null && _inTouch is { } inTouch && inTouch < _aliveAt && _options.Clock.GetElapsedTime(inTouch, now) > RunTimings.LoadLease)
        {
            var away = new AwayTime(Math.Round(GetRunTimeMs(inTouch)), Math.Round(GetRunTimeMs(now)));
            var earlier = (_own.Away ?? []).Where(other => other.FromMs < away.FromMs).OrderByDescending(other => other.ToMs - other.FromMs);
            _own = _own with { Away = [.. earlier.Take(MostOutages - 1), away] };
        }
    }

    private async Task<bool> FollowAsync(long? version, CancellationToken ct)
    {
        if (await CompressedRun.ReadAsync(_options.Store, _hash, Document, version, ct) is not { } run)
        {
            return false;
        }

        if (!SwarmJson.ReadRun(run).TryGet(out var document, out var problems))
        {
            if (_foreignVersion != run.Version)
            {
                _foreignVersion = run.Version;
                DroneLog.DocumentRefused(_options.Logger, _options.Drone, Document.Run, problems[0]);
            }

            return false;
        }

        lock (_lock)
        {
            if (run.Version < _run.Version)
            {
                return false;
            }

            (_run, _document) = (run, document);
            ObeyLocked();
        }

        if (document.IsOver)
        {
            _over.Cancel();
        }

        Changed.Set();
        return true;
    }

    private void ObeyLocked()
    {
        if (_isLoading && !Document.AllChanges.SequenceEqual(_changes))
        {
            _changes = Document.AllChanges;
            _worker!.Follow(_changes);
        }

        if (!_isLoading || (_leaves && Document.Ended is null))
        {
            return;
        }

        if (!MayLoad)
        {
            _isLoading = false;
            _worker!.Stop();
            return;
        }

        foreach (var share in GetShares())
        {
            _worker!.Update(share);
        }
    }

    private double GetRunTimeMs(long timestamp) => (timestamp - _start!.Value) * 1000.0 / _options.Clock.TimestampFrequency;

    private long ToUnits(TimeSpan time) => (long)(time.TotalSeconds * _options.Clock.TimestampFrequency);
}
