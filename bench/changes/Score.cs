using Orca.Analysis.Trends;

namespace Orca.ChangesBench;

/// <summary>Returns the runs at which a test became worse.</summary>
internal delegate IEnumerable<int> Detector(List<FinalFigures>[] runs);

/// <summary>Scores a detector, which sees each night only the runs so far.</summary>
internal sealed class Score(List<double[]> stretches, Detector detect)
{
    private const int Steps = 20, WithinRuns = 4;
    private const double Milliseconds = 100;

    /// <summary>Estimates the standard deviation from the median deviation, which outliers don't raise.</summary>
    public static double GetSpread(double[] stretch) =>
        1.4826 * ChangePoints.Median(Array.ConvertAll(stretch, value => Math.Abs(Math.Log(value))));

    /// <summary>Plants steps of a size, or of three times the spread if that is more, and returns the share that is found.</summary>
    public double FindSteps(double size) => stretches
        .SelectMany(stretch => Enumerable.Range(2, 6).Select(i => IsFound(stretch, 5 * i, Math.Max(size, 3 * GetSpread(stretch)))))
        .Average(isFound => isFound ? 1 : 0);

    /// <summary>Replays steady tests. Returns the share of nights with a change that no earlier night had, give or take a run.</summary>
    public double RaiseAlarms(int tests) => Enumerable.Range(1, tests).Average(seed =>
    {
        var runs = CreateTest(new Random(seed));
        HashSet<int> known = [];
        var alarms = 0.0;
        for (var night = ChangePoints.FewestRuns; night <= runs.Length; night++)
        {
            var places = detect(runs[..night]).Except(known).ToList();
            alarms += places.Count > 0 ? 1 : 0;
            known.UnionWith(places.SelectMany(place => Enumerable.Range(place - 1, 3)));
        }

        return alarms / (runs.Length - ChangePoints.FewestRuns + 1);
    });

    private bool IsFound(double[] stretch, int place, double size)
    {
        var runs = stretch.Select((value, run) => value * Milliseconds * (run < place ? 1 : 1 + size))
            .Select(time => new List<FinalFigures> { new FinalFigures(SubjectKind.Step, "step").Add("p50_ms", time) }).ToArray();
        return Enumerable.Range(place + 1, WithinRuns).Any(night => detect(runs[..night]).Any(found => Math.Abs(found - place) <= 1));
    }

    // Each step has the noise of a stretch. Each higher percentile has that of the lower one, and of another stretch.
    private List<FinalFigures>[] CreateTest(Random random)
    {
        var steps = random.GetItems(stretches.ToArray(), 3 * Steps).Chunk(3).ToList();
        return [.. Enumerable.Range(0, PublicSeries.Runs).Select(CreateRun)];

        List<FinalFigures> CreateRun(int night)
        {
            var failed = random.NextDouble() < 0.05 ? random.NextDouble() : 0;
            var ofNight = Outlier(0.02) * (failed > 0.5 ? 0.1 : 1);
            return [.. steps.Select((noise, number) =>
            {
                var p50 = Milliseconds * noise[0][night] * ofNight * Outlier(0.01);
                var p95 = 2 * p50 * noise[1][night] * Outlier(0.02);
                var p99 = 2 * p95 * noise[2][night] * Outlier(0.05);
                return new FinalFigures(SubjectKind.Step, $"step {number}")
                    .Add(MetricChange.Failures, failed).Add("p50_ms", p50).Add("p95_ms", p95).Add("p99_ms", p99);
            })];
        }

        double Outlier(double chance) => random.NextDouble() < chance ? 1.5 + (3.5 * random.NextDouble()) : 1;
    }
}
