using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Merging;
using Orca.Results.Text;
using Sample = (System.TimeSpan From, System.TimeSpan To, Orca.Results.SeriesValue Series);

namespace Orca.Results.Thresholds;

/// <summary>Gets the value of a threshold on a metric of the target, such as <c>target.cpu.mean</c>, from named series.</summary>
internal static class TargetThresholds
{
    /// <summary>The first and last samples of a watched process can be missing for so long.</summary>
    private static readonly TimeSpan HarmlessGap = TimeSpan.FromSeconds(3);

    public static ThresholdReading Read(Threshold threshold, JudgedWork work)
    {
        var (reading, unit) = (Find(threshold, work), ThresholdJudge.GetUnit(threshold));
        return reading.Value is { } value
            ? new(threshold.InPercent ? Math.Round(100 * value, 12) : value, unit) { Note = reading.Series }
            : ThresholdReading.Missing(
                StageThresholds.ExplainAbsence(threshold, work) ?? $"target.{threshold.Statistic.Name} has no samples in that time.",
                    unit);
    }

    public static bool HasGap(Threshold threshold, ThresholdResult result, JudgedWork work) =>
        FindGap(threshold, result, work) is not null;

    /// <summary>Returns why the samples can't decide a threshold, or null. A gap can't mend a peak that is beyond its limit.</summary>
    public static string? FindGap(Threshold threshold, ThresholdResult result, JudgedWork work)
    {
        var isBeyond = !result.Passed && result.Value is not null
            && (threshold.Statistic.MetricStatistic, threshold.Operator) is ("max", "<" or "<=") or ("min", ">" or ">=");
        return threshold.Statistic.IsOfTarget && !isBeyond && !work.IsProvisional ? Find(threshold, work).Gap : null;
    }

    /// <summary>Lists the samples of a threshold's metric in the intervals.</summary>
    public static IEnumerable<Sample> ListSamples(Threshold threshold, JudgedWork work) =>
        from interval in work.Intervals
        where !interval.Correction
        from value in interval.Series
        where IsOf(threshold, value)
        select (interval.From, interval.To, value);

    // The heap is a part of the process's memory.
    public static bool IsOf(Threshold threshold, SeriesValue value) =>
        value is { Group: Series.RunSeries.Target, Figure: null or "process" } && value.Name == threshold.Statistic.Name;

    /// <summary>Judges the samples of a metric, which are in order of time.</summary>
    /// <param name="threshold">The threshold.</param>
    /// <param name="work">The work, which has the time of the threshold's stage or scenario.</param>
    /// <param name="samples">The samples. One belongs to the time that has its middle.</param>
    /// <param name="after">The first values after the load, which show what happened since the last scrape in it.</param>
    public static TargetReading Measure(Threshold threshold, JudgedWork work, IEnumerable<Sample> samples, IEnumerable<SeriesValue> after)
    {
        var windows = work.FindWindows(threshold);
        var inside = samples.Where(one => windows.Exists(window => IsIn(one, window))).ToList();
        var lines = inside.GroupBy(sample => sample.Series.Owner).Select(line => line.ToList()).ToList();
        if (lines is [])
        {
            return new(threshold.Text, Gap: "it has no samples");
        }

        var late = after.Where(value => IsOf(threshold, value) && windows[^1].To >= work.Until).ToLookup(value => value.Owner);
        var (owner, worst) = lines
            .Select(line => (line[0].Series.Owner, Value: Calculate(threshold.Statistic, line, late[line[0].Series.Owner])))
            .MinBy(line => Rank(threshold, line.Value));

        var hole = windows.SelectMany(window => FindHoles(inside.FindAll(one => IsIn(one, window)), window)).FirstOrDefault();
        var gap = lines.Count > PlanLimits.MaxTargetSeries ? $"Orca reads only {PlanLimits.MaxTargetSeries} of its series"
            : hole is null ? null
            : $"samples are missing from {Figures.Clock(hole.From)} to {Figures.Clock(hole.To)}";
        return new(threshold.Text, worst, lines.Count > 1 ? owner : null, gap);
    }

    private static TargetReading Find(Threshold threshold, JudgedWork work) =>
        work.TargetReadings?.FirstOrDefault(reading => reading.Threshold == threshold.Text)
            ?? Measure(threshold, work, ListSamples(threshold, work), []);

    private static double Calculate(Statistic statistic, List<Sample> line, IEnumerable<SeriesValue> late)
    {
        var values = line.Select(sample => sample.Series.Value);
        return statistic.MetricStatistic switch
        {
            "min" => values.Min(),
            "max" => values.Concat(late.Select(value => value.Value)).Max(),
            "last" => values.Concat(late.Select(value => value.Value)).Last(),
            "mean" => line.Sum(sample => sample.Series.Value * Seconds(sample)) / line.Sum(Seconds),
            _ => Interpolate([.. values.Order()], statistic.Rank / 100),
        };

        static double Seconds(Sample sample) => (sample.To - sample.From).TotalSeconds;
    }

    // As quantile_over_time of Prometheus does.
    private static double Interpolate(double[] sorted, double quantile)
    {
        var rank = quantile * (sorted.Length - 1);
        return double.Lerp(sorted[(int)rank], sorted[(int)Math.Ceiling(rank)], rank - (int)rank);
    }

    private static (bool Holds, double Room) Rank(Threshold threshold, double value) =>
        (ThresholdJudge.Holds(threshold.Operator, value, threshold.Value), threshold.Operator is ['>', ..] ? value : -value);

    private static bool IsIn(Sample one, RunWindow window) =>
        (one.From + one.To) / 2 is var middle && middle >= window.From && middle < window.To;

    // A series can begin and end, as with a pod, as long as others cover the time.
    private static IEnumerable<RunWindow> FindHoles(List<Sample> samples, RunWindow window) => samples.GroupBy(one => one.Series.Owner)
        .Select(line => FindHole([.. line], line.First().From, line.Last().To)).Prepend(FindHole(samples, window.From, window.To))
        .OfType<RunWindow>();

    private static RunWindow? FindHole(List<Sample> samples, TimeSpan from, TimeSpan to)
    {
        var harmless = samples.Select(sample => sample.To - sample.From).DefaultIfEmpty().Min();
        harmless = TimeSpan.Max(HarmlessGap, harmless);
        var ends = samples.Select(sample => sample.To).Prepend(from);
        return ends.Zip(samples.Select(sample => sample.From).Append(to), (end, next) => new RunWindow(end, next))
            .FirstOrDefault(hole => hole.To - hole.From > harmless);
    }
}
