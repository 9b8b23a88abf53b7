using System.Net;
using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using Orca.Execution.Platform;
using Orca.Execution.Streams;

namespace Orca.Execution.Http;

/// <summary>A request body that counts its bytes as they pass, and keeps the first ones.</summary>
internal sealed class CountingContent : HttpContent
{
    private long _bytes;

    public CountingContent(HttpContent inner)
    {
        Inner = inner;
        ContentHeaders.Copy(inner, this);
    }

    public HttpContent Inner { get; }

    public long Bytes => Interlocked.Read(ref _bytes);

    public byte[] Start { get; private set; } = [];

    /// <summary>Gets or sets what counts the messages of a gRPC call.</summary>
    public HttpStream? Messages { get; set; }

    /// <summary>Gets whether the body has begun and not ended, as while a gRPC client streams.</summary>
    public bool IsSending { get; private set; }

    /// <summary>Gets whether the server has yet to take the first message of a gRPC call, which may be unary.</summary>
    public bool IsInFirstMessage { get; private set; }

    /// <summary>Returns whether a request's body can be produced a second time.</summary>
    public static bool CanRepeat(HttpContent? body) => body switch
    {
        null or ByteArrayContent or ReadOnlyMemoryContent or JsonContent => true,
        CountingContent counting => CanRepeat(counting.Inner),
        MultipartContent parts => parts.All(CanRepeat),
        _ => false,
    };

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken ct)
    {
        // A redirect can ask for the same body again, and so can the end of a connection.
        if (Bytes > 0)
        {
            Messages?.Resending();
        }

        (_bytes, Start, IsSending) = (0, [], true);
        await Inner.CopyToAsync(new CountingStream(stream, this), context, ct);
        IsSending = false;
    }

    protected override void SerializeToStream(Stream stream, TransportContext? context, CancellationToken ct) =>
        Inner.CopyTo(new CountingStream(stream, this), context, ct);

    protected override bool TryComputeLength(out long length)
    {
        length = Inner.Headers.ContentLength ?? 0;
        return Inner.Headers.ContentLength is not null;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            Inner.Dispose();
        }

        base.Dispose(disposing);
    }

    private void Add(ReadOnlySpan<byte> bytes)
    {
        Interlocked.Add(ref _bytes, bytes.Length);
        Start = RequestText.Extend(Start, bytes);
        Messages?.Sending(bytes);
    }

    private sealed class CountingStream(Stream inner, CountingContent body) : ForwardStream(inner)
    {
        public override void Write(ReadOnlySpan<byte> buffer)
        {
            body.Add(buffer);
            Inner.Write(buffer);
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken ct = default)
        {
            body.Add(buffer.Span);
            return body.Messages is { Measured: null } ? WriteFirstMessageAsync(buffer, ct) : Inner.WriteAsync(buffer, ct);
        }

        protected override void Dispose(bool disposing)
        {
            // The stream belongs to the connection.
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
        private async ValueTask WriteFirstMessageAsync(ReadOnlyMemory<byte> buffer, CancellationToken ct)
        {
            body.IsInFirstMessage = true;
            await Inner.WriteAsync(buffer, ct);
            body.IsInFirstMessage = false;
        }
    }
}

/// <summary>Passes the headers of a body on to the one that replaces it, without parsing them.</summary>
internal static class ContentHeaders
{
    public static void Copy(HttpContent from, HttpContent to)
    {
        foreach (var (name, values) in from.Headers.NonValidated)
        {
            _ = values.Count == 1 ? to.Headers.TryAddWithoutValidation(name, values.ToString()) : to.Headers.TryAddWithoutValidation(name, values);
        }
    }
}
