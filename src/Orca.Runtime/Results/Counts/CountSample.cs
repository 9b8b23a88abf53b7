namespace Orca.Results.Counts;

/// <summary>How often some requests did a thing, such as running a query.</summary>
/// <param name="Mean">The mean for each request.</param>
/// <param name="Spread">How many requests had each count. At least one did.</param>
internal sealed record CountSample(double Mean, Dictionary<int, long> Spread)
{
    // Chance exceeds the first once in 4,000 times, which leaves room for many endpoints, and the second once in 100.
    private const double LeastErrors = 3.5, LikelyErrors = 2.3;

    // A cache that expires by the clock misses a little more often in a slower run, and that isn't chance.
    private const double LeastRise = 0.2, LeastOftenHigher = 0.6;

    private const double VisibleShare = 0.1;
    private const int FewestVarying = 5;

    private long Size => Spread.Values.Sum();

    private double Variance => Spread.Sum(pair => pair.Value * Math.Pow(pair.Key - Mean, 2)) / Math.Max(1, Size - 1);

    public static CountSample Sum(IReadOnlyList<CountSample> samples) => new(
        samples.Sum(sample => sample.Mean * sample.Size) / samples.Sum(sample => sample.Size),
        samples.SelectMany(sample => sample.Spread).AggregateBy(pair => pair.Key, 0L, (sum, pair) => sum + pair.Value).ToDictionary());

    /// <summary>Merges the counts of several runs. Without a histogram, the mean stands for one request.</summary>
    public static CountSample Of(params IEnumerable<WorkCount> counts) => Sum(
    [
        .. from count in counts
           select new CountSample(count.Mean, count.Spread.IsEmpty ? new() { [(int)count.Mean] = 1 } : new(count.Spread)),
    ]);

    public CountSample Times(double factor) =>
        new(Mean * factor, Spread.AggregateBy(pair => (int)(pair.Key * factor), 0L, (sum, pair) => sum + pair.Value).ToDictionary());

    /// <summary>Returns whether its mean is higher than that of another sample, beyond chance.</summary>
    /// <remarks>Ranks (Mann and Whitney) find a small rise in most requests, and the mean finds a large rise in some.</remarks>
    public bool IsAbove(CountSample other) => Mean > other.Mean && (RanksAbove(other, LeastErrors) || HasMeanAbove(other));

    /// <summary>Returns whether it shows a rise that must not be called the same, even if that is unproven.</summary>
    public bool SeemsAbove(CountSample other) => Mean > other.Mean
        ? RanksAbove(other, LikelyErrors) || Mean >= 2 * other.Mean || Mean - other.Mean >= Math.Max(LeastRise, VisibleShare * other.Mean)
        : RanksAbove(other, LeastErrors);

    // The first error is that of all permutations. It is too low if a small sample has an outlier, and Welch's isn't.
    private bool HasMeanAbove(CountSample other)
    {
        var pooled = Sum([this, other]).Variance * ((1.0 / Size) + (1.0 / other.Size));
        var welch = (Variance / Size) + (other.Variance / other.Size);
        var varies = Spread.Count > 1 || other.Spread.Count > 1;
        return varies && Mean - other.Mean >= Math.Max(LeastRise, LeastErrors * Math.Sqrt(Math.Max(pooled, welch)));
    }

    private bool RanksAbove(CountSample other, double errors)
    {
        if (Spread.Count == 1 && other.Spread.Count == 1 && Spread.Keys.First() == other.Spread.Keys.First())
        {
            // Large counts are rounded, but their means aren't.
            return Mean >= other.Mean + 1 && double.IsInteger(Mean) && double.IsInteger(other.Mean);
        }

        var isSteady = (Spread.Count == 1 && other.Spread.Count == 1) || Math.Min(Size, other.Size) >= FewestVarying;
        if (isSteady && Spread.Keys.Min() > other.Spread.Keys.Max())
        {
            return true;
        }

        var (pairs, all) = ((double)Size * other.Size, (double)Size + other.Size);
        var higher = Spread.Sum(own => other.Spread.Sum(its => (Math.Sign(own.Key - its.Key) + 1) / 2.0 * own.Value * its.Value)) / pairs;
        var ties = Sum([this, other]).Spread.Values.Sum(count => Math.Pow(count, 3) - count);
        var error = Math.Sqrt((all + 1 - (ties / (all * (all - 1)))) / (12 * pairs));
        return higher - 0.5 >= errors * error && (Mean - other.Mean >= LeastRise || higher >= LeastOftenHigher);
    }
}
