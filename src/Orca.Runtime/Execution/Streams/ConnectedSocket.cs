using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using System.Text;
using Orca.Execution.Http;
using Orca.Execution.Users;

namespace Orca.Execution.Streams;

/// <summary>A WebSocket that a user keeps. It has no buffer while it waits, because a drone can have very many.</summary>
/// <remarks>.NET answers pings, and notices a close, only during a read. So a read waits for the start of the next message.</remarks>
internal sealed class ConnectedSocket(ClientWebSocket socket, MeasuredStream stream, TimeProvider clock) : UserSocket
{
    private const int FirstBuffer = 4096;
    private static readonly TimeSpan TimeToClose = TimeSpan.FromSeconds(1);

    private Action<ReadOnlyMemory<byte>>? _handle;
    private Task? _reading;
    private ValueTask<ValueWebSocketReceiveResult>? _next;
    private int _isReceiving;
    private int _isDisposed;

    public override string? SubProtocol => socket.SubProtocol;

    // The test's own timeout, or a frame that .NET rejects, ends the connection too.
    private bool IsUnusable => socket.State is WebSocketState.Aborted or WebSocketState.Closed && _isDisposed == 0;

    public static async Task<UserSocket> ConnectAsync(
        SimulatedUser user, string address, Action<ClientWebSocketOptions>? configure, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(address);
        var (socket, http) = (new ClientWebSocket(), user.Http);
        try
        {
            var target = new Uri(http.BaseAddress!, address);
            var scheme = target.Scheme is "https" or "wss" ? "wss" : "ws";

            // As in a browser, only the server sends pings.
            socket.Options.KeepAliveInterval = TimeSpan.Zero;
            if (http.DefaultRequestVersion.Major == 2)
            {
                // A browser uses HTTP/1.1 unless the server consents (RFC 8441). Without TLS, .NET wouldn't even try HTTP/2 then.
                socket.Options.HttpVersion = HttpVersion.Version20;
                socket.Options.HttpVersionPolicy = scheme == "wss" ? HttpVersionPolicy.RequestVersionOrLower : http.DefaultVersionPolicy;
            }

            configure?.Invoke(socket.Options);
            using var upgrade = new Upgrade(http);
            using var invoker = new HttpMessageInvoker(upgrade);
            await socket.ConnectAsync(new UriBuilder(target) { Scheme = scheme }.Uri, invoker, ct);
            var connected = new ConnectedSocket(socket, upgrade.Stream ?? throw NotMeasured(), user.Context.Clock);
            upgrade.Stream.Connection = connected;
            connected.LookAhead();
            return connected;
        }
        catch (Exception e)
        {
            socket.Dispose();
            user.Streams.PauseAfterFailure();

            // The request's own error says more, and the verdict knows it.
            if (e is WebSocketException { InnerException: HttpRequestException request })
            {
                throw request;
            }

            throw;
        }

        static InvalidOperationException NotMeasured() =>
            new("A handler of the test has replaced the response of the WebSocket. Let it return that response as it is.");
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask SendAsync(string text, CancellationToken ct)
    {
        var bytes = ArrayPool<byte>.Shared.Rent(Encoding.UTF8.GetByteCount(text));
        await SendAsync(bytes.AsMemory(0, Encoding.UTF8.GetBytes(text, bytes)), WebSocketMessageType.Text, ct);
        ArrayPool<byte>.Shared.Return(bytes);
    }

    public override ValueTask SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken ct) =>
        SendAsync(bytes, WebSocketMessageType.Binary, ct);

    public override ValueTask<string> ReceiveTextAsync(CancellationToken ct) =>
        ReceiveAsync(static (_, message) => Encoding.UTF8.GetString(message.Span), ct);

    public override ValueTask<byte[]> ReceiveBytesAsync(CancellationToken ct) =>
        ReceiveAsync(static (_, message) => message.ToArray(), ct);

    public override UserSocket OnText(Action<string> handle)
    {
        ArgumentNullException.ThrowIfNull(handle);
        return OnBytes(message => handle(Encoding.UTF8.GetString(message.Span)));
    }

    public override UserSocket OnBytes(Action<ReadOnlyMemory<byte>> handle)
    {
        ArgumentNullException.ThrowIfNull(handle);
        _handle = handle;
        _reading ??= ReadAllAsync();
        return this;
    }

    /// <summary>Reads and drops all further messages, so that they are measured, unless the test reads them.</summary>
    public void ReadIfNobodyDoes()
    {
        if (Volatile.Read(ref _isReceiving) == 0)
        {
            _reading ??= ReadAllAsync();
        }
    }

    public override async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        using var limit = new CancellationTokenSource(TimeToClose, clock);
        try
        {
            if (socket.State == WebSocketState.Open && _reading is not null)
            {
                // The messages that are under way still reach the test.
                await socket.CloseOutputAsync(WebSocketCloseStatus.EndpointUnavailable, null, limit.Token);
                await _reading.WaitAsync(limit.Token);
            }
            else if (socket.State == WebSocketState.Open)
            {
                await socket.CloseAsync(WebSocketCloseStatus.EndpointUnavailable, null, limit.Token);
            }
            else
            {
                await AnswerCloseAsync(limit.Token);
            }
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            // The server is gone or silent, which the iterations have shown.
        }

        socket.Dispose();
        await (_reading ?? Task.CompletedTask);
        stream.Dispose();
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask SendAsync(ReadOnlyMemory<byte> bytes, WebSocketMessageType type, CancellationToken ct)
    {
        try
        {
            await socket.SendAsync(bytes, type, endOfMessage: true, ct);
        }
        catch (Exception) when (IsUnusable)
        {
            stream.GiveUp();
            throw;
        }
    }

    private async Task ReadAllAsync()
    {
        try
        {
            while (true)
            {
                await ReceiveAsync(static (own, message) => own.Pass(message), CancellationToken.None);
            }
        }
        catch (WebSocketException e)
        {
            stream.Fail(MeasuredStream.Broken, ErrorKind.GetMessage(e));
        }
        catch (Exception e)
        {
            stream.FailByTest(e);
        }
    }

    [SuppressMessage("Reliability", "CA2012", Justification = "The next receive takes the result once.")]
    private void LookAhead() => _next = socket.ReceiveAsync(Memory<byte>.Empty, CancellationToken.None);

    private bool Pass(ReadOnlyMemory<byte> message)
    {
        _handle?.Invoke(message);
        return true;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<T> ReceiveAsync<T>(Func<ConnectedSocket, ReadOnlyMemory<byte>, T> convert, CancellationToken ct)
    {
        if (Interlocked.Exchange(ref _isReceiving, 1) != 0)
        {
            throw new InvalidOperationException(
                "The socket is already being read, by another call or for OnText, OnBytes, or ListenAsync.");
        }

        var (buffer, length, drops) = (Array.Empty<byte>(), 0, typeof(T) == typeof(bool));
        try
        {
            using var canceling = ct.UnsafeRegister(static socket => ((WebSocket)socket!).Abort(), socket);
            (var next, _next) = (_next, null);
            var part = await (next ?? socket.ReceiveAsync(Memory<byte>.Empty, CancellationToken.None));
            while (part.MessageType != WebSocketMessageType.Close && !part.EndOfMessage)
            {
                length = drops && _handle is null ? 0 : length;
                buffer = length < buffer.Length ? buffer : Grow(buffer);
                part = await socket.ReceiveAsync(buffer.AsMemory(length), CancellationToken.None);
                length += part.Count;
            }

            if (part.MessageType == WebSocketMessageType.Close)
            {
                var status = socket.CloseStatus ?? WebSocketCloseStatus.Empty;
                await AnswerCloseAsync(ct);
                throw new WebSocketException(
                    WebSocketError.ConnectionClosedPrematurely, $"The server closed the connection with {(int)status}.");
            }

            var message = convert(this, buffer.AsMemory(0, length));
            if (!drops && _isDisposed == 0)
            {
                LookAhead();
            }

            return message;
        }
        catch (Exception e) when (ct.IsCancellationRequested && IsUnusable)
        {
            stream.GiveUp();
            throw new OperationCanceledException("The wait for a message was canceled.", e, ct);
        }
        catch (Exception) when (IsUnusable)
        {
            stream.GiveUp();
            throw;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
            Volatile.Write(ref _isReceiving, 0);
        }
    }

    private Task AnswerCloseAsync(CancellationToken ct) => socket.State == WebSocketState.CloseReceived
        ? socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, ct)
        : Task.CompletedTask;

    private static byte[] Grow(byte[] full)
    {
        if (full.Length > ScenarioHttp.MaxBufferedBody / 2)
        {
            throw new InvalidDataException("The message is too large to keep in memory. Read it in parts, with a ClientWebSocket.");
        }

        var grown = ArrayPool<byte>.Shared.Rent(Math.Max(FirstBuffer, 2 * full.Length));
        full.CopyTo(grown, 0);
        ArrayPool<byte>.Shared.Return(full);
        return grown;
    }

    /// <summary>Sends the upgrade with the user's client, and keeps the stream that it opens.</summary>
    private sealed class Upgrade(HttpClient http) : HttpMessageHandler
    {
        public MeasuredStream? Stream { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
        {
            var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, ct);
            Stream = (response.Content as ResponseBody)?.Messages?.Measured;
            return response.StatusCode < HttpStatusCode.BadRequest ? response : response.EnsureSuccessStatusCode();
        }
    }
}
