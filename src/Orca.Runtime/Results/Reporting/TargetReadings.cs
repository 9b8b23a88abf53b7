using System.Collections.Immutable;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Merging;
using Orca.Results.Series;
using Orca.Results.Thresholds;
using Sample = (System.TimeSpan From, System.TimeSpan To, Orca.Results.SeriesValue Series);

namespace Orca.Results.Reporting;

/// <summary>Reads the target's metrics from their sources after the load. Intervals can be long or merged, and lack late values.</summary>
internal static class TargetReadings
{
    public static TargetReading[] Read(JudgedWork work, IReadOnlyList<ITargetSource> sources, ImmutableArray<SeriesValue> after) =>
    [
        .. from threshold in work.Plan.Thresholds
           where threshold.Statistic.IsOfTarget
           select TargetThresholds.Measure(threshold, work, ListSamples(threshold, work, sources), after),
    ];

    private static IEnumerable<Sample> ListSamples(Threshold threshold, JudgedWork work, IReadOnlyList<ITargetSource> sources)
    {
        var step = TargetGrid.StepOf(work.Plan);
        List<Sample> own =
        [
            .. from number in Enumerable.Range(0, (int)Math.Ceiling(work.Until / step))
               from value in sources.SelectMany(source => source.Read(number * step, (number + 1) * step))
               where TargetThresholds.IsOf(threshold, value) && double.IsFinite(value.Value)
               select (number * step, (number + 1) * step, value),
        ];

        // A leader that has taken over watches a process only from then on.
        var first = own is [var sample, ..] ? sample.From : TimeSpan.MaxValue;
        return TargetThresholds.ListSamples(threshold, work).Where(earlier => earlier.To <= first).Concat(own);
    }
}
