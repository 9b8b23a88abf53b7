using Orca.Results.Text;

namespace Orca.Results.Diagnosing;

/// <summary>Finds a run that is slow at its start, and never again.</summary>
internal static class ColdStartPattern
{
    public const string Kind = "cold-start";

    private const double LeastFactor = 3;
    private const double LeastExcess = 250;

    public static DiagnosisFinding? Find(ScenarioTimeline timeline)
    {
        var (points, report) = (timeline.Iterations.Points, timeline.Report);
        if (points.Count < 4 || timeline.Moments.Find(moment => moment.Figures.Started > 0) is not { } begin)
        {
            return null;
        }

        var usual = ScenarioTimeline.Quantile(points[(points.Count / 2)..].Select(point => point.Times.P90), 0.5);
        var cold = points.TakeWhile(point => point.Times.P90 >= Math.Max(LeastFactor * usual, usual + LeastExcess)).ToList();
        var warm = points[cold.Count..];
        if (cold.Count == 0 || warm.Count < 3 || warm.Sum(point => point.Times.Count) < 20)
        {
            return null;
        }

        var (peak, to) = (cold.Max(point => point.Times.Max), cold[^1].Moment.To);
        var moments = timeline.Moments.FindAll(moment => moment.From >= begin.From && moment.To <= to);
        var later = timeline.Moments.FindAll(moment => moment.From >= to && moment.To <= report.RunTime);

        // Slow iterations of the warm-up can end before the first measured one starts.
        if (moments.Count == 0)
        {
            return null;
        }

        var isOnlyStart = 2 * moments.Count <= later.Count && 20 * warm.Count(point => 2 * point.Times.Max > peak + usual) < warm.Count;

        // The first connections take round trips for DNS, TCP, and TLS.
        var mayBeOwn = moments.Exists(moment => !moment.IsWhole || 3 * moment.OwnDelay > peak - usual)
            || 5 * timeline.Farthest > peak - usual;

        // A warm-up doesn't help if the load was higher at first, or if the rest is too slow as well.
        if (!isOnlyStart || mayBeOwn || WasLoadHigher(moments, later)
            || report.Thresholds.Any(threshold => threshold is { Passed: false, Unit: "ms" } && threshold.Limit <= usual))
        {
            return null;
        }

        var after = report.WarmUp > TimeSpan.Zero ? " after the warm-up" : "";
        var (length, verb) = to - begin.From == TimeSpan.FromSeconds(1) ? ("second", "was") : (Figures.Clock(to - begin.From), "were");
        var first = $"the first {length}{timeline.Of(timeline.Iterations)}{after} {verb} slow";
        var warmUp = to - timeline.WarmUpFrom;
        return new()
        {
            Kind = Kind,
            Text = $"Only {first}. To leave that out, "
                + (report.HasCode ? $"set 'warmUp' to {Figures.Clock(warmUp)}." : $"add --set warmUp={DurationText.Format(warmUp)}."),
            Evidence = [$"Iterations took up to {Figures.Time(peak)} then. Later, p90 was about {Figures.Time(usual)}."],
            From = begin.From,
            To = to,
        };
    }

    private static bool WasLoadHigher(List<Moment> first, List<Moment> later)
    {
        return WasHigher(one => one.ArrivalsAsked) || WasHigher(one => one.UsersAsked);

        bool WasHigher(Func<IntervalFigures, double> load) =>
            first.Average(moment => load(moment.Interval.Total)) > 1.3 * later.Average(moment => load(moment.Interval.Total));
    }
}
