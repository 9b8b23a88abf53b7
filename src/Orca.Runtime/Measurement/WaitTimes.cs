using System.Numerics;

namespace Orca.Measurement;

/// <summary>How long users waited from one sign of progress to the next, by powers of two. One thread writes.</summary>
internal sealed class WaitTimes
{
    private const int Sizes = 48;

    // For each size, the number of waits and their sum.
    private readonly long[] _waits = new long[2 * Sizes];

    public void Record(long nanoseconds)
    {
        var size = Math.Min(BitOperations.Log2((ulong)nanoseconds), Sizes - 1);
        _waits[2 * size]++;
        _waits[(2 * size) + 1] += nanoseconds;
    }

    /// <summary>Returns the length of the wait that a user is in at a typical moment, or null without a millisecond of waiting.</summary>
    /// <remarks>The median goes by time, not by number, because a cancellation is more likely to hit a long wait.</remarks>
    public static long? FindUsual(IEnumerable<WaitTimes?> all)
    {
        Span<double> sums = stackalloc double[2 * Sizes];
        var total = 0.0;
        foreach (var times in all)
        {
            for (var i = 0; times is not null && i < sums.Length; i++)
            {
                sums[i] += times._waits[i];
                total += i % 2 == 1 ? times._waits[i] : 0;
            }
        }

        var below = 0.0;
        for (var size = 0; size < Sizes && total >= 1e6; size++)
        {
            below += sums[(2 * size) + 1];
            if (2 * below >= total)
            {
                return (long)(sums[(2 * size) + 1] / Math.Max(1, sums[2 * size]));
            }
        }

        return null;
    }
}
