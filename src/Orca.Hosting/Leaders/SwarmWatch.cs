using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Hosting.Connectors;
using Orca.Hosting.History;
using Orca.Hosting.Telemetry;
using Orca.Swarm;

namespace Orca.Hosting.Leaders;

/// <summary>Reads the drones and the line of the swarm, puts its runs on the board, and takes over those that lose their leader.</summary>
internal sealed class SwarmWatch(
    IOptions<OrcaOptions> options,
    OptionsCheck check,
    ISwarmConnector connector,
    RunBoard board,
    LedRuns led,
    ReportHistory history,
    IMeterFactory meters,
    TimeProvider clock,
    ILogger<SwarmWatch> logger,
    DashboardRole? dashboard = null) : BackgroundService
{
    private readonly HashSet<(string Run, DateTimeOffset Announced)> _seen = [];
    private Dictionary<OrcaRun, long> _orphanedAt = [];
    private OrcaRun? _catchingUp;
    private volatile ListedDrone[] _drones = [];
    private volatile Problem? _outage;
    private volatile WaitingLine? _line;

    /// <summary>Gets whether the host has a swarm on Redis. Otherwise each run has separate drones in this process.</summary>
    public bool IsSwarm => connector.AcceptsOtherProcesses;

    public SwarmNames Names => connector.GetNames(options.Value.Swarm);

    public ISwarmStore Store => connector.Store;

    /// <summary>Gets the drones, if the host has a dashboard.</summary>
    public IReadOnlyList<ListedDrone> Drones => IsSwarm
        ? _drones
        : [.. board.Going.SelectMany(run => (run.Tracker.News.Progress?.Members ?? []).Select(member =>
            ListedDrone.Own(member.Drone, member.Host, run.Id) with { Location = member.Location }))];

    /// <summary>Gets why Redis doesn't answer, or null.</summary>
    public Problem? Outage => _outage;

    /// <summary>Reads the swarm's runs now, and tells those on the board their places.</summary>
    public async Task<Outcome<SwarmRuns>> ReadAsync(CancellationToken ct)
    {
        // A run that is announced during the read would lose its place.
        var going = board.Going;
        var swarm = new SwarmOverview(Store, Names);
        if (!(await swarm.GetRunsAsync(ct)).TryGet(out var entries, out var problems)
            || !(await swarm.GetLineAsync(entries, ct)).TryGet(out var line, out problems))
        {
            _outage = problems[0];
            _line = null;
            return problems;
        }

        _outage = null;
        _line = line;
        foreach (var (run, entry) in going.Join(entries, run => run.Id, entry => entry.Run, (run, entry) => (run, entry)))
        {
            run.Tracker.Reach(OrcaRunSummary.StateOf(entry.Phase));
            run.Tracker.Show(line.PlaceOf(run.Id));
        }

        return new SwarmRuns(entries, line);
    }

    /// <summary>Returns the run on the board. If there is none, it begins to follow the one in Redis.</summary>
    public OrcaRun Follow(string id)
    {
        var run = new OrcaRun(id)
        {
            IsFollowed = true,
            Source = new()
            {
                Leader = "",
                RunId = id,
                Names = Names,
                Store = Store,
                Sinks = [],
                Clock = clock,
                Random = new(0),
                Logger = logger,
            },
        };
        run.Announced.SetResult();
        run.Tracker.Show(_line?.PlaceOf(id));
        var known = board.Add(run);
        board.Follow(run);
        return known;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (dashboard is not null)
        {
            // Reads the reports before the first browser asks for them.
            await history.ListAsync(stoppingToken);
        }

        if (!IsSwarm || check.Problems.Count > 0)
        {
            return;
        }

        // Without Redis's answer it has no value, because a zero would make an autoscaler stop busy drones.
        var wanted = meters.Create(OrcaTelemetry.Name).CreateObservableGauge(
            "orca.swarm.drones.wanted",
            () => _line is { } line ? (Measurement<int>[])[new(line.WantedDrones)] : [],
            "{drone}",
            "Drones that the running and waiting runs of the swarm want.");
        while (true)
        {
            if (dashboard is not null || options.Value.HandOverRuns || wanted.Enabled || board.Going.Count > 0)
            {
                await StepAsync(stoppingToken);
            }

            await Task.Delay(RunTimings.HeartbeatPeriod, clock, stoppingToken);
        }
    }

    private bool Adopts(bool isForHandOver) => dashboard is not null || (isForHandOver && options.Value.HandOverRuns);

    private async Task StepAsync(CancellationToken ct)
    {
        if (!(await ReadAsync(ct)).TryGet(out var runs, out _))
        {
            _drones = [];
            return;
        }

        var entries = Array.FindAll(runs.Entries, entry => Adopts(entry.HandsOver));
        await FollowNewAsync(entries, ct);

        // After Redis has lost its data, only a follower still knows a run without a leader.
        var listed = entries.Where(entry => entry is { IsOver: false, HandsOver: true } && runs.Line.NeedsLeader(entry.Run));
        var orphans = listed.Select(entry => Follow(entry.Run)).Union(board.Going.Where(HasLostItsLeader)).ToList();
        _orphanedAt = orphans.ToDictionary(run => run, run => _orphanedAt.GetValueOrDefault(run, clock.GetTimestamp()));
        foreach (var run in orphans)
        {
            var handsOver = run.Tracker.News.Progress?.Document.Terms is { HandsOver: true }
                || Array.Exists(entries, entry => entry.Run == run.Id && entry.HandsOver);
            if (!handsOver || options.Value.HandOverRuns || HasWaitedForItsHosts(run))
            {
                led.TakeOver(run, options.Value, handsOver, runs.Line.IsHandedOver(run.Id));
            }
        }

        if (dashboard is not null)
        {
            _drones = (await new SwarmOverview(Store, Names).GetDronesAsync(clock, ct)).TryGet(out var drones, out _) ? drones : [];
        }
    }

    // A passing dashboard lacks the sinks of the run's own hosts. The drones wait for leaderTimeout, and a takeover needs some of that.
    private bool HasWaitedForItsHosts(OrcaRun run) =>
        run.Plan is { } plan && clock.GetElapsedTime(_orphanedAt[run]) >= (plan.LeaderTimeout / 2) - RunTimings.LeaderLostAfter;

    private bool HasLostItsLeader(OrcaRun run) =>
        run.Tracker.News.Progress is { HasLeader: false, Document: { IsOver: false } document }
        && Adopts(document.Terms is { HandsOver: true });

    // Runs that ended while this host was away get their reports one at a time, to limit the memory.
    private async Task FollowNewAsync(RunEntry[] entries, CancellationToken ct)
    {
        _seen.IntersectWith(entries.Select(entry => (entry.Run, entry.Announced)));
        foreach (var entry in entries)
        {
            // A start of this host can still lose the race for its key.
            var mustWait = entry.IsOver
                ? _catchingUp is { Completion.IsCompleted: false }
                : board.Find(entry.Run) is { Announced.Task.IsCompleted: false };
            if (mustWait || !_seen.Add((entry.Run, entry.Announced)))
            {
                continue;
            }

            if (!entry.IsOver)
            {
                Follow(entry.Run);
            }
            else if (await history.FindRunAsync(RunIdentity.Of(entry.Run, entry.Announced), ct) is not { IsUnfinished: false })
            {
                _catchingUp = Follow(entry.Run);
            }
        }
    }
}

/// <summary>The recent runs of a swarm, and the order of those that wait.</summary>
internal sealed record SwarmRuns(RunEntry[] Entries, WaitingLine Line);
