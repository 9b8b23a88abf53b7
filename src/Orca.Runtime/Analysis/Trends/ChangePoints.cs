namespace Orca.Analysis.Trends;

/// <summary>Finds where one metric moved to another level, and stayed there. bench/changes scores these constants.</summary>
/// <remarks>
/// It reads the runs in order, so later runs never move or remove a change. It works on logarithms, because noise grows with the value.
/// <code>
///            o                o   o        1. The runs since the last change give a level and a spread.
///                               o   o      2. The margin is a multiple of the spread, and at least the rule's factor.
///   - - - - - - - - - - - - - - - - -      3. Four runs in a row are beyond it on average, or three are far beyond it.
///   o   o o     o   o   o                  4. The change is where the runs come closer to the new level than to the old.
///     o       o   o   o   o o
/// </code>
/// </remarks>
internal static class ChangePoints
{
    public const int FewestBefore = 5, FewestRuns = FewestBefore + FewestAfter;

    private const int FewestAfter = 3, UsualAfter = 4, MostBefore = 30, Nearby = 10;
    private const double SpreadsInMargin = 1.8, DoubtOfFewRuns = 50;

    // In margins. The first limits what one run can add, so that two outliers prove nothing.
    private const double MostWeight = 1.34, FarBeyond = 2;

    // An outlier is this many median deviations away, which are three standard deviations, and at least 35%.
    private const double OutlierDeviations = 4.5, NearestOutlier = 0.3;

    // A change is gradual if the two runs next to it show less than this share of it.
    private const double LeastLeap = 0.4;

    public static List<ChangePoint> Find(double[] values, ChangeRule rule)
    {
        // Most counts and failures never move.
        if (values.Length < FewestRuns || values.Max() - values.Min() < rule.Least)
        {
            return [];
        }

        var starts = FindStarts(Array.ConvertAll(values, value => Math.Log(Math.Max(value, rule.Least))), rule);
        starts.Add((values.Length, values.Length));
        List<ChangePoint> points = [];
        for (var i = 1; i < starts.Count - 1; i++)
        {
            var (place, proof) = starts[i];
            var before = Median(values.AsSpan(Math.Max(starts[i - 1].Place, place - Nearby)..place));
            var after = Median(values.AsSpan(place..Math.Min(starts[i + 1].Place, place + Nearby)));
            if (Math.Abs(after - before) >= rule.Least)
            {
                var leap = values[place] - values[place - 1];
                points.Add(new(place, before, after) { Proof = proof, IsGradual = leap / (after - before) < LeastLeap });
            }
        }

        return points;
    }

    public static double Median(ReadOnlySpan<double> values)
    {
        var sorted = values.ToArray();
        Array.Sort(sorted);
        return (sorted[sorted.Length / 2] / 2) + (sorted[(sorted.Length - 1) / 2] / 2);
    }

    /// <summary>Lists where each level begins, the first at 0, and the last run that it took to prove it.</summary>
    private static List<(int Place, int Proof)> FindStarts(double[] logs, ChangeRule rule)
    {
        List<(int Place, int Proof)> starts = [(0, 0)];
        var earlierSpread = 0.0;
        for (var next = FewestBefore; next <= logs.Length - FewestAfter; next++)
        {
            var before = logs.AsSpan(Math.Max(starts[^1].Place, next - MostBefore)..next);
            var after = logs.AsSpan(next, Math.Min(UsualAfter, logs.Length - next));
            var level = Measure(before, rule);
            var spread = level.Runs < Nearby ? Math.Max(level.Spread, earlierSpread) : level.Spread;
            var doubt = 1 + (DoubtOfFewRuns / Math.Pow(Math.Max(level.Runs, FewestBefore), 2));
            var margin = Math.Max(Math.Log(rule.Factor), (rule.IsErratic ? 2 : 1) * SpreadsInMargin * doubt * spread);
            var end = next + CountProof(after, level.Mean, Math.CopySign(margin, after[0] - level.Mean));
            if (end == next)
            {
                continue;
            }

            var earliest = Math.Max(starts[^1].Place + FewestAfter, end - Nearby);
            var start = earliest + Locate(logs.AsSpan(earliest..end), level.Mean, Median(logs.AsSpan(next..end)));
            if (end - start >= FewestAfter)
            {
                starts.Add((start, end - 1));
                earlierSpread = spread;
                next = end - 1;
            }
        }

        return starts;
    }

    /// <summary>Measures the runs without their outliers. Only a few can be outliers: more of them are the usual noise.</summary>
    private static Level Measure(ReadOnlySpan<double> logs, ChangeRule rule)
    {
        var median = Median(logs);
        var nearestFirst = logs.ToArray();
        var distances = Array.ConvertAll(nearestFirst, log => Math.Abs(log - median));
        Array.Sort(distances, nearestFirst);
        var limit = Math.Max(NearestOutlier, OutlierDeviations * distances[logs.Length / 2]);
        var count = logs.Length - (rule.IsErratic ? logs.Length / 15 : (logs.Length + 9) / 10);
        while (count < logs.Length && distances[count] <= limit)
        {
            count++;
        }

        var usual = nearestFirst[..count];
        var mean = usual.Average();
        return new(mean, Math.Sqrt(usual.Sum(log => (log - mean) * (log - mean)) / (count - 1)), count);
    }

    /// <summary>Returns how many of the runs it takes to prove that they left a level, or 0. The margin of a fall is negative.</summary>
    private static int CountProof(ReadOnlySpan<double> logs, double level, double margin)
    {
        var weights = Array.ConvertAll(logs.ToArray(), log => (log - level) / margin);
        if (weights[..FewestAfter].Min() > FarBeyond)
        {
            return FewestAfter;
        }

        var isBeyond = weights.Length == UsualAfter && weights.Min() > 0 && weights.Average(weight => Math.Min(weight, MostWeight)) >= 1;
        return isBeyond ? UsualAfter : 0;
    }

    /// <summary>Returns the place that best divides the runs into those of the old level and those of the new one.</summary>
    private static int Locate(ReadOnlySpan<double> logs, double from, double to)
    {
        var (place, best, sum) = (0, double.MinValue, 0.0);
        for (var i = logs.Length - 1; i >= 0; i--)
        {
            sum += Math.Clamp((logs[i] - from) / (to - from), 0, 1) - 0.5;
            if (sum > best)
            {
                (place, best) = (i, sum);
            }
        }

        return place;
    }

    private readonly record struct Level(double Mean, double Spread, int Runs);
}

/// <summary>The smallest change of a metric that is worth a sentence.</summary>
/// <param name="Factor">The ratio of the higher level to the lower.</param>
/// <param name="Least">Their difference, in the metric's unit. Above 0.</param>
/// <param name="IsErratic">Whether a few requests decide the metric, so that it often leaps.</param>
internal sealed record ChangeRule(double Factor, double Least, bool IsErratic = false);

/// <summary>The index of the first value of a new level, and the medians of the nearby values on both sides.</summary>
internal readonly record struct ChangePoint(int Place, double Before, double After)
{
    /// <summary>Gets the index of the value with which the change was first found.</summary>
    public int Proof { get; init; }

    public bool IsGradual { get; init; }
}
