using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results.Counts;
using Orca.Results.Facts;

namespace Orca.Results.Thresholds;

/// <summary>Gets the value of a threshold on the target's work, and says whether the counts suffice to judge it.</summary>
/// <remarks>Endpoints are traced with different chances, so each counts with the number of its requests, not of its traces.</remarks>
internal static class CountThresholds
{
    private const string NotCounted = "The work is counted at the end of a run, and only by a leader with --count-work.";

    public static ThresholdReading Read(Threshold threshold, JudgedWork work)
    {
        var kind = threshold.Statistic.Work!.Value;
        if (NeverOccurred(threshold, work))
        {
            return ThresholdReading.Missing(
                $"{ThresholdEvaluator.Name(threshold)} never occurred: no such step or endpoint finished in the measured time.");
        }

        var value = CountLimits.IsOfProcess(threshold) ? work.Target?.Allocated : Mean(FindParts(threshold, work), kind);
        return new(value, ThresholdJudge.GetUnit(threshold)) { Why = FindGap(threshold, work) };
    }

    /// <summary>Returns whether missing work could change a result. It can't mend an upper limit that is already broken.</summary>
    public static bool IsInDoubt(Threshold threshold, ThresholdResult result, JudgedWork work)
    {
        var isExceeded = !result.Passed && result.Value >= result.Limit && threshold.Operator is "<" or "<=" or "==";
        return threshold.Statistic.Work is not null && !isExceeded && !NeverOccurred(threshold, work)
            && FindGap(threshold, work) is not null;
    }

    /// <summary>Returns why the counts of a threshold are incomplete, or null.</summary>
    public static string? FindGap(Threshold threshold, JudgedWork work)
    {
        var kind = threshold.Statistic.Work!.Value;
        if (work.Target is not { } target)
        {
            return NotCounted;
        }

        var parts = FindParts(threshold, work);
        var few = parts.Sum(part => part.Step.Counted) < Math.Min(EndpointWork.FewestCounted, Math.Max(1, parts.Sum(part => part.Weight)))
            ? $"Too few requests of {ThresholdEvaluator.Name(threshold)} were traced."
            : null;

        // If nobody saw an endpoint, that is also why none of its queries were seen.
        var ofEndpoint = parts.Select(part => part.Endpoint.Gap).OfType<string>().FirstOrDefault();
        var unknown = parts.Where(part => part.Weight > 0 && part.Of(kind) is null && !CountLimits.IsOfProcess(threshold));
        return target.FindGapOfAll() ?? ofEndpoint ?? target.FindGap(kind) ?? few
            ?? CountNotes.NameUnknown(kind, [.. unknown.Select(part => part.Endpoint.Name).Distinct()]);
    }

    /// <summary>Returns what the work of a threshold consists of, for each of its requests.</summary>
    public static IEnumerable<WorkItem> ListItems(Threshold threshold, JudgedWork work)
    {
        var (kind, parts) = (threshold.Statistic.Work!.Value, FindParts(threshold, work).FindAll(part => part.Weight > 0));
        if (CountLimits.IsOfProcess(threshold))
        {
            return work.Target?.Allocations ?? [];
        }

        var whole = parts.Sum(part => part.Weight);
        return from part in parts
               from item in part.Of(kind)?.Items ?? []
               group item with { Each = item.Each * part.Weight / whole } by (item.Name, item.Method) into same
               let sum = same.First() with { Each = same.Sum(one => one.Each) }
               orderby sum.Each descending
               select sum;
    }

    private static bool NeverOccurred(Threshold threshold, JudgedWork work) =>
        work.Target is not null && threshold.Step is { } name && work.FindScenario(threshold.Scenario)!.CountOf(name) == 0;

    // Rounding keeps a sum of thirds from exceeding a whole limit.
    private static double? Mean(List<Part> parts, WorkKind kind)
    {
        var known = parts.FindAll(part => part.Weight > 0 && part.Of(kind) is not null);
        var sum = known.Sum(part => part.Weight * part.Of(kind)!.Mean);
        return known is [] ? null : Math.Round(sum / known.Sum(part => part.Weight), 9);
    }

    // A name that fits a step and an endpoint means the endpoint.
    private static List<Part> FindParts(Threshold threshold, JudgedWork work)
    {
        var (set, name) = (work.FindScenario(threshold.Scenario)!, threshold.Step);
        var isEndpoint = name is not null && set.Endpoints.ContainsKey(name);
        return
        [
            .. from endpoint in work.Target?.Endpoints ?? []
               where threshold.IsAbout(endpoint.Scenario)
               from step in endpoint.Steps
               where name is null || (isEndpoint ? endpoint.Name == name && !endpoint.IsClick : set.PathOf(step.Name).Contains(name))
               select new Part(endpoint, step, endpoint.EstimateRequests(step)),
        ];
    }

    /// <summary>The requests of one step to one endpoint, and how many there were in all.</summary>
    private sealed record Part(EndpointWork Endpoint, StepWork Step, double Weight)
    {
        public WorkCount? Of(WorkKind kind) => Endpoint.Of(Step, kind);
    }
}
