using System.Collections.Immutable;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results.Facts;
using Orca.Results.Merging;
using Orca.Results.Text;

namespace Orca.Results.Reporting;

/// <summary>Computes the figures of the stages of one scenario.</summary>
internal sealed class StageFigures(RunOutcome run, int scenario)
{
    private const double NotableShare = 0.01;

    private readonly PlannedLoad _planned = run.Planned[scenario];
    private readonly ScenarioMeasurement _work = run.Totals.Measured[scenario];
    private long? _usual;

    /// <inheritdoc cref="ScenarioReport.Stages"/>
    public ImmutableArray<StageStatistics>? Build()
    {
        List<StageStatistics> stages = [];
        foreach (var (index, period) in StagePeriod.Of(_planned.Scenario, run.Plan.WarmUp).Index())
        {
            var stage = _work.Stages.GetValueOrDefault(StageMeasurement.KeyOf(index)) ?? new(_work.Precision);
            if (stage.Response.Count + stage.Interrupted + stage.Requests > 0 || (!period.IsPause && period.From < run.Ending.RunTime))
            {
                stages.Add(Build(period, stage));
            }
        }

        if (stages.Count == 0)
        {
            return null;
        }

        var hasOldDrone = run.Members.Any(member =>
            member.Newest is { } newest && run.Totals.FindScenario(newest, scenario)?.Measured is { Started: > 0, Stages.Count: 0 });
        return hasOldDrone ? [] : [.. stages];
    }

    private StageStatistics Build(StagePeriod period, StageMeasurement stage)
    {
        var isDone = period.Stages is [IterationsStage block] && stage.Response.Count == block.Iterations;
        var to = TimeSpan.FromTicks(Math.Clamp(isDone ? stage.LastEnd : run.Ending.RunTime.Ticks, period.From.Ticks, period.To.Ticks));
        var unfinished = Math.Max(stage.Interrupted, _planned.Arrivals(period.From, to) - stage.Response.Count);
        var keptUp = KeptUp(period with { To = to }, stage, unfinished);
        var done = keptUp ? stage.Response.Count - stage.TimedOut : stage.Done / EdgeMeasurement.Whole;

        // A pause shows what the target worked off in it.
        var time = Array.Exists(period.Stages, one => one.HasLoad) ? _planned.Times.Between(period.From, to) : to - period.From;
        return new()
        {
            Number = period.Number,
            Load = Describe(period.Stages),
            Changed = WasChanged(period.From, to),
            From = period.From,
            To = to,
            Finished = stage.Response.Count,
            Failed = stage.Failed,
            Unfinished = unfinished,
            Requests = stage.Requests,
            FailedRequests = stage.FailedRequests,
            Rate = time > TimeSpan.Zero ? done / time.TotalSeconds : 0,
            Response = TimeStatistics.Create(stage.Response),
            Active = stage.WithThinking.Count == 0 ? null : TimeStatistics.Create(stage.Active()),
        };
    }

    // All arrivals count, unless more were left at the end of their stage than the times without a backlog explain.
    private bool KeptUp(StagePeriod period, StageMeasurement stage, long unfinished)
    {
        if (period.IsPause || !Array.TrueForAll(period.Stages, one => one is RateStage or PauseStage))
        {
            return false;
        }

        // Even the first stage can overload the target, so only its quickest arrivals are sure to have met no backlog.
        var usual = _usual ??= _work.Stages.Values.Where(one => one.Response.Count > 0).Min(one => (long?)one.Active().ValueAt(5)) ?? 0;
        var explained = _planned.Arrivals(TimeSpan.FromTicks(Math.Max(period.From.Ticks, period.To.Ticks - (2 * usual / 100))), period.To);
        return stage.Overdue + unfinished <= Math.Max(2 + explained, NotableShare * stage.Response.Count);
    }

    private bool WasChanged(TimeSpan from, TimeSpan to)
    {
        var changes = run.Changes.Where(change => change.AppliesTo(_planned.Scenario.Name) && change.From < to).ToList();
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
