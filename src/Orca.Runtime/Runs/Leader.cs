using System.Text;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Results.Text;
using Orca.Swarm;

namespace Orca.Runs;

/// <summary>Leads a run from its announcement to its report. Without a plan, it takes over a run that has lost its leader.</summary>
/// <remarks>
/// Every half second, the leader reads what its members say, and decides on the next step (<see cref="RunDecisions"/>). Each step is one write of
/// the run document, which only succeeds if no other leader has written since. So there's never more than one leader whose decisions count.
/// </remarks>
internal sealed class Leader
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    private readonly LeaderOptions _options;
    private readonly PreparedRun? _prepared;
    private readonly string _hash;
    private readonly LeaderView _view;
    private readonly RunResults _results;
    private readonly AsyncSignal _changed;
    private readonly SwarmClock _clock;
    private RunPlan? _plan;
    private long _version;
    private StopRequest? _stop;
    private (RunPhase Phase, string? SetUpBy, bool IsSetUp, bool TearsDown) _step;
    private long _stepSince;
    private volatile Register[] _entry = [];
    private volatile ListedDrone[] _drones = [];
    private string? _verdict;

    /// <param name="options">What the leader works with.</param>
    /// <param name="prepared">The run to start, or null to take over the run with the ID in the options.</param>
    public Leader(LeaderOptions options, PreparedRun? prepared)
    {
        (_options, _prepared, _plan, _stop) = (options, prepared, prepared?.Plan, prepared?.Stop);
        _hash = options.Names.Run(options.RunId);
        _view = new(options);
        _results = new(options);
        _changed = new(options.Clock);
        _clock = new(options.Clock);
    }

    /// <summary>Gets what to call when this leader has announced the run, or has taken it over.</summary>
    public Action? Leading { get; init; }

    private RunDocument Document => _view.Document!;

    private StopRequest? Stop => _stop ?? _view.Stop;

    private bool Leads => _view.Document?.Leader == _options.Leader;

    /// <summary>Ends the load now. The run ends with a report of the load until then. Thread-safe; only the first call counts.</summary>
    /// <param name="reason">Who asks, and why.</param>
    /// <param name="interrupted">Whether it was Ctrl-C.</param>
    public void RequestStop(string reason, bool interrupted)
    {
        Interlocked.CompareExchange(ref _stop, new(reason, interrupted), null);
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
        Leading?.Invoke();
        ListRun();
        await using var beating = new OwnedLoop(BeatAsync);
        await using var searching = new OwnedLoop(ListDronesAsync);
        await using var sending = _options.Sender is { } sender ? new OwnedLoop(over => sender.RunAsync(_options, () => Document, reason => RequestStop(reason, false), over)) : null;
        await _results.OpenAsync(_version, ct);
        foreach (var warning in _prepared?.Warnings.AddRange(_prepared.Plan.AllWarnings) ?? [])
        {
            _results.Note(RunEventKind.Warning, "plan-warning", warning);
        }

        var period = TimeSpan.FromTicks(Math.Clamp(_plan!.Interval.Ticks / 2, RunTimings.HeartbeatPeriod.Ticks / 5, RunTimings.HeartbeatPeriod.Ticks));
        while (true)
        {
            if (await StepAsync(ct) is { } result)
            {
                return result;
            }

            await _changed.WaitAsync(period, ct);
        }
    }

    private async Task<RunResult?> AnnounceAsync(PreparedRun prepared, CancellationToken ct)
    {
        // The first answer tells the time of the store.
        await PutAsync([], [], null, ct);
        var document = new RunDocument
        {
            Run = _options.RunId,
            Announced = _clock.Now,
            Leader = _options.Leader,
            Phase = RunPhase.Announcing,
            Plan = PlanFile.Write(AnnouncedPlan.ForDrones(prepared.Plan)),
            Thresholds = AnnouncedPlan.ListThresholds(prepared.Plan),
            NamesCookies = true,
            Lock = prepared.Lock,
            LeaderSendsPackages = prepared.LeaderSendsPackages,
            Culture = prepared.Culture,
            Changes = [],
            Warnings = prepared.Plan.Warnings.IsEmpty ? null : prepared.Plan.Warnings,
            IgnoredInput = prepared.Plan.IgnoredInput,
        };
        _version = RunVersion.NextTerm(0, _options.Random);
        var (tried, failingFor) = (_options.Clock.GetTimestamp(), TimeSpan.Zero);
        while (!await WriteAsync(document, [], ct))
        {
            await _view.ReadAsync(ct);
            if (!Leads && _view.Document is { } other)
            {
                return new(ExitCode.Aborted, null, [other.IsOver
                    ? new($"Run {_options.RunId} exists already: it's {Name(other.Phase)}.") { Advice = "Start the new run with another ID." }
                    : new($"Run {_options.RunId} has another leader.") { Advice = "Wait until it is gone, or start a new run." }]);
            }

            // One try never uses up the time, because this process may have stood still in it.
            failingFor += TimeSpan.FromTicks(Math.Min(_options.Clock.GetElapsedTime(tried).Ticks, ConnectTimeout.Ticks / 2));
            tried = _options.Clock.GetTimestamp();
            if ((_view.Problem ?? _view.WriteProblem) is { } problem && (_stop is not null || failingFor >= ConnectTimeout))
            {
                return new(ExitCode.Aborted, null, [problem]);
            }

            await Task.Delay(RunTimings.HeartbeatPeriod, _options.Clock, ct);
        }

        LeaderLog.Announced(_options.Logger, _options.RunId, Figures.Count(prepared.Plan.Quorum.Min, "drone"));
        await OldEntries.RemoveAsync(_options.Store, _options.Names, _clock.Now, ct);
        return null;
    }

    // Whoever has seen a run's leader silent for long enough begins the next term. If several do, the store accepts one. The answer also tells the
    // time of the store, so if it gets lost, the leader writes again.
    private async Task<RunResult?> TakeOverAsync(CancellationToken ct)
    {
        var began = _options.Clock.GetTimestamp();
        while (true)
        {
            if (_stop is { } stop)
            {
                return new(stop.Interrupted ? ExitCode.Interrupted : ExitCode.Aborted, null, [new($"The run was stopped before it started: {stop.Reason}")]);
            }

            var hasAnswered = await _view.ReadAsync(ct) is not null;
            if (_view.Document is { IsOver: true } over)
            {
                return new(ExitCode.BadInput, null, [new($"Run {_options.RunId} is {Name(over.Phase)}: there is nothing to lead.")]);
            }

            if (_view.Document is { } document && (Leads || (hasAnswered && _view.LeaderSilence > RunTimings.LeaderLostAfter)))
            {
                if (!AnnouncedPlan.Read(document).TryGet(out _plan, out var problems))
                {
                    return new(ExitCode.BadInput, null, problems);
                }

                _version = Leads ? Math.Max(_version, _view.Version) : RunVersion.NextTerm(_view.Version, _options.Random);
                if (await WriteAsync(document with { Leader = _options.Leader }, [], ct))
                {
                    break;
                }

                if (_view.WriteProblem is not null)
                {
                    _view.ForgetSilence(_options.Clock.GetTimestamp());
                }
            }
            else if (hasAnswered && _view.Document is null && !_options.StandsBy && _options.Clock.GetElapsedTime(began) > RunTimings.LeaderLostAfter)
            {
                return new(ExitCode.BadInput, null, [new($"Run {_options.RunId} is not known in swarm {_options.Names.Swarm}.") { Advice = "Check the ID; a run is kept for 24 hours." }]);
            }

            await _view.KeepLastSnapshotsAsync(ct);
            await _changed.WaitAsync(RunTimings.HeartbeatPeriod, ct);
        }

        return null;
    }

    private async Task<RunResult?> StepAsync(CancellationToken ct)
    {
        // 1. Read what the members say.
        var pause = await _view.ReadAsync(ct);
        if (!Leads)
        {
            var replaced = new Problem($"Another leader has taken over run {_options.RunId}; this one stops.")
            {
                Advice = $"The report comes from the other one. If that one is lost too, run 'orca resume {_options.RunId}'.",
            };
            return new(ExitCode.Aborted, null, [replaced]);
        }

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

        if (ListRun() && Document.Vacancies.Any())
        {
            // Load may be missing until a spare drone has heard of this.
            await _options.Store.PutAsync(_options.Names.Runs, _entry, [], _options.Names.DronesChannel, ct);
        }

        _results.Note(GetStatus());
        if (_results.RunTime is not null)
        {
            await _results.ReadSnapshotsAsync(_view, [.. _view.GetMembersWithNews()], ct);
        }

        // 3. Decide on the next step.
        if (pause is null && !(Document.StartTime is null && Stop is not null))
        {
            return _view.IsAwayLongerThan(_plan!.LeaderTimeout) ? await EndAsync(GiveUp(), _view.Problem, ct) : null;
        }

        if (_view.ForeignVersion > _view.Version)
        {
            await WriteAsync(Document, [], ct);
            return null;
        }

        if (RunDecisions.Decide(await AddDronesAsync(GetStatus(), ct)) is not { } decision)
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
        var step = (Document.Phase, Document.SwarmSetUpBy, Document.SwarmIsSetUp, Document.SwarmTearsDown);
        if (step != _step || _stepSince == 0)
        {
            (_step, _stepSince) = (step, _options.Clock.GetTimestamp());
        }

        return new()
        {
            Document = Document,
            Version = _view.Version,
            Plan = _plan!,
            Members = _view.GetMembers(),
            RunTime = _results.RunTime ?? TimeSpan.Zero,
            SinceLastStep = _options.Clock.GetElapsedTime(_stepSince),
            IsTakenOver = _prepared is null,
            Transfer = _options.Sender?.Progress?.GetStatus(),
            InTouchFor = _view.InTouchFor,
            Time = _clock.Now,
            LocalDrones = _options.LocalDrones,
            Mismatched = Array.FindAll(_drones, drone => drone.Mismatch is not null),
            Busy = Array.FindAll(_drones, drone => drone is { Mismatch: null, Run: { } run } && run != _options.RunId),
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
        var copy = CompressedRun.Create(register, document, members.Values.Select(member => member.Record));
        Register[] registers = [.. written, copy, .. next.IsOver ? RunRemains.OfMembers(next, members.Values) : []];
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
            var time = Encoding.UTF8.GetBytes($"{_clock.Now.ToUnixTimeMilliseconds()}");
            await PutAsync([new("leader", RunVersion.Count(_version, beat), time)], [], null, ct);

            // Idle drones read the list of runs when they are signaled.
            await _options.Store.PutAsync(_options.Names.Runs, _entry, [], _view.Document is { Phase: RunPhase.Announcing } ? _options.Names.DronesChannel : null, ct);
            await Task.Delay(RunTimings.HeartbeatPeriod, _options.Clock, ct);
        }
    }

    // A drone that works on another run, or has another protocol version, doesn't even decline this run.
    private async Task ListDronesAsync(CancellationToken ct)
    {
        var swarm = new SwarmOverview(_options.Store, _options.Names);
        while (_options.LocalDrones is null && Document.Phase == RunPhase.Announcing)
        {
            await Task.Delay(RunTimings.Poll, _options.Clock, ct);
            if (Document.Phase == RunPhase.Announcing && (await swarm.GetDronesAsync(_options.Clock, ct)).TryGet(out var drones, out _))
            {
                _drones = drones;
            }
        }
    }

    // Writes the report, then lets the drones go, and then waits for slow sinks.
    private async Task<RunResult> EndAsync(RunDocument last, Problem? problem, CancellationToken ct)
    {
        var now = _options.Clock.GetUtcNow();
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

            ending = AddServiceExit(RunOutline.End(_options, _plan!, last, _view, _results.RunTime.Value));
        }

        var (report, unstored) = await _results.CompleteAsync(ending, ct);
        _verdict = report.Verdict.ToString().ToLowerInvariant();
        await LetDronesGoAsync(RunRemains.OfDocument(last, _plan!), ct);
        var unsent = await _results.EndAsync(report, ct);
        LeaderLog.Ended(_options.Logger, _options.RunId, report.Verdict);
        report = _results.WithoutMissingPage(report);
        return new(report.ExitCode, report, [.. problem is null ? [] : (Problem[])[problem], .. unstored, .. unsent]);
    }

    private RunEnding AddServiceExit(RunEnding ending) =>
        _prepared?.FindServiceExit?.Invoke() is { } exit ? ending with { Failures = [PartFailure.From(exit), .. ending.Failures] } : ending;

    // If the store stays away, drones wait for this no longer than leaderTimeout, and neither does the leader.
    private async Task LetDronesGoAsync(RunDocument last, CancellationToken ct)
    {
        using var timeout = new CancellationTokenSource(_plan!.LeaderTimeout, _options.Clock);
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

            ListRun();
            await _options.Store.PutAsync(_options.Names.Runs, _entry, [], null, either.Token);
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            LeaderLog.EndUntold(_options.Logger, _options.RunId, last.Phase);
        }
    }

    private RunDocument GiveUp() => Document.StartTime is null ? Document with { Phase = RunPhase.Aborted, Reason = _view.Problem!.What } : Document with
    {
        Phase = RunPhase.Completed,
        Ended = Document.Ended ?? (_results.RunTime < _plan!.Duration ? new(_results.RunTime!.Value.TotalMilliseconds, $"Redis was away for {_view.AwayFor.TotalSeconds:0} s, so the leader gave up: {_view.Problem!.What}") : null),
    };

    // Returns whether the entry has changed.
    private bool ListRun()
    {
        if (_entry is [var listed] && listed.Version == _view.Version)
        {
            return false;
        }

        var verdict = Document.IsOver ? _verdict : null;
        var entry = new RunEntry(_options.RunId, _plan!.Name, _options.Leader, Document.Phase, Document.Announced, _clock.Now, verdict);
        string?[] vacancies = [.. Document.Vacancies.Select(vacancy => vacancy.Location).Distinct()];
        _entry = [new(_options.RunId, _view.Version, SwarmJson.Write(entry with { Vacancies = vacancies is [] ? null : vacancies }))];
        return true;
    }

    private RunStarted Describe(RunDocument document, DateTimeOffset startTime) => RunOutline.Start(_options, _plan!, document, startTime) with { TakenOver = _prepared is null };

    private static string Name(RunPhase phase) => phase.ToString().ToLowerInvariant();
}
