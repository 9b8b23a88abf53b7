using Orca.Plans;
using Orca.Results.Text;

namespace Orca.Results.Diagnosing;

/// <summary>Finds times that grow while the load stays the same.</summary>
internal static class DriftPattern
{
    public const string Kind = "drift";

    private const int Parts = 4;
    private const double LeastFactor = 1.5;
    private const double LeastRise = 5;

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(20);

    public static DiagnosisFinding? Find(ScenarioTimeline timeline, RunPlan plan) => FindSteadyLoads(timeline.Report, plan)
        .Select(window => Find(timeline, window)).FirstOrDefault(finding => finding is not null);

    /// <summary>Returns the long periods in which no scenario's load changed, the longest first.</summary>
    private static IEnumerable<RunWindow> FindSteadyLoads(RunReport report, RunPlan plan)
    {
        List<TimeSpan> borders = [report.WarmUpEnd, report.RunTime, .. report.LoadChanges.Select(change => change.From)];
        List<RunWindow> ramps = [];
        foreach (var scenario in plan.Scenarios)
        {
            var from = scenario.StartAfter;
            borders.Add(from);
            foreach (var stage in scenario.Load)
            {
                if ((stage is RateStage rate && rate.From != rate.To) || (stage is UsersStage users && users.From != users.To))
                {
                    ramps.Add(new(from, from + stage.Duration));
                }

                borders.Add(from += stage.Duration);
            }
        }

        borders = [.. borders.Where(at => at >= report.WarmUpEnd && at <= report.RunTime).Order()];
        return borders.Zip(borders.Skip(1), (from, to) => new RunWindow(from, to))
            .Where(window => window.To - window.From >= Shortest && !ramps.Exists(ramp => ramp.From < window.To && window.From < ramp.To))
            .OrderByDescending(window => window.To - window.From).Take(5);
    }

    private static DiagnosisFinding? Find(ScenarioTimeline timeline, RunWindow window)
    {
        var steps = timeline.Steps.Select(step => Measure(timeline, step, window)).ToList();
        var drift = Measure(timeline, timeline.Iterations, window) is { IsDrift: true } all
            ? all
            : steps.Where(step => step is { IsDrift: true }).MaxBy(step => step!.Last - step.First);
        if (drift is null)
        {
            return null;
        }

        var (from, to, part) = (Figures.Clock(window.From), Figures.Clock(window.To), Figures.Clock((window.To - window.From) / Parts));
        var (first, last) = (Figures.Time(drift.First), Figures.Time(drift.Last));
        string?[] evidence =
        [
            DescribeSteps(steps),
            $"The load didn't change from {from} to {to}. The times are those of the first and the last {part}.",
        ];
        return new()
        {
            Kind = Kind,
            Text = $"At the same load, the typical time{timeline.Of(drift.Track)} rose from {first} to {last}.",
            Evidence = [.. evidence.OfType<string>()],
            From = window.From,
            To = window.To,
        };
    }

    private static string? DescribeSteps(List<Change?> steps)
    {
        var slowed = steps.Where(step => step?.Last >= 1.3 * step?.First).Select(step => $"'{step!.Track.Step}'").ToList();
        var spared = steps.Where(step => step?.Last <= 1.1 * step?.First).Select(step => $"'{step!.Track.Step}'").ToList();
        if (slowed.Count == 0 || spared.Count == 0 || slowed.Count + spared.Count < steps.Count)
        {
            return null;
        }

        return spared.Count < slowed.Count
            ? $"All steps slowed down except {Phrases.List(spared)}."
            : $"Only {Phrases.List(slowed)} slowed down.";
    }

    /// <summary>Compares the quarters of a period; null if one of them has too little to tell.</summary>
    private static Change? Measure(ScenarioTimeline timeline, Track track, RunWindow window)
    {
        var length = (window.To - window.From) / Parts;
        var byPart = track.Points.Where(point => point.Moment.From >= window.From && point.Moment.To <= window.To)
            .ToLookup(point => (int)((point.Moment.From - window.From) / length));
        var parts = Enumerable.Range(0, Parts).Select(part => byPart[part].ToList()).ToList();
        if (parts.Exists(part => part.Count < 3 || part.Sum(point => point.Times.Count) < 20))
        {
            return null;
        }

        var (levels, first, last) = (parts.ConvertAll(part => Level(part, 0.5)), parts[0], parts[^1]);
        var rise = levels[^1] - levels[0];

        // Long work hasn't ended yet in the first quarter, which makes that look fast.
        var longest = track.Step is null ? timeline.Scenario.Measured.Response?.P95 : last.Max(point => point.Times.P50);
        var isDrift = levels[^1] >= LeastFactor * levels[0] && rise >= LeastRise + timeline.DistanceSpread
            && levels.Zip(levels.Skip(1)).All(pair => pair.Second >= 0.9 * pair.First)
            && Level(last, 0.25) >= 1.25 * Level(first, 0.75)
            && Mean(last) >= 1.3 * Mean(first)
            && longest <= length.TotalMilliseconds / 2
            && 2 * ScenarioTimeline.Quantile(last.Select(point => point.Moment.OwnDelay), 0.5) < rise
            && 2 * last.Count(point => point.Moment.IsDroneFull) < last.Count;
        return new(track, levels[0], levels[^1], isDrift);

        static double Level(List<Point> part, double share) => ScenarioTimeline.Quantile(part.Select(point => point.Times.P50), share);

        static double Mean(List<Point> part) =>
            part.Sum(point => point.Times.Mean * point.Times.Count) / part.Sum(point => point.Times.Count);
    }

    /// <summary>The median of the typical interval in the first and in the last quarter.</summary>
    private sealed record Change(Track Track, double First, double Last, bool IsDrift);
}
