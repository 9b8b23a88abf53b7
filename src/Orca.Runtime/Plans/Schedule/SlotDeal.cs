using System.Collections.Immutable;

namespace Orca.Plans.Schedule;

/// <summary>Deals the slots to the drones at the start of a run. The leader and every drone compute the same deal.</summary>
/// <remarks>
/// Without locations, the slots go round the drones. With them, each slot goes to the location that is furthest behind its share, and
/// there round its drones. So the first n users or arrivals are as close to the shares as n allows. For 70% on A and B, and 30% on C:
/// <code>
/// slot   0 1 2 3 4 5 6 7 8 9
/// drone  A C B A B C A B C A
/// </code>
/// </remarks>
internal static class SlotDeal
{
    // The least multiple of 64 in which whole percents are whole slots.
    private const int SlotsForPercents = 1_600;

    /// <summary>Gets the locations for a number of drones, at least one in each.</summary>
    public static ImmutableArray<string> PlaceDrones(RunPlan plan, int drones) =>
    [
        .. (from location in plan.Locations
            from before in Enumerable.Range(0, drones)
            orderby GetTurn(location, before)
            select location.Name).Take(Math.Max(drones, plan.Locations.Length)),
    ];

    /// <summary>Gets the drone of each slot. The list repeats for further slots.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="drones">The location of each drone. Each location of the plan has a drone, and each drone is in one.</param>
    public static int[] GetOwners(RunPlan plan, IReadOnlyList<string?> drones)
    {
        if (plan.Locations.IsEmpty)
        {
            return [.. Enumerable.Range(0, drones.Count)];
        }

        var present = drones.Index().ToLookup(drone => drone.Item, drone => drone.Index);
        int[][] byLocation = [.. plan.Locations.Select(location => present[location.Name].ToArray())];
        var turns = new int[byLocation.Length];
        var slots = DealLocations(plan.Locations, CountSlots(drones.Count));
        return [.. slots.Select(at => byLocation[at][turns[at]++ % byLocation[at].Length])];
    }

    /// <summary>Gets the slots of each drone.</summary>
    /// <inheritdoc cref="GetOwners" path="/param"/>
    public static SlotSet[] GetSlots(RunPlan plan, IReadOnlyList<string?> drones)
    {
        if (plan.Locations.IsEmpty)
        {
            return [.. drones.Select((_, rank) => SlotSet.ForRank(rank, drones.Count))];
        }

        var owners = GetOwners(plan, drones);
        var slots = owners.Index().ToLookup(slot => slot.Item, slot => slot.Index);
        return [.. drones.Select((_, rank) => SlotSet.Create(owners.Length, slots[rank]))];
    }

    /// <summary>Gets the slots of one drone.</summary>
    public static SlotSet GetSlots(RunPlan plan, IReadOnlyList<string?> drones, int rank) =>
        plan.Locations.IsEmpty ? SlotSet.ForRank(rank, drones.Count) : GetSlots(plan, drones)[rank];

    /// <summary>Counts the slots of a run with locations: at least 64 for each drone.</summary>
    public static int CountSlots(int drones) =>
        ((drones * SlotSet.SlotsPerDrone) + SlotsForPercents - 1) / SlotsForPercents * SlotsForPercents;

    /// <summary>Gets the index of each slot's location, by the method of Sainte-Laguë. It doesn't depend on the drones.</summary>
    public static int[] DealLocations(ImmutableArray<LocationShare> locations, int slots)
    {
        // With whole weights, equal quotients are exactly equal. The deal then repeats, which keeps the text of its sets short.
        double[] weights = [.. locations.Select(location => Math.Round(location.Share * 1e6))];
        var (counts, dealt) = (new int[weights.Length], new int[slots]);
        var queue = new PriorityQueue<int, (double, int)>(weights.Select((weight, at) => (at, (1 / weight, at))));
        for (var slot = 0; slot < slots; slot++)
        {
            var at = dealt[slot] = queue.Dequeue();
            queue.Enqueue(at, (((2 * ++counts[at]) + 1) / weights[at], at));
        }

        return dealt;
    }

    /// <summary>Returns when a location gets its next drone: after each has one, the most loaded goes first.</summary>
    /// <param name="location">The location.</param>
    /// <param name="drones">How many drones it has so far.</param>
    public static double GetTurn(LocationShare location, int drones) => drones / location.Share;
}
