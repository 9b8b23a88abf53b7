namespace Orca.Plans.Schedule;

/// <summary>Deals the rows of a unique feed to the drones. Every drone computes the same deal, whichever scenario asks.</summary>
internal static class RowDeal
{
    /// <summary>Counts the rows of each drone.</summary>
    public static int[] Deal(RunPlan plan, int drones, int rows)
    {
        if (drones == 1)
        {
            return [rows];
        }

        ScenarioSchedule[] schedules = [.. plan.Scenarios.Select(scenario => ScenarioSchedule.Create(scenario, plan.Seed ?? 0))];

        // Rows go round the drones or, if closed load is all there is, round its users.
        var round = schedules is [{ PeakUsers: > 0 } only] && only.ArrivalsBefore(only.End) == 0 ? only.PeakUsers : drones;
        var (usual, needed) = (Spread(0, rows, round, drones), CountNeeded(schedules, drones, rows));
        var spare = rows - needed.Sum();
        var isUsual = spare < 0 || usual.Zip(needed).All(drone => drone.First >= drone.Second);
        return [.. (isUsual ? usual : Add([needed, Spread(0, spare, round, drones)])).Select(count => (int)count)];
    }

    // The plan doesn't say what a feed is for. So each drone needs enough for every use that the rows suffice for:
    // one for each user of a scenario, for each iteration of a scenario, or for each iteration of the plan.
    private static long[] CountNeeded(ScenarioSchedule[] schedules, int drones, int rows)
    {
        long[][] iterations = [.. schedules.Select(schedule => CountIterations(schedule, drones))];
        long[][] uses = [.. schedules.Select(schedule => Spread(0, schedule.PeakUsers, drones, drones)), .. iterations, Add(iterations)];
        return uses.Where(use => use.Sum() <= rows).Aggregate(new long[drones], (most, use) => [.. most.Zip(use, Math.Max)]);
    }

    private static long[] CountIterations(ScenarioSchedule schedule, int drones) => Add(
    [
        Spread(0, schedule.ArrivalsBefore(schedule.End), drones, drones),
        .. schedule.IterationBlocks.Select(block => Spread(block.First, block.Count, block.Users, drones)),
    ]);

    // Number k belongs to user k mod users, and user u to drone u mod drones.
    private static long[] Spread(long first, long count, int users, int drones)
    {
        var (block, counts) = (new IterationBlock(first, count, users, default, default), new long[drones]);
        for (var user = 0; user < users; user++)
        {
            counts[user % drones] += block.CountOf(user, block.End);
        }

        return counts;
    }

    private static long[] Add(long[][] parts) => parts.Aggregate((sum, part) => [.. sum.Zip(part, (one, other) => one + other)]);
}
