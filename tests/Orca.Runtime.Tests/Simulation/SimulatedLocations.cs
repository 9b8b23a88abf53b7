using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results;

namespace Orca.Tests.Simulation;

/// <summary>Gives every third run up to three locations, and checks that no load leaves its location.</summary>
internal static class SimulatedLocations
{
    public static RunPlan AddTo(RunPlan plan, DrivenSwarm swarm, int seed)
    {
        if (seed % 3 != 0)
        {
            return plan;
        }

        // Separate dice leave the rest of the seed's run as it is.
        var (dice, drones) = (new Random(seed * 31), plan.Quorum.Max);
        var weights = Enumerable.Range(0, Math.Min(drones, dice.Next(2, 4))).Select(_ => dice.Next(1, 10)).ToList();
        var known = Enumerable.Range(0, drones)
            .ToDictionary(i => $"drone-{i + 1}", i => $"l{(i < weights.Count ? i : dice.Next(weights.Count))}");

        // A drone that comes later can be in none of the plan's locations.
        swarm.Locates = drone => known.TryGetValue(drone, out var location) ? location : known[drone] = $"l{dice.Next(weights.Count + 1)}";
        return plan with
        {
            Locations = [.. weights.Select((weight, i) => new LocationShare($"l{i}", 1.0 * weight / weights.Sum()))],
            Quorum = plan.Quorum with { Min = Math.Max(plan.Quorum.Min, weights.Count) },
        };
    }

    public static IEnumerable<string> Check(RunPlan plan, DrivenSwarm swarm, RunReport report)
    {
        if (plan.Locations.IsEmpty)
        {
            yield break;
        }

        foreach (var empty in plan.Locations.Where(location => report.Drones.All(drone => drone.Location != location.Name)))
        {
            yield return $"the load began without a drone in {empty.Name}";
        }

        var slots = SlotDeal.DealLocations(plan.Locations, SlotDeal.CountSlots(plan.Quorum.Max));
        var blocks = plan.Scenarios.ToDictionary(scenario => scenario.Name, ScenarioSchedule.GetIterationBlocks);
        foreach (var start in swarm.Workers.Starts.Where(start => swarm.Locates(start.Drone) != GetLocation(start)).Take(3))
        {
            yield return $"{start.Kind} {start.Number} of {GetLocation(start)} ran on {start.Drone} in {swarm.Locates(start.Drone)}";
        }

        string GetLocation(SimulatedWorkers.Start start)
        {
            var number = start.Kind == StartKind.Iteration
                ? blocks[start.Scenario].First(block => start.Number < block.End).UserOf(start.Number)
                : start.Number;
            return plan.Locations[slots[number % slots.Length]].Name;
        }
    }
}
