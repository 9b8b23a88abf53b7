using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Orca.Measurement.Histograms;

/// <summary>The decoded counts of a histogram, without zeros and by ascending index. They take a tenth of the memory of pages.</summary>
/// <remarks>
/// Each entry has an index and, in its lowest bits, the count. If the count is too large, these bits are zero and two entries with the count follow.
/// The loops are optimized from their first call, because a large swarm's first interval has millions of counts.
/// </remarks>
internal sealed class PackedCounts(uint[] entries)
{
    /// <summary>How many bits of an entry hold the count. The others hold any index of the most precise layout.</summary>
    public const int CountBits = 13;

    private const uint Mask = (1 << CountBits) - 1;

    private const int PageShift = CountBits + 8;

    /// <summary>Gets the first index that has values, or -1.</summary>
    public int First { get; } = entries.Length == 0 ? -1 : (int)(entries[0] >> CountBits);

    /// <summary>Gets the last index that has values, or -1.</summary>
    public required int Last { get; init; }

    /// <summary>Creates an entry for a small count.</summary>
    public static uint Small(int index, uint count) => ((uint)index << CountBits) | count;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int IndexOf(uint entry) => (int)(entry >> CountBits);

    /// <summary>Writes the entries of a count, and returns how many there are.</summary>
    public static int Pack(int index, long count, Span<uint> to)
    {
        var place = (uint)index << CountBits;
        if (count <= Mask)
        {
            to[0] = place | (uint)count;
            return 1;
        }

        (to[0], to[1], to[2]) = (place, (uint)count, (uint)(count >> 32));
        return 3;
    }

    /// <summary>Adds the counts to a histogram of the same layout.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddTo(Histogram histogram)
    {
        var (number, at) = (-1, 0);
        ref var page = ref Unsafe.NullRef<long>();
        ReadOnlySpan<uint> all = entries;
        while (at < all.Length)
        {
            var entry = all[at++];
            long count = entry & Mask;
            if (count == 0)
            {
                count = CountOf(entry, all, ref at);
            }

            if ((int)(entry >> PageShift) != number)
            {
                number = (int)(entry >> PageShift);
                page = ref MemoryMarshal.GetReference(histogram.PageOrNew(number));
            }

            // The index is always within the page.
            Unsafe.Add(ref page, (nint)(entry >> CountBits) & (Histogram.PageSize - 1)) += count;
        }
    }

    /// <summary>Adds the difference to an earlier state to a histogram of the same layout.</summary>
    /// <returns>How many values were added, and their first and last index, or -1.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public (long Added, int First, int Last) AddSince(PackedCounts earlier, Histogram histogram)
    {
        var (added, first, last, number, at, beforeAt) = (0L, -1, -1, -1, 0, 0);
        var page = Span<long>.Empty;
        ReadOnlySpan<uint> all = entries;
        ReadOnlySpan<uint> allBefore = earlier.Entries;
        while (at < all.Length)
        {
            var entry = all[at++];
            var count = CountOf(entry, all, ref at);
            var index = IndexOf(entry);

            // Whether a count is new, and whether it has grown, follows no pattern. So arithmetic replaces branches that would be mispredicted.
            if (beforeAt < allBefore.Length && allBefore[beforeAt] is var before && (before & Mask) != 0 && IndexOf(before) >= index)
            {
                var isSame = (IndexOf(before) - index - 1) >> 31;
                (count, beforeAt) = (count - (before & Mask & isSame), beforeAt - isSame);
            }
            else
            {
                (var countBefore, beforeAt) = Find(index, allBefore, beforeAt);
                count -= countBefore;
            }

            if ((int)(entry >> PageShift) != number)
            {
                number = (int)(entry >> PageShift);
                page = histogram.PageOrNew(number);
            }

            var hasGrown = -count >> 63;
            page[index & (Histogram.PageSize - 1)] += count & hasGrown;
            added += count & hasGrown;
            first = first < 0 && count > 0 ? index : first;
            last += (index - last) & (int)hasGrown;
        }

        return (added, first, last);
    }

    /// <summary>Returns the index of the value at a rank, from 1, or the last index if there are fewer values.</summary>
    public int IndexOf(long rank)
    {
        var (index, at) = (0, 0);
        while (at < entries.Length && rank > 0)
        {
            var entry = entries[at++];
            (index, rank) = (IndexOf(entry), rank - CountOf(entry, entries, ref at));
        }

        return index;
    }

    /// <summary>Counts the values whose index is higher than a given one.</summary>
    public long CountAfter(int index)
    {
        var sum = 0L;
        for (var at = Find(index, entries, 0).After; at < entries.Length;)
        {
            sum += CountOf(entries[at++], entries, ref at);
        }

        return sum;
    }

    private ReadOnlySpan<uint> Entries => entries;

    /// <summary>Returns the count of an index, or 0, and where the entries after that index begin.</summary>
    private static (long Count, int After) Find(int index, ReadOnlySpan<uint> all, int at)
    {
        var found = 0L;
        while (at < all.Length && IndexOf(all[at]) <= index)
        {
            var entry = all[at++];
            var count = CountOf(entry, all, ref at);
            found = IndexOf(entry) == index ? count : 0;
        }

        return (found, at);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static long CountOf(uint entry, ReadOnlySpan<uint> all, ref int at)
    {
        long count = entry & Mask;
        if (count == 0)
        {
            count = all[at] | ((long)all[at + 1] << 32);
            at += 2;
        }

        return count;
    }
}
