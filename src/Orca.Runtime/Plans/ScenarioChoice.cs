namespace Orca.Plans;

/// <summary>Reduces a plan to some of its scenarios.</summary>
internal static class ScenarioChoice
{
    /// <summary>Returns whether a threshold on all scenarios may be about some that the run leaves out.</summary>
    public static bool MayBeOfOthers(Threshold threshold, RunPlan plan) =>
        threshold.Scenario == LoadChange.AllScenarios && plan.LeavesOutScenarios;

    /// <summary>Leaves out the other scenarios, their thresholds, and the wait for them. Without names, the plan stays as it is.</summary>
    public static Outcome<RunPlan> Keep(RunPlan plan, string[] names)
    {
        string[] known = [.. plan.Scenarios.Select(scenario => scenario.Name)];
        if (Array.Find(names, name => !plan.FindAll(name).Any()) is { } unknown)
        {
            var advice = NearestName.Advice(unknown, known);
            return new Problem($"The plan has no scenario '{Redaction.ForDisplay(unknown)}'.") { Advice = advice };
        }

        if (names is [])
        {
            return plan;
        }

        var kept = WithOnly(plan, [.. plan.Scenarios.Intersect(names.SelectMany(plan.FindAll))]);
        var wait = kept.Scenarios.Min(scenario => scenario.StartAfter) - plan.Scenarios.Min(scenario => scenario.StartAfter);
        var thresholds = plan.Thresholds.Where(threshold => threshold.FindScenarios(kept).Any());
        var others = string.Join(", ", plan.Thresholds.Except(thresholds).Select(other => $"'{PlainText.OneLine(other.Text)}'"));
        plan = ScenarioOrder.Arrange(kept with
        {
            Warnings = others.Length == 0 ? plan.Warnings : plan.Warnings.Add($"With --scenario, this run doesn't check {others}."),
            Scenarios = [.. kept.Scenarios.Select(scenario => scenario with { StartAfter = Advance(scenario.StartAfter) })],
            Workload = kept.Workload is { } total ? total with { StartAfter = Advance(total.StartAfter) } : null,
            Thresholds = [.. thresholds.Select(threshold => threshold with { After = Advance(threshold.After) })],
            LeavesOutScenarios = kept.Scenarios.Length < known.Length,
            WarmUp = Advance(plan.WarmUp),
        });
        return plan.Scenarios.Any(scenario => scenario.WarmUpEnd(plan.WarmUp) < scenario.End)
            ? plan
            : new Problem($"'{names[0]}' ends within the warm-up, so nothing would be measured.") { Advice = "Add --set warmUp=0s." };

        TimeSpan Advance(TimeSpan time) => time > wait ? time - wait : TimeSpan.Zero;
    }

    /// <summary>
    /// Returns a plan with some of its scenarios. A part of the workload keeps its share, and nobody waits for the rest.
    /// </summary>
    public static RunPlan WithOnly(RunPlan plan, List<Scenario> kept)
    {
        var isWhole = plan.Workload is not null && plan.FindAll(Scenario.WorkloadName).All(kept.Contains);
        return plan with
        {
            Scenarios = [.. kept.Select(scenario => Detach(isWhole ? scenario : scenario with { Share = null }))],
            Workload = isWhole ? Detach(plan.Workload!) : null,
        };

        Scenario Detach(Scenario scenario) => scenario.Follows switch
        {
            null => scenario,
            var name when plan.FindAll(name).All(kept.Contains) => scenario,
            _ when ScenarioOrder.ListBefore(plan, scenario).Find(kept.Contains) is { } left =>
                scenario with { Follows = isWhole && left.Share is not null ? Scenario.WorkloadName : left.Name },
            _ => scenario with { Follows = null, StartAfter = TimeSpan.Zero },
        };
    }
}
