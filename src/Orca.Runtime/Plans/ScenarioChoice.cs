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
        if (names.Except(known).FirstOrDefault() is { } unknown)
        {
            var advice = NearestName.Advice(unknown, known);
            return new Problem($"The plan has no scenario '{Redaction.ForDisplay(unknown)}'.") { Advice = advice };
        }

        if (names is [])
        {
            return plan;
        }

        var kept = plan.Scenarios.RemoveAll(scenario => !names.Contains(scenario.Name));
        var wait = kept.Min(scenario => scenario.StartAfter) - plan.Scenarios.Min(scenario => scenario.StartAfter);
        var thresholds = plan.Thresholds.Where(threshold => names.Any(threshold.IsAbout));
        var others = string.Join(", ", plan.Thresholds.Except(thresholds).Select(other => $"'{PlainText.OneLine(other.Text)}'"));
        plan = plan with
        {
            Warnings = others.Length == 0 ? plan.Warnings : plan.Warnings.Add($"With --scenario, this run doesn't check {others}."),
            Scenarios = [.. kept.Select(scenario => scenario with { StartAfter = Advance(scenario.StartAfter) })],
            Thresholds = [.. thresholds.Select(threshold => threshold with { After = Advance(threshold.After) })],
            LeavesOutScenarios = kept.Length < known.Length,
            WarmUp = Advance(plan.WarmUp),
        };
        return plan.WarmUp < plan.Duration
            ? plan
            : new Problem($"'{names[0]}' ends within the warm-up, so nothing would be measured.") { Advice = "Add --set warmUp=0s." };

        TimeSpan Advance(TimeSpan time) => time > wait ? time - wait : TimeSpan.Zero;
    }
}
