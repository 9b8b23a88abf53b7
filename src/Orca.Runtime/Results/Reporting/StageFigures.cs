using System.Collections.Immutable;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Reporting;

/// <summary>Computes the figures of the stages of one scenario.</summary>
internal sealed class StageFigures(RunOutcome run, int scenario)
{
    private readonly string _name = run.Plan.Scenarios[scenario].Name;

    /// <inheritdoc cref="ScenarioReport.Stages"/>
    public ImmutableArray<StageStatistics>? Build()
    {
        var stages = run.Judged.StagesOf(scenario).Where(stage =>
            stage.Measured.Response.Count + stage.Measured.Interrupted + stage.Measured.Requests > 0
            || (!stage.Period.IsPause && stage.Period.From < run.Ending.RunTime)).ToList();
        return stages.Count == 0 ? null : [.. stages.Select(Build)];
    }

    private StageStatistics Build(StageWork work)
    {
        var (period, stage, unfinished, rate) = work;
        return new()
        {
            Number = period.Number,
            Load = Describe(period.Stages),
            Changed = WasChanged(period.From, period.To),
            From = period.From,
            To = period.To,
            Finished = stage.Response.Count,
            Failed = stage.Failed,
            Unfinished = unfinished,
            Requests = stage.Requests,
            FailedRequests = stage.FailedRequests,
            Rate = rate,
            Response = TimeStatistics.Create(stage.Response),
            Active = stage.WithThinking.Count == 0 ? null : TimeStatistics.Create(stage.Active()),
        };
    }

    private bool WasChanged(TimeSpan from, TimeSpan to)
    {
        var changes = run.Changes.Where(change => change.AppliesTo(_name) && change.From < to).ToList();
        return changes.Skip(changes.FindLastIndex(change => change.From <= from)).Any(change => change.Load != ManualLoad.Planned);
    }

    private static string Describe(LoadStage[] stages) => stages switch
    {
        [RateStage(var from, var to, _)] when from == to => Figures.Rate((double)to),
        [RateStage(var from, var to, _)] => $"{Figures.Number((double)from)} to {Figures.Rate((double)to)}",
        [UsersStage(var from, var to, _)] when from == to => Figures.Count(to, "user"),
        [UsersStage(var from, var to, _)] => $"{Figures.Count(from)} to {Figures.Count(to, "user")}",
        [IterationsStage block] => Figures.Count(block.Iterations, "iteration"),
        [_] => "pause",
        _ => Figures.Count(stages.Length, "stage"),
    };
}
