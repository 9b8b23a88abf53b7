using Orca.Plans;
using Orca.Swarm;

namespace Orca.Hosting.Leaders;

/// <summary>Reads the load of each team's runs that wait or run, on all replicas. Thread-safe.</summary>
/// <remarks>It reads the runs' own documents, because a start or a change is there before its caller gives up the team's turn.</remarks>
internal sealed class TeamLoads(SwarmWatch swarm, RunBoard board)
{
    public async Task<Outcome<List<TeamLoad>>> ReadAsync(CancellationToken ct)
    {
        if (!(await swarm.Store.PutAsync(swarm.Names.Line, [], [], null, ct)).TryGet(out var reply, out var problems)
            || !(await swarm.Store.ReadAsync(swarm.Names.Line, null, ct)).TryGet(out var line, out problems))
        {
            return problems;
        }

        List<TeamLoad> loads = [];
        foreach (var run in SwarmJson.ReadOwn<RunDemand>(line.Values).Where(run => run.Team is not null && run.Expires > reply.Time))
        {
            // Without Redis, each run has a separate store.
            var source = board.Find(run.Run)?.Source;
            var hash = (source?.Names ?? swarm.Names).Run(run.Run);
            if (!(await (source?.Store ?? swarm.Store).ReadAsync(hash, ["run"], ct)).TryGet(out var stored, out problems))
            {
                return problems;
            }

            if (stored.TryGetValue("run", out var register) && SwarmJson.ReadRun(register).TryGet(out var document, out _)
                && document.Phase < RunPhase.Draining && document.ReadPlan().TryGet(out var plan, out _))
            {
                loads.Add(new(run.Run, run.Team!, FindPeak(plan, document, reply.Time)));
            }
        }

        return loads;
    }

    // A change applies some seconds after it is made. Until then, the load before it counts too.
    private static PeakLoad FindPeak(RunPlan plan, RunDocument document, DateTimeOffset now)
    {
        var changes = document.AllChanges.Where(change => change.IsByHand).ToList();
        var applied = changes.Count(change => document.StartTime + change.From <= now);
        var loads = Enumerable.Range(applied, changes.Count - applied + 1)
            .Select(count => PeakLoad.Of(ManualLoad.Apply(plan, changes[..count]))).ToList();
        return new(loads.Max(load => load.Rate), loads.Max(load => load.Users));
    }
}
