using System.Runtime.CompilerServices;

namespace Orca.Measurement.Histograms;

/// <content>Adding histograms, and subtracting earlier states.</content>
internal sealed partial class Histogram
{
    // A few added values wait in the list, so that a long run's sum isn't copied for each interval.
    private const int FewValues = 64, MostWaiting = 256;

    // The sum of many drones is quicker in pages.
    private const int MergesBeforePages = 8;

    private int _merges;

    /// <summary>Adds all values of another histogram, which may be recording meanwhile. It is exact if the precision is the same.</summary>
    public void Add(Histogram other)
    {
        if (other._count > 0)
        {
            Add(other.ReadValues(), other._layout);
        }
    }

    /// <summary>Moves the values to another histogram, while the writer may be recording. A paged histogram keeps them.</summary>
    public void MoveTo(Histogram other)
    {
        if (_count == 0)
        {
            return;
        }

        lock (this)
        {
            if (_pages.Length == 0)
            {
                other.Add(this);
                (_encoded, _count, _clamped, _min, _max) = (EncodedCounts.Empty, 0, 0, long.MaxValue, -1);
                (_sumAdded, _sumLow, _sumHigh) = (0, 0, 0);
            }
        }
    }

    /// <summary>Adds the difference of two states of another histogram, like <see cref="Since"/>.</summary>
    public void AddSince(Histogram later, Histogram earlier)
    {
        if (earlier._count == 0 || earlier.Precision != later.Precision)
        {
            Add(later);
            return;
        }

        var (now, then) = (later.ReadValues(), earlier.ReadValues());
        var since = now with
        {
            Counts = now.Counts.Since(then.Counts),
            Sum = Int128.Max(0, now.Sum - then.Sum),
            Clamped = Math.Max(0, now.Clamped - then.Clamped),
        };
        Add(since, later._layout);
    }

    /// <summary>Returns the values recorded since an earlier state of the same histogram.</summary>
    /// <remarks>Minimum and maximum are exact if they changed, or if the earlier state is empty. Otherwise they are those of the buckets.</remarks>
    public Histogram Since(Histogram earlier)
    {
        var since = new Histogram(Precision);
        since.AddSince(this, earlier);
        return since;
    }

    private Values ReadValues()
    {
        lock (this)
        {
            // The writer of pages sets the exact figures before the counts, so they are read after them.
            return new(Encode(), Sum, _min, _max, _clamped);
        }
    }

    private void Add(in Values values, HistogramLayout layout)
    {
        var counts = layout == _layout ? values.Counts : Convert(values.Counts, layout);
        if (counts.Total == 0)
        {
            return;
        }

        lock (this)
        {
            AddCounts(counts);
            _count += counts.Total;
            _sumAdded += values.Sum;
            _clamped += values.Clamped;
            _min = Math.Min(_min, Math.Max(values.Min, _layout.LowestAt(counts.First)));
            _max = Math.Max(_max, Math.Min(values.Max, _layout.HighestAt(counts.Last)));
        }
    }

    private void AddCounts(EncodedCounts counts)
    {
        if (_merges == MergesBeforePages)
        {
            SwitchToPages();
        }

        if (_pages.Length > 0)
        {
            AddToPages(counts, _pages);
        }
        else if (_count > 0 && counts.Total <= FewValues)
        {
            AddToRecent(counts);
        }
        else
        {
            _encoded = _encoded.Plus(counts);
            _merges++;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddToRecent(EncodedCounts counts)
    {
        _recent ??= [];
        if (_recent.Count + counts.Total > MostWaiting)
        {
            EncodeRecent();
        }

        _recent.EnsureCapacity(_recent.Count + (int)counts.Total);
        for (var reader = new CountReader(counts.Bytes); reader.Read() is > 0 and var count;)
        {
            for (var i = 0; i < count; i++)
            {
                _recent.Add(reader.Index);
            }
        }
    }

    /// <summary>Converts counts of another precision: each bucket counts as its largest value.</summary>
    private EncodedCounts Convert(EncodedCounts counts, HistogramLayout layout) => EncodedCounts.Of(
        from one in counts.ToList()
        group one.Count by _layout.IndexOf(Math.Min(HistogramLayout.Highest, layout.HighestAt(one.Index))) into bucket
        select (bucket.Key, bucket.Sum()));

    /// <summary>Counts with their exact figures. Minimum and maximum may be those of more values than were counted.</summary>
    private readonly record struct Values(EncodedCounts Counts, Int128 Sum, long Min, long Max, long Clamped);
}
