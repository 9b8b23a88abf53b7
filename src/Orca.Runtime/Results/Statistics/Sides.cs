namespace Orca.Results.Statistics;

/// <summary>Something of each run, on both sides of a comparison.</summary>
internal sealed record Sides<T>(T[] Baseline, T[] Candidate)
{
    public T[] All => [.. Baseline, .. Candidate];

    /// <summary>Gets the number of runs on the side that has fewer.</summary>
    public int Runs => Math.Min(Baseline.Length, Candidate.Length);

    public Sides<TOther> Select<TOther>(Func<T, TOther> read) => new([.. Baseline.Select(read)], [.. Candidate.Select(read)]);

    public Sides<T> Where(Func<T, bool> keep) => new([.. Baseline.Where(keep)], [.. Candidate.Where(keep)]);

    public bool Both(Func<T[], bool> holds) => holds(Baseline) && holds(Candidate);
}

internal static class Sides
{
    public static Sides<T> WithoutNulls<T>(this Sides<T?> sides)
        where T : class => new([.. sides.Baseline.OfType<T>()], [.. sides.Candidate.OfType<T>()]);
}
