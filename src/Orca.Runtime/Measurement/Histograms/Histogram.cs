using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Orca.Measurement.Histograms;

/// <summary>Counts values from 0 to <see cref="HistogramLayout.Highest"/> in HdrHistogram's layout, and keeps the exact count, sum, minimum, and maximum.</summary>
/// <remarks>
/// For one writer. Other threads read it by adding it to their own histogram with <see cref="Add"/>. They see complete counts only
/// after the writer has stopped.
/// </remarks>
internal sealed partial class Histogram
{
    /// <summary>How many counts a page has. It takes 2 KiB.</summary>
    public const int PageSize = 1 << PageBits;

    /// <summary>How many bits of an index tell the place in a page.</summary>
    public const int PageBits = 8;

    private const int SumBits = 21;

    private readonly HistogramLayout _layout;
    private readonly int _halfMagnitude;
    private readonly long _mask;

    // Pages are created when needed, and stay. The table is created with the first page.
    private long[]?[] _pages = [];

    // Decoded counts stay packed until more than a sum or a percentile is needed, which is rare.
    private PackedCounts? _packed;

    // The writer keeps the sum in two parts, each of which a reader can read at once.
    private ulong _sumLow;
    private ulong _sumHigh;
    private Int128 _sumAdded;
    private long _count;
    private long _min = long.MaxValue;
    private long _max = -1;
    private long _clamped;

    public Histogram(int precision)
    {
        _layout = HistogramLayout.For(precision);
        (_halfMagnitude, _mask) = (_layout.HalfMagnitude, _layout.Mask);
    }

    /// <summary>Creates a histogram from decoded counts. Call <see cref="Restore"/> or <see cref="Recount"/> next.</summary>
    public Histogram(int precision, PackedCounts packed)
        : this(precision) => _packed = packed;

    public int Precision => _layout.Digits;

    public HistogramLayout Layout => _layout;

    public long Count => _count;

    public Int128 Sum => _sumAdded + _sumLow + ((Int128)_sumHigh << SumBits);

    /// <summary>Gets the smallest value, or 0 if empty.</summary>
    public long Min => _count == 0 ? 0 : _min;

    /// <summary>Gets the largest value, or 0 if empty.</summary>
    public long Max => _count == 0 ? 0 : _max;

    /// <summary>Gets how many values were out of range, and recorded as the nearest one in range.</summary>
    public long Clamped => _clamped;

    /// <summary>Gets the exact mean, or 0 if empty.</summary>
    public double Mean => _count == 0 ? 0 : (double)Sum / _count;

    /// <summary>Gets the buckets that have values, in ascending order.</summary>
    public IEnumerable<HistogramBucket> Buckets
    {
        get
        {
            for (var index = NextIndex(0); index >= 0; index = NextIndex(index + 1))
            {
                yield return new(_layout.LowestAt(index), _layout.HighestAt(index), CountAt(index));
            }
        }
    }

    /// <summary>Records a value, in nanoseconds or a metric's own unit. It takes no lock, and allocates only the first time that it needs a page.</summary>
    public void Record(long value)
    {
        if ((ulong)value > HistogramLayout.Highest)
        {
            value = Clamp(value);
        }

        var bucket = 63 - _halfMagnitude - BitOperations.LeadingZeroCount((ulong)(value | _mask));
        var index = (bucket << _halfMagnitude) + (int)(value >> bucket);
        var pages = _pages;
        var number = index >> PageBits;
        var page = ((uint)number < (uint)pages.Length ? pages[number] : null) ?? AddPage(number);

        _sumLow += (ulong)value & ((1UL << SumBits) - 1);
        _sumHigh += (ulong)value >> SumBits;
        if (value < _min)
        {
            _min = value;
        }

        if (value > _max)
        {
            _max = value;
        }

        _count++;

        // Written last, so that a reader that sees this count also sees its value in sum, minimum, and maximum.
        ref var count = ref Unsafe.Add(ref MemoryMarshal.GetArrayDataReference(page), index & (PageSize - 1));
        Volatile.Write(ref count, count + 1);
    }

    /// <summary>Records a time, unless it is negative, which stands for unknown.</summary>
    public void RecordIfKnown(long time)
    {
        if (time >= 0)
        {
            Record(time);
        }
    }

    public Histogram Copy()
    {
        var copy = new Histogram(Precision);
        copy.Add(this);
        return copy;
    }

    /// <summary>Returns the values of this histogram and another one. Without other values, that's this histogram itself, so only read the result.</summary>
    public Histogram Plus(Histogram other)
    {
        if (other.Count == 0)
        {
            return this;
        }

        var sum = Copy();
        sum.Add(other);
        return sum;
    }

    /// <summary>Returns the value at a percentile from 0 to 100, or 0 if empty. It is the largest value of its bucket.</summary>
    /// <remarks>The rank is rounded up, so at least that share of the values is no larger. Percentiles 0 and 100 are exact.</remarks>
    public long ValueAt(double percentile)
    {
        if (_count == 0)
        {
            return 0;
        }

        if (!(percentile > 0))
        {
            return _min;
        }

        if (percentile >= 100)
        {
            return _max;
        }

        var rank = Math.Clamp((long)Math.Ceiling((decimal)percentile / 100 * _count), 1, _count);
        if (_packed is { } packed)
        {
            return Math.Clamp(_layout.HighestAt(packed.IndexOf(rank)), _min, _max);
        }

        for (var number = 0; number < _pages.Length; number++)
        {
            var page = Page(number);
            if (SumOf(page) is var inPage && inPage < rank)
            {
                rank -= inPage;
                continue;
            }

            for (var i = 0; i < page.Length; i++)
            {
                rank -= page[i];
                if (rank <= 0)
                {
                    return Math.Clamp(_layout.HighestAt((number << PageBits) + i), _min, _max);
                }
            }
        }

        return _max;
    }

    /// <summary>Counts the values in the buckets above that of a value.</summary>
    public long CountAbove(long value) => value >= Max
        ? 0
        : _packed?.CountAfter(_layout.IndexOf(value)) ?? Buckets.Where(bucket => bucket.Lowest > value).Sum(bucket => bucket.Count);

    /// <summary>Returns the first index from <paramref name="index"/> on that has values, or -1.</summary>
    public int NextIndex(int index)
    {
        if (_packed is { } packed && index <= packed.First)
        {
            return packed.First;
        }

        var pages = Table;
        for (var number = index >> PageBits; number < pages.Length; number++)
        {
            var from = Math.Max(index, number << PageBits) & (PageSize - 1);
            if (pages[number] is { } page)
            {
                var offset = page.AsSpan(from).IndexOfAnyExcept(0L);
                if (offset >= 0)
                {
                    return (number << PageBits) + from + offset;
                }
            }
        }

        return -1;
    }

    /// <summary>Returns the last index that has values, or -1.</summary>
    public int LastIndex()
    {
        if (_packed is { } packed)
        {
            return packed.Last;
        }

        var pages = _pages;
        for (var number = pages.Length - 1; number >= 0; number--)
        {
            var offset = pages[number].AsSpan().LastIndexOfAnyExcept(0L);
            if (offset >= 0)
            {
                return (number << PageBits) + offset;
            }
        }

        return -1;
    }

    /// <summary>Returns the count at an index. Its page must exist.</summary>
    public long CountAt(int index) => Table[index >> PageBits]![index & (PageSize - 1)];

    /// <summary>Gets the length of the page table, or 0 if nothing was recorded.</summary>
    public int Pages => Table.Length;

    /// <summary>Returns the counts of a page, or an empty span if it has none.</summary>
    public ReadOnlySpan<long> Page(int number) => Volatile.Read(ref Table[number]);

    /// <summary>Returns the counts of a page for a decoder to fill. Call <see cref="Recount"/> at the end.</summary>
    public Span<long> PageOrNew(int number) => (_pages.Length == 0 ? null : _pages[number]) ?? AddPage(number);

    private long[]?[] Table => _packed is null ? _pages : Unpack();

    /// <summary>Computes count, minimum, and maximum from the buckets, and the sum from their middles.</summary>
    public void Recount()
    {
        (_count, _sumAdded, _sumLow, _sumHigh) = (0, 0, 0, 0);
        for (var index = NextIndex(0); index >= 0; index = NextIndex(index + 1))
        {
            var count = CountAt(index);
            _count += count;
            _sumAdded += (Int128)count * (_layout.LowestAt(index) + ((_layout.HighestAt(index) - _layout.LowestAt(index)) / 2));
        }

        (_min, _max) = _count == 0
            ? (long.MaxValue, -1)
            : (_layout.LowestAt(NextIndex(0)), Math.Min(HistogramLayout.Highest, _layout.HighestAt(LastIndex())));
    }

    /// <summary>Sets the exact figures that a snapshot has besides the counts, limited to values that the counts allow.</summary>
    public void Restore(long count, Int128 sum, long min, long max, long clamped)
    {
        (_count, _clamped, _sumLow, _sumHigh) = (count, clamped, 0, 0);
        if (count > 0)
        {
            var (first, last) = (NextIndex(0), LastIndex());
            _sumAdded = Int128.Clamp(sum, 0, (Int128)count * HistogramLayout.Highest);
            _min = Math.Clamp(min, _layout.LowestAt(first), _layout.HighestAt(first));
            _max = Math.Max(_min, Math.Clamp(max, _layout.LowestAt(last), _layout.HighestAt(last)));
        }
    }

    private static long SumOf(ReadOnlySpan<long> page)
    {
        var sum = Vector<long>.Zero;
        foreach (var counts in MemoryMarshal.Cast<long, Vector<long>>(page))
        {
            sum += counts;
        }

        return Vector.Sum(sum);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private long Clamp(long value)
    {
        _clamped++;
        return value < 0 ? 0 : HistogramLayout.Highest;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private long[] AddPage(int number)
    {
        var pages = Table;
        return pages.Length > 0 && pages[number] is { } unpacked ? unpacked : Publish(number, new long[PageSize]);
    }

    private long[] Publish(int number, long[] page)
    {
        var pages = Table;
        if (pages.Length == 0)
        {
            Volatile.Write(ref _pages, pages = new long[]?[(_layout.Length + PageSize - 1) >> PageBits]);
        }

        Volatile.Write(ref pages[number], page);
        return page;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private long[]?[] Unpack()
    {
        if (_packed is { } packed)
        {
            var unpacked = new Histogram(Precision);
            packed.AddTo(unpacked);

            // The order matters: a reader that finds nothing packed must find the pages.
            Volatile.Write(ref _pages, unpacked._pages);
            Volatile.Write(ref _packed, null);
        }

        return _pages;
    }
}

/// <summary>How many values were from <paramref name="Lowest"/> to <paramref name="Highest"/>, both included.</summary>
internal readonly record struct HistogramBucket(long Lowest, long Highest, long Count);
