using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Security;
using Orca.Execution.Platform;
using Orca.Execution.Scenarios;
using Orca.Plans;

namespace Orca.Execution.Connections;

/// <summary>The HTTP connections of a scenario's users: shared, per user, or per iteration, as the plan says. Thread-safe.</summary>
internal sealed class HttpConnections : IDisposable
{
    private readonly HttpSettings _settings;
    private readonly TimeProvider _time;
    private readonly Lazy<Outcome<SslClientAuthenticationOptions>> _ssl;
    private readonly HostAddresses _hosts;
    private readonly Lazy<HttpMessageInvoker> _shared;
    private readonly IWebProxy? _machineProxy = ProxyBypass.OfMachine();
    private readonly ConcurrentDictionary<(string, int), KeepAlive> _keepAlive = new();
    private long _lastOpened;

    public HttpConnections(
        HttpSettings settings, string dataFolder, TimeProvider time, string? certificatePassword = null, Uri? target = null)
    {
        (_settings, _time, _shared, Routes) = (settings, time, new(() => Open(credentials: null)), new(settings, target, time));
        _ssl = new(() => TlsFiles.Read(settings, dataFolder, certificatePassword));
        _hosts = new(time, Dns.GetHostAddressesAsync);
        Proxy = Uri.TryCreate(settings.Proxy, UriKind.Absolute, out var proxy) ? proxy : null;
        Flow = UsesReactor ? ExecutionContext.Capture() : null;
    }

    /// <summary>Gets the proxy that the plan names, with its credentials.</summary>
    public Uri? Proxy { get; }

    /// <summary>Gets the address of the service that Orca has started, or null. Requests to it bypass the machine's proxy.</summary>
    public Uri? LocalService { get; init; }

    public Routes Routes { get; }

    public bool UsesReactor => _settings.Reactor && Epoll.IsSupported;

    /// <summary>Gets the flow, without any user, in which requests that the kernel can time are sent; null without the reactor.</summary>
    public ExecutionContext? Flow { get; }

    /// <summary>Gets what records each new connection.</summary>
    public Action<Opening>? Record { get; init; }

    /// <summary>Gets what is told the host and port of a proxy, for each connection to it.</summary>
    public Action<string>? UsingProxy { get; init; }

    /// <inheritdoc cref="LoadEngineOptions.HttpMeters"/>
    public IMeterFactory? Meters { get; init; }

    // A server takes all requests on a connection that has logged in as those of its account.
    private bool AreShared => _settings is { Connections: ConnectionMode.Shared, Auth: null or { Scheme: AuthScheme.OAuth2 } };

    /// <summary>Sends a request as the only one on a new connection, where it can't meet an orderly end again.</summary>
    public async Task<HttpResponseMessage> SendAloneAsync(HttpRequestMessage request, ICredentials? credentials, CancellationToken ct)
    {
        // The connection stays open until the body is read.
        using var alone = Open(credentials);
        return await alone.SendAsync(request, ct);
    }

    /// <summary>Opens a connection as a request would, and closes it without sending one.</summary>
    public async Task<Opening> OpenAndCloseAsync(Uri address, CancellationToken ct)
    {
        Opening? opening = null;
        var (handler, isOpen) = (CreateHandler(credentials: null), false);
        handler.PlaintextStreamFilter = (context, _) =>
        {
            // A proxy's tunnel comes here first.
            opening ??= ConnectionOpener.OpenedFor(context.InitialRequestMessage);
            isOpen = context.InitialRequestMessage.Method != HttpMethod.Connect;
            return isOpen ? throw new IOException("The connection is only a check.") : new(context.PlaintextStream);
        };
        using var invoker = new HttpMessageInvoker(handler);
        using var request = new HttpRequestMessage(HttpMethod.Get, address);
        (request.Version, request.VersionPolicy) = (_settings.Version, HttpVersionPolicy.RequestVersionExact);
        try
        {
            // Only a proxy can answer, if it refuses the tunnel.
            using var response = await invoker.SendAsync(request, ct);
            throw new HttpRequestException(HttpRequestError.ProxyTunnelError, $"The proxy returned {(int)response.StatusCode}.");
        }
        catch (HttpRequestException) when (isOpen)
        {
            return opening!;
        }
    }

    /// <summary>Gets the invoker that sends a user's requests. Give it back with <see cref="Return"/>.</summary>
    public HttpMessageInvoker Take(ICredentials? credentials = null) => AreShared ? _shared.Value : Open(credentials);

    public void Return(HttpMessageInvoker connections)
    {
        if (!AreShared)
        {
            connections.Dispose();
        }
    }

    public KeepAlive KeepAliveOf(Uri address) => _keepAlive.GetOrAdd((address.IdnHost, address.Port), static _ => new());

    public void Opened(Opening opening)
    {
        Volatile.Write(ref _lastOpened, opening.Ended);
        if (opening.Began != 0)
        {
            Record?.Invoke(opening);
        }
    }

    public bool HasOpenedSince(long timestamp) => Volatile.Read(ref _lastOpened) >= timestamp;

    public void Dispose()
    {
        if (_shared.IsValueCreated)
        {
            _shared.Value.Dispose();
        }
    }

    /// <summary>Returns why the files with certificates can't be used, or null.</summary>
    public Problem? CheckCertificates() => _ssl.Value.TryGet(out _, out var problems) ? null : problems[0];

    private HttpMessageInvoker Open(ICredentials? credentials) => new(CreateHandler(credentials));

    private IWebProxy? ChooseProxy()
    {
        if (Proxy is not null)
        {
            return new WebProxy($"{Proxy.Scheme}://{Proxy.Authority}") { Credentials = Origins.CredentialsOf(Proxy) };
        }

        return LocalService is { } service
            ? new ProxyBypass(_machineProxy ?? HttpClient.DefaultProxy, address => address.Authority == service.Authority)
            : _machineProxy;
    }

    private SocketsHttpHandler CreateHandler(ICredentials? credentials) => new ConnectionOpener(_time, _hosts, this).Observe(new()
    {
        SslOptions = _ssl.Value.TryGet(out var ssl, out var problems) ? ssl : throw new InvalidOperationException(problems[0].ToString()),
        MeterFactory = Meters,
        UseProxy = _settings.Proxy != HttpSettings.ProxyNone,
        Proxy = Routes.Around(ChooseProxy()),
        Credentials = credentials,
        ResponseHeaderEncodingSelector = credentials is null ? null : Handshake.ChooseEncoding,

        // UserHttp keeps each user's cookies, and HttpExchange decompresses responses, follows redirects, and counts each of them.
        UseCookies = false,
        AllowAutoRedirect = false,

        // Headers that the test didn't set would cost time.
        ActivityHeadersPropagator = null,
        PooledConnectionLifetime = _settings.ConnectionLifetime ?? Timeout.InfiniteTimeSpan,

        // With one connection, requests beyond the server's stream limit would wait until others end.
        EnableMultipleHttp2Connections = true,
    });
}
