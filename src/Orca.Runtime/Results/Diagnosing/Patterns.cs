using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Results.Diagnosing;

/// <summary>Finds the shapes of trouble in the figures of a report. No pattern is better than a wrong one.</summary>
internal static class Patterns
{
    private const int MostOfKind = 3;

    /// <summary>Returns the patterns, the most important first.</summary>
    /// <param name="report">The report.</param>
    /// <param name="plan">Its plan.</param>
    /// <param name="areOfSomeDrones">Whether only some drones have the times above a bound, in an endpoint or step of a scenario.</param>
    public static ImmutableArray<DiagnosisFinding> Find(RunReport report, RunPlan plan, Func<int, string, double, bool> areOfSomeDrones)
    {
        // If the drones didn't deliver the load, the figures show their trouble, not the target's.
        if (report.Intervals.Length < 4 || plan.IsOnce || report.HasSlowDrones || report.Reasons.Any(reason =>
            reason.Cause is InvalidCause.Generator or InvalidCause.Medium || reason.Limit == LimitOwner.Generator))
        {
            return [];
        }

        // The iterations of listeners end with the load, which looks like a stall.
        var found = report.Scenarios.Select((_, index) => new ScenarioTimeline(report, index))
            .Where(timeline => timeline.Scenario.Measured.Listeners is null)
            .SelectMany(FindIn).OfType<DiagnosisFinding>().ToLookup(finding => finding.Kind);
        return
        [
            .. found[QueuePattern.Kind].Take(MostOfKind),
            .. found[StallPattern.Kind].DistinctBy(stall => (stall.Scenario, stall.From, stall.To)).Take(MostOfKind),
            .. found[DriftPattern.Kind].Take(MostOfKind),
            .. found[OutliersPattern.Kind].Take(MostOfKind),
            .. found[ColdStartPattern.Kind].OrderByDescending(start => start.To).Take(1),
        ];

        IEnumerable<DiagnosisFinding?> FindIn(ScenarioTimeline timeline)
        {
            var (queue, stall) = (QueuePattern.Find(timeline), StallPattern.Find(timeline));
            if (queue is not null)
            {
                return [queue, stall];
            }

            var coldStart = stall is null ? ColdStartPattern.Find(timeline) : null;
            return [stall, DriftPattern.Find(timeline, plan), .. OutliersPattern.Find(timeline, stall, areOfSomeDrones), coldStart];
        }
    }
}
