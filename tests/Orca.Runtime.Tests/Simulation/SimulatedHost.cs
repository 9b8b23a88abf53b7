using Orca.Plans;
using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm;

namespace Orca.Tests.Simulation;

/// <summary>A replica of a service: it starts runs by their keys, adopts those without a leader, and hands its own over.</summary>
internal sealed class SimulatedHost
{
    private readonly LeaderOptions _options;
    private readonly List<RunReport> _reports;
    private readonly List<string> _broken;
    private readonly List<(string Run, Leader Leader)> _leaders = [];
    private int _count;

    public SimulatedHost(DrivenSwarm swarm, string name, Random dice, List<RunReport> reports)
    {
        Process = swarm.World.NewProcess(name);
        (_options, _reports, _broken) = (swarm.CreateLeaderOptions(Process) with { Random = dice }, reports, swarm.Broken);
        _ = Process.Start(AdoptAsync);
    }

    public SimulatedProcess Process { get; }

    public IEnumerable<string> Runs => _leaders.Select(entry => entry.Run);

    /// <summary>Gets how long it leaves a run without a leader to other hosts.</summary>
    public TimeSpan AdoptsAfter { get; init; }

    private bool IsStopping { get; set; }

    /// <summary>Takes a request whose key is the plan's name. Calls <paramref name="accepted"/> with the ID, unless that fails.</summary>
    public void Start(RunPlan plan, Action<string> accepted) => _ = Process.Start(async () =>
    {
        var proposed = $"{plan.Name}-{Process.Name}-{++_count}";
        var claim = await RunKey.ClaimAsync(_options.Store, _options.Names, plan.Name, "same", proposed, default);
        if (!claim.TryGet(out var key, out _) || IsStopping)
        {
            return;
        }

        var terms = new RunTerms { StartedBy = "ada", HandsOver = true, QueueTimeout = TimeSpan.FromHours(1), Key = key };
        if (await LeadAsync(key.Run, new(new(plan), DrivenSwarm.CreateLock(), []) { Terms = terms }, () => accepted(key.Run)))
        {
            accepted(key.Run);
        }
    });

    /// <summary>Hands all runs over, as at SIGTERM.</summary>
    public void Stop()
    {
        IsStopping = true;
        _leaders.ForEach(entry => entry.Leader.HandOver());
    }

    private async Task AdoptAsync()
    {
        var swarm = new SwarmOverview(_options.Store, _options.Names);
        Dictionary<string, long> since = [];
        while (!IsStopping)
        {
            if ((await swarm.GetRunsAsync(default)).TryGet(out var runs, out _)
                && (await swarm.GetLineAsync(runs, default)).TryGet(out var line, out _) && !IsStopping)
            {
                var orphans = runs.Where(run => run is { IsOver: false, HandsOver: true } && line.NeedsLeader(run.Run));
                since = orphans.ToDictionary(run => run.Run, run => since.GetValueOrDefault(run.Run, _options.Clock.GetTimestamp()));
                var due = since.Where(orphan => _options.Clock.GetElapsedTime(orphan.Value) >= AdoptsAfter).Select(orphan => orphan.Key);
                due.Except(Runs).ToList().ForEach(run => _ = LeadAsync(run, prepared: null, leading: null));
            }

            await Task.Delay(RunTimings.Poll, _options.Clock);
        }
    }

    // Returns whether another leader has the run.
    private async Task<bool> LeadAsync(string run, PreparedRun? prepared, Action? leading)
    {
        var options = _options with { Leader = $"{Process.Name}/{++_count}", RunId = run, Adopts = true };
        var leader = new Leader(options, prepared) { Leading = leading };
        _leaders.Add((run, leader));
        try
        {
            var result = await leader.RunAsync(CancellationToken.None);
            _reports.AddRange(result.Report is { } report ? [report] : Array.Empty<RunReport>());
            return result.IsLedElsewhere;
        }
        catch (Exception e)
        {
            _broken.Add($"{options.Leader} broke: {e}");
            return false;
        }
        finally
        {
            _leaders.Remove((run, leader));
        }
    }
}
