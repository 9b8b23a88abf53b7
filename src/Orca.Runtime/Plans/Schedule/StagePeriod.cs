namespace Orca.Plans.Schedule;

/// <summary>The measured time of a stage. In a load of very many stages, neighbors share one period.</summary>
/// <param name="Number">The number of its first stage, from 1.</param>
/// <param name="Stages">Its stages.</param>
/// <param name="From">The run time of its start, or the end of the warm-up if that is later.</param>
/// <param name="To">The run time of its end.</param>
internal sealed record StagePeriod(int Number, LoadStage[] Stages, TimeSpan From, TimeSpan To)
{
    // Each period has histograms on every thread and in every snapshot.
    public const int MaxPeriods = 40;

    public bool IsPause => Array.TrueForAll(Stages, stage => stage is PauseStage);

    /// <summary>Lists the periods of a scenario; none if its own figures say the same.</summary>
    public static StagePeriod[] Of(Scenario scenario, TimeSpan warmUp)
    {
        List<StagePeriod> periods = [];
        var measured = scenario.WarmUpEnd(warmUp);
        var (number, from) = (1, scenario.StartAfter);
        foreach (var stages in scenario.Load.Chunk(((scenario.Load.Length - 1) / MaxPeriods) + 1))
        {
            var to = from + TimeSpan.FromTicks(stages.Sum(stage => stage.Duration.Ticks));
            if (to > measured)
            {
                periods.Add(new(number, stages, TimeSpan.Max(from, measured), to));
            }

            (number, from) = (number + stages.Length, to);
        }

        return periods.Count(period => !period.IsPause) > 1 ? [.. periods] : [];
    }
}
