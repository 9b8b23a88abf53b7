using System.Buffers;
using System.IO.Compression;
using System.Runtime.CompilerServices;

namespace Orca.Pages.Html;

/// <summary>The bytes of a page, which can stay compressed until they are read again. Thread-safe.</summary>
/// <remarks>Pages are most of the memory of users that think, and the garbage collector needs twice as much again for old ones.</remarks>
internal sealed class PageBytes(ReadOnlyMemory<byte> bytes)
{
    private const int LeastWorthCompressing = 4096;

    private readonly int _length = bytes.Length;
    private volatile StrongBox<ReadOnlyMemory<byte>>? _plain = new(bytes);
    private volatile byte[]? _compressed;

    public bool IsEmpty => _length == 0;

    public ReadOnlySpan<byte> Span => (_plain ??= new(Decompress())).Value.Span;

    public void Compress()
    {
        if (_length >= LeastWorthCompressing)
        {
            _compressed ??= Compress(Span);
            _plain = null;
        }
    }

    private static byte[] Compress(ReadOnlySpan<byte> plain)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(BrotliEncoder.GetMaxCompressedLength(plain.Length));
        var compressed = BrotliEncoder.TryCompress(plain, buffer, out var length, quality: 0, window: 18)
            ? buffer[..length]
            : throw new InvalidOperationException("Compressing a page failed.");
        ArrayPool<byte>.Shared.Return(buffer);
        return compressed;
    }

    private byte[] Decompress()
    {
        var plain = GC.AllocateUninitializedArray<byte>(_length);
        return BrotliDecoder.TryDecompress(_compressed, plain, out _)
            ? plain
            : throw new InvalidOperationException("Decompressing a page failed.");
    }
}
