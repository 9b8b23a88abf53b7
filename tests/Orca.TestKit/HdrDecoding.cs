using System.Buffers.Binary;
using System.IO.Compression;
using Orca.Measurement.Histograms;
using Orca.Measurement.Wire;

namespace Orca.TestKit;

/// <summary>Reads histograms as other HdrHistogram tools do: from their counts alone.</summary>
internal static class HdrDecoding
{
    public static Outcome<Histogram> Decode(ReadOnlySpan<byte> bytes)
    {
        var decoded = HdrEncoding.DecodeCounts(bytes, new(DecodeBudget.Usual), out _);
        if (decoded.TryGet(out var histogram, out _))
        {
            histogram.Recount();
        }

        return decoded;
    }

    public static Outcome<Histogram> DecodeCompressed(ReadOnlySpan<byte> bytes)
    {
        if (BinaryPrimitives.ReadInt32BigEndian(bytes) != 0x1c849314 || BinaryPrimitives.ReadInt32BigEndian(bytes[4..]) != bytes.Length - 8)
        {
            return new Problem("It doesn't start with the cookie of the compressed V2 encoding, and the length of the rest.");
        }

        using var zlib = new ZLibStream(new MemoryStream(bytes[8..].ToArray()), CompressionMode.Decompress);
        using var plain = new MemoryStream();
        zlib.CopyTo(plain);

        // Some encoders add padding, so the header of 40 bytes decides the length.
        var inflated = plain.ToArray().AsSpan();
        return Decode(inflated[..(40 + BinaryPrimitives.ReadInt32BigEndian(inflated[4..]))]);
    }
}
