using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using Orca.Execution.Connections;
using Orca.Execution.Logins;
using Orca.Execution.Scenarios;
using Orca.Execution.Streams;
using Orca.Execution.Users;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>What the requests of a scenario's users share: settings, connections, and the handlers of the test. Thread-safe after the setup.</summary>
internal sealed class ScenarioHttp : IDisposable
{
    private readonly ScenarioLoad _load;
    private readonly LoadEngineOptions _options;
    private readonly Func<HttpMessageHandler>? _createTransport;
    private readonly ConcurrentDictionary<int, GrpcMethod> _grpcMethods = [];
    private readonly string? _certificatePassword;
    private string? _targetPath;
    private volatile bool _isInUse;
    private bool _hasReachedTarget;
    private bool _hasGoneElsewhere;

    public ScenarioHttp(ScenarioLoad load, LoadEngineOptions options, ScenarioTest test)
    {
        (_load, _options, Settings, Target) = (load, options, test.Scenario.Http, options.Plan.Target ?? Origins.NoTarget);
        _certificatePassword = test.Parameters[TlsFiles.PasswordParameter];
        Connections = new(Settings, options.DataFolder, options.Clock, _certificatePassword, options.Plan.Target)
        {
            Record = RecordConnection,
            UsingProxy = NoteProxy,
            LocalService = options.Plan.Tags.ContainsKey(RunPlan.ServiceTag) ? options.Plan.Target : null,
            Meters = options.HttpMeters,
        };
        Headers = new(Settings, options.Plan, Connections.Proxy, options.Secrets);
        Expected = StatusSet.Of(Settings.Expect.AsSpan());
        _targetPath = Target.AbsolutePath.TrimEnd('/') is { Length: > 0 } path ? path : null;
        (Handlers, _createTransport) = ([.. test.HttpSetUp?.Handlers ?? []], test.HttpSetUp?.Transport);
        Tokens = new(load, options, Connect) { Function = test.HttpSetUp?.Token };
    }

    /// <summary>Gets the most bytes of a body that a client reads into memory: an eighth of what the process may use, and at most 2 GiB.</summary>
    public static long MaxBufferedBody { get; } = Math.Min(int.MaxValue, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8);

    public HttpSettings Settings { get; }

    /// <summary>Gets the base address of the users' clients.</summary>
    public Uri Target { get; private set; }

    public HttpConnections Connections { get; }

    public RequestHeaders Headers { get; }

    public Accounts Accounts { get; private set; } = Accounts.None;

    public ScenarioTokens Tokens { get; }

    public KnownAddresses Addresses { get; } = new();

    public StatusSet Expected { get; }

    /// <summary>Gets, by the number of an endpoint, how many of its requests weren't GraphQL; negative once one was.</summary>
    public int[] WithoutGraphQl { get; } = new int[NameTable.Other + 1];

    /// <summary>Gets what creates the test's handlers for a user, the outermost first.</summary>
    public ImmutableArray<Func<VirtualUser, DelegatingHandler>> Handlers { get; private set; }

    /// <summary>Gets what the test has put in place of <see cref="Connections"/>, or null.</summary>
    public HttpMessageInvoker? Transport { get; private set; }

    /// <summary>Gets the cookies of the test's transport, which each user begins with, or null.</summary>
    public CookieContainer? FirstCookies { get; private set; }

    public GrpcMethod GrpcMethodOf(int endpoint) => _grpcMethods.GetOrAdd(endpoint, static (number, load) => new(load, number), _load);

    /// <summary>Creates the transport of a test that is written in code, and returns why the scenario can't send requests, or null.</summary>
    public Problem? SetUp()
    {
        try
        {
            if (_createTransport is not null)
            {
                UseTransport(_createTransport());
            }
        }
        catch (Exception e)
        {
            return new($"Creating the HTTP transport of scenario '{_load.Scenario.Name}' failed with {e.GetType().Name}: {ErrorKind.GetMessage(e)}");
        }

        return Connections.Proxy is { } proxy && !_load.Targets.AllowsProxy(proxy)
            ? new($"{_load.Targets.Name(proxy)} does not allow the proxy {proxy.Host}:{proxy.Port}.") { Advice = "Add the proxy to AllowedTargets." }
            : Connections.CheckCertificates() ?? CheckTarget() ?? CheckSources() ?? ReadAccounts();
    }

    /// <summary>Opens one connection to the target, which counts in no figure. Returns null if the users open none to it.</summary>
    public async Task<ConnectionCheck?> CheckConnectionAsync(CancellationToken ct)
    {
        if (Transport is not null || _options.Plan.Target is not { Scheme: "http" or "https" } target || !_load.Targets.Allows(target))
        {
            return null;
        }

        using var connections = Connect(Settings with { Reactor = false });
        return await TargetProbe.CheckAsync(connections, target, _options.Clock, ct);
    }

    public void AddHandler(Func<VirtualUser, DelegatingHandler> create)
    {
        ArgumentNullException.ThrowIfNull(create);
        ThrowIfInUse();
        Handlers = Handlers.Add(create);
    }

    public void UseToken(TokenFunction getToken)
    {
        ArgumentNullException.ThrowIfNull(getToken);
        ThrowIfInUse();
        Tokens.Function = getToken;
    }

    /// <summary>Sends the requests where those of another scenario go, which still owns the transport.</summary>
    public void ShareTransportOf(ScenarioHttp other) => (Transport, Target) = (other.Transport, other.Target);

    public void UseTransport(HttpMessageHandler transport)
    {
        ArgumentNullException.ThrowIfNull(transport);
        ThrowIfInUse();
        Transport?.Dispose();
        (Transport, Target) = (new(transport), Target == Origins.NoTarget ? new("http://localhost/") : Target);
        while (transport is DelegatingHandler { InnerHandler: { } inner })
        {
            transport = inner;
        }

        var isTurnedOff = TransportSessions.TryTurnOff(transport);
        FirstCookies = isTurnedOff ? TransportSessions.ContainerOf(transport) : null;
        if (!isTurnedOff)
        {
            _load.Recorder.Note(
                "transport sessions",
                "The test's transport had already sent requests, so it kept handling cookies or redirects, and the users may have shared "
                + "a session. Pass a new handler, or set its UseCookies and AllowAutoRedirect to false.");
        }

        _load.Recorder.Note("transport", transport is SocketsHttpHandler or HttpClientHandler
            ? "The requests went through the test's own transport, so connections weren't measured, and the plan's settings for them didn't apply."
            : "The requests went to the test's own transport, with no network that Orca could measure. A server in memory shares its CPUs with the load, so expect other times when it is deployed.");
    }

    /// <summary>Ends the time in which the test can add handlers.</summary>
    public void BeginUse() => _isInUse = true;

    /// <summary>Throws if the drone doesn't allow an address, or if it is relative and the plan has no target.</summary>
    public void CheckAddress(Uri address)
    {
        if (!_load.Targets.Allows(address))
        {
            throw new InvalidOperationException($"{_load.Targets.Name(address)} does not allow {address.Host}:{address.Port}.");
        }

        if (ReferenceEquals(Target, Origins.NoTarget) && address.Host == Origins.NoTarget.Host)
        {
            throw new InvalidOperationException(
                $"'{address.PathAndQuery}' is a relative address and the plan names no target. Set \"target\" in the plan, or request an absolute address.");
        }

        NoteHost(address);
    }

    /// <summary>Returns whether an address is on the target's host. Without a target, every host counts.</summary>
    public bool IsTarget(Uri address) => ReferenceEquals(Target, Origins.NoTarget) || Hosts.AreSame(address, Target);

    /// <summary>Notes whether a request goes to the target, until one has.</summary>
    public void NoteHost(Uri address)
    {
        if (_hasReachedTarget)
        {
            return;
        }

        if (Hosts.AreSame(address, Target))
        {
            _hasReachedTarget = true;
            _load.Recorder.Rare.SentTo(host: null);
        }
        else if (!_hasGoneElsewhere)
        {
            _hasGoneElsewhere = true;
            _load.Recorder.Rare.SentTo(address.Authority);
        }
    }

    public UserLogin CreateLogin(HttpAuth auth, Account? account) => new(auth, account, Target, Connections.Routes, _load.Recorder);

    /// <summary>Notes the first request to the target's server that has lost a part of the target's path.</summary>
    public void NoteLostPath(HttpRequestMessage request)
    {
        if (_targetPath is not { } path || !Origins.AreSame(request.RequestUri!, Target))
        {
            return;
        }

        var used = request.RequestUri!.PathAndQuery;
        if (!used.StartsWith(path, StringComparison.Ordinal) || (used.Length > path.Length && used[path.Length] is not ('/' or '?')))
        {
            _targetPath = null;
            var slash = Target.AbsolutePath.EndsWith('/') ? "" : $"end the target with a slash ({path}/), and ";
            _load.Recorder.Note("target path", $"{RequestText.Name(request)} went outside the target's path {path}. To stay inside it, {slash}write addresses without a slash at the start.");
        }
    }

    public void Dispose()
    {
        Tokens.Dispose();
        Transport?.Dispose();
        Connections.Dispose();
    }

    /// <summary>Creates connections that count in no figure.</summary>
    private HttpConnections Connect(HttpSettings settings) =>
        new(settings, _options.DataFolder, _options.Clock, _certificatePassword, _options.Plan.Target);

    private Problem? CheckTarget() =>
        _options.Plan.Target is null && (Settings is not { Auth: null, UnixSocket: null } || Settings.CredentialHeaders.Any())
            ? new("A login, headers with credentials, and a Unix socket are only for the target, but the plan names none.")
            {
                Advice = "Set \"target\" in the plan, or add --target.",
            }
            : null;

    private Problem? CheckSources()
    {
        if (Connections.Routes.ForeignSources is not [var first, ..])
        {
            return null;
        }

        if (!Connections.Routes.HasSources)
        {
            return new($"This machine has none of the source addresses, such as {first}.")
            {
                Advice = "Add one of its IP addresses to http.sourceAddresses.",
            };
        }

        if (_options.Drone.Count == 1)
        {
            _load.Recorder.Note(
                "source addresses", $"Some source addresses, such as {first}, aren't this machine's, so they weren't used.");
        }

        return null;
    }

    private Problem? ReadAccounts()
    {
        if (Settings.Auth is not { } auth)
        {
            return null;
        }

        if (!Accounts.Read(auth, _options.Plan.Target, _options.Secrets, _options.DataFolder).TryGet(out var accounts, out var problems))
        {
            return problems[0];
        }

        Accounts = accounts;
        return null;
    }

    private void ThrowIfInUse()
    {
        if (_isInUse)
        {
            throw new InvalidOperationException("The users already have their HTTP clients. Add handlers and the transport in SetUpAsync.");
        }
    }

    private void NoteProxy(string proxy)
    {
        if (Connections.Proxy is null)
        {
            _load.Recorder.Note(
                ScenarioMeasurement.ProxyNote,
                $"Requests went to the machine's proxy {proxy}, whose times and errors count as the target's. "
                + $"To send them directly, {(_load.HasCode ? "set http.proxy to none" : "add --set http.proxy=none")}.");
        }
    }

    private void RecordConnection(Opening opening)
    {
        if (Connections.UsesReactor)
        {
            _load.Run.Dispatcher.UseReactors();
        }

        if (_load.Run is { IsClosed: false, Clock: var clock })
        {
            _load.Recorder.Connection(
                _load.PartAt(opening.Began),
                dns: opening.Resolved is { } resolved ? clock.Nanoseconds(resolved - opening.Began) : -1,
                connect: clock.Nanoseconds(opening.Connected - (opening.Resolved ?? opening.Began)),
                tls: opening.HasTls ? clock.Nanoseconds(opening.Ended - opening.Connected) : -1);
        }
    }
}

/// <summary>The handlers, the transport, and the token of a load test that is written in code, for all its scenarios.</summary>
internal sealed class HttpSetUp
{
    public List<Func<VirtualUser, DelegatingHandler>> Handlers { get; init; } = [];

    public Func<HttpMessageHandler>? Transport { get; set; }

    public TokenFunction? Token { get; set; }
}

/// <summary>Keeps the first addresses of a scenario, so that repeated ones are parsed and named only once. Thread-safe.</summary>
/// <remarks>Measured: a request costs 2% less.</remarks>
internal sealed class KnownAddresses
{
    private const int Places = 1024;
    private const int MaxLength = 512;

    private readonly KnownAddress?[] _known = new KnownAddress?[Places];

    /// <summary>Returns the address of a request, or null if its place is taken.</summary>
    public KnownAddress? Find(HttpRequestMessage request)
    {
        var text = request.RequestUri!.OriginalString;
        ref var place = ref _known[text.GetHashCode() & (Places - 1)];
        var known = place ??= new(ParsePlain(text), request.Method);
        return known.Address?.OriginalString == text ? known : null;
    }

    // Other text can mean different things, depending on the options that the address was created with.
    private static Uri? ParsePlain(string text) =>
        text.Length <= MaxLength && !text.Contains('#', StringComparison.Ordinal) && Uri.TryCreate(text, UriKind.Absolute, out var plain) && plain.AbsoluteUri == text ? plain : null;
}

/// <summary>An address, with the method of its first request. One that can't be kept is null, and takes its place so that it isn't tried again.</summary>
internal sealed record KnownAddress(Uri? Address, HttpMethod Method)
{
    /// <summary>Gets or sets the number of the endpoint, or −1.</summary>
    public int Endpoint { get; set; } = -1;
}
