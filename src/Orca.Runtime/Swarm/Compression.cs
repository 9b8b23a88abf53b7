using System.Buffers;
using System.IO.Compression;

namespace Orca.Swarm;

/// <summary>Compresses the values of large registers with Brotli.</summary>
internal static class Compression
{
    // Higher qualities save 2% of a run document, and take up to five times as long.
    private const int Quality = 5;
    private const int WindowBits = 22;
    private const int MostBytes = 64 << 20;

    public static byte[] Compress(ReadOnlySpan<byte> bytes)
    {
        var buffer = new byte[BrotliEncoder.GetMaxCompressedLength(bytes.Length)];
        return BrotliEncoder.TryCompress(bytes, buffer, out var length, Quality, WindowBits)
            ? buffer[..length]
            : throw new InvalidOperationException($"Compressing {bytes.Length} bytes failed.");
    }

    /// <summary>Returns null if the bytes are invalid or incomplete, or stand for more than a register ever has.</summary>
    public static byte[]? Decompress(ReadOnlySpan<byte> bytes)
    {
        using var decoder = default(BrotliDecoder);
        var to = new ArrayBufferWriter<byte>();
        var status = OperationStatus.DestinationTooSmall;
        while (status == OperationStatus.DestinationTooSmall && to.WrittenCount < MostBytes)
        {
            status = decoder.Decompress(bytes, to.GetSpan(), out var read, out var written);
            bytes = bytes[read..];
            to.Advance(written);
        }

        return status == OperationStatus.Done ? to.WrittenSpan.ToArray() : null;
    }
}
