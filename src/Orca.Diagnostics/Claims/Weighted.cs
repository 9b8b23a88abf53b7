namespace Orca.Diagnostics.Claims;

internal static class Weighted
{
    private const double Half = 0.5, FastestTenth = 0.1;

    /// <summary>Returns the item at which a share of the total weight is reached, in the order of the values. There must be one.</summary>
    public static T AtShare<T>(this IEnumerable<T> items, double share, Func<T, double> value, Func<T, double> weight)
    {
        var ordered = items.OrderBy(value).ToList();
        var left = share * ordered.Sum(weight);
        return ordered.SkipWhile(item => (left -= weight(item)) > 0).DefaultIfEmpty(ordered[^1]).First();
    }

    public static T Median<T>(this IEnumerable<T> all, Func<T, double> value, Func<T, double> weight) => all.AtShare(Half, value, weight);

    public static double AtBest(this IEnumerable<double> times) => times.AtShare(FastestTenth, time => time, _ => 1);

    public static IGrouping<TKey, T> Largest<T, TKey>(this IEnumerable<T> items, Func<T, TKey> key, Func<T, double> size) =>
        items.GroupBy(key).MaxBy(group => group.Sum(size))!;

    public static IGrouping<TKey, Piece> Largest<TKey>(this IEnumerable<Piece> all, Func<Piece, TKey> key) =>
        all.Largest(key, one => one.Size);

    public static double Size(this IEnumerable<Piece> pieces) => pieces.Sum(piece => piece.Size);
}
