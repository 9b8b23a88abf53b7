namespace Orca.Results.Counts;

/// <summary>How much a mean must rise to matter. It must reach both values.</summary>
/// <param name="Factor">The new mean, divided by the old one.</param>
/// <param name="Least">The new mean, minus the old one.</param>
internal sealed record RiseBound(double Factor, double Least)
{
    public bool IsReached(double before, double after) => after >= Factor * before && after >= before + Least;

    /// <summary>Returns whether the means reach it, and at least half of that rise is beyond the requests' own spread.</summary>
    public bool IsProven(CountSample before, CountSample after) =>
        IsReached(before.Mean, after.Mean) && after.IsAbove(before.Times((1 + Factor) / 2));
}
