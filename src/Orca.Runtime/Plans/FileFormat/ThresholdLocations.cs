namespace Orca.Plans.FileFormat;

/// <summary>Checks that the location of a threshold is one of the plan. Without any, only the drones know theirs.</summary>
internal static class ThresholdLocations
{
    /// <summary>Returns what is wrong and what to do, or null.</summary>
    public static (string What, string Advice)? FindFault(Threshold threshold, RunPlan plan)
    {
        var known = plan.Locations.Select(location => location.Name).ToList();
        if (threshold.Location is not { } name || known.Count == 0 || known.Contains(name))
        {
            return null;
        }

        return ($"'{Redaction.ForDisplay(threshold.Text)}' names the location '{Redaction.ForDisplay(name)}', which the plan doesn't have",
            NearestName.Advice(name, known));
    }
}
