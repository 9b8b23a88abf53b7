using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Orca.Measurement.Histograms;

/// <summary>Counts values from 0 to <see cref="HistogramLayout.Highest"/> in HdrHistogram's layout, and keeps the exact count, sum, minimum, and maximum.</summary>
/// <remarks>
/// For one writer. Other threads read it by adding it to their own histogram with <see cref="Add(Histogram)"/>. They see complete counts only
/// after the writer has stopped. A test has hundreds of histograms, and most get few values in an interval. So there are two forms:
/// <code>
/// compact   encoded counts, which copies share, and a list of the values since the last read; under a lock
/// paged     a number for each bucket, after many values without a read; recording takes no lock
/// </code>
/// </remarks>
[SuppressMessage("Reliability", "CA2002", Justification = "A separate lock would add a third to each of thousands of empty histograms.")]
internal sealed partial class Histogram
{
    // A page takes 2 KiB, and times from 1 to 100 ms need 27 of them.
    private const int PageBits = 8, PageSize = 1 << PageBits;
    private const int RecordsBeforePages = 2_048;
    private const int SumBits = 21;

    private readonly HistogramLayout _layout;
    private readonly int _halfMagnitude;
    private readonly long _mask;

    private EncodedCounts _encoded = EncodedCounts.Empty;
    private List<int>? _recent;

    // Empty in the compact form. Pages are created when needed.
    private long[]?[] _pages = [];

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

    /// <summary>Creates a histogram from its counts. Call <see cref="Restore"/> or <see cref="Recount"/> next.</summary>
    public Histogram(int precision, EncodedCounts counts)
        : this(precision) => _encoded = counts;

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
    public IEnumerable<HistogramBucket> Buckets =>
        Counts.ToList().Select(one => new HistogramBucket(_layout.LowestAt(one.Index), _layout.HighestAt(one.Index), one.Count));

    /// <summary>Gets all counts, and leaves the histogram compact. No other thread may be recording.</summary>
    internal EncodedCounts Counts
    {
        get
        {
            lock (this)
            {
                (_encoded, _pages) = (Encode(), []);
                return _encoded;
            }
        }
    }

    /// <summary>Records a value, in nanoseconds or a metric's own unit. It allocates only for a longer list or a new page.</summary>
    public void Record(long value)
    {
        var bucket = 63 - _halfMagnitude - BitOperations.LeadingZeroCount((ulong)(value | _mask));
        var index = (bucket << _halfMagnitude) + (int)(value >> bucket);
        var pages = _pages;
        var number = index >> PageBits;
        if ((ulong)value > HistogramLayout.Highest || (uint)number >= (uint)pages.Length || pages[number] is not { } page)
        {
            RecordWithLock(value);
            return;
        }

        AddToFigures(value);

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
        return Math.Clamp(_layout.HighestAt(Counts.IndexOf(rank)), _min, _max);
    }

    /// <summary>Counts the values in the buckets above that of a value.</summary>
    public long CountAbove(long value) => value >= Max ? 0 : Counts.CountAfter(value < 0 ? -1 : _layout.IndexOf(value));

    /// <summary>Computes count, minimum, and maximum from the buckets, and the sum from their middles.</summary>
    public void Recount()
    {
        var sum = Buckets.Aggregate(Int128.Zero, (all, bucket) => all + ((Int128)bucket.Count * ((bucket.Lowest + bucket.Highest) / 2)));
        Restore(Counts.Total, sum, 0, HistogramLayout.Highest, _clamped);
    }

    /// <summary>Sets the exact figures that a snapshot has besides the counts, limited to values that the counts allow.</summary>
    public void Restore(long count, Int128 sum, long min, long max, long clamped)
    {
        (_count, _clamped, _sumLow, _sumHigh) = (count, clamped, 0, 0);
        if (count > 0)
        {
            var (first, last) = (_encoded.First, _encoded.Last);
            _sumAdded = Int128.Clamp(sum, 0, (Int128)count * HistogramLayout.Highest);
            _min = Math.Clamp(min, _layout.LowestAt(first), _layout.HighestAt(first));
            _max = Math.Max(_min, Math.Clamp(max, _layout.LowestAt(last), _layout.HighestAt(last)));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void AddToFigures(long value)
    {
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
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void RecordWithLock(long given)
    {
        var value = Math.Clamp(given, 0, HistogramLayout.Highest);
        lock (this)
        {
            if (_recent?.Count >= RecordsBeforePages)
            {
                SwitchToPages();
            }

            if (_pages.Length > 0)
            {
                CountIn(_pages, _layout.IndexOf(value))++;
            }
            else
            {
                (_recent ??= []).Add(_layout.IndexOf(value));
            }

            AddToFigures(value);
            _clamped += value == given ? 0 : 1;
        }
    }

    /// <summary>Returns all counts, and leaves the pages to their writer. The caller has the lock.</summary>
    private EncodedCounts Encode()
    {
        _merges = 0;
        if (_pages.Length > 0)
        {
            return EncodedCounts.OfPages(_pages);
        }

        EncodeRecent();
        return _encoded;
    }

    private void EncodeRecent()
    {
        if (_recent is { Count: > 0 })
        {
            _encoded = _encoded.Plus(EncodedCounts.OfIndexes(CollectionsMarshal.AsSpan(_recent)));
            _recent.Clear();
        }
    }

    private void SwitchToPages()
    {
        var pages = new long[]?[(_layout.Length + PageSize - 1) >> PageBits];
        AddToPages(Encode(), pages);
        (_pages, _encoded, _recent) = (pages, EncodedCounts.Empty, null);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddToPages(EncodedCounts counts, long[]?[] pages)
    {
        for (var reader = new CountReader(counts.Bytes); reader.Read() is > 0 and var count;)
        {
            CountIn(pages, reader.Index) += count;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ref long CountIn(long[]?[] pages, int index) =>
        ref (pages[index >> PageBits] ??= new long[PageSize])[index & (PageSize - 1)];
}

/// <summary>How many values were from <paramref name="Lowest"/> to <paramref name="Highest"/>, both included.</summary>
internal readonly record struct HistogramBucket(long Lowest, long Highest, long Count);
