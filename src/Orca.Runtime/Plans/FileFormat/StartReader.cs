using System.Text.Json;
using System.Text.Json.Nodes;

namespace Orca.Plans.FileFormat;

/// <summary>Reads and checks <c>startAfter</c>, which is a duration or the name of a scenario.</summary>
internal static class StartReader
{
    private const string Key = "startAfter";

    public static PlanValue<object> Value { get; } = new(Read, Write);

    public static object Get(Scenario scenario) => (object?)scenario.Follows ?? scenario.StartAfter;

    public static Scenario Set(Scenario scenario, object start) =>
        start is TimeSpan time ? scenario with { StartAfter = time } : scenario with { Follows = (string)start };

    /// <summary>Returns the plan with the starts of its followers, unless their order has a problem.</summary>
    public static RunPlan Arrange(RunPlan plan, PlanSection root)
    {
        if (root.Problems.Any || !plan.HasFollowers)
        {
            return plan;
        }

        foreach (var follower in plan.Loads.Where(scenario => scenario.Follows is not null))
        {
            var before = ScenarioOrder.ListBefore(plan, follower);
            if (before is [])
            {
                var nearest = NearestName.Advice(follower.Follows!, [.. plan.Scenarios.Union(plan.Loads).Select(one => one.Name)]);
                Reject(follower, $"'{follower.Follows}' is neither a duration, such as 30s, nor a scenario of the plan", nearest);
            }
            else if (before.Intersect(plan.FindAll(follower.Name)).Any() && !root.Problems.Any)
            {
                var cycle = before.Select(one => one.Share is null ? one.Name : Scenario.WorkloadName).Distinct().Prepend(follower.Name);
                Reject(follower, $"'{follower.Name}' would wait for itself: {string.Join(" after ", cycle)}", "Remove one 'startAfter'.");
            }
        }

        plan = root.Problems.Any ? plan : ScenarioOrder.Arrange(plan);
        if (plan.Loads.FirstOrDefault(one => one.Follows is not null && one.End > PlanLimits.MaxScenarioDuration) is { } late)
        {
            Reject(late, "With those before it, the load can take longer than 7 days", "Shorten the stages, or 'leaderTimeout'.");
        }

        return plan;

        void Reject(Scenario follower, string what, string advice)
        {
            var parent = ReferenceEquals(follower, plan.Workload) ? root : root.Section("scenarios")!;
            parent.Section(follower.Name)!.Reject(Key, what, advice);
        }
    }

    private static object? Read(PlanSection section, string key) =>
        section.Node.Find(key) is { Kind: JsonValueKind.String, Text: var name } && NameRules.IsScenario(name)
        && !ValueText.TryParse(name, out TimeSpan _, out _)
            ? name
            : section.Time(key, TimeSpan.Zero, PlanLimits.MaxScenarioDuration);

    private static JsonNode Write(object start) => start is TimeSpan time ? DurationText.Format(time) : (string)start;
}
