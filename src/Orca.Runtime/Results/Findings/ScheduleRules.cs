using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results.Facts;

namespace Orca.Results.Findings;

/// <summary>The rule about a swarm that can't run the stages exactly as planned.</summary>
internal static class ScheduleRules
{
    public static IEnumerable<RunFinding> StagesShouldRunAsPlanned(RunOutcome run) =>
        from scenario in run.Plan.Scenarios
        where scenario.HasOldSchedule
        let effects = FindEffects(scenario).ToList()
        where effects.Count > 0
        let text = $"A drone or an earlier leader runs Orca 2.3 or older, so in '{scenario.Name}', {string.Join(", and ", effects)}."
        select new PlainFinding("old-schedule", Severity.Warning, text)
        {
            Scenario = scenario.Name,
            Advice = new("update-drones", "Update Orca on all drones."),
        };

    private static IEnumerable<string> FindEffects(Scenario scenario)
    {
        var exact = scenario with { HasOldSchedule = false };
        if (scenario.Load.SkipLast(1).Any(stage => stage is IterationsStage))
        {
            yield return "the stage after iterations waits for their time limit";
        }

        // Between stages with load, the arrival on the edge has the same time in both schedules.
        var (before, now) = (new RateTimeline(scenario, 0), new RateTimeline(exact, 0));
        if (before.Segments.Zip(now.Segments).Any(pair => !pair.First.Poisson
            && before.UniformUpTo(pair.First) != now.UniformUpTo(pair.Second) && before.RateAt(pair.First.End) == 0))
        {
            yield return "a stage has one arrival too many";
        }

        if (LoadTimes.Of(exact).Length != LoadTimes.Of(scenario).Length)
        {
            yield return "pauses lower the rates";
        }
    }
}
