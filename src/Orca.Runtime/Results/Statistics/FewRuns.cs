namespace Orca.Results.Statistics;

/// <summary>Estimates noise if there are too few runs for a permutation.</summary>
internal static class FewRuns
{
    private const int Blocks = 5;
    private const int FewestEqualRuns = 5;

    /// <summary>Gets a margin from blocks of whole intervals, or null if there are too few. It misses all that differs from run to run.</summary>
    public static double? MarginWithin(double[] first, double[] second) =>
        Math.Min(first.Length, second.Length) < Blocks ? null : Permutation.Compare([[.. ToBlocks(first), .. ToBlocks(second)]], Blocks)[0].Margin;

    /// <summary>Gets a margin from runs that are known to be equal, or null if there are too few. The next run often leaves their range, so it is doubled.</summary>
    public static double? MarginBetween(double[] equal) => equal.Length < FewestEqualRuns ? null : 2 * (equal.Max() - equal.Min());

    private static IEnumerable<double> ToBlocks(double[] values) =>
        Enumerable.Range(0, Blocks).Select(block => values[(block * values.Length / Blocks)..((block + 1) * values.Length / Blocks)].Average());
}
