namespace Orca.Results.Statistics;

/// <summary>How much of some work failed.</summary>
internal readonly record struct FailureShare(double Failed, double All)
{
    /// <summary>The smallest rise of the share that matters.</summary>
    public const double Tolerance = 0.001;

    public double Share => All > 0 ? Math.Clamp(Failed / All, 0, 1) : 0;

    public bool IsMost => Share > 0.5;

    /// <summary>Gets the share on a scale on which its noise is the same for small and large shares.</summary>
    public double Angle => AngleOf(Share);

    public static double AngleOf(double share) => Math.Asin(Math.Sqrt(share));

    /// <summary>Adds up the parts of one run.</summary>
    public static FailureShare Sum(IEnumerable<FailureShare> parts) =>
        parts.Aggregate(default(FailureShare), (sum, part) => new(sum.Failed + part.Failed, sum.All + part.All));

    /// <summary>Averages runs that had some work. They weigh alike, however early they ended.</summary>
    /// <returns>The mean share, of as much work as one run would need to be as exact.</returns>
    public static FailureShare Mean(IReadOnlyList<FailureShare> runs)
    {
        if (runs.Count == 0)
        {
            return default;
        }

        var all = runs.Count / runs.Average(run => 1 / run.All);
        return new(all * runs.Average(run => run.Share), all);
    }

    /// <summary>Returns by how many standard errors this share is above another, if each piece of work fails by its own chance.</summary>
    public double CountErrorsAbove(FailureShare other) => (Angle - other.Angle) / Math.Sqrt((0.25 / All) + (0.25 / other.All));
}
