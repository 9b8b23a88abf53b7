using System.Buffers;
using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using Orca.Execution.Platform;
using Orca.Execution.Streams;

namespace Orca.Execution.Http;

/// <summary>A response body that is decoded and counted while it is read.</summary>
internal sealed class ResponseBody : HttpContent
{
    /// <summary>The longest body of which a copy is kept.</summary>
    public const int MaxCopy = 16 * 1024 * 1024;

    private const int ChunkLength = 64 * 1024;

    private readonly HttpContent _inner;
    private readonly string[] _encodings;

    // Whoever ends or closes the body takes it out, because it can then serve another request.
    private IMeteredRequest? _exchange;
    private MemoryStream? _copy;
    private DecodingStream? _outermost;
    private BodyStream? _stream;
    private bool _isDiscarded;

    public ResponseBody(HttpContent inner, string[] encodings, bool keepsStart)
    {
        (_inner, _encodings, Start) = (inner, encodings, keepsStart ? [] : null);
        ContentHeaders.Copy(inner, this);
        if (encodings.Length > 0)
        {
            Headers.Remove("Content-Length");
            Headers.Remove("Content-Encoding");
        }
    }

    /// <summary>Gets the bytes read so far, after decoding.</summary>
    public long Bytes { get; private set; }

    public long EncodedBytes => _outermost?.EncodedBytes ?? Bytes;

    /// <summary>Gets the first bytes, if they are kept.</summary>
    public byte[]? Start { get; private set; }

    /// <summary>Gets what counts the messages, if the body has any.</summary>
    public HttpStream? Messages { get; init; }

    /// <summary>Gets or sets whether a client that buffers this body reads none of it, so that <see cref="DrainAsync"/> can.</summary>
    public bool IsLeftOpen { get; set; }

    /// <summary>Gets whether the body is that of another client.</summary>
    public bool IsWatched { get; init; }

    /// <summary>Gets whether <see cref="ReadCopy"/> is needed.</summary>
    public bool KeepsCopy { get; init; }

    /// <summary>Gets whether a client has begun to read the body to its end.</summary>
    public bool IsCopied { get; private set; }

    /// <summary>Gets whether it does so without seeing the bytes meanwhile, as <c>GetAsync</c> does.</summary>
    public bool IsBuffered { get; private set; }

    /// <summary>Gets whether the test gets the body with its compression.</summary>
    public bool IsEncoded => Headers.NonValidated.Contains("Content-Encoding");

    private RequestMeter? Meter => _exchange?.Meter;

    /// <summary>Leaves the reading to the test, and reports its end to an exchange.</summary>
    public void HandOver(IMeteredRequest exchange) => _exchange = exchange;

    /// <summary>Returns what was read so far as text, or null if it is too long or can't be decoded.</summary>
    public string? ReadCopy()
    {
        if (Bytes > MaxCopy)
        {
            return null;
        }

        var bytes = _copy is null ? [] : new ArraySegment<byte>(_copy.GetBuffer(), 0, (int)_copy.Length);
        var plain = IsEncoded ? DecodingStream.Decode(bytes, Headers.ContentEncoding, MaxCopy) : (ArraySegment<byte>?)bytes;
        return plain is { } text ? Charsets.Of(this).GetString(text).TrimStart('\uFEFF') : null;
    }

    /// <summary>Lets a client that buffers this body read it to its end, and keep nothing. Whoever reads its stream gets it.</summary>
    public void Discard()
    {
        _isDiscarded = true;

        // The client would refuse a length that doesn't fit into its buffer.
        if (Headers.ContentLength > ScenarioHttp.MaxBufferedBody)
        {
            Headers.Remove("Content-Length");
        }
    }

    /// <summary>Opens a body that <see cref="IsLeftOpen"/>. Its usual stream is the client's empty buffer.</summary>
    public Task<Stream> OpenAsync(CancellationToken ct) => CreateContentReadStreamAsync(ct);

    /// <summary>Reads and drops the body, with a buffer that is small enough for many listeners.</summary>
    public async Task DrainAsync(CancellationToken ct)
    {
        var (body, chunk) = (await CreateContentReadStreamAsync(ct), new byte[4096]);
        while (await body.ReadAsync(chunk, ct) > 0)
        {
            // Reading counts the messages.
        }
    }

    /// <summary>Replaces this body in a response by one in memory, and drops what exceeds a length.</summary>
    public async Task LoadStartAsync(HttpResponseMessage response, int maxLength, CancellationToken ct)
    {
        using var start = new MemoryStream();
        await CopyAsync(await CreateContentReadStreamAsync(ct), start, maxLength, ct);
        response.Content = new ByteArrayContent(start.GetBuffer(), 0, (int)start.Length);
        Headers.Remove("Content-Length");
        ContentHeaders.Copy(this, response.Content);
        Dispose();
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken ct)
    {
        if (IsLeftOpen)
        {
            return;
        }

        IsBuffered = true;
        using var body = Open(await _inner.ReadAsStreamAsync(ct));
        await CopyAsync(body, _isDiscarded ? Stream.Null : stream, long.MaxValue, ct);
    }

    protected override void SerializeToStream(Stream stream, TransportContext? context, CancellationToken ct)
    {
        if (!IsWatched)
        {
            Blocking.Wait(SerializeToStreamAsync(stream, context, ct));
            return;
        }

        // Only closing the body ends a read that blocks.
        IsCopied = IsBuffered = true;
        using var body = Open(_inner.ReadAsStream(ct));
        using var cancellation = ct.Register(body.Dispose);
        try
        {
            body.CopyTo(stream);
        }
        catch (Exception e)
        {
            Meter?.BodyBroke(e, ct);
            throw;
        }
    }

    protected override Stream CreateContentReadStream(CancellationToken ct) => Open(_inner.ReadAsStream(ct));

    protected override Task<Stream> CreateContentReadStreamAsync() => CreateContentReadStreamAsync(CancellationToken.None);

    protected override async Task<Stream> CreateContentReadStreamAsync(CancellationToken ct) => Open(await _inner.ReadAsStreamAsync(ct));

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            RecordClose();
            Messages?.Closed();
            _stream?.Dispose();
            _inner.Dispose();
        }

        base.Dispose(disposing);
    }

    private IMeteredRequest? TakeExchange() => Interlocked.Exchange(ref _exchange, null);

    private void RecordClose()
    {
        if (Meter is not { } meter)
        {
            return;
        }

        lock (meter.Ending)
        {
            TakeExchange()?.Meter.BodyClosed();
        }
    }

    private void Received(ReadOnlySpan<byte> bytes, bool isEnd)
    {
        var now = Meter?.Received();
        Messages?.Received(bytes, now);
        Bytes += bytes.Length;
        Start = Start is { } start ? RequestText.Extend(start, bytes) : null;
        if (KeepsCopy && Bytes <= MaxCopy)
        {
            (_copy ??= new()).Write(bytes);
        }

        if (isEnd)
        {
            Messages?.Ended();
            TakeExchange()?.BodyEnded();
        }
    }

    private void Broke(Exception failure, CancellationToken ct)
    {
        Messages?.Broke(failure, ct);
        Meter?.BodyBroke(failure, ct);
    }

    private BodyStream Open(Stream body)
    {
        foreach (var encoding in _encodings)
        {
            var decoded = new DecodingStream(body, encoding) { IsRange = Headers.NonValidated.Contains("Content-Range") };
            (body, _outermost) = (decoded, _outermost ?? decoded);
        }

        return _stream = new(body, this);
    }

    private async Task CopyAsync(Stream from, Stream to, long maxLength, CancellationToken ct)
    {
        var chunk = ArrayPool<byte>.Shared.Rent(ChunkLength);
        IsCopied = true;
        try
        {
            while (Bytes < maxLength && await from.ReadAsync(chunk.AsMemory(0, (int)Math.Min(chunk.Length, maxLength - Bytes)), ct) is > 0 and var read)
            {
                await to.WriteAsync(chunk.AsMemory(0, read), ct);
            }
        }
        catch (Exception e)
        {
            // The destination can fail too: the client's buffer has a limit.
            Meter?.BodyBroke(e, ct);
            throw;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(chunk);
        }
    }

    private sealed class BodyStream(Stream inner, ResponseBody body) : ForwardStream(inner)
    {
        public override Task CopyToAsync(Stream destination, int bufferSize, CancellationToken ct) => body.CopyAsync(this, destination, long.MaxValue, ct);

        public override int Read(Span<byte> buffer)
        {
            if (body.IsWatched)
            {
                return ReadDirectly(buffer);
            }

            // Only an asynchronous read can time out.
            var chunk = ArrayPool<byte>.Shared.Rent(buffer.Length);
            var read = Blocking.Wait(ReadAsync(chunk, 0, buffer.Length, CancellationToken.None));
            chunk.AsSpan(0, read).CopyTo(buffer);
            ArrayPool<byte>.Shared.Return(chunk);
            return read;
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken ct = default)
        {
            int read;
            RequestMeter? waiting = null;
            body.Messages?.Reading();
            try
            {
                var reading = body.Meter?.MaxSilence(ct) is { } limit ? ReadWithinAsync(buffer, limit, ct) : Inner.ReadAsync(buffer, ct);
                waiting = reading.IsCompleted ? null : body.Meter;
                waiting?.BeginRead();
                read = await reading;
            }
            catch (Exception e)
            {
                body.Broke(e, ct);
                throw;
            }
            finally
            {
                waiting?.EndRead();
            }

            body.Received(buffer.Span[..read], isEnd: read == 0 && !buffer.IsEmpty);
            return read;
        }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            body.Messages?.Sending(buffer);
            Inner.Write(buffer);
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken ct = default)
        {
            body.Messages?.Sending(buffer.Span);
            try
            {
                await Inner.WriteAsync(buffer, ct);
            }
            catch (Exception e)
            {
                body.Messages?.Broke(e, ct);
                throw;
            }
        }

        protected override void Dispose(bool disposing)
        {
            // First, because closing makes a pending read fail.
            body.Messages?.Closed();
            body.RecordClose();
            base.Dispose(disposing);
        }

        // A client that blocks must not also need a thread of the pool.
        private int ReadDirectly(Span<byte> buffer)
        {
            int read;
            var meter = body.Meter;
            body.Messages?.Reading();
            meter?.BeginRead();
            try
            {
                read = Inner.Read(buffer);
            }
            catch (Exception e)
            {
                body.Broke(e, CancellationToken.None);
                throw;
            }
            finally
            {
                meter?.EndRead();
            }

            body.Received(buffer[..read], isEnd: read == 0 && !buffer.IsEmpty);
            return read;
        }

        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        private async ValueTask<int> ReadWithinAsync(Memory<byte> buffer, TimeSpan limit, CancellationToken ct)
        {
            using var silence = CancellationTokenSource.CreateLinkedTokenSource(ct);
            try
            {
                var reading = Inner.ReadAsync(buffer, silence.Token);
                if (!reading.IsCompleted)
                {
                    silence.CancelAfter(limit);
                }

                return await reading;
            }
            catch (OperationCanceledException e) when (silence.IsCancellationRequested)
            {
                throw ct.IsCancellationRequested
                    ? new TaskCanceledException(e.Message, e, ct)
                    : new TaskCanceledException(string.Create(CultureInfo.InvariantCulture, $"The response's body was silent for {limit.TotalSeconds} s."), new TimeoutException());
            }
        }
    }
}

/// <summary>A request of Orca's client or of another, which waits for the test to read its body.</summary>
internal interface IMeteredRequest
{
    RequestMeter Meter { get; }

    void BodyEnded();
}
