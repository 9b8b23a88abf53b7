using System.Collections.Immutable;

namespace Orca.Plans.Schedule;

/// <summary>Where on the drones a scenario runs. All drones must agree, so the leader decides before any user starts.</summary>
/// <param name="Shift">The slot of its first user and arrival, so that small scenarios land on different drones.</param>
/// <param name="HasFewUsers">
/// Whether <c>maxUsers</c> leaves a drone without a user. Arrivals then stay on the drones that have one.
/// </param>
internal sealed record Placement(int Shift, bool HasFewUsers)
{
    /// <summary>Places the scenarios of a plan, in their order.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="drones">The location of each drone.</param>
    /// <param name="hasUniqueRows">
    /// Rules out shifts. No drone knows which scenarios share a unique feed, so <see cref="RowDeal"/> must serve all with the same deal.
    /// </param>
    public static ImmutableArray<Placement> Choose(RunPlan plan, IReadOnlyList<string?> drones, bool hasUniqueRows)
    {
        var round = plan.Locations.IsEmpty ? drones.Count : SlotDeal.CountSlots(drones.Count);
        var shifts = hasUniqueRows ? new int[plan.Scenarios.Length] : FindShifts(plan, round);
        var slots = SlotDeal.GetSlots(plan, drones);
        return [.. plan.Scenarios.Zip(shifts, (scenario, shift) => new Placement(shift, LeavesOutADrone(scenario, shift)))];

        bool LeavesOutADrone(Scenario scenario, int shift) => scenario.Load.Any(stage => stage is RateStage)
            && Array.Exists(slots, own => own.Count > 0 && own.Shift(shift).CountBelow(scenario.MaxUsers) == 0);
    }

    /// <summary>Returns the plan as the drones run it.</summary>
    public static RunPlan Apply(RunPlan plan, ImmutableArray<Placement> placements) => plan with
    {
        Scenarios = [.. plan.Scenarios.Select((scenario, index) => placements.ElementAtOrDefault(index)?.Apply(scenario) ?? scenario)],
    };

    private Scenario Apply(Scenario scenario) => scenario with { Shift = Shift, ArrivalSlots = HasFewUsers ? scenario.MaxUsers : null };

    // The users of each scenario continue round the drones where those before it ended, and arrivals likewise.
    private static int[] FindShifts(RunPlan plan, int round)
    {
        var shifts = new int[plan.Scenarios.Length];
        var (nextUser, nextArrival) = (0, 0);
        foreach (var (index, scenario) in plan.Scenarios.Index().OrderBy(one => one.Item.StartAfter))
        {
            var users = ScenarioSchedule.Create(scenario, 0).PeakUsers;
            ref var next = ref users > 0 ? ref nextUser : ref nextArrival;
            shifts[index] = next;
            next = (int)((next + (users > 0 ? users : ExpectArrivals(scenario))) % round);
        }

        return shifts;
    }

    // Counting the arrivals of a long Poisson stage would take seconds.
    private static long ExpectArrivals(Scenario scenario) => (long)decimal.Ceiling(
        scenario.Load.OfType<RateStage>().Sum(stage => (stage.From + stage.To) / 2 * stage.Duration.Ticks / TimeSpan.TicksPerSecond));
}
