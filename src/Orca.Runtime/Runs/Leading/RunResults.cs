using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orca.Measurement.Wire;
using Orca.Outputs.Console;
using Orca.Outputs.Sinks;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Results.Reporting;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>The results of a run on its leader. Sends events, intervals, and the report to the sinks, and keeps events and intervals in the store for a leader that takes over.</summary>
internal sealed class RunResults(LeaderOptions options) : IAsyncDisposable
{
    private const string WorkEntry = "work";
    private const string TargetEntry = "target";

    // Redis and its client each keep a whole answer in memory, and a snapshot can have 100 KB.
    private const int SnapshotsPerRead = 50;

    private readonly string _log = options.Names.Log(options.RunId);
    private readonly QueueRelay _queues = new(options.Store, options.Names.Log(options.RunId));
    private readonly RunSinks _sinks = new(options.Sinks, options.Clock, options.Logger);
    private readonly HashSet<string> _noted = new(StringComparer.Ordinal);
    private readonly RunLog _saved = new(options);
    private Checkpoint? _checkpoint;
    private Checkpoint? _last;
    private List<ReadOnlyMemory<byte>> _earlierIntervals = [];
    private List<RunEvent> _eventsBeforeStart = [];
    private RunLedger? _ledger;
    private SeriesRelay? _relay;
    private long _version;
    private long? _start;
    private int _events;

    /// <summary>The time since the common start, or null if there is none.</summary>
    public TimeSpan? RunTime => _start is { } start ? options.Clock.GetElapsedTime(start) : null;

    /// <summary>The merged measurements, or null before the report has begun.</summary>
    public RunLedger? Ledger => _ledger;

    /// <summary>All events so far.</summary>
    public IReadOnlyList<RunEvent> Events => _ledger?.Events ?? _eventsBeforeStart;

    /// <summary>The threshold that ends the load because it failed, or null.</summary>
    public string? FailedThreshold => _ledger?.BrokenAbortingThresholds() is [var failed, ..] ? failed.Text : null;

    /// <summary>Checks whether the sinks are usable.</summary>
    public Task<Problem?> CheckAsync(CancellationToken ct) => _sinks.CheckAsync(ct);

    /// <summary>Begins to save events and intervals, and reads those of earlier leaders.</summary>
    /// <param name="version">The first version of this leader.</param>
    /// <param name="ct">Cancels waiting for the store.</param>
    public async Task OpenAsync(long version, CancellationToken ct)
    {
        _version = version;
        if (RunVersion.GetTerm(version) > 1)
        {
            await ReadEarlierAsync(ct);
        }

        _saved.Open(version);
    }

    /// <summary>Reads the intervals and events that leaders have saved. Returns the number of events.</summary>
    public async Task<int> ReadEarlierAsync(CancellationToken ct)
    {
        (_checkpoint, _earlierIntervals) = await _saved.ReadIntervalsAsync(ct);
        var events = await _saved.ReadEventsAsync(ct);
        _events = events.Count;
        var known = _eventsBeforeStart.Select(happened => happened.Text).ToHashSet(StringComparer.Ordinal);
        foreach (var json in events)
        {
            if (StoredResults.DecodeEvent(json).TryGet(out var happened, out _) && !known.Contains(happened.Text))
            {
                _noted.Add(happened.Text);
                _eventsBeforeStart.Add(happened);
                _sinks.Event(happened);
            }
        }

        return _events;
    }

    /// <summary>Begins the report. The load starts at a timestamp, or never if it's null.</summary>
    public void Begin(RunStarted started, long? start, ImmutableArray<LoadChange>? changes = null)
    {
        (_ledger, _start) = (new RunLedger(started), start);
        _ledger.Follow(changes ?? []);
        if (start is not null)
        {
            _relay = new(options, _ledger, started.Interval, _version);
            _sinks.Begin(started with { EarlierIntervals = (_checkpoint?.Count ?? 0) + _earlierIntervals.Count });
        }

        if (_ledger.Restore(_earlierIntervals, _eventsBeforeStart, _sinks.Restored, _checkpoint) is { } problem)
        {
            LeaderLog.NotRestored(options.Logger, options.RunId, problem);
        }

        (_checkpoint, _earlierIntervals, _eventsBeforeStart) = (null, [], []);
    }

    /// <summary>Adds everything that has happened in a run.</summary>
    public void Note(RunStatus run)
    {
        if (options.Sender?.Progress?.News is { } transfer)
        {
            Note(RunEventKind.Phase, "package-transfer", transfer);
        }

        _ledger?.Follow(run.Document.AllChanges);
        _ledger?.FollowRoster(RunOutline.ListStandings(run.Document));
        foreach (var happened in RunEvents.GetAll(run))
        {
            Note(happened);
        }
    }

    public void Note(RunEventKind kind, string code, string text, string? drone = null) => Note(RunEvents.Create(kind, code, text, drone));

    /// <summary>Adds an event, unless this or an earlier leader has told the same text before.</summary>
    public void Note(RunEvent happened)
    {
        if (!_noted.Add(happened.Text))
        {
            return;
        }

        happened = happened with { Time = options.Clock.GetUtcNow(), RunTime = RunTime };
        if (_ledger is null)
        {
            _eventsBeforeStart.Add(happened);
        }
        else
        {
            _ledger.Note(happened);
        }

        Send(happened);
    }

    /// <summary>Reads the new snapshots of members, and closes the intervals that are complete. Returns false if the store doesn't answer.</summary>
    public async Task<bool> ReadSnapshotsAsync(LeaderView view, string[] members, CancellationToken ct)
    {
        var hasAnswered = true;
        foreach (var page in members.Chunk(SnapshotsPerRead))
        {
            hasAnswered = hasAnswered && await AddSnapshotsAsync(view, page, ct);
        }

        if (!await _queues.CatchUpAsync(_ledger!, ct))
        {
            return false;
        }

        if (!view.Document!.IsOver)
        {
            await PublishSeriesAsync(RunTime!.Value, TimeSpan.MaxValue, ct);
        }

        // A member that leaves still has measurements to send.
        var all = view.GetMembers();
        var live = view.Document.Roster
            .Where(entry => entry.State == RosterState.Active || all[entry.Member] is { Leaves: true, IsLost: false });

        // While the leader writes its report, a follower would add empty intervals that this report doesn't have.
        var isOver = view.Document.IsOver
            || (_version == 0 && view.Document.Phase == RunPhase.Draining && live.All(entry => all[entry.Member].IsFinal));
        MemberKey[] keys = [.. live.Select(entry => new MemberKey(entry.Drone, entry.Life))];
        foreach (var interval in isOver ? [] : _ledger!.CloseIntervals(keys, RunTime!.Value))
        {
            _saved.Add(interval, () => _sinks.Interval(interval));
        }

        if (_saved.NeedsCheckpoint)
        {
            _saved.Add(_ledger!.CreateCheckpoint());
        }

        foreach (var happened in _ledger!.TakeEvents())
        {
            Send(happened);
        }

        // A follower has no version, and writes nothing.
        if (_version > 0)
        {
            await _queues.ConfirmAsync(_ledger, _version, ct);
        }

        return hasAnswered;
    }

    /// <summary>Reads what the leader's sources have measured, for a follower.</summary>
    public Task FollowSeriesAsync(CancellationToken ct) => _relay!.FollowAsync(ct);

    /// <summary>Creates the report and writes it to disk.</summary>
    public async Task<(RunReport Report, IReadOnlyList<Problem> Problems)> CompleteAsync(RunEnding ending, CancellationToken ct)
    {
        if (_relay?.Delay is { } delay)
        {
            var end = _ledger!.FindEnd(ending);
            var left = end + delay - RunTime!.Value;
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, delay.Ticks)), options.Clock, ct);
            await PublishSeriesAsync(end + delay, end, ct);
        }

        _last = _saved.IsLarge ? _ledger!.CreateCheckpoint() : null;
        var load = _ledger!.EndLoad(ending);
        var counts = ending.Work ?? await CountAsync(load, ct);
        load = load with { Ending = load.Ending with { TargetReadings = ending.TargetReadings ?? await ReadTargetAsync(load, ct) } };
        return await _sinks.StoreAsync(_ledger.Complete(load, counts), ct);
    }

    /// <summary>Reads what the leader has counted inside the target, for a follower. Returns null if there is nothing.</summary>
    public async Task<TargetWork?> ReadWorkAsync(CancellationToken ct) =>
        (await options.Store.ReadAsync(_log, [WorkEntry], ct)).TryGet(out var entries, out _)
            && entries.TryGetValue(WorkEntry, out var entry)
            ? StoredResults.DecodeWork(entry.Value)
            : null;

    /// <summary>Does the same for what the leader has read of the target's metrics.</summary>
    public async Task<TargetReading[]?> ReadStoredTargetAsync(CancellationToken ct) =>
        (await options.Store.ReadAsync(_log, [TargetEntry], ct)).TryGet(out var entries, out _)
            && entries.TryGetValue(TargetEntry, out var entry) && StoredResults.DecodeReadings(entry.Value).TryGet(out var readings, out _)
            ? readings
            : null;

    /// <summary>Sends the report to all sinks and waits for them. Returns their problems.</summary>
    public Task<IReadOnlyList<Problem>> EndAsync(RunReport report, CancellationToken ct)
    {
        _saved.SkipUnsaved();
        return _sinks.EndAsync(report, RunTimings.SinkWait, ct);
    }

    /// <inheritdoc cref="RunLog.ShrinkAsync"/>
    public Task ShrinkLogAsync(CancellationToken ct) => _last is null ? Task.CompletedTask : _saved.ShrinkAsync(_last, ct);

    /// <inheritdoc cref="RunSinks.WithoutMissingPage"/>
    public RunReport WithoutMissingPage(RunReport report) => _sinks.WithoutMissingPage(report);

    public async ValueTask DisposeAsync()
    {
        await _saved.DisposeAsync();
        await _sinks.DisposeAsync();
    }

    // Followers judge the run by themselves, so they need the counts too.
    private async Task<TargetWork?> CountAsync(EndedLoad load, CancellationToken ct)
    {
        if (!load.Ending.Started || await _sinks.CountAsync(load, ct) is not { } counts)
        {
            return null;
        }

        Register entry = new(WorkEntry, RunVersion.Count(_version, 1), StoredResults.Encode(counts));
        await options.Store.PutAsync(_log, [entry], [], null, ct);
        return counts;
    }

    // If a source fails, the intervals tell what it had measured until then.
    private async Task<TargetReading[]?> ReadTargetAsync(EndedLoad load, CancellationToken ct)
    {
        try
        {
            if (!load.Ending.Started || _relay is null || await _relay.ReadTargetAsync(load, ct) is not { } readings)
            {
                return null;
            }

            Register entry = new(TargetEntry, RunVersion.Count(_version, 1), StoredResults.Encode(readings));
            await options.Store.PutAsync(_log, [entry], [], null, ct);
            return readings;
        }
        catch (Exception error) when (!ct.IsCancellationRequested)
        {
            Note(RunEventKind.Warning, "series-failed", $"Reading the target's metrics failed: {error.GetType().Name}: {error.Message}");
            return null;
        }
    }

    private async Task PublishSeriesAsync(TimeSpan runTime, TimeSpan end, CancellationToken ct)
    {
        foreach (var failure in await _relay!.PublishAsync(runTime, end, ct))
        {
            Note(RunEventKind.Warning, "series-failed", failure);
        }
    }

    private async Task<bool> AddSnapshotsAsync(LeaderView view, string[] members, CancellationToken ct)
    {
        if (!(await options.Store.ReadAsync(options.Names.Snapshots(options.RunId), members, ct)).TryGet(out var snapshots, out _))
        {
            return false;
        }

        foreach (var register in snapshots.Values)
        {
            if (SnapshotCodec.Decode(register.Value.Span).TryGet(out var snapshot, out var problems))
            {
                _ledger!.Add(snapshot);
                view.TakeSnapshot(register, snapshot);
            }
            else
            {
                // Removes it, because the store would keep it instead of the member's next one if its version is later.
                LeaderLog.SnapshotRefused(options.Logger, options.RunId, register.Name, problems[0]);
                await options.Store.PutAsync(options.Names.Snapshots(options.RunId), [register with { Version = register.Version + 1, Value = default }], [], null, ct);
            }
        }

        return true;
    }

    private void Send(RunEvent happened)
    {
        LeaderLog.Happened(options.Logger, ConsoleProgress.IsGrave(happened) ? LogLevel.Warning : LogLevel.Information, options.RunId, happened.Text);
        _sinks.Event(happened);
        _saved.Add(_events++, happened);
    }
}
