using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Orca.Measurement.Histograms;

/// <summary>Reads the counts of HdrHistogram's V2 encoding, by ascending index. It stops at bytes that are invalid.</summary>
/// <remarks>
/// The bytes are signed numbers, with seven bits in each byte and the sign in the lowest bit. A positive number is the count of the next
/// index, 0 is an index without values, and -n stands for n of those. Between calls, the reader is always right after a count.
/// </remarks>
internal ref struct CountReader(ReadOnlySpan<byte> bytes)
{
    public const int MostBytesOfNumber = 9;

    private const int BlockLength = 16;

    // Far beyond any layout and any swarm, but safe from an overflow.
    private const int MostIndex = 1 << 30;
    private const long MostTotal = 1L << 61;

    private readonly ReadOnlySpan<byte> _bytes = bytes;

    /// <summary>Gets how many bytes were read.</summary>
    public int Position { get; private set; }

    /// <summary>Gets the index of the last count, or -1.</summary>
    public int Index { get; private set; } = -1;

    /// <summary>Gets the sum of the counts so far.</summary>
    public long Total { get; private set; }

    public bool Failed { get; private set; }

    public readonly ReadOnlySpan<byte> Rest => _bytes[Position..];

    /// <summary>Reads the next count. Returns 0 and stays if there is none, or if it lies beyond an index or a position.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long Read(int lastIndex = MostIndex, int end = int.MaxValue)
    {
        var (at, index) = (Position, (long)Index);
        while (at < _bytes.Length)
        {
            ulong coded = _bytes[at++];
            if (coded >= 0x80)
            {
                (coded, at) = ReadLong(_bytes, at - 1);
            }

            var (number, isRun) = ((long)(coded >> 1), (long)(coded & 1));
            index += 1 + (number & -isRun);
            if (number > MostTotal - Total || index > MostIndex)
            {
                Failed = true;
                return 0;
            }

            if (index > lastIndex || at > end)
            {
                return 0;
            }

            if (isRun == 0 && number > 0)
            {
                (Position, Index, Total) = (at, (int)index, Total + number);
                return number;
            }
        }

        return 0;
    }

    /// <summary>Passes all counts up to an index and a position, but stops once their sum has reached a rank.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Skip(int lastIndex = MostIndex, int end = int.MaxValue, long rank = long.MaxValue)
    {
        end = Math.Min(end, _bytes.Length);
        var nextBlock = 1;
        while (Total < rank && Read(lastIndex, end) > 0)
        {
            if (Position >= nextBlock && Index + BlockLength < lastIndex)
            {
                SkipBlocks(lastIndex, end, rank);
                nextBlock = Position + BlockLength;
            }
        }
    }

    /// <summary>Passes the counts that both readers have next. They must be at the same index.</summary>
    public void SkipCommon(ref CountReader other)
    {
        var (position, total) = (Position, Total);
        Skip(end: Position + Rest.CommonPrefixLength(other.Rest));
        (other.Position, other.Index, other.Total) = (other.Position + Position - position, Index, other.Total + Total - total);
    }

    /// <summary>Passes 16 bytes at a time, up to their last count, while no number has more than two bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void SkipBlocks(int lastIndex, int end, long rank)
    {
        var (at, index, total) = (Position, Index, Total);
        var (more, one) = (Vector256.Create<ushort>(0x80), Vector256<ushort>.One);
        while (at + BlockLength <= end)
        {
            // 1. Put each number into the lane of its last byte.
            var own = Vector256.WidenLower(Vector128.Create(_bytes[at..]).ToVector256Unsafe());
            var before = Vector256.WidenLower(Vector128.Create(_bytes[(at - 1)..]).ToVector256Unsafe());
            var isLast = Vector256.IsZero(own & more);
            var coded = Vector256.ConditionalSelect(Vector256.IsZero(before & more), own, (own << 7) | (before ^ more));

            // 2. Find the last count.
            var isEven = Vector256.IsZero(coded & one);
            var counts = (isLast & isEven & ~Vector256.IsZero(coded)).AsByte().ExtractMostSignificantBits();
            var length = (32 - BitOperations.LeadingZeroCount(counts)) >> 1;
            var isTaken = isLast & Vector256.LessThan(Vector256<ushort>.Indices, Vector256.Create((ushort)length));

            // 3. Add up the counts, and the indexes that the numbers cover. Neither sum can exceed 16 bits.
            var values = Vector256.Sum((coded >> 1) & isEven & isTaken);
            var indexes = Vector256.Sum((((coded >> 1) & ~isEven) + one) & isTaken);
            if (length == 0 || (own & before & more) != Vector256<ushort>.Zero || index + indexes > lastIndex || total + values >= rank)
            {
                break;
            }

            (at, index, total) = (at + length, index + indexes, total + values);
        }

        (Position, Index, Total) = (at, index, total);
    }

    /// <summary>Reads a number of several bytes. One that is cut off or too long is read as too large.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static (ulong Coded, int After) ReadLong(ReadOnlySpan<byte> bytes, int at)
    {
        var coded = 0UL;
        for (var shift = 0; at < bytes.Length && shift < 7 * MostBytesOfNumber; shift += 7)
        {
            var part = bytes[at++];
            coded |= (ulong)(part & 0x7F) << shift;
            if (part < 0x80)
            {
                return (coded, at);
            }
        }

        return (long.MaxValue, at);
    }
}
