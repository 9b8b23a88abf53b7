using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Follows a run without taking part. It reads and merges what the run's leader reads, and writes nothing. Not thread-safe.</summary>
internal sealed class RunFollower : IAsyncDisposable
{
    private const int EventsPerRead = 20;

    private readonly LeaderOptions _options;
    private readonly LeaderView _view;
    private readonly RunResults _results;
    private readonly SwarmClock _clock;
    private RunPlan? _plan;
    private int _storedEvents;

    /// <param name="options">The options that a leader of the run would have.</param>
    public RunFollower(LeaderOptions options)
    {
        _options = options with { Store = new ReadOnlyStore(options.Store), Sinks = [], Logger = NullLogger.Instance };
        (_view, _results, _clock) = (new(_options), new(_options), new(options.Clock));
    }

    /// <summary>Gets the run as of the last read, or null while the store doesn't know it.</summary>
    public RunProgress? Progress { get; private set; }

    public bool IsDisconnected => _view.Problem is not null;

    /// <summary>Gets how often to read, because each snapshot replaces the one before it.</summary>
    public TimeSpan Period => TimeSpan.FromMilliseconds(Math.Clamp(_plan?.Interval.TotalMilliseconds / 5 ?? 0, 50, 500));

    public async Task ReadAsync(CancellationToken ct)
    {
        if (await _view.ReadAsync(ct) is null || _view.Document is not { } document || (_plan is null && !await OpenAsync(document, ct)))
        {
            Progress = Progress is null ? null : Progress with { Outage = _view.Problem, HasLeader = true };
            return;
        }

        if (document.StartTime is { } startTime && _results.RunTime is null)
        {
            var start = _view.CorrectStart(_clock.GetTimestamp(startTime));
            _results.Begin(RunOutline.Start(_options, _plan!, document, _options.Clock.GetUtcNow() - _options.Clock.GetElapsedTime(start)), start, document.AllChanges);
        }

        var members = _view.GetMembers();
        await ReadEventsAsync(ct);
        _results.Note(new RunStatus { Document = document, Version = _view.Version, Plan = _plan!, Members = members, SinceLastStep = default, InTouchFor = default, Time = _clock.Now, Stop = _view.Stop, TestLog = _view.TestLog });
        if (_results.RunTime is not null)
        {
            await _results.FollowSeriesAsync(ct);
            await _results.ReadSnapshotsAsync(_view, [.. _view.GetMembersWithNews()], ct);
        }

        Progress = new(document, _plan!, [.. members.Values.Select(member => member.Record)], GetReport(document))
        {
            HasLeader = _view.HasLeader,
            Events = [.. _results.Events],
            Age = _clock.Now - document.Announced,
            Fetching = document.Phase == RunPhase.Announcing ? await FindFetchingAsync(members.Values, ct) : [],
        };
    }

    /// <summary>Creates the report of a run that is over. Returns null if the store doesn't answer.</summary>
    public async Task<RunReport?> CompleteAsync(CancellationToken ct)
    {
        var (last, now) = (_view.Document!, _options.Clock.GetUtcNow());
        RunEnding ending;
        if (_results.RunTime is not { } elapsed)
        {
            var end = last.EndTime ?? last.Announced;
            _results.Begin(RunOutline.Start(_options, _plan!, last, end), start: null);
            var code = _view.Stop is null ? ProblemCode.NoQuorum : ProblemCode.None;
            var problem = new Problem(last.Reason ?? "The load never began.") { Code = code };
            ending = new() { EndTime = end, RunTime = TimeSpan.Zero, Aborted = problem };
            ending = ending with { StoppedBy = last.StoppedBy, Interrupted = _view.Stop is { Interrupted: true } };
        }
        else if (await _results.ReadSnapshotsAsync(_view, [.. last.Roster.Select(entry => entry.Member)], ct))
        {
            await _results.FollowSeriesAsync(ct);

            // The run may have ended hours ago.
            ending = RunOutline.End(_options, _plan!, last, _view, elapsed);
            var work = _plan!.Traces is { PerEndpoint: true } ? await _results.ReadWorkAsync(ct) : null;
            var readings = _plan.Thresholds.Any(one => one.Statistic.IsOfTarget) ? await _results.ReadStoredTargetAsync(ct) : null;
            ending = ending with { EndTime = now - elapsed + ending.RunTime, Work = work, TargetReadings = readings };
        }
        else
        {
            return null;
        }

        return (await _results.CompleteAsync(ending, ct)).Report;
    }

    public ValueTask DisposeAsync() => _results.DisposeAsync();

    private async Task<bool> OpenAsync(RunDocument document, CancellationToken ct)
    {
        var sent = _options.Clock.GetTimestamp();
        if (!(await _options.Store.PutAsync(_options.Names.Runs, [], [], null, ct)).TryGet(out var reply, out _))
        {
            return false;
        }

        _clock.Add(sent, reply.Time);
        if (document.ReadPlan().TryGet(out _plan, out _))
        {
            _storedEvents = await _results.ReadEarlierAsync(ct);
        }

        return _plan is not null;
    }

    // Only the leader knows some events, such as a takeover. The ledger finds failed thresholds itself.
    private async Task ReadEventsAsync(CancellationToken ct)
    {
        string[] names = [.. Enumerable.Range(_storedEvents, EventsPerRead).Select(number => $"event/{number}")];
        if (!(await _options.Store.ReadAsync(_options.Names.Log(_options.RunId), names, ct)).TryGet(out var stored, out _))
        {
            return;
        }

        foreach (var name in names.TakeWhile(stored.ContainsKey))
        {
            _storedEvents++;
            if (StoredResults.DecodeEvent(stored[name].Value).TryGet(out var happened, out _) && happened.Kind != RunEventKind.ThresholdFailed)
            {
                _results.Note(happened);
            }
        }
    }

    // A drone joins only when it has the package.
    private async Task<ImmutableArray<string>> FindFetchingAsync(IEnumerable<MemberView> members, CancellationToken ct) =>
        _options.LocalDrones is null && (await new SwarmOverview(_options.Store, _options.Names).GetDronesAsync(_options.Clock, ct)).TryGet(out var drones, out _)
            ? [.. drones.Where(drone => drone.Run == _options.RunId).Select(drone => drone.Drone).Except(members.Select(member => member.Record.Drone))]
            : [];

    private RunReport? GetReport(RunDocument document) =>
        _results.Ledger is not { Intervals: [.., var latest] } ledger ? null
        : Progress is { Report: { } known } && known.Intervals[^1].To == latest.To && ReferenceEquals(Progress.Document, document) ? known
        : ledger.ReportSoFar(document.Ended is { } ended ? TimeSpan.FromMilliseconds(ended.AtMs) : _plan!.Duration);

    /// <summary>Leaves out the registers of each write, which then only returns the store's time.</summary>
    private sealed class ReadOnlyStore(ISwarmStore store) : ISwarmStore
    {
        public ValueTask<Outcome<StoreReply>> PutAsync(string hash, Register[] registers, (string Name, long Version)[] guards, string? channel, CancellationToken ct) => store.PutAsync(hash, [], [], null, ct);

        public ValueTask<Outcome<Dictionary<string, Register>>> ReadAsync(string hash, string[]? names, CancellationToken ct) => store.ReadAsync(hash, names, ct);

        public ValueTask<Outcome<Dictionary<string, Register>>> ReadAgainAsync(string hash, Register known, CancellationToken ct) =>
            store.ReadAgainAsync(hash, known, ct);

        public ValueTask<Outcome<Register[]>> ReadLaterAsync(string hash, string name, long version, CancellationToken ct) =>
            store.ReadLaterAsync(hash, name, version, ct);

        public ValueTask<IAsyncDisposable> ListenAsync(string channel, AsyncSignal signal, CancellationToken ct) => store.ListenAsync(channel, signal, ct);
    }
}

/// <summary>A run as its follower sees it.</summary>
/// <param name="Document">The run document.</param>
/// <param name="Plan">The plan, which may contain credentials.</param>
/// <param name="Members">The drones that have joined or declined.</param>
/// <param name="Report">The report so far, or null before the first interval.</param>
internal sealed record RunProgress(RunDocument Document, RunPlan Plan, ImmutableArray<MemberRecord> Members, RunReport? Report)
{
    public bool HasLeader { get; init; } = true;

    /// <summary>All events so far, also before the load.</summary>
    public ImmutableArray<RunEvent> Events { get; init; } = [];

    /// <summary>The drones that prepare to join.</summary>
    public ImmutableArray<string> Fetching { get; init; } = [];

    /// <summary>How long ago the run was announced.</summary>
    public TimeSpan Age { get; init; }

    /// <summary>Why the store doesn't answer, or null.</summary>
    public Problem? Outage { get; init; }
}
