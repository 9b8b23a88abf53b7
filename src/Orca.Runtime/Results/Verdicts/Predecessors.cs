using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Merging;

namespace Orca.Results.Verdicts;

/// <summary>Tells from the drones' snapshots whether a follower can start.</summary>
internal static class Predecessors
{
    // An arrival can start so much after its time.
    private static readonly TimeSpan LatestStart = TimeSpan.FromSeconds(1);

    // Canceled iterations that haven't ended by then never will.
    private static readonly TimeSpan TimeToCancel = TimeSpan.FromSeconds(2);

    /// <summary>Returns whether a scenario's time is over, and no live drone has a running iteration of it.</summary>
    public static bool HasEnded(Scenario scenario, TimeSpan grace, IEnumerable<LedgerMember> members)
    {
        var over = scenario.End + (scenario.Load[^1] is IterationsStage ? TimeSpan.Zero : LatestStart);
        return members.Where(member => member.IsLive).ToList() is [_, ..] live && live.TrueForAll(member => member.Newest switch
        {
            { Header.RunTime: var at } newest when at >= over =>
                at >= over + grace + TimeToCancel || !newest.Scenarios.Any(one => one.Name == scenario.Name && IsRunning(one)),
            _ => false,
        });
    }

    /// <summary>Returns the first of some scenarios that has broken a limit on errors or left its work undone, or null.</summary>
    public static string? FindFailed(RunOutcome run, IEnumerable<Scenario> scenarios)
    {
        var violations = new Judgement(run).Violations.SelectMany(one => one.Matches.Prepend(one)).Where(IsOfErrors).ToList();
        return scenarios.Select(scenario => scenario.Name).FirstOrDefault(name => violations.Exists(one =>
            one.Scenario == name || (one.Scenario == JudgedWork.SwarmName && HasErrors(run.Judged.FindScenario(name)!))));
    }

    private static bool IsRunning(ScenarioSnapshot scenario) => CountRunning(scenario.Measured) + CountRunning(scenario.WarmUp) > 0;

    private static long CountRunning(ScenarioMeasurement work) => work.Started - work.Finished - work.Interrupted;

    private static bool HasErrors(ScenarioMeasurement work) => work.Failed > 0 || work.Requests.Any(http => http.Failed > 0);

    private static bool IsOfErrors(Violation one) => one switch
    {
        { Rule: Rule.IterationsFailed or Rule.StraysFailed or Rule.StartsFailed or Rule.SentToLogin } => true,
        { Rule: Rule.IterationsUnfinished or Rule.NoneFinished } => true,
        { Rule: Rule.ThresholdBroken, Planned: { } planned, Result: { } result } =>
            (planned.CountsFailures || planned.Statistic.Kind == StatisticKind.HttpErrors) && result.Value >= result.Limit,
        _ => false,
    };
}

/// <summary>A scenario or workload whose predecessor has ended on all drones.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Failed">The predecessor that has failed, or null if it can start.</param>
internal sealed record ReadyFollower(string Name, string? Failed);
