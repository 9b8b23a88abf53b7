using System.Buffers.Binary;
using System.IO.Compression;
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

    public static byte[] Encode(Histogram histogram)
    {
        using var writer = new WireWriter();
        Write(histogram, writer);
        return writer.Written.ToArray();
    }

    public static void Write(Histogram histogram, WireWriter writer)
    {
        var counts = histogram.Counts.Bytes;
        var header = writer.Take(HeaderLength);
        BinaryPrimitives.WriteInt32BigEndian(header, Cookie);
        BinaryPrimitives.WriteInt32BigEndian(header[4..], counts.Length);
        BinaryPrimitives.WriteInt32BigEndian(header[8..], 0);
        BinaryPrimitives.WriteInt32BigEndian(header[12..], histogram.Precision);
        BinaryPrimitives.WriteInt64BigEndian(header[16..], 1);
        BinaryPrimitives.WriteInt64BigEndian(header[24..], HistogramLayout.Highest);
        BinaryPrimitives.WriteDoubleBigEndian(header[32..], 1.0);
        writer.Raw(counts);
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

        if (!budget.Take(length) || EncodedCounts.Parse(bytes[HeaderLength..], HistogramLayout.For(digits)) is not { } counts)
        {
            return Bad("its counts are invalid or out of range");
        }

        total = counts.Total;
        return new Histogram(digits, counts);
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

    private static Problem Bad(string why) => new($"Decoding a histogram failed: {why}.");
}
