using System.Collections.Immutable;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Reporting;

/// <summary>Computes the figures of the stages of one scenario, or of the workload.</summary>
/// <param name="run">The run.</param>
/// <param name="owner">The scenario, or the workload's total.</param>
internal sealed class StageFigures(RunOutcome run, Scenario owner)
{
    /// <inheritdoc cref="ScenarioReport.Stages"/>
    public ImmutableArray<StageStatistics>? Build()
    {
        var stages = run.Plan.FindAll(owner.Name).SelectMany(scenario => run.Judged.StagesOf(run.IndexOf(scenario.Name)))
            .GroupBy(stage => stage.Period.Number).OrderBy(same => same.Key).Select(same => StageWork.Sum([.. same])!)
            .Where(stage => stage.Measured.Response.Count + stage.Measured.Interrupted + stage.Measured.Requests > 0
                || (!stage.Period.IsPause && stage.Period.From < run.Ending.RunTime)).ToList();
        return stages.Count == 0 ? null : [.. stages.Select(Build)];
    }

    private StageStatistics Build(StageWork work)
    {
        var (period, stage, unfinished, rate) = work;
        var only = period.Stages is [_] ? owner.Load[period.Number - 1] : null;
        return new()
        {
            Number = period.Number,
            Name = only?.Name,
            RateUnit = (only as RateStage)?.Unit,
            Load = only is null ? Figures.Count(period.Stages.Length, "stage") : WorkText.SayLoad(only),
            Changed = run.Plan.FindAll(owner.Name).Any(scenario => WasChanged(scenario, period.From, period.To)),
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

    private bool WasChanged(Scenario scenario, TimeSpan from, TimeSpan to)
    {
        var changes = run.Changes.Where(change => change.AppliesTo(scenario) && change.From < to).ToList();
        return changes.Skip(changes.FindLastIndex(change => change.From <= from)).Any(change => change.Load != ManualLoad.Planned);
    }
}
