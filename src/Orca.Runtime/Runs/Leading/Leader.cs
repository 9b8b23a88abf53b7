using Orca.Plans;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Leads a run from its announcement to its report. Without a plan, it takes over a run that has lost its leader.</summary>
/// <remarks>
/// Every half second, the leader reads what its members say, and decides on the next step (<see cref="RunDecisions"/>). Each step is one write of
/// the run document, which only succeeds if no other leader has written since. So there's never more than one leader whose decisions count.
/// </remarks>
internal sealed partial class Leader
{
    private readonly LeaderOptions _options;
    private readonly PreparedRun? _prepared;
    private readonly string _hash;
    private readonly LeaderView _view;
    private readonly RunResults _results;
    private readonly AsyncSignal _changed;
    private readonly SwarmClock _clock;
    private readonly RunListing _listing;
    private RunSpec? _spec;
    private long _version;
    private StopRequest? _stop;
    private (RunPhase Phase, string? SetUpBy, bool IsSetUp, bool TearsDown) _step;
    private long _stepSince;
    private long? _heldUpAt;

    /// <param name="options">What the leader works with.</param>
    /// <param name="prepared">The run to start, or null to take over the run with the ID in the options.</param>
    public Leader(LeaderOptions options, PreparedRun? prepared)
    {
        (_options, _prepared, _spec, _stop) = (options, prepared, prepared?.Spec, prepared?.Stop);
        _hash = options.Names.Run(options.RunId);
        _view = new(options);
        _results = new(options);
        _changed = new(options.Clock);
        _clock = new(options.Clock);
        _listing = new(options, _clock);
    }

    /// <summary>Gets what to call when this leader has announced the run, or has taken it over.</summary>
    public Action? Leading { get; init; }

    private RunDocument Document => _view.Document!;

    private RunPlan Plan => _spec!.Plan;

    private StopRequest? Stop => _stop ?? _view.Stop;

    private bool Leads => _view.Document?.Leader == _options.Leader;

    /// <summary>Ends the load now. The run ends with a report of the load until then. Thread-safe; only the first call counts.</summary>
    /// <param name="reason">Who asks, and why.</param>
    /// <param name="interrupted">Whether it was Ctrl-C.</param>
    /// <param name="by">The user that a host has authenticated, or null.</param>
    public void RequestStop(string reason, bool interrupted, string? by = null)
    {
        Interlocked.CompareExchange(ref _stop, new(reason, interrupted) { By = by }, null);
        _changed.Set();
    }

    /// <summary>Leads the run to its end. If this is canceled, the run is abandoned; <see cref="RequestStop"/> ends it in order.</summary>
    public async Task<RunResult> RunAsync(CancellationToken ct)
    {
        await using var results = _results;
        if (await _results.CheckAsync(ct) is { } unusable)
        {
            return new(ExitCode.BadInput, null, [unusable]);
        }

        await using var listening = await _options.Store.ListenAsync(_options.Names.LeaderChannel(_options.RunId), _changed, ct);
        while (true)
        {
            if (await (_prepared is null ? TakeOverAsync(ct) : AnnounceAsync(_prepared, ct)) is { } failure)
            {
                return failure;
            }

            // The leader that replaces this one may be dead: drones restore its document if the store has lost data.
            // So a standby waits again, unless its sinks have begun with this run's load.
            var result = await LeadAsync(ct);
            if (Leads || !_options.StandsBy || _results.Ledger is not null)
            {
                return result;
            }
        }
    }

    private async Task<RunResult> LeadAsync(CancellationToken ct)
    {
        _listing.Update(_view, Plan);
        if (_prepared?.Terms is not null)
        {
            // To other hosts, a listed run that isn't in the line seems to have no leader.
            await _listing.ShowAsync(ct);
        }

        await using var beating = new OwnedLoop(BeatAsync);
        await using var showing = new OwnedLoop(_listing.KeepShowingAsync);
        await using var reading = new OwnedLoop(_listing.KeepReadingAsync);
        if (_prepared?.Terms is not null)
        {
            await ListAsync(ct);
        }

        Leading?.Invoke();
        await using var sending = _options.Sender is { } sender ? new OwnedLoop(over => sender.RunAsync(_options, () => Document, reason => RequestStop(reason, false), over)) : null;
        await _results.OpenAsync(_version, ct);
        foreach (var warning in _prepared?.Warnings.AddRange(_prepared.Plan.AllWarnings) ?? [])
        {
            _results.Note(RunEventKind.Warning, "plan-warning", warning);
        }

        var period = TimeSpan.FromTicks(Math.Clamp(Plan.Interval.Ticks / 2, RunTimings.HeartbeatPeriod.Ticks / 5, RunTimings.HeartbeatPeriod.Ticks));
        while (true)
        {
            if (await StepAsync(ct) is { } result)
            {
                return result;
            }

            if (MayLeave)
            {
                return await LeaveAsync(ct);
            }

            await _changed.WaitAsync(period, ct);
        }
    }

    private async Task<RunResult?> StepAsync(CancellationToken ct)
    {
        // 1. Read what the members say.
        var pause = await _view.ReadAsync(ct);
        if (!Leads)
        {
            return Replaced();
        }

        StopIfLeaseHasEnded();

        // 2. Take their measurements, and tell what has happened.
        if (Document.StartTime is { } startTime && _results.RunTime is null)
        {
            var start = _view.CorrectStart(_clock.GetTimestamp(startTime));
            _results.Begin(Describe(Document, _options.Clock.GetUtcNow() - _options.Clock.GetElapsedTime(start)), start,
                Document.AllChanges);
        }

        if (_prepared is null)
        {
            _results.Note(RunEventKind.Phase, "leader-changed", $"{_options.Leader} takes over the run.");
        }

        // A store in memory always answers. There, a pause means that this process stood still, which the drones measure.
        if (_options.LocalDrones is null && pause > RunTimings.DisconnectedAfter && _results.RunTime is { } now && now > pause)
        {
            _results.Note(RunEventKind.Warning, "redis-away", $"The leader had no response from the swarm from run time {(now - pause.Value).TotalSeconds:0.0} s to {now.TotalSeconds:0.0} s.");
        }

        if (_listing.Update(_view, Plan) && Document.Vacancies.Any())
        {
            // Load may be missing until a spare drone has heard of this.
            await _listing.ListAsync(wakesDrones: true, ct);
        }

        _results.Note(GetStatus());
        if (_results.RunTime is not null)
        {
            await _results.ReadSnapshotsAsync(_view, [.. _view.GetMembersWithNews()], ct);
        }

        // 3. Decide on the next step.
        if (pause is null && !(Document.StartTime is null && Stop is not null))
        {
            // A host would adopt such a run when Redis is back, and send its load after its end.
            var staysOpen = Document.Terms is { HandsOver: true } && Stop is null;
            return _view.IsAwayLongerThan(Plan.LeaderTimeout) && !staysOpen ? await EndAsync(GiveUp(), _view.Problem, ct) : null;
        }

        return await DecideAsync(ct);
    }

    // While the store is away, the caller can't renew its lease.
    private void StopIfLeaseHasEnded()
    {
        if (_view.Problem is null && Document.Terms?.Lease is { } lease && _view.SinceRenewal > lease)
        {
            RequestStop($"its caller hasn't been heard from for {lease.TotalSeconds:0} s", interrupted: false);
        }
    }

    private async Task<RunResult?> DecideAsync(CancellationToken ct)
    {
        if (_view.ForeignVersion > _view.Version)
        {
            await WriteAsync(Document, [], ct);
            return null;
        }

        // Members may already follow a write that got no answer. Another decision would replace it, for instance with a second start time.
        if (_version > _view.Version && _view.HasJustLostData)
        {
            return null;
        }

        var status = await AddDronesAsync(GetStatus() with { Follower = _results.Ledger?.FindReadyFollower() }, ct);
        if (RunDecisions.Decide(status) is not { } decision)
        {
            return null;
        }

        if (decision.Next.IsOver)
        {
            return await EndAsync(decision.Next, decision.Problem, ct);
        }

        if (await WriteAsync(decision.Next, decision.Guards, ct))
        {
            // The next step may be due already.
            _changed.Set();
        }

        return null;
    }

    private RunStatus GetStatus()
    {
        var step = (Document.Phase, Document.SwarmSetUpBy, Document.SwarmSetUp is not null, Document.SwarmTearsDown);
        if (step != _step || _stepSince == 0)
        {
            (_step, _stepSince) = (step, _options.Clock.GetTimestamp());
        }

        var standing = _listing.Standing;
        if (standing.Place is { IsHeldUp: true } && Document.Terms?.QueueTimeout is not null)
        {
            _heldUpAt = _options.Clock.GetTimestamp();
        }

        return new()
        {
            Document = Document,
            Version = _view.Version,
            Plan = Plan,
            Members = _view.GetMembers(),
            RunTime = _results.RunTime ?? TimeSpan.Zero,
            SinceLastStep = _options.Clock.GetElapsedTime(_stepSince),
            IsTakenOver = _prepared is null,
            Transfer = _options.Sender?.Progress?.GetStatus(),
            InTouchFor = _view.InTouchFor,
            Time = _clock.Now,
            LocalDrones = _options.LocalDrones,
            Mismatched = standing.Mismatched,
            Busy = standing.Busy,
            Place = standing.Place,
            SinceHeldUp = _heldUpAt is { } heldUp ? _options.Clock.GetElapsedTime(heldUp) : null,
            Overlaps = standing.Overlaps,
            TestLog = _view.TestLog,
            Stop = Stop,
            LoadRequests = _view.LoadRequests,
            FailedThreshold = _results.FailedThreshold,
            ServiceExit = _prepared?.FindServiceExit?.Invoke(),
            IsTargetUnreachable = _results.Ledger?.IsTargetUnreachable() == true,
        };
    }

    // The list must be newer than the news that a member stops, because a rolling restart begins its spare just before.
    private async Task<RunStatus> AddDronesAsync(RunStatus status, CancellationToken ct) => ReplacementRules.NeedsIdleDrones(status)
        && (await new SwarmOverview(_options.Store, _options.Names).GetDronesAsync(clock: null, ct)).TryGet(out var drones, out _)
            ? status with { Drones = drones, RunTime = _results.RunTime ?? TimeSpan.Zero }
            : status;

    // A version is never used twice, even if the write seems to have failed: it may still arrive.
    private async Task<bool> WriteAsync(RunDocument next, IEnumerable<(string Name, long Version)> guards, CancellationToken ct)
    {
        if (_view.ForeignVersion > _version)
        {
            // Someone else has overwritten the run document with something that isn't one.
            _version = RunVersion.NextTerm(_view.ForeignVersion, _options.Random);
        }

        var members = _view.GetMembers();
        var (document, history) = RunHistory.Split(next, members, _view.History);
        var register = new Register("run", ++_version, SwarmJson.Write(document));
        Register[] written = history.Select(retired => retired.Entry).SequenceEqual(_view.History.Select(retired => retired.Entry))
            ? [register]
            : [new(RunHistory.RegisterName, _version, SwarmJson.Write(history)), register];
        var copy = CompressedRun.Create(register, document);
        Register[] registers = [.. written, copy, .. next.IsOver ? FinishedRunState.OfMembers(next, members.Values) : []];
        var reply = await PutAsync(registers, [("run", Math.Max(_view.Version, _view.ForeignVersion)), .. guards], _options.Names.DronesChannel, ct);
        if (reply?.Run != register.Version)
        {
            return false;
        }

        Array.ForEach(written, one => _view.Take(one));
        return true;
    }

    private async Task<StoreReply?> PutAsync(Register[] registers, (string Name, long Version)[] guards, string? channel, CancellationToken ct)
    {
        var sent = _options.Clock.GetTimestamp();
        if ((await _options.Store.PutAsync(_hash, registers, guards, channel, ct)).TryGet(out var reply, out var problems))
        {
            _clock.Add(sent, reply.Time);
        }

        _view.NoteWrite(sent, reply is null ? problems[0] : null);
        return reply;
    }

    // Beats in a separate loop, so that slow work doesn't look like a lost leader.
    private async Task BeatAsync(CancellationToken ct)
    {
        for (var beat = 1L; ; beat++)
        {
            await PutAsync([LeaderHeartbeat.Create(RunVersion.Count(_version, beat), _clock.Now)], [], null, ct);

            // Idle drones read the list of runs when they are signaled. A long line would keep them busy with that.
            var isNext = _view.Document is { Phase: RunPhase.Announcing } && _listing.Standing.Place is not { Number: > 1 };
            await _listing.ListAsync(wakesDrones: isNext, ct);
            await Task.Delay(RunTimings.HeartbeatPeriod, _options.Clock, ct);
        }
    }

    // Writes the report, then lets the drones go, and then waits for slow sinks.
    private async Task<RunResult> EndAsync(RunDocument last, Problem? problem, CancellationToken ct)
    {
        var now = _options.Clock.GetUtcNow();
        if (last.StartTime is not null && _view.Problem is null)
        {
            await _listing.ReadAsync(ct);
        }

        _results.Note(GetStatus() with { Document = last });
        var members = _view.GetMembers();
        RunEnding ending;
        if (_results.RunTime is null)
        {
            _results.Begin(Describe(last, now), start: null);
            ending = new() { EndTime = now, RunTime = TimeSpan.Zero, Aborted = problem, Interrupted = Stop?.Interrupted ?? false };
        }
        else
        {
            // The store may have the last snapshot of a lost member without another heartbeat.
            string[] unfinished = [.. last.Roster.Select(entry => entry.Member).Where(member => !members[member].IsFinal)];
            for (var attempt = 1; !await _results.ReadSnapshotsAsync(_view, unfinished, ct) && attempt < 3; attempt++)
            {
                await Task.Delay(RunTimings.HeartbeatPeriod, _options.Clock, ct);
            }

            if (PartFailures.OfSwarm(last, _view.GetMembers()) is { } failure)
            {
                _results.Note(RunEventKind.Warning, "swarm-teardown", failure.Text, failure.Drone);
            }

            if (_prepared?.TearDown is { } tearDown && await tearDown().WaitAsync(ct) is { } unclean)
            {
                last = last with { TearDownFailure = PartFailure.From(unclean) };
            }

            ending = AddServiceExit(RunOutline.End(_options, Plan, last, _view, _results.RunTime.Value));
        }

        var (report, unstored) = await _results.CompleteAsync(ending with { StoppedBy = last.StoppedBy }, ct);
        last = last with { Verdict = report.Verdict.ToString().ToLowerInvariant(), ExitCode = report.ExitCode, EndTime = report.EndTime };
        await LetDronesGoAsync(FinishedRunState.OfDocument(last, _spec!), ct);
        if (!Leads && last.Terms is { HandsOver: true })
        {
            return Replaced();
        }

        var unsent = await _results.EndAsync(report, ct);
        if (Leads && unstored.Count == 0)
        {
            await _results.ShrinkLogAsync(ct);
        }

        LeaderLog.Ended(_options.Logger, _options.RunId, report.Verdict);
        report = _results.WithoutMissingPage(report);
        return new(report.ExitCode, report, [.. problem is null ? [] : (Problem[])[problem], .. unstored, .. unsent]);
    }

    private RunEnding AddServiceExit(RunEnding ending) =>
        _prepared?.FindServiceExit?.Invoke() is { } exit ? ending with { Failures = [PartFailure.From(exit), .. ending.Failures] } : ending;

    // If the store stays away, drones wait for this no longer than leaderTimeout, and neither does the leader.
    // But the end of a run that hosts would adopt counts only once the store has it.
    private async Task LetDronesGoAsync(RunDocument last, CancellationToken ct)
    {
        var patience = last.Terms is { HandsOver: true } ? Timeout.InfiniteTimeSpan : Plan.LeaderTimeout;
        using var timeout = new CancellationTokenSource(patience, _options.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            while (!await WriteAsync(last, [], either.Token))
            {
                await Task.Delay(RunTimings.HeartbeatPeriod, _options.Clock, either.Token);
                await _view.ReadAsync(either.Token);
                if (!Leads || Document.IsOver)
                {
                    break;
                }
            }

            if (Leads)
            {
                await ListAsync(either.Token);
                await _listing.ShowAsync(either.Token);
            }
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            LeaderLog.EndUntold(_options.Logger, _options.RunId, last.Phase);
        }
    }

    private RunDocument GiveUp() => Document.StartTime is null ? Document with { Phase = RunPhase.Aborted, Reason = _view.Problem!.What } : Document with
    {
        Phase = RunPhase.Completed,
        Ended = Document.Ended ?? (_results.RunTime < Plan.Duration ? new(_results.RunTime!.Value.TotalMilliseconds, $"Redis was away for {_view.AwayFor.TotalSeconds:0} s, so the leader gave up: {_view.Problem!.What}") : null),
    };

    private RunStarted Describe(RunDocument document, DateTimeOffset startTime) => RunOutline.Start(_options, Plan, document, startTime) with { TakenOver = _prepared is null };

    private static string Name(RunPhase phase) => phase.ToString().ToLowerInvariant();
}
