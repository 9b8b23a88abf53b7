namespace Orca.Results.Statistics;

/// <summary>How much of some work failed.</summary>
internal readonly record struct FailureShare(double Failed, double All)
{
    /// <summary>The smallest rise of the share that matters.</summary>
    public const double Tolerance = 0.001;

    private const double ObviousRise = 0.05;
    private const double ObviousErrors = 4;

    public double Share => All > 0 ? Math.Clamp(Failed / All, 0, 1) : 0;

    /// <summary>Gets the share on a scale on which its noise is the same for small and large shares.</summary>
    public double Angle => Math.Asin(Math.Sqrt(Share));

    public static FailureShare Sum(IEnumerable<FailureShare> runs) => runs.Aggregate(default(FailureShare), (sum, run) => new(sum.Failed + run.Failed, sum.All + run.All));

    /// <summary>Returns whether this share is so far above even the worst of other runs that it takes no further runs to tell.</summary>
    public bool IsObviouslyAbove(IReadOnlyList<FailureShare> runs) =>
        Share >= runs.Max(run => run.Share) + ObviousRise && Sum(runs) is var other && Angle - other.Angle >= ObviousErrors * Math.Sqrt((0.25 / All) + (0.25 / other.All));
}
