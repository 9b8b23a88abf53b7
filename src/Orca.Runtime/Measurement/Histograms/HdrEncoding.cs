using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Orca.Measurement.Wire;

namespace Orca.Measurement.Histograms;

/// <summary>Reads and writes HdrHistogram's V2 encoding, which other HdrHistogram tools support: plain, and compressed as in <c>.hlog</c> files.</summary>
/// <remarks>It contains only the counts, not the exact sum, minimum, and maximum.</remarks>
internal static class HdrEncoding
{
    /// <summary>The largest count that is accepted, small enough for the sums of any swarm.</summary>
    public const long MostCount = 1L << 50;

    private const int Cookie = 0x1c849303 | 0x10;
    private const int CompressedCookie = 0x1c849304 | 0x10;
    private const int HeaderLength = 40;
    private const int CompressedHeaderLength = 8;
    private const int MostBytesOfCount = 9;

    private static readonly uint[] OneByte = [.. Enumerable.Range(0, 0x80).Select(MeaningOf)];

    public static byte[] Encode(Histogram histogram)
    {
        using var writer = new WireWriter();
        Write(histogram, writer);
        return writer.Written.ToArray();
    }

    public static void Write(Histogram histogram, WireWriter writer)
    {
        var start = writer.Length;
        writer.Take(HeaderLength);
        var zeros = 0L;
        for (var number = 0; number < histogram.Pages; number++)
        {
            var page = histogram.Page(number);
            zeros = page.IsEmpty ? zeros + Histogram.PageSize : WriteCounts(page, zeros, writer);
        }

        var header = writer.Patch(start, HeaderLength);
        BinaryPrimitives.WriteInt32BigEndian(header, Cookie);
        BinaryPrimitives.WriteInt32BigEndian(header[4..], writer.Length - start - HeaderLength);
        BinaryPrimitives.WriteInt32BigEndian(header[8..], 0);
        BinaryPrimitives.WriteInt32BigEndian(header[12..], histogram.Precision);
        BinaryPrimitives.WriteInt64BigEndian(header[16..], 1);
        BinaryPrimitives.WriteInt64BigEndian(header[24..], HistogramLayout.Highest);
        BinaryPrimitives.WriteDoubleBigEndian(header[32..], 1.0);
    }

    /// <summary>Decodes only the counts, and their sum. The caller sets the other figures.</summary>
    public static Outcome<Histogram> DecodeCounts(ReadOnlySpan<byte> bytes, DecodeBudget budget, out long total)
    {
        total = 0;
        if (bytes.Length < HeaderLength)
        {
            return Bad($"{bytes.Length} bytes are too short for a header");
        }

        var cookie = BinaryPrimitives.ReadInt32BigEndian(bytes);
        if (cookie != Cookie)
        {
            return Bad($"it starts with {cookie:x8}, and the V2 encoding with {Cookie:x8}");
        }

        var length = BinaryPrimitives.ReadInt32BigEndian(bytes[4..]);
        var offset = BinaryPrimitives.ReadInt32BigEndian(bytes[8..]);
        var digits = BinaryPrimitives.ReadInt32BigEndian(bytes[12..]);
        var lowest = BinaryPrimitives.ReadInt64BigEndian(bytes[16..]);
        if (length != bytes.Length - HeaderLength || offset != 0 || digits is < 1 or > HistogramLayout.MaxDigits || lowest != 1)
        {
            return Bad($"payload {length} of {bytes.Length - HeaderLength} bytes, offset {offset}, {digits} digits, lowest value {lowest} is not supported");
        }

        return ReadCounts(bytes[HeaderLength..], HistogramLayout.For(digits), budget, out total) is { } counts
            ? new Histogram(digits, counts)
            : Bad("its counts are invalid or out of range");
    }

    public static byte[] EncodeCompressed(Histogram histogram)
    {
        using var stream = new MemoryStream();
        stream.Write(stackalloc byte[CompressedHeaderLength]);
        using (var zlib = new ZLibStream(stream, CompressionLevel.Optimal, leaveOpen: true))
        {
            zlib.Write(Encode(histogram));
        }

        var bytes = stream.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(bytes, CompressedCookie);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(4), bytes.Length - CompressedHeaderLength);
        return bytes;
    }

    /// <summary>Writes the counts of a page, each after the number of zeros before it. Returns the zeros that are still to be written.</summary>
    private static long WriteCounts(ReadOnlySpan<long> page, long zeros, WireWriter writer)
    {
        var to = writer.Reserve((page.Length + 1) * MostBytesOfCount);
        var (at, next) = (0, 0);
        for (var block = 0; block < page.Length; block += 64)
        {
            // A bit mask finds the counts, as branches would be mispredicted.
            for (var filled = Filled(page.Slice(block, 64)); filled != 0; filled &= filled - 1)
            {
                var index = block + BitOperations.TrailingZeroCount(filled);
                zeros += index - next;
                next = index + 1;
                var count = page[index];
                if ((ulong)(zeros | count) < 64)
                {
                    // Several zeros are written as their negative number, which is an odd byte, and a single zero as 0.
                    to[at] = (byte)((zeros << 1) - 1 & -((1 - zeros) >> 63 & 1));
                    at += (int)(-zeros >> 63 & 1);
                    to[at++] = (byte)(count << 1);
                }
                else
                {
                    if (zeros > 0)
                    {
                        at += WireWriter.Varint(WireWriter.ZigZag(zeros == 1 ? 0 : -zeros), to[at..]);
                    }

                    at += WireWriter.Varint(WireWriter.ZigZag(count), to[at..]);
                }

                zeros = 0;
            }
        }

        writer.Advance(at);
        return zeros + page.Length - next;
    }

    /// <summary>Returns a bit for each of 64 counts, set if the count is not zero.</summary>
    private static ulong Filled(ReadOnlySpan<long> counts)
    {
        var filled = 0UL;
        for (var i = 0; i < 64; i += Vector256<long>.Count)
        {
            var some = Vector256.GreaterThan(Vector256.Create(counts[i..]), Vector256<long>.Zero);
            filled |= (ulong)some.ExtractMostSignificantBits() << i;
        }

        return filled;
    }

    /// <summary>Reads the counts and their sum, or returns null if they are invalid. The memory for unpacking them later is taken from the budget now.</summary>
    private static PackedCounts? ReadCounts(ReadOnlySpan<byte> bytes, HistogramLayout layout, DecodeBudget budget, out long total)
    {
        // A count never takes more entries than bytes.
        var entries = ArrayPool<uint>.Shared.Rent(bytes.Length);
        try
        {
            var used = ReadCounts(bytes, layout, budget, entries, out total, out var last);
            return used < 0 ? null : new(entries.AsSpan(0, used).ToArray()) { Last = last };
        }
        finally
        {
            ArrayPool<uint>.Shared.Return(entries);
        }
    }

    /// <summary>Reads the counts into entries, and returns how many there are, or -1 if they are invalid.</summary>
    private static int ReadCounts(ReadOnlySpan<byte> bytes, HistogramLayout layout, DecodeBudget budget, Span<uint> entries, out long total, out int last)
    {
        var limit = layout.IndexOf(HistogramLayout.Highest) + 1;
        var mostPages = (limit + Histogram.PageSize - 1) >> Histogram.PageBits;
        var (index, number, pages, sum, used, usedBefore, usedByBig, lastBig, at) = (0L, 0L, 0L, 0L, 0, 0, 0, -1, 0);
        (total, last) = (0, -1);
        ref var meanings = ref MemoryMarshal.GetArrayDataReference(OneByte);
        while (true)
        {
            var isOver = at == bytes.Length;
            if (isOver || index >> Histogram.PageBits != number)
            {
                if (used > usedBefore)
                {
                    pages++;
                    if (number >= mostPages)
                    {
                        return -1;
                    }
                }

                if (isOver)
                {
                    break;
                }

                (number, usedBefore) = (index >> Histogram.PageBits, used);
            }

            ulong coded = bytes[at++];
            if (coded < 0x80)
            {
                // Most counts have one byte. Counts and zeros alternate irregularly, so a table replaces branches that would be
                // mispredicted. Zeros write an entry as well, which the next count overwrites.
                var meaning = Unsafe.Add(ref meanings, (nint)coded);
                entries[used] = PackedCounts.Small((int)index, (byte)meaning);
                sum += (byte)meaning;
                used += (int)(meaning >> 16);
                index += (byte)(meaning >> 8);
                continue;
            }

            if (!TryReadRest(bytes, ref at, ref coded))
            {
                return -1;
            }

            var count = (long)(coded >> 1) ^ -(long)(coded & 1);
            if (count <= 0)
            {
                index += count == 0 ? 1 : -count;
                if (index is < 0 or > int.MaxValue)
                {
                    return -1;
                }

                continue;
            }

            if (index >= limit || count > MostCount || (sum += count) > MostCount)
            {
                return -1;
            }

            lastBig = (int)index++;
            used += PackedCounts.Pack(lastBig, count, entries[used..]);
            usedByBig = used;
        }

        total = sum;
        last = used == usedByBig ? lastBig : PackedCounts.IndexOf(entries[used - 1]);
        return sum <= MostCount && last < limit && budget.Take(pages * Histogram.PageSize * sizeof(long)) ? used : -1;
    }

    /// <summary>Returns the meaning of a byte below 128: the count or 0 in the first byte, how many indexes it covers in the second, and 1 for a count in the third.</summary>
    private static uint MeaningOf(int coded)
    {
        var isRun = (coded & 1) == 1;
        var (count, length) = isRun ? (0, (coded + 1) >> 1) : (coded >> 1, 1);
        return (uint)(count | (length << 8) | (count > 0 ? 1 << 16 : 0));
    }

    private static bool TryReadRest(ReadOnlySpan<byte> bytes, ref int at, ref ulong value)
    {
        value &= 0x7F;
        for (var shift = 7; at < bytes.Length && shift < 7 * MostBytesOfCount; shift += 7)
        {
            // The ninth byte uses all eight bits.
            var (part, last) = (bytes[at++], shift == 7 * (MostBytesOfCount - 1));
            value |= (ulong)(last ? part : part & 0x7F) << shift;
            if (last || part < 0x80)
            {
                return true;
            }
        }

        return false;
    }

    private static Problem Bad(string why) => new($"Decoding a histogram failed: {why}.");
}
