using Orca.Plans;
using Orca.Results.Facts;

namespace Orca.Results.Reporting;

/// <summary>Computes what the report says about the workload, and about the order of scenarios.</summary>
internal static class WorkloadFigures
{
    public static WorkloadReport? Build(RunOutcome run)
    {
        if (run.Plan.Workload is not { } total || !run.Ending.Started)
        {
            return null;
        }

        var isOfUsers = total.Load.All(stage => stage is UsersStage or PauseStage);
        var indexes = run.Plan.FindAll(total.Name).Select(scenario => run.IndexOf(scenario.Name)).ToList();
        var whole = Math.Max(1, indexes.Sum(Achieved));
        return new() { IsOfUsers = isOfUsers, Mix = [.. indexes.Select(BuildShare)], Stages = new StageFigures(run, total).Build() };

        double Achieved(int index) => isOfUsers ? run.Totals.Measured[index].UserTicks : run.Totals.Measured[index].Finished;

        MixShare BuildShare(int index)
        {
            var (scenario, finished) = (run.Plan.Scenarios[index], run.Totals.Measured[index].Finished);
            var (due, seconds) = (run.Judged.GetLoad(index).ArrivalsPlanned, run.Judged.GetSpan(scenario.Name).TotalSeconds);
            var planned = run.Planned[index].IsOpenOnly && seconds > 0 ? due / seconds : (double?)null;
            var rate = run.Judged.GetRate(scenario.Name);
            return new(scenario.Name, scenario.Share!.Fraction, Achieved(index) / whole, finished, rate, planned);
        }
    }

    /// <inheritdoc cref="ScenarioReport.Period"/>
    public static ScenarioPeriod? FindPeriod(RunOutcome run, int index)
    {
        var scenario = run.Planned[index].Scenario;
        if (scenario is { Follows: null, IsFollowed: false })
        {
            return null;
        }

        // A follower that still waits has its latest start, which is far behind the likely one.
        scenario = run.Ending.IsProvisional ? ScenarioOrder.Expect(run.Plan, run.StageEnds).Scenarios[index] : scenario;
        var end = run.Ending.IsProvisional ? scenario.End : TimeSpan.Min(scenario.End, run.Ending.RunTime);
        var measured = TimeSpan.Max(scenario.StartAfter, scenario.WarmUpEnd(run.Plan.WarmUp));
        return new(scenario.StartAfter, measured, TimeSpan.Max(scenario.StartAfter, end))
        {
            WarmUpFrom = scenario.Follows is null ? TimeSpan.Zero : scenario.StartAfter,
        };
    }
}
