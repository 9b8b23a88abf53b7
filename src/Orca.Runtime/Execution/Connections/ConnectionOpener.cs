using System.Collections.Immutable;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using Orca.Execution.Platform;

namespace Orca.Execution.Connections;

/// <summary>Opens and times the connections of a handler, and measures how long HTTP/2 requests wait on this drone until they are sent. Thread-safe.</summary>
/// <remarks>
/// When all streams are in use, .NET opens more connections, but one after another. A request waits for its turn, or until another
/// request ends. Opening the connection is the target's time; the rest of the wait is the drone's.
/// Over HTTP/1.1, nothing waits: each request that finds no free connection opens one at once.
/// </remarks>
internal sealed class ConnectionOpener(TimeProvider time, HostAddresses hosts, HttpConnections connections)
{
    private static readonly HttpRequestOptionsKey<ISendMeter> Meter = new("Orca.Meter");

    // Not in the request's options, which aren't thread-safe: it may get another connection, and end while this one is being opened.
    private static readonly ConditionalWeakTable<HttpRequestMessage, Opening> ByRequest = [];

    private ImmutableDictionary<(string, int), Opening> _lastHttp2 = ImmutableDictionary<(string, int), Opening>.Empty;

    /// <summary>Prepares a request before it is sent, if it can use HTTP/2.</summary>
    public static void Track(HttpRequestMessage request, ISendMeter meter)
    {
        if (CanUseHttp2(request))
        {
            request.Options.Set(Meter, meter);
        }
    }

    /// <summary>Ends that, so that the answer to a challenge counts neither as resent, nor the time before it as a wait.</summary>
    public static void Untrack(HttpRequestMessage request) => ((IDictionary<string, object?>)request.Options).Remove(Meter.Key);

    /// <summary>Returns the connection that was last opened for a request, or null.</summary>
    public static Opening? OpenedFor(HttpRequestMessage request) => ByRequest.TryGetValue(request, out var opening) ? opening : null;

    /// <summary>Makes a handler report what this object measures.</summary>
    public SocketsHttpHandler Observe(SocketsHttpHandler handler)
    {
        handler.ConnectCallback = ConnectAsync;
        handler.PlaintextStreamFilter = OnConnected;
        handler.RequestHeaderEncodingSelector = OnSending;
        return handler;
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken ct)
    {
        var (request, to) = (context.InitialRequestMessage, context.DnsEndPoint);
        var isTunnel = request.Method == HttpMethod.Connect && request.Version.Major == 1;
        var isProxy = isTunnel || HostOf(request) != (to.Host.Trim('[', ']'), to.Port);
        if (isProxy)
        {
            connections.UsingProxy?.Invoke($"{to.Host}:{to.Port}");
        }

        try
        {
            var usesTls = !isProxy && request.RequestUri!.Scheme is "https" or "wss";
            return (await OpenAndTimeAsync(context, usesTls, ct)).GetStream();
        }
        catch (SocketException e) when (isProxy && LimitErrors.FindKind(e) is null)
        {
            throw new UnreachableProxyException($"{to.Host}:{to.Port}: {e.Message}");
        }
    }

    private async ValueTask<Attempt> OpenAndTimeAsync(SocketsHttpConnectionContext context, bool usesTls, CancellationToken ct)
    {
        var (host, port, began) = (context.DnsEndPoint.Host, context.DnsEndPoint.Port, time.GetTimestamp());
        if (connections.Routes.SocketFor(host, port) is { } path)
        {
            var local = await OpenUnixSocketAsync(path, usesTls, ct);
            ByRequest.AddOrUpdate(context.InitialRequestMessage, new(began, null, time.GetTimestamp()));
            return new(local);
        }

        var known = connections.Routes.AddressesFor(host, port) ?? hosts;
        var addresses = await known.GetAsync(host, ct);
        long? resolved = IPAddress.IsValid(host) || known != hosts ? null : time.GetTimestamp();
        var search = new AddressSearch(time, (address, token) => OpenTcpAsync(new(address, port), usesTls, token));
        var attempt = await (known.HasConnected(host) ? search.InTurnAsync(addresses, ct) : search.RaceAsync(addresses, ct));
        if (attempt.Stream is not null)
        {
            known.Connected(host, attempt.Family);
            ByRequest.AddOrUpdate(context.InitialRequestMessage, new(began, resolved, time.GetTimestamp()));
        }

        return attempt;
    }

    private async ValueTask<Stream> OpenUnixSocketAsync(string path, bool usesTls, CancellationToken ct)
    {
        try
        {
            return (await OpenAsync(new UnixDomainSocketEndPoint(path), source: null, usesTls, ct)).GetStream();
        }
        catch (SocketException e) when (e.SocketErrorCode != SocketError.TooManyOpenSockets)
        {
            // For a missing file, .NET's error is that of a machine without free ports.
            throw Path.Exists(path)
                ? new SocketException((int)e.SocketErrorCode, $"{path}: {e.Message}")
                : new SocketException((int)SocketError.ConnectionRefused, $"There is no socket at {path}");
        }
    }

    private async ValueTask<Attempt> OpenTcpAsync(IPEndPoint address, bool usesTls, CancellationToken ct)
    {
        try
        {
            return await OpenAsync(address, connections.Routes.NextSource(address), usesTls, ct);
        }
        catch (SocketException e)
        {
            return Attempt.Refused(e);
        }
    }

    private ValueTask<Attempt> OpenAsync(EndPoint address, IPAddress? source, bool usesTls, CancellationToken ct) =>
        connections.UsesReactor
            ? ReactorStream.ConnectAsync(Reactor.Next(), address, source, usesTls, ct)
            : OpenSocketAsync(address, source, ct);

    private static async ValueTask<Attempt> OpenSocketAsync(EndPoint address, IPAddress? source, CancellationToken ct)
    {
        var socket = OpenFiles.CreateSocket(address is IPEndPoint ? source?.AddressFamily : address.AddressFamily, source);
        try
        {
            await socket.ConnectAsync(address, ct);
            return new(new NetworkStream(socket, ownsSocket: true));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    // Through a proxy's tunnel, this is called twice: for the CONNECT, which has opened the socket, and for the request itself.
    private ValueTask<Stream> OnConnected(SocketsHttpPlaintextStreamFilterContext context, CancellationToken ct)
    {
        var (request, stream) = (context.InitialRequestMessage, context.PlaintextStream);
        var opening = ByRequest.GetValue(request, static _ => new(0, null, 0));
        (opening.Ended, opening.HasTls) = (time.GetTimestamp(), stream is SslStream);
        connections.Opened(opening);
        var socket = FindSocket(stream);
        socket?.EndHandshake();
        if (context.NegotiatedHttpVersion.Major > 1)
        {
            ImmutableInterlocked.Update(ref _lastHttp2, last => last.SetItem(HostOf(request), opening));
            return new(new GoAwayStream(stream, time));
        }

        if (request.Method == HttpMethod.Connect)
        {
            return new(stream);
        }

        var clock = socket?.StartClock(time);
        return new(new SingleSendStream(stream, connections.KeepAliveOf(request.RequestUri!), time) { Clock = clock });
    }

    // .NET hides the socket of a proxy's tunnel.
    private static ReactorStream? FindSocket(Stream stream) =>
        stream is SslStream tls ? FindSocket(InnerOf(tls)) : stream as ReactorStream;

    // The property is protected.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_InnerStream")]
    private static extern Stream InnerOf(AuthenticatedStream stream);

    // The handler asks for the encoding of the headers each time a request has its stream. Every request has Accept-Encoding.
    private Encoding OnSending(string header, HttpRequestMessage request)
    {
        if (CanUseHttp2(request) && header == "Accept-Encoding" && request.Options.TryGetValue(Meter, out var meter))
        {
            meter.Sending(_lastHttp2.GetValueOrDefault(HostOf(request)));
        }

        // Cookies go back byte for byte.
        return header == "Cookie" ? Encoding.Latin1 : Encoding.UTF8;
    }

    private static bool CanUseHttp2(HttpRequestMessage request) =>
        request.Version.Major > 1 || request.VersionPolicy == HttpVersionPolicy.RequestVersionOrHigher;

    private static (string, int) HostOf(HttpRequestMessage request) => (request.RequestUri!.IdnHost, request.RequestUri.Port);
}

/// <summary>A proxy took no connection. .NET's own message names only the target.</summary>
internal sealed class UnreachableProxyException(string message) : IOException(message);

/// <summary>The timestamps of a new connection.</summary>
/// <param name="Began">When opening began; 0 inside a proxy's tunnel.</param>
/// <param name="Resolved">When the host's addresses were known; null if they took no lookup.</param>
/// <param name="Connected">When the socket was connected.</param>
internal sealed record Opening(long Began, long? Resolved, long Connected)
{
    /// <summary>Gets or sets when the connection was ready for requests.</summary>
    public long Ended { get; set; }

    public bool HasTls { get; set; }

    /// <summary>Gets or sets whether the host has answered an HTTP/2 request that was sent since.</summary>
    public bool IsUsed { get; set; }

    /// <summary>Returns how much of the opening came after a timestamp.</summary>
    public long After(long timestamp) => Math.Max(0, Ended - Math.Max(Began, timestamp));
}

/// <summary>Is told each time an HTTP/2 request has its stream, with the connection to its host that was opened last.</summary>
internal interface ISendMeter
{
    void Sending(Opening? last);
}
