namespace Orca.Plans.Schedule;

/// <summary>Deals the rows of a unique feed to the drones. Every drone computes the same deal, whichever scenario asks.</summary>
internal static class RowDeal
{
    /// <summary>Counts the rows of each drone.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="drones">The number of drones.</param>
    /// <param name="rows">The number of rows.</param>
    /// <param name="locations">The location of each drone. Only a plan with locations needs them.</param>
    public static int[] Deal(RunPlan plan, int drones, int rows, IReadOnlyList<string?>? locations = null)
    {
        if (drones == 1)
        {
            return [rows];
        }

        ScenarioSchedule[] schedules = [.. plan.Scenarios.Select(scenario => ScenarioSchedule.Create(scenario, plan.Seed ?? 0))];
        var dealer = new Dealer(drones, SlotDeal.GetOwners(plan, locations ?? new string?[drones]));

        // Rows go round the slots or, if closed load is all there is, round its users.
        // With fewer users than drones, the idle drones then get no rows, even if somebody adds users during the run.
        var round = schedules is [{ PeakUsers: > 0 } only] && only.ArrivalsBefore(only.End) == 0 ? only.PeakUsers : dealer.Owners.Length;
        var (usual, needed) = (dealer.Spread(0, rows, round), CountNeeded(schedules, dealer, rows));
        var spare = rows - needed.Sum();
        var isUsual = spare < 0 || usual.Zip(needed).All(drone => drone.First >= drone.Second);
        return [.. (isUsual ? usual : Add([needed, dealer.Spread(0, spare, round)])).Select(count => (int)count)];
    }

    // The plan doesn't say what a feed is for. So each drone needs enough for every use that the rows suffice for:
    // one for each user of a scenario, for each iteration of a scenario, or for each iteration of the plan.
    private static long[] CountNeeded(ScenarioSchedule[] schedules, Dealer dealer, int rows)
    {
        long[][] iterations = [.. schedules.Select(schedule => CountIterations(schedule, dealer))];
        long[][] uses = [.. schedules.Select(schedule => dealer.Spread(schedule.PeakUsers)), .. iterations, Add(iterations)];
        return uses.Where(use => use.Sum() <= rows).Aggregate(new long[dealer.Drones], (most, use) => [.. most.Zip(use, Math.Max)]);
    }

    private static long[] CountIterations(ScenarioSchedule schedule, Dealer dealer) => Add(
    [
        dealer.Spread(0, schedule.ArrivalsBefore(schedule.End), schedule.Scenario.ArrivalSlots ?? dealer.Owners.Length),
        .. schedule.IterationBlocks.Select(block => dealer.Spread(block.First, block.Count, block.Users)),
    ]);

    private static long[] Add(long[][] parts) => parts.Aggregate((sum, part) => [.. sum.Zip(part, (one, other) => one + other)]);

    private sealed record Dealer(int Drones, int[] Owners)
    {
        public long[] Spread(long count) => Spread(0, count, Owners.Length);

        // Number k belongs to user k mod users, and user u to the owner of slot u.
        public long[] Spread(long first, long count, int users)
        {
            var (block, counts) = (new IterationBlock(first, count, users, default, default), new long[Drones]);
            for (var user = 0; user < users; user++)
            {
                counts[Owners[user % Owners.Length]] += block.CountOf(user, block.End);
            }

            return counts;
        }
    }
}
