using System.Buffers;
using System.Runtime.CompilerServices;
using Orca.Measurement.Wire;

namespace Orca.Measurement.Histograms;

/// <summary>The counts of a histogram as snapshots carry them, in a byte or two for each bucket with values. Immutable.</summary>
/// <remarks>
/// Adding and subtracting decode only the counts that change, and copy or skip the bytes between them.
/// The loops are optimized from their first call, because a large swarm's first interval has millions of counts.
/// </remarks>
internal sealed class EncodedCounts
{
    private readonly byte[] _bytes;

    private EncodedCounts(byte[] bytes, int last, long total)
    {
        var reader = new CountReader(bytes);
        reader.Read();
        (_bytes, First, Last, Total) = (bytes, reader.Index, last, total);
    }

    public static EncodedCounts Empty { get; } = new([], -1, 0);

    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>Gets the first index that has values, or -1.</summary>
    public int First { get; }

    /// <summary>Gets the last index that has values, or -1.</summary>
    public int Last { get; }

    /// <summary>Gets the sum of the counts.</summary>
    public long Total { get; }

    /// <summary>Copies untrusted bytes, or returns null if they are invalid.</summary>
    public static EncodedCounts? Parse(ReadOnlySpan<byte> bytes, HistogramLayout layout)
    {
        var reader = new CountReader(bytes);
        reader.Skip();
        return reader.Failed || reader.Total > HdrEncoding.MostCount || reader.Index > layout.IndexOf(HistogramLayout.Highest)
            ? null
            : new(bytes[..reader.Position].ToArray(), reader.Index, reader.Total);
    }

    /// <summary>Encodes counts, which must ascend by index.</summary>
    public static EncodedCounts Of(IEnumerable<(int Index, long Count)> counts)
    {
        var writer = new Writer(0);
        foreach (var (index, count) in counts)
        {
            writer.Write(index, count);
        }

        return writer.Finish();
    }

    /// <summary>Counts how often each index occurs. It sorts them in place.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static EncodedCounts OfIndexes(Span<int> indexes)
    {
        indexes.Sort();
        var writer = new Writer(0);
        for (var (first, next) = (0, 1); next <= indexes.Length; next++)
        {
            if (next == indexes.Length || indexes[next] != indexes[first])
            {
                writer.Write(indexes[first], next - first);
                first = next;
            }
        }

        return writer.Finish();
    }

    /// <summary>Encodes pages of equal length. Each count is read once, because it may grow meanwhile.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static EncodedCounts OfPages(long[]?[] pages)
    {
        var writer = new Writer(0);
        for (var number = 0; number < pages.Length; number++)
        {
            var page = Volatile.Read(ref pages[number]) ?? [];
            for (var i = 0; i < page.Length; i++)
            {
                writer.Write((number * page.Length) + i, Volatile.Read(ref page[i]));
            }
        }

        return writer.Finish();
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public List<(int Index, long Count)> ToList()
    {
        List<(int, long)> counts = new((int)Math.Min(Total, _bytes.Length));
        for (var reader = new CountReader(_bytes); reader.Read() is > 0 and var count;)
        {
            counts.Add((reader.Index, count));
        }

        return counts;
    }

    /// <summary>Returns the index of the value at a rank, from 1.</summary>
    public int IndexOf(long rank)
    {
        if (rank >= Total)
        {
            return Last;
        }

        var reader = new CountReader(_bytes);
        reader.Skip(rank: rank);
        return reader.Index;
    }

    /// <summary>Counts the values whose index is higher than a given one.</summary>
    public long CountAfter(int index)
    {
        var reader = new CountReader(_bytes);
        reader.Skip(index);
        return Total - reader.Total;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public EncodedCounts Plus(EncodedCounts other)
    {
        var (longer, shorter) = _bytes.Length >= other._bytes.Length ? (this, other) : (other, this);
        if (shorter.Total == 0)
        {
            return longer;
        }

        var writer = new Writer(_bytes.Length + other._bytes.Length);
        var kept = new CountReader(longer._bytes);
        for (var added = new CountReader(shorter._bytes); added.Read() is > 0 and var count;)
        {
            writer.Copy(ref kept, added.Index - 1);
            writer.Write(added.Index, count + kept.Read(added.Index));
        }

        writer.Copy(ref kept, longer.Last);
        return writer.Finish();
    }

    /// <summary>Returns by how much each count exceeds that of an earlier state.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public EncodedCounts Since(EncodedCounts earlier)
    {
        if (Bytes.SequenceEqual(earlier.Bytes))
        {
            return Empty;
        }

        // Looking for common bytes pays only if most counts are the same.
        var hasFewChanges = Total - earlier.Total < _bytes.Length / 8;
        var writer = new Writer(0);
        var before = new CountReader(earlier._bytes);
        for (var now = new CountReader(_bytes); now.Read() is > 0 and var count;)
        {
            while (before.Index < now.Index && before.Read(now.Index) is > 0 and var known)
            {
                count -= before.Index == now.Index ? known : 0;
            }

            writer.Write(now.Index, count);
            if (hasFewChanges && before.Index == now.Index)
            {
                now.SkipCommon(ref before);
            }
        }

        return writer.Finish();
    }

    /// <summary>Writes counts by ascending index.</summary>
    private ref struct Writer(int capacity)
    {
        private byte[] _buffer = ArrayPool<byte>.Shared.Rent(Math.Max(capacity, 16_384));
        private int _length;
        private int _last = -1;
        private long _total;

        /// <summary>Writes a count, if it is positive.</summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Write(int index, long count)
        {
            if (count <= 0)
            {
                return;
            }

            Reserve(2 * (CountReader.MostBytesOfNumber + 1));
            if (index - _last - 1 is > 0 and var zeros)
            {
                _length += WireWriter.Varint(WireWriter.ZigZag(zeros == 1 ? 0 : -zeros), _buffer.AsSpan(_length));
            }

            _length += WireWriter.Varint(WireWriter.ZigZag(count), _buffer.AsSpan(_length));
            (_last, _total) = (index, _total + count);
        }

        /// <summary>Copies a reader's counts up to an index. The first is encoded again, because its gap can differ.</summary>
        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public void Copy(scoped ref CountReader from, int lastIndex)
        {
            if (from.Read(lastIndex) is not (> 0 and var count))
            {
                return;
            }

            Write(from.Index, count);
            var start = from;
            from.Skip(lastIndex);
            var bytes = start.Rest[..(from.Position - start.Position)];
            Reserve(bytes.Length);
            bytes.CopyTo(_buffer.AsSpan(_length));
            (_length, _last, _total) = (_length + bytes.Length, from.Index, _total + from.Total - start.Total);
        }

        public readonly EncodedCounts Finish()
        {
            var counts = _length == 0 ? Empty : new(_buffer[.._length], _last, _total);
            ArrayPool<byte>.Shared.Return(_buffer);
            return counts;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private void Reserve(int count)
        {
            if (_length + count > _buffer.Length)
            {
                _buffer = Grow(_buffer, _length + count);
            }
        }

        private static byte[] Grow(byte[] buffer, int length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(length);
            buffer.CopyTo(larger, 0);
            ArrayPool<byte>.Shared.Return(buffer);
            return larger;
        }
    }
}
