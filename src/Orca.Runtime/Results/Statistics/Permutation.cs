namespace Orca.Results.Statistics;

/// <summary>Estimates the differences between two groups of runs, by splitting the same runs into two groups in all other ways.</summary>
/// <remarks>Each split counts with its largest difference among all figures (Westfall and Young), so the risk of a false alarm doesn't grow with their number.</remarks>
internal static class Permutation
{
    /// <summary>The fewest runs that suffice if both sides have as many.</summary>
    public const int FewestRuns = 4;

    // A risk of 5%.
    private const int SplitsPerAlarm = 20;
    private const int MostSplits = 2000;

    // Histograms round to 0.1%, so runs can agree exactly by chance.
    private const double LeastError = 0.0005;

    /// <summary>Returns whether there are enough ways to split the runs for any difference to stand out.</summary>
    public static bool Suffices(int first, int second) => CountSplits(first + second, first) >= SplitsPerAlarm * (first == second ? 2 : 1);

    /// <summary>Estimates by how much each figure is higher in the second group. The intervals hold together with 95%.</summary>
    /// <param name="figures">The value of each figure in each run, for groups that suffice.</param>
    /// <param name="first">How many runs, from the start, are the first group.</param>
    public static Estimate[] Compare(IReadOnlyList<double[]> figures, int first)
    {
        if (figures.Count == 0)
        {
            return [];
        }

        var splits = ListSplits(figures[0].Length, first);
        var observed = figures.Select(values => Measure(values, splits[0], first)).ToList();
        var aligned = figures.Select((values, figure) =>
            values.Select((value, run) => run < first ? value : value - observed[figure].Difference).ToArray());

        // The values as they are give an exact test. But a real difference would narrow their intervals, so it is also taken out.
        var factor = Math.Max(FindFactor(figures, splits, first), FindFactor(aligned, splits, first));
        return [.. observed.Select(found => new Estimate(found.Difference, factor * found.Error))];
    }

    // How many standard errors only one split in twenty exceeds. A tie must not exceed it by rounding.
    private static double FindFactor(IEnumerable<double[]> figures, List<int[]> splits, int first)
    {
        var largest = new double[splits.Count];

        // Most kinds of failure are 0 in all runs.
        foreach (var values in figures.Where(values => values.Min() < values.Max()))
        {
            for (var split = 0; split < splits.Count; split++)
            {
                var (difference, error) = Measure(values, splits[split], first);
                largest[split] = Math.Max(largest[split], Math.Abs(difference) / error);
            }
        }

        return 1e-9 + largest.OrderDescending().ElementAt(splits.Count / SplitsPerAlarm);
    }

    private static (double Difference, double Error) Measure(double[] values, int[] split, int first)
    {
        var (one, other) = (Summarize(values, split.AsSpan(..first)), Summarize(values, split.AsSpan(first..)));
        var variance = (one.Squares + other.Squares) / (values.Length - 2);
        return (other.Mean - one.Mean, Math.Max(LeastError, Math.Sqrt(variance * values.Length / first / (values.Length - first))));
    }

    private static (double Mean, double Squares) Summarize(double[] values, ReadOnlySpan<int> runs)
    {
        var (mean, squares) = (0.0, 0.0);
        foreach (var run in runs)
        {
            mean += values[run] / runs.Length;
        }

        foreach (var run in runs)
        {
            squares += (values[run] - mean) * (values[run] - mean);
        }

        return (mean, squares);
    }

    // A split is an order of the runs. The real one comes first. If there are too many, a seeded sample stands for them.
    private static List<int[]> ListSplits(int runs, int first)
    {
        int[] all = [.. Enumerable.Range(0, runs)];
        if (CountSplits(runs, first) <= MostSplits)
        {
            return [.. Choose(0, first).Select(chosen => chosen.Union(all).ToArray())];
        }

        var random = new Random(runs);
        return [all, .. Enumerable.Range(1, MostSplits - 1).Select(_ => all.OrderBy(_ => random.Next()).ToArray())];

        IEnumerable<IEnumerable<int>> Choose(int from, int count) =>
            count == 0 || count == runs - from ? [Enumerable.Range(from, count)]
            : Enumerable.Range(from, runs - from - count + 1).SelectMany(run => Choose(run + 1, count - 1).Select(rest => rest.Prepend(run)));
    }

    private static double CountSplits(int runs, int first) => Enumerable.Range(1, Math.Min(first, runs - first)).Aggregate(1.0, (count, i) => count * (runs - i + 1) / i);
}
