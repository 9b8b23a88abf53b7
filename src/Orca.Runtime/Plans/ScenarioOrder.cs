namespace Orca.Plans;

/// <summary>Gives a scenario that follows another its start.</summary>
/// <remarks>
/// The plan has the latest start that can happen, and the leader moves it up as it does a stage after fixed iterations.
/// By that latest time, the predecessor's users are canceled, and drones without a leader have given up.
/// </remarks>
internal static class ScenarioOrder
{
    private static readonly TimeSpan TimeToDecide = TimeSpan.FromSeconds(10);

    /// <summary>Returns the plan with the latest start of each follower. It must have no cycle.</summary>
    public static RunPlan Arrange(RunPlan plan)
    {
        var followed = plan.Scenarios.Select(scenario => scenario.Follows).OfType<string>().SelectMany(plan.FindAll).ToList();
        var chores = plan.Scenarios.Where(one => (followed.Contains(one) || one.Follows is not null) && one.Share is null)
            .Where(one => one.Load.All(stage => stage is IterationsStage or PauseStage)).ToList();

        // If all is fixed work, the first followers are the test itself.
        var hasOthers = chores.Count < plan.Scenarios.Length;
        chores.RemoveAll(one => !hasOthers && ListBefore(plan, one).Count == 1);
        var marked = plan.Scenarios.Select(one => one with { IsFollowed = followed.Contains(one), IsChore = chores.Contains(one) });
        plan = plan with { Scenarios = [.. marked] };
        return Place(plan, plan.Grace + plan.LeaderTimeout + (3 * plan.Interval) + TimeToDecide, []);
    }

    /// <summary>Returns the plan as people can expect it to go on, in which a waiting follower starts at its predecessor's end.</summary>
    public static RunPlan Expect(RunPlan plan, IReadOnlyList<LoadChange> changes) => Place(plan.After(changes), TimeSpan.Zero, changes);

    /// <summary>Returns the plan of <c>--once</c>. Followers still wait, because they may need what the others create.</summary>
    public static RunPlan WithOneIterationEach(RunPlan plan)
    {
        var weighted = plan.Scenarios.Where(scenario => scenario.Share is not null).ToList();
        var total = plan.Workload is { } workload ? Shorten(workload, weighted.Count) : null;
        var share = new WorkloadShare([.. weighted.Select(_ => 1m)], 0);
        return Arrange(plan with { Workload = total, Scenarios = [.. plan.Scenarios.Select(Replace)] });

        Scenario Replace(Scenario one) =>
            one.Share is { Index: var index } ? (share with { Index = index }).Apply(total!, one) : Shorten(one, 1);

        static Scenario Shorten(Scenario scenario, int count) =>
            scenario.WithLoad([new IterationsStage(count, count, TimeSpan.FromHours(1))]) with { Follows = scenario.Follows };
    }

    /// <summary>Returns the plan that runs some predecessors once, before a series of runs. Null if there are none.</summary>
    public static RunPlan? CreatePreparation(RunPlan plan, IEnumerable<Scenario> predecessors)
    {
        if (plan.Scenarios.Intersect(predecessors).ToList() is not [_, ..] before)
        {
            return null;
        }

        var own = plan.Thresholds.Where(threshold => before.Exists(scenario => scenario.Name == threshold.Scenario));
        return Arrange(ScenarioChoice.WithOnly(plan, before) with { WarmUp = default, Thresholds = [.. own] });
    }

    /// <summary>Lists the scenarios that a follower waits for, the nearest first. A cycle ends the list when it is complete.</summary>
    public static List<Scenario> ListBefore(RunPlan plan, Scenario follower)
    {
        List<Scenario> before = [];
        for (var name = follower.Follows; name is not null && plan.FindAll(name).Except(before).ToList() is [var next, ..] all;)
        {
            before.AddRange(all);
            name = next.Follows;
        }

        return before;
    }

    private static RunPlan Place(RunPlan plan, TimeSpan wait, IReadOnlyList<LoadChange> changes)
    {
        Dictionary<string, TimeSpan> ends = [];
        return plan.HasFollowers
            ? plan with { Scenarios = [.. plan.Scenarios.Select(Move)], Workload = plan.Workload is { } total ? Move(total) : null }
            : plan;

        Scenario Move(Scenario scenario) =>
            scenario.IsWaiting(changes) ? scenario with { StartAfter = EndOf(scenario.Follows!) + wait } : scenario;

        TimeSpan EndOf(string name) =>
            ends.TryGetValue(name, out var end) ? end : ends[name] = plan.FindAll(name).Max(one => Move(one).End);
    }
}
