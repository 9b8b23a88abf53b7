namespace Orca.Results.Statistics;

/// <summary>Estimates the slow end of several runs together. Reports have no histograms, so it interpolates percentiles.</summary>
internal static class Tail
{
    // Histograms hold times from 1 ns to 1 h.
    public const double ShortestTime = 1e-6;
    public const double LongestTime = 3.6e6;

    private const int Bisections = 40;

    /// <summary>Finds the longest time that a share of all times reaches, such as 0.01 for p99. The runs weigh alike.</summary>
    public static double FindTime(IReadOnlyList<TimeStatistics> runs, double share)
    {
        var (reached, missed) = (ShortestTime, LongestTime);
        for (var i = 0; i < Bisections; i++)
        {
            var time = Math.Sqrt(reached * missed);
            (reached, missed) = runs.Average(run => ShareFrom(run, time)) >= share ? (time, missed) : (reached, time);
        }

        return Math.Max(reached, 2 * ShortestTime);
    }

    /// <summary>Gets the share of a run's times that are at least as long as a time.</summary>
    public static double ShareFrom(TimeStatistics run, double time)
    {
        ReadOnlySpan<(double Rank, double Time)> known =
        [
            (0, run.Min), (0.5, run.P50), (0.75, run.P75), (0.9, run.P90),
            (0.95, run.P95), (0.99, run.P99), (0.999, run.P999), (1, run.Max),
        ];
        var below = (Share: 1.0, Time: ShortestTime);
        foreach (var (rank, reached) in known)
        {
            // The sample at the percentile counts too.
            var share = (run.Count - Math.Max(1, Math.Ceiling((rank * run.Count) - 1e-9)) + 1) / run.Count;
            if (reached >= time)
            {
                return double.Lerp(below.Share, share, Math.Log(time / below.Time) / Math.Log(reached / below.Time));
            }

            // Old reports lack some percentiles.
            below = reached >= below.Time ? (share, reached) : below;
        }

        return 0;
    }
}
