using System.Buffers;
using System.Collections.Concurrent;
using System.Net;

namespace Orca.Execution.Requests;

/// <summary>A request body with files, which it reads while it is sent. Each piece has either bytes or a file.</summary>
/// <remarks>The base class tells Orca that the body can be sent again, and makes .NET wait for its end.</remarks>
internal sealed class UploadContent((byte[] Bytes, UploadFile? File)[] pieces) : ByteArrayContent([])
{
    private const int ChunkLength = 64 * 1024;

    protected override bool TryComputeLength(out long length)
    {
        length = pieces.Sum(piece => piece.File?.Length ?? piece.Bytes.Length);
        return true;
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken ct)
    {
        foreach (var (bytes, file) in pieces)
        {
            await (file is null ? stream.WriteAsync(bytes, ct) : CopyAsync(file, stream, ct));
        }
    }

    // Only the report reads a body this way, to show its start and to mask its secrets.
    protected override void SerializeToStream(Stream stream, TransportContext? context, CancellationToken ct) =>
        Array.ForEach(pieces, piece => stream.Write(piece.File?.Start ?? piece.Bytes));

    private static async ValueTask CopyAsync(UploadFile file, Stream to, CancellationToken ct)
    {
        using var handle = File.OpenHandle(file.Path);
        var chunk = ArrayPool<byte>.Shared.Rent(ChunkLength);
        for (long sent = 0; sent < file.Length;)
        {
            // Only a write may notice a cancellation, as Http2Upload explains.
            var wanted = chunk.AsMemory(0, (int)Math.Min(chunk.Length, file.Length - sent));
            var read = await RandomAccess.ReadAsync(handle, wanted, sent, CancellationToken.None);
            sent += read > 0 ? read : throw new InvalidOperationException($"{file.Path} has become shorter during the run.");
            await to.WriteAsync(wanted[..read], ct);
        }

        ArrayPool<byte>.Shared.Return(chunk);
    }
}

/// <summary>A file that is too large to travel in the plan.</summary>
/// <remarks>A drone sends only files that its own process has offered. Otherwise, a plan could make it send any file.</remarks>
internal sealed record UploadFile(string Path, long Length, byte[] Start)
{
    private const int StartLength = 16 * 1024;

    private static readonly ConcurrentDictionary<string, UploadFile> Offered = [];

    /// <summary>Lets the drones of this process send a file, and returns the part that stands for it.</summary>
    public static RequestPart Offer(FileStream file)
    {
        var start = new byte[Math.Min(StartLength, file.Length)];
        file.ReadExactly(start);
        Offered[file.Name] = new(file.Name, file.Length, start);
        return new(PartKind.File, file.Name);
    }

    /// <summary>Returns the file of a part, or null for a part of another kind.</summary>
    public static UploadFile? Of(RequestPart part) => part.Kind != PartKind.File ? null : Offered.GetValueOrDefault(part.Text)
        ?? throw new NotSupportedException("Only a drone in the leader's process can send files of more than 1 MiB.");
}
