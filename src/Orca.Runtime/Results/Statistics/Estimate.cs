namespace Orca.Results.Statistics;

/// <summary>A measured difference, and how far the true one may be from it.</summary>
internal readonly record struct Estimate(double Difference, double Margin)
{
    public double Low => Difference - Margin;

    public double High => Difference + Margin;

    /// <summary>Judges a difference of times. It must be certain, and at least as large as the tolerance, to count.</summary>
    public Finding Judge(double tolerance) =>
        Low > 0 && Difference >= tolerance ? Finding.Slower
        : High < 0 && Difference <= -tolerance ? Finding.Faster
        : Low > -tolerance && High < tolerance ? Finding.Same
        : Finding.CannotTell;

    /// <summary>Estimates how many runs on each side would decide, if the difference stays. Four times the runs halve the margin.</summary>
    public double CountRunsToDecide(int runs, double tolerance)
    {
        var size = Math.Abs(Difference);
        return Math.Ceiling(runs * Math.Pow(Margin / (size < tolerance ? tolerance - size : size), 2));
    }
}
