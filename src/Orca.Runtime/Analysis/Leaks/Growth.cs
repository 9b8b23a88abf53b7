using Orca.Results;

namespace Orca.Analysis.Leaks;

/// <summary>Judges how memory grew over rounds. The first of them is only the base.</summary>
internal static class Growth
{
    /// <summary>The bytes for each request from which the managed heap leaks.</summary>
    public const int Least = 100;

    /// <summary>The same for native memory, which also grows while the JIT compiles.</summary>
    public const int LeastNative = 2_000;

    public const int Parts = 5;

    /// <summary>Growth that falls below this share has slowed down.</summary>
    public const double SteadyShare = 0.75;

    /// <summary>Returns the bytes that the heap kept for each request.</summary>
    public static double Of(LeakRound[] rounds) => (double)(rounds[^1].HeapBytes - rounds[0].HeapBytes) / CountRequests(rounds);

    public static long CountRequests(LeakRound[] rounds) => Math.Max(1, rounds.Skip(1).Sum(round => round.Requests));

    /// <summary>Finds five parts at the end that each kept the least, and that don't slow down as a cache does that fills up.</summary>
    /// <remarks>A part is one round or, if single rounds vary too much, several.</remarks>
    public static SteadyGrowth? FindSteady(LeakRound[] rounds)
    {
        for (var length = 1; length * Parts < rounds.Length; length++)
        {
            var window = rounds[^((length * Parts) + 1)..];
            double[] parts = [.. Enumerable.Range(0, Parts).Select(part => Of(window[(part * length)..(((part + 1) * length) + 1)]))];
            if (parts.Min() >= Least && parts[^2..].Sum() >= SteadyShare * parts[..2].Sum())
            {
                return new(Median(parts), window[^1].HeapBytes - window[0].HeapBytes, length);
            }
        }

        return null;
    }

    /// <summary>Finds the last rounds, at least half of all, in which the heap varied by less than the least leak would add.</summary>
    /// <remarks>Fewer could fall between two steps of a list that doubles its array.</remarks>
    public static LeakRound[]? FindFlat(LeakRound[] rounds) => Enumerable.Range(0, rounds.Length - LaterHalf(rounds).Length + 1)
        .Select(skipped => rounds[skipped..])
        .LastOrDefault(last => last.Max(round => round.HeapBytes) - last.Min(round => round.HeapBytes) < Least * CountRequests(last));

    /// <summary>Returns the later half of the rounds if the heap only stayed level or shrank in them, as when pools shrink.</summary>
    /// <remarks>It takes two level rounds, because a pool that shrinks in every round could hide a leak.</remarks>
    public static LeakRound[]? FindShrinking(LeakRound[] rounds)
    {
        var half = LaterHalf(rounds);
        var changes = OfEach(half);
        return changes.Max() < Least && changes.Count(change => change > -Least) >= 2 ? half : null;
    }

    /// <summary>Returns whether the heap grew in the later half of the rounds: in all, or in most of them.</summary>
    public static bool IsRising(LeakRound[] rounds) => Math.Max(Of(LaterHalf(rounds)), Median(OfEach(LaterHalf(rounds)))) >= Least;

    public static LeakRound[] LaterHalf(LeakRound[] rounds) => rounds[Math.Max(0, (rounds.Length / 2) - 1)..];

    /// <summary>Returns the native bytes for each request in the later half, by two measures, the lower first. Null if unknown.</summary>
    public static (double Low, double High)? OfNative(LeakRound[] rounds)
    {
        var half = LaterHalf(rounds);
        if (half.Length < 2 || half.Any(round => round.NativeBytes is null))
        {
            return null;
        }

        LeakRound[] native = [.. half.Select(round => round with { HeapBytes = round.NativeBytes!.Value })];
        var (mean, median) = (Of(native), Median(OfEach(native)));
        return (Math.Min(mean, median), Math.Max(mean, median));
    }

    private static double[] OfEach(LeakRound[] rounds) => [.. rounds.Zip(rounds[1..], (before, after) => Of([before, after]))];

    private static double Median(double[] values) => values.Order().ElementAt((values.Length - 1) / 2);
}

/// <summary>Growth that makes a service a suspect.</summary>
/// <param name="BytesPerRequest">The median of its parts.</param>
/// <param name="Bytes">The growth in all parts together.</param>
/// <param name="PartLength">The rounds in each part.</param>
internal sealed record SteadyGrowth(double BytesPerRequest, long Bytes, int PartLength);
