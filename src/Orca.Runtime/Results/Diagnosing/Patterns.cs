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

        List<DiagnosisFinding> queues = [], stalls = [], drifts = [], outliers = [], coldStarts = [];

        // The iterations of listeners end with the load, which looks like a stall.
        var courses = report.Scenarios.Select((_, index) => new Course(report, index));
        foreach (var course in courses.Where(course => course.Scenario.Measured.Listeners is null))
        {
            var (queue, stall) = (QueuePattern.Find(course), StallPattern.Find(course));
            Add(queues, queue);
            Add(stalls, stall);
            if (queue is null)
            {
                Add(drifts, DriftPattern.Find(course, plan));
                outliers.AddRange(OutliersPattern.Find(course, stall, areOfSomeDrones));
                Add(coldStarts, stall is null ? ColdStartPattern.Find(course) : null);
            }
        }

        return
        [
            .. queues.Take(MostOfKind),
            .. stalls.DistinctBy(stall => (stall.Scenario, stall.From, stall.To)).Take(MostOfKind),
            .. drifts.Take(MostOfKind),
            .. outliers.Take(MostOfKind),
            .. coldStarts.OrderByDescending(start => start.To).Take(1),
        ];
    }

    private static void Add(List<DiagnosisFinding> findings, DiagnosisFinding? finding)
    {
        if (finding is not null)
        {
            findings.Add(finding);
        }
    }
}
