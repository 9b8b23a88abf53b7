using Orca.Measurement;
using Orca.Plans;

namespace Orca.Results.Facts;

/// <summary>Arrivals that the end of the run interrupted on drones whose requests took far longer than those of the others.</summary>
/// <remarks>The other drones show that the target answered. So these requests may have stayed in a narrow link.</remarks>
/// <param name="Drones">Those drones.</param>
/// <param name="Load">The arrivals, without as many as the end interrupted on the other drones too.</param>
internal sealed record HeldArrivals(List<DroneWork> Drones, LoadShortfall Load)
{
    public static List<HeldArrivals> Find(RunOutcome run)
    {
        // Drones in one process share their network.
        if (run.Started.IsLocal || run.EndedEarly)
        {
            return [];
        }

        return
        [
            .. from scenario in run.Plan.Scenarios.Index()
               where scenario.Item.Load[^1] is RateStage && run.Totals.Measured[scenario.Index].Interrupted > 0
               let slow = run.Comparison.SlowTimes.Where(found => found.Scenario == scenario.Index).SelectMany(found => found.Drones)
               let held = Find(run, scenario.Index, [.. slow.Distinct()])
               where held.Load.Iterations > 0
               select held,
        ];
    }

    private static HeldArrivals Find(RunOutcome run, int scenario, List<DroneWork> slow)
    {
        var own = Count(slow);
        var others = Count(run.Peers.Except(slow));
        var excess = Math.Floor(own.Count - (own.Of * others.Share));
        var load = run.Judged.GetLoad(scenario);
        return new(slow, new(load.Name, ShortfallKind.Arrivals, excess / Math.Max(excess, load.ArrivalsStarted), excess));

        Tally Count(IEnumerable<DroneWork> drones)
        {
            var parts = drones.Select(drone => drone.Measured(scenario)).OfType<ScenarioMeasurement>().ToList();
            return new(parts.Sum(work => work.Interrupted - work.InterruptedThinking), parts.Sum(work => work.Started));
        }
    }
}
