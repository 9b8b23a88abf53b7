namespace Orca.Results.Statistics;

/// <summary>How often some requests did a thing, such as running a query.</summary>
/// <param name="Mean">The mean for each request.</param>
/// <param name="Spread">How many requests had each count. At least one did.</param>
internal sealed record CountSample(double Mean, Dictionary<int, long> Spread)
{
    // Chance exceeds the first once in 4,000 times, which leaves room for many endpoints, and the second once in 100.
    private const double LeastErrors = 3.5, LikelyErrors = 2.3;

    // A cache that expires by the clock misses a little more often in a slower run, and that isn't chance.
    private const double LeastRise = 0.2, LeastOftenHigher = 0.6;

    private const int FewestVarying = 5;

    private long Size => Spread.Values.Sum();

    public static CountSample Sum(IReadOnlyList<CountSample> samples) => new(
        samples.Sum(sample => sample.Mean * sample.Size) / samples.Sum(sample => sample.Size),
        samples.SelectMany(sample => sample.Spread).AggregateBy(pair => pair.Key, 0L, (sum, pair) => sum + pair.Value).ToDictionary());

    /// <summary>Returns whether its counts are higher than those of another sample, beyond chance.</summary>
    /// <remarks>It compares ranks (Mann and Whitney), so that a first request that fills a cache hides nothing.</remarks>
    public bool IsAbove(CountSample other) => IsAbove(other, LeastErrors);

    /// <summary>Returns whether more requests would probably show that its counts are higher.</summary>
    /// <remarks>Ranks hardly notice a few requests with far more, but the mean does.</remarks>
    public bool SeemsAbove(CountSample other) => IsAbove(other, LikelyErrors) || Mean >= (2 * other.Mean) + 1;

    private bool IsAbove(CountSample other, double errors)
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
