using Orca.Plans.Schedule;

namespace Orca.Plans.FileFormat;

/// <summary>Checks that the stage of a threshold exists in a plan, and is measured.</summary>
internal static class ThresholdStages
{
    /// <summary>Returns what is wrong and what to do, or null.</summary>
    public static (string What, string Advice)? FindFault(Threshold threshold, RunPlan plan)
    {
        var (text, scenarios) = ($"'{Redaction.ForDisplay(threshold.Text)}'", threshold.FindScenarios(plan).ToList());
        if (threshold.StageName is { } name && scenarios is [])
        {
            var stages = plan.Scenarios.Where(one => threshold.IsAbout(one.Name)).SelectMany(one => one.Load);
            return ($"{text} names the stage '{Redaction.ForDisplay(name)}', which the load doesn't have",
                stages.Select(stage => stage.Name).OfType<string>().Distinct().ToList() is [_, ..] known
                    ? NearestName.Advice(name, known)
                    : "Name a stage with \"name\" or Named(…), or write its number: during stage 2.");
        }

        if (threshold.Stage is { } number && scenarios is [])
        {
            return ($"{text} names stage {number}, but each scenario has its own stages",
                $"Begin it with a scenario, such as '{plan.Scenarios[0].Name}', or give the stages a name.");
        }

        return scenarios.Where(_ => threshold.IsOfStage)
            .Select(one => FindFault(text, threshold.FindStage(plan, one)!.Value, one, plan))
            .FirstOrDefault(fault => fault is not null);
    }

    private static (string What, string Advice)? FindFault(string text, int number, Scenario scenario, RunPlan plan)
    {
        var (names, load, of) = ($"{text} names stage {number}", scenario.Load, $"of '{scenario.Name}'");
        if (number > load.Length)
        {
            return ($"{names}, but '{scenario.Name}' has only {load.Length}",
                load.Length == 1 ? $"Remove 'during stage {number}'." : $"Use a number from 1 to {load.Length}. Pauses count too.");
        }

        if (!load[number - 1].HasLoad)
        {
            return ($"{names} {of}, which has no load", "Name another stage. They count from 1, and pauses count too.");
        }

        if (load.Take(number).Aggregate(scenario.StartAfter, (end, stage) => end + stage.Duration) <= scenario.WarmUpEnd(plan.WarmUp))
        {
            return ($"{names} {of}, which ends within the warm-up", "Shorten the warm-up, or name a later stage.");
        }

        return load.Length > StagePeriod.MaxPeriods
            ? ($"{names} {of}, whose {load.Length} stages share their metrics", $"Use at most {StagePeriod.MaxPeriods} stages.")
            : null;
    }
}
