using System.Collections.Immutable;
using static Orca.Plans.Schedule.ScenarioSchedule;

namespace Orca.Plans.Schedule;

/// <summary>Calculates the shares that locations really get. Slots and users are whole, so these can differ from the plan's.</summary>
/// <param name="plan">A plan with locations, whose scenarios have their <see cref="Placement"/>.</param>
/// <param name="slots">The number of all slots.</param>
internal sealed class RoundedShares(RunPlan plan, int slots)
{
    private readonly int[] _locations = SlotDeal.DealLocations(plan.Locations, slots);

    /// <summary>Gets the shares of the whole run: those of the slots if it has arrivals, and else those of its users.</summary>
    public ImmutableArray<LocationShare> OfRun()
    {
        if (plan.Scenarios.Any(scenario => scenario.Load.Any(stage => stage is RateStage))
            || plan.Scenarios.All(one => CountUsers(one) == 0))
        {
            return ToShares(Count(slots, 0, static _ => 1));
        }

        var parts = plan.Scenarios.Where(one => CountUsers(one) > 0).Select(one => (Users: CountUsers(one), Shares: OfUsers(one))).ToList();
        return ToShares([.. plan.Locations.Select((_, at) => parts.Sum(part => part.Users * part.Shares[at].Share))]);
    }

    /// <summary>Gets the shares of a scenario's users at their peak or, if it has fixed iterations, the shares of those.</summary>
    public ImmutableArray<LocationShare> OfUsers(Scenario scenario)
    {
        var blocks = GetIterationBlocks(scenario);
        return ToShares(Count(CountUsers(scenario), scenario.Shift, Weigh));

        long Weigh(int user) => blocks.IsEmpty ? 1 : blocks.Sum(block => CountOf(block, user));

        static long CountOf(IterationBlock block, int user) => user < block.Users ? block.CountOf(user, block.End) : 0;
    }

    /// <summary>Gets the shares of the arrivals of a scenario with <see cref="Placement.HasFewUsers"/>.</summary>
    public ImmutableArray<LocationShare> OfFewUsers(Scenario scenario) =>
        ToShares(Count(scenario.MaxUsers, scenario.Shift, static _ => 1));

    private double[] Count(int numbers, int shift, Func<int, long> weigh)
    {
        var counts = new double[plan.Locations.Length];
        for (var number = 0; number < numbers; number++)
        {
            counts[_locations[(number + shift) % slots]] += weigh(number);
        }

        return counts;
    }

    private ImmutableArray<LocationShare> ToShares(double[] counts) =>
        [.. plan.Locations.Zip(counts, (location, count) => location with { Share = Math.Round(count / counts.Sum(), 6) })];
}
