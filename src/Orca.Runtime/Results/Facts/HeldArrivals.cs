namespace Orca.Results.Facts;

/// <summary>Arrivals that the end of the run interrupted on drones whose requests took far longer than those of the others.</summary>
/// <remarks>The other drones show that the target answered. So these requests may have stayed in a narrow link.</remarks>
/// <param name="Drones">Those drones.</param>
/// <param name="Load">The arrivals, as a part of all that their scenario started.</param>
internal sealed record HeldArrivals(List<DroneWork> Drones, LoadShortfall Load)
{
    public static List<HeldArrivals> Find(RunOutcome run)
    {
        // Drones in one process share their network.
        if (run.Started.IsLocal || run.EndedEarly)
        {
            return [];
        }

        var slow = new Lazy<List<DroneWork>>(() => [.. new DroneComparison(run).SlowTimes.SelectMany(found => found.Drones).Distinct()]);
        return
        [
            .. from scenario in run.Totals.Measured.Index()
               let load = run.Judged.GetLoad(scenario.Index)
               where load.ArrivalsStarted > 0 && scenario.Item.Interrupted > 0
               let drones = slow.Value.FindAll(drone => Count(drone, scenario.Index) > 0)
               where drones.Count > 0
               let count = drones.Sum(drone => Count(drone, scenario.Index))
               select new HeldArrivals(drones, new(load.Name, ShortfallKind.Arrivals, (double)count / scenario.Item.Started, count)),
        ];

        static long Count(DroneWork drone, int scenario) =>
            drone.Measured(scenario) is { } work ? work.Interrupted - work.InterruptedThinking : 0;
    }
}
