using Orca.Plans.Schedule;

namespace Orca.Plans.FileFormat;

/// <summary>Checks that the stage of a threshold exists in a plan, and is measured.</summary>
internal static class ThresholdStages
{
    /// <summary>Returns what is wrong and what to do, or null.</summary>
    public static (string What, string Advice)? FindFault(Threshold threshold, RunPlan plan)
    {
        if (threshold.Stage is not { } number)
        {
            return null;
        }

        var names = $"'{Redaction.ForDisplay(threshold.Text)}' names stage {number}";
        if (plan.Scenarios.Where(one => threshold.IsAbout(one.Name)).ToList() is not [var scenario])
        {
            return ($"{names}, but each scenario has its own stages", $"Begin it with a scenario, such as '{plan.Scenarios[0].Name}'.");
        }

        var (load, of) = (scenario.Load, $"of '{scenario.Name}'");
        if (number > load.Length)
        {
            return ($"{names}, but '{scenario.Name}' has only {load.Length}",
                load.Length == 1 ? $"Remove 'during stage {number}'." : $"Use a number from 1 to {load.Length}. Pauses count too.");
        }

        if (!load[number - 1].HasLoad)
        {
            return ($"{names} {of}, which has no load", "Name another stage. They count from 1, and pauses count too.");
        }

        if (load.Take(number).Aggregate(scenario.StartAfter, (end, stage) => end + stage.Duration) <= plan.WarmUp)
        {
            return ($"{names} {of}, which ends within the warm-up", "Shorten the warm-up, or name a later stage.");
        }

        return load.Length > StagePeriod.MaxPeriods
            ? ($"{names} {of}, whose {load.Length} stages share their metrics", $"Use at most {StagePeriod.MaxPeriods} stages.")
            : null;
    }
}
