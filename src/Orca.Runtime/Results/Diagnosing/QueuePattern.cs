using Orca.Results.Text;

namespace Orca.Results.Diagnosing;

/// <summary>Finds times that rise steadily, while arrivals come faster than the target finishes them.</summary>
internal static class QueuePattern
{
    public const string Kind = "queue";

    private const int FewestPoints = 4;
    private const double LeastRise = 250;

    public static DiagnosisFinding? Find(ScenarioTimeline timeline) => timeline.Moments.Exists(IsOpen)
        ? Find(timeline, timeline.Iterations)
            ?? timeline.Steps.Select(step => Find(timeline, step)).FirstOrDefault(found => found is not null)
        : null;

    private static bool IsOpen(Moment moment) => moment.Figures is { ArrivalsAsked: > 0, UsersAsked: 0 };

    private static DiagnosisFinding? Find(ScenarioTimeline timeline, Track track)
    {
        // After the last arrivals, only slow work is left, so any times rise.
        if (FindRise(track.Points.FindAll(point => IsOpen(point.Moment))) is not [var first, .., var last] rise || !IsSteady(rise))
        {
            return null;
        }

        var later = timeline.Moments.FindAll(moment => moment.IsWhole && moment.From >= rise[rise.Count / 2].Moment.From
            && moment.To <= last.Moment.To);
        var (planned, finished) = (later.Sum(moment => moment.Figures.ArrivalsAsked), later.Sum(moment => moment.Finished));
        var offered = later.Sum(moment => moment.Figures.Arrivals + moment.Figures.Dropped);

        // An arrival at the border of an interval can count in the next one.
        var asked = Math.Abs(offered - planned) <= 0.02 * planned ? planned : offered;
        var growth = last.Times.P50 - first.Times.P50;
        if (!Throughput.FallsShort(finished, asked) || 4 * later.Max(moment => moment.OwnDelay) > growth
            || later.TrueForAll(one => one.IsDroneFull))
        {
            return null;
        }

        // What has queued up goes on rising after the arrivals have ended.
        var top = track.Points.SkipWhile(point => point != last).TakeWhile(point => point.Times.P50 >= 0.9 * last.Times.P50)
            .MaxBy(point => point.Times.P50)!;
        var (seconds, dropped) = (later.Sum(moment => moment.Interval.Seconds), timeline.Scenario.Measured.Dropped);
        var (from, to) = (Figures.Clock(later[0].From), Figures.Clock(later[^1].To));
        var hasRequests = timeline.Scenario.Measured.Steps.Any(step => step.Http is not null);
        string?[] evidence =
        [
            $"From {from} to {to}, the {(hasRequests ? "target" : "run")} finished {Rate(finished)} of {Rate(asked)}.",
            timeline.DescribeSpared(growth),
            dropped > 0 ? $"{Figures.Count(dropped, "arrival")} found no free user." : null,
        ];
        return new()
        {
            Kind = Kind,
            Text = $"Times{timeline.Of(track)} rose steadily from {Figures.Time(Median(first))} to {Figures.Time(Median(top))}: "
                + "a queue grew.",
            Evidence = [.. evidence.OfType<string>()],
            From = first.Moment.From,
            To = top.Moment.To,
        };

        string Rate(long count) => Figures.Rate(Math.Round(count / seconds, count < seconds ? 2 : 1));
    }

    /// <summary>Returns the points from the last one near the bottom to the first one near the top.</summary>
    private static List<Point> FindRise(List<Point> points)
    {
        if (points.Count < FewestPoints)
        {
            return [];
        }

        // The median of three neighbors ignores a single slow or fast interval.
        var levels = points.Select((_, i) =>
            ScenarioTimeline.Quantile(points[Math.Max(0, i - 1)..Math.Min(points.Count, i + 2)].Select(Median), 0.49)).ToList();
        var top = levels.Max();
        var end = levels.FindIndex(level => level >= 0.95 * top);
        var bottom = levels[..(end + 1)].Min();
        var start = levels.FindLastIndex(end, level => level <= bottom + (0.05 * (top - bottom)));
        return points[start..(end == points.Count - 2 && Median(points[^1]) > top ? points.Count : end + 1)];
    }

    private static bool IsSteady(List<Point> rise)
    {
        var (first, last) = (Median(rise[0]), Median(rise[^1]));
        if (rise.Count < FewestPoints || last < 3 * first || last - first < LeastRise || rise.Sum(point => point.Times.Count) < 20)
        {
            return false;
        }

        // If times vary widely, the fast ones end first, and medians rise without a queue. In a queue, even the fastest one waits.
        var later = rise[(rise.Count / 2)..];
        var overtaking = later.Zip(later.Skip(1)).Count(pair => pair.Second.Times.Min < 0.6 * Median(pair.First));
        if (10 * overtaking > later.Count || later[^2..].Max(point => point.Times.Min) < first + (0.25 * (last - first)))
        {
            return false;
        }

        // A long rise is judged by a few evenly spaced points, because noise hides the growth between neighbors.
        var count = Math.Min(rise.Count, 8);
        var levels = Enumerable.Range(0, count).Select(i => Median(rise[i * (rise.Count - 1) / (count - 1)])).ToList();
        var steps = levels.Zip(levels.Skip(1), (before, after) => (after - before) / (last - first)).ToList();
        return steps.TrueForAll(step => step is > -0.1 and < 0.55) && steps.Count(step => step > 0.03) >= 0.7 * steps.Count;
    }

    private static double Median(Point point) => point.Times.P50;
}
