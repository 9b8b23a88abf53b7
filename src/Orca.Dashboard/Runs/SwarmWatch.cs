using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Dashboard.History;
using Orca.Hosting;
using Orca.Hosting.Connectors;
using Orca.Hosting.Leaders;
using Orca.Runs;
using Orca.Swarm;

namespace Orca.Dashboard.Runs;

/// <summary>Lists the drones of the swarm, puts its runs on the board, and takes over those that lose their leader.</summary>
internal sealed class SwarmWatch(
    IOptions<OrcaOptions> options, ISwarmConnector connector, RunBoard board, OrcaRunner runner, ReportHistory history, TimeProvider clock, ILogger<SwarmWatch> logger) : BackgroundService
{
    private readonly HashSet<(string Run, DateTimeOffset Announced)> _seen = [];
    private WatchedRun? _catchingUp;
    private volatile ListedDrone[] _drones = [];
    private volatile Problem? _outage;

    /// <summary>Gets whether the dashboard has a swarm on Redis. Otherwise each run has separate drones in this process.</summary>
    public bool IsSwarm => connector.AcceptsOtherProcesses;

    public IReadOnlyList<ListedDrone> Drones => IsSwarm
        ? _drones
        : [.. board.Going.SelectMany(run => (run.View.Progress?.Members ?? []).Select(member =>
            new ListedDrone(member.Drone, member.Host, OrcaVersion.Number, run.Id) { Location = member.Location }))];

    /// <summary>Gets why Redis doesn't answer, or null.</summary>
    public Problem? Outage => _outage;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        runner.StopReason = "the dashboard stops";

        // Reads the reports before the first browser asks for them.
        await history.ListAsync(stoppingToken);
        while (IsSwarm)
        {
            var names = connector.GetNames(options.Value.Swarm);
            var swarm = new SwarmOverview(connector.Store, names);
            if ((await swarm.GetRunsAsync(stoppingToken)).TryGet(out var runs, out var problems))
            {
                await FollowNewAsync(runs, names, stoppingToken);
                await TakeOverAsync(stoppingToken);
            }

            _outage = problems.FirstOrDefault();
            _drones = _outage is null && (await swarm.GetDronesAsync(clock, stoppingToken)).TryGet(out var drones, out _) ? drones : [];
            await Task.Delay(RunTimings.HeartbeatPeriod, clock, stoppingToken);
        }
    }

    // Runs that ended while the dashboard was away get their reports one at a time, to limit the memory.
    private async Task FollowNewAsync(RunEntry[] runs, SwarmNames names, CancellationToken ct)
    {
        _seen.IntersectWith(runs.Select(entry => (entry.Run, entry.Announced)));
        foreach (var entry in runs)
        {
            var isOver = entry.Phase is RunPhase.Completed or RunPhase.Aborted;
            if ((isOver && _catchingUp is { View.IsOver: false }) || !_seen.Add((entry.Run, entry.Announced)) || (isOver && await history.FindFinishedAsync(entry.Run, entry.Announced, ct) is not null))
            {
                continue;
            }

            var run = board.Follow(new() { Leader = "", RunId = entry.Run, Names = names, Store = connector.Store, Sinks = [], Clock = clock, Random = new(0), Logger = logger });
            _catchingUp = isOver ? run : _catchingUp;
        }
    }

    private async Task TakeOverAsync(CancellationToken ct)
    {
        foreach (var run in board.Going)
        {
            if (run is not { IsLedHere: false, View.Progress: { HasLeader: false, Document.IsOver: false } progress })
            {
                continue;
            }

            // No one expects the load of a run that was left long ago to begin now.
            var isStale = progress.Document.StartTime is null && progress.Age > progress.Plan.JoinTimeout;
            if (!isStale || await run.Swarm.StopAsync(run.Id, "its leader was lost before the load began", ct) is null)
            {
                DashboardLog.TakesOver(logger, run.Id);
                run.IsLedHere = true;
                runner.TakeOver(run.Id);
            }
        }
    }
}
