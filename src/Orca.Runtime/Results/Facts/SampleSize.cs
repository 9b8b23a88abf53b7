using Orca.Measurement.Histograms;

namespace Orca.Results.Facts;

/// <summary>Decides whether more samples could put a percentile on the other side of its limit.</summary>
internal static class SampleSize
{
    private const int FewestAbove = 10;
    private const double Unlikely = 0.001;

    /// <summary>
    /// Returns whether few samples are above a percentile, and a target right at the limit could have given them by chance.
    /// </summary>
    public static bool IsTooSmall(Histogram samples, double percentile, double limit)
    {
        var tail = 1 - (percentile / 100);
        if (tail <= 0 || samples.Count * tail >= FewestAbove - 1e-6)
        {
            return tail <= 0;
        }

        // The number of samples above the limit is binomial. These are the chances of fewer than were found, and of exactly as many.
        var above = samples.Buckets.Where(bucket => bucket.Lowest > limit).Sum(bucket => bucket.Count);
        var (fewer, exactly) = (0.0, Math.Pow(1 - tail, samples.Count));
        for (var count = 0L; count < above && exactly > 0; count++)
        {
            fewer += exactly;
            exactly *= tail / (1 - tail) * (samples.Count - count) / (count + 1);
        }

        return Math.Min(1 - fewer, fewer + exactly) >= Unlikely;
    }
}
