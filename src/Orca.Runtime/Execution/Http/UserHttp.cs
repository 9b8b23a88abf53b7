using System.Net;
using Orca.Execution.Logins;
using Orca.Execution.Streams;
using Orca.Execution.Users;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>The HTTP side of one user: its clients, cookies, connections, and the responses it is still reading.</summary>
internal sealed partial class UserHttp : IDisposable
{
    private static readonly HttpRequestOptionsKey<(UserStep? Step, string? Endpoint)> Route = new("Orca.Route");
    private static readonly HttpRequestOptionsKey<bool> Carrier = new("Orca.Carrier");

    private readonly SimulatedUser _user;
    private readonly Lock _lock = new();
    private readonly List<RequestMeter> _unread = [];

    // The meters of the exchanges that are sending or spare. An exchange that is reused stays in it, and so takes no lock.
    private readonly List<RequestMeter> _meters = new(1);
    private HttpMessageInvoker? _connections;
    private HttpMessageInvoker? _handlers;
    private HttpMessageHandler? _handler;
    private HttpMessageHandler? _streamHandler;
    private UserPages? _pages;
    private CookieJar? _cookies;
    private string? _nextEndpoint;
    private HttpExchange? _spare;

    public UserHttp(SimulatedUser user)
    {
        (_user, Outcomes) = (user, new(user));
        user.Load.Http.BeginUse();
        var settings = user.Load.Http.Settings;
        Client = new HttpClient(new ClientHandler(this, step: null), disposeHandler: true)
        {
            BaseAddress = user.Load.Http.Target,
            MaxResponseContentBufferSize = ScenarioHttp.MaxBufferedBody,
            Timeout = settings.Timeout,
            DefaultRequestVersion = settings.Version,
            DefaultVersionPolicy = settings.Version.Major > 1 ? HttpVersionPolicy.RequestVersionExact : HttpVersionPolicy.RequestVersionOrLower,
        };
        Login = settings.Auth is { Scheme: not AuthScheme.OAuth2 } auth
            ? user.Load.Http.CreateLogin(auth, user.Load.Http.Accounts.Of(user.Number))
            : null;
        UseToken(user.Load.Http.Tokens.Of(user.Number));
        if (user.Load.Http.FirstCookies is { Count: > 0 } first)
        {
            Cookies.BeginWith(first);
        }
    }

    /// <summary>Gets the user's client. Its requests count in the step of their flow.</summary>
    public HttpClient Client { get; }

    /// <summary>Gets the handler for the test's own clients.</summary>
    public HttpMessageHandler Handler
    {
        get
        {
            _user.Load.SharesClients = true;
            return _handler ??= new TimeoutHandler(this);
        }
    }

    public HttpMessageHandler StreamHandler => _streamHandler ??= new CarrierHandler(this);

    public CookieJar Cookies
    {
        get => _cookies ?? Interlocked.CompareExchange(ref _cookies, new(_user.Context.Clock, _user.Load.Http.Target), null) ?? _cookies;
        set => _cookies = value;
    }

    public RequestOutcomes Outcomes { get; }

    /// <summary>Gets or sets whether the clients return server-sent events unread, where they would drop the body.</summary>
    public bool LeavesEventsOpen { get; set; }

    /// <summary>Gets or sets whether the user's next requests are known to be GraphQL.</summary>
    public bool SendsGraphQl { get; set; }

    /// <summary>Gets or sets whether one of the user's requests was redirected.</summary>
    public bool HasRedirects { get; set; }

    /// <summary>Gets or sets whether the user's stop has begun.</summary>
    public bool IsStopping { get; set; }

    /// <summary>Gets or sets the timestamp at which that stop has ended, if the user left requests behind.</summary>
    public long? StoppedAt { get; set; }

    /// <summary>Gets or sets the attempts of gRPC calls, once a channel of the user has repeated a call.</summary>
    public HedgedCalls? Hedges { get; set; }

    /// <summary>Gets how the user logs in, or null if the plan has no login, or one with tokens.</summary>
    public UserLogin? Login { get; private set; }

    public UserPages Pages => _pages ?? Interlocked.CompareExchange(ref _pages, new(_user, this), null) ?? _pages;

    public UserPages? PagesSoFar => _pages;

    public Action? BeforeLongThinking => _pages?.BeforeLongThinking;

    public IEnumerable<string> TypedSecrets => _pages?.Passwords.List() ?? [];

    public RecentRequests Recent => field ?? Interlocked.CompareExchange(ref field, new(this), null) ?? field;

    private bool HasPending => _meters.Count + _unread.Count > (_spare is null ? 0 : 1);

    /// <summary>Gets a client that counts its requests in one step, with the settings that <see cref="Client"/> has now.</summary>
    /// <param name="step">The step.</param>
    /// <param name="current">The client that this method returned last for the step.</param>
    public HttpClient ClientOf(UserStep step, HttpClient? current)
    {
        if (current is not null && current.Timeout == Client.Timeout && current.BaseAddress == Client.BaseAddress
            && current.DefaultRequestVersion == Client.DefaultRequestVersion && current.DefaultVersionPolicy == Client.DefaultVersionPolicy
            && current.MaxResponseContentBufferSize == Client.MaxResponseContentBufferSize)
        {
            return current;
        }

        return new HttpClient(new ClientHandler(this, step), disposeHandler: true)
        {
            Timeout = Client.Timeout,
            BaseAddress = Client.BaseAddress,
            DefaultRequestVersion = Client.DefaultRequestVersion,
            DefaultVersionPolicy = Client.DefaultVersionPolicy,
            MaxResponseContentBufferSize = Client.MaxResponseContentBufferSize,
        }.WithHeadersOf(Client);
    }

    /// <summary>Returns whether a request came through <see cref="StreamHandler"/>. Looking at its options would allocate.</summary>
    public bool IsCarrier(HttpRequestMessage request) => _streamHandler is not null && request.Options.TryGetValue(Carrier, out _);

    /// <summary>Counts the gRPC calls as streams that have a response and are still open when the user's work is done.</summary>
    public void ConfirmStreams()
    {
        if (_unread.Count > 0)
        {
            lock (_lock)
            {
                _unread.ForEach(static request => request.Messages?.Confirm());
            }
        }
    }

    public void NameNextRequest(string endpoint)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(endpoint);
        _nextEndpoint = endpoint;
    }

    public string? TakeNextEndpoint() => _nextEndpoint is null ? null : Interlocked.Exchange(ref _nextEndpoint, null);

    /// <summary>Changes the user's account, and gives up the connections that have logged in with the last one.</summary>
    public void UseAccount(string name, string password)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(password);
        var auth = _user.Load.Http.Settings.Auth
            ?? throw new InvalidOperationException("The plan has no login to use an account for. Set http.auth.scheme, or add --auth.");
        var account = NameRules.IsAccount(name)
            ? new Account(name, password)
            : throw new ArgumentException($"This isn't the name of an account. {NameRules.AccountAdvice}", nameof(name));
        if (auth.Scheme == AuthScheme.OAuth2)
        {
            UseToken(_user.Load.Http.Tokens.Of(account));
            return;
        }

        lock (_lock)
        {
            if (Login!.Account != account)
            {
                Login = _user.Load.Http.CreateLogin(auth, account);
                ReturnConnections();
            }
        }
    }

    public string? CookiesFor(Uri address) => Volatile.Read(ref _cookies)?.HeaderFor(address);

    public void KeepCookies(Uri address, HttpResponseMessage response)
    {
        if (response.Headers.NonValidated.TryGetValues("Set-Cookie", out var values))
        {
            KeepCookies(address, values);
        }
    }

    public void KeepCookies(Uri address, IEnumerable<string> values)
    {
        foreach (var value in values)
        {
            if (Cookies.Keep(value, address) is { } reason)
            {
                var name = value.Split(';')[0].Split('=') is [{ Length: > 0 } first, _, ..] ? $"The cookie '{Redaction.ForDisplay(first)}'" : "A cookie";
                var how = _user.Load.HasCode ? "set it with user.Cookies.Set" : "send it with -H \"Cookie: NAME=VALUE\"";
                _user.Load.Recorder.Note(
                    "cookie", $"{name} from {address.Authority} was ignored, because {reason}. If the test needs it, {how}.");
            }
        }
    }

    /// <summary>Keeps an exchange for reuse. Most users send one request at a time, so one is enough.</summary>
    public void Return(HttpExchange exchange)
    {
        if (Interlocked.CompareExchange(ref _spare, exchange, null) is not null)
        {
            Remove(exchange.Meter);
        }
    }

    public void Add(RequestMeter meter)
    {
        lock (_lock)
        {
            _meters.Add(meter);
        }
    }

    public void Remove(RequestMeter meter)
    {
        lock (_lock)
        {
            _meters.Remove(meter);
        }
    }

    /// <summary>Returns the meters whose request has no outcome yet.</summary>
    public List<RequestMeter> FindPending()
    {
        lock (_lock)
        {
            return [.. _meters.Concat(_unread).Where(static meter => meter.Pending is not null)];
        }
    }

    /// <summary>Gets what sends the user's requests now.</summary>
    public HttpMessageInvoker Connections()
    {
        if (Volatile.Read(ref _connections) is { } connections)
        {
            return connections;
        }

        lock (_lock)
        {
            return _connections ??= _user.Load.Http.Connections.Take(Login?.ForConnections);
        }
    }

    /// <summary>Adds a request whose response is still to be read.</summary>
    public void AddUnread(RequestMeter request)
    {
        lock (_lock)
        {
            _meters.Remove(request);
            _unread.Add(request);
        }
    }

    public void RemoveUnread(RequestMeter request)
    {
        lock (_lock)
        {
            _unread.Remove(request);
        }
    }

    /// <summary>Undoes <see cref="AddUnread"/>. Returns false if the iteration's end has taken the request first.</summary>
    public bool TryTakeBack(RequestMeter request)
    {
        lock (_lock)
        {
            if (!_unread.Remove(request))
            {
                return false;
            }

            _meters.Add(request);
            return true;
        }
    }

    /// <summary>Ends the user's start. Returns the status that fails it, or null.</summary>
    public StatusFailure? StartEnded()
    {
        ConfirmStreams();
        _cookies?.Save();
        return Outcomes.End(hasPassed: null, HasPending);
    }

    /// <summary>Counts the responses that the iteration didn't read to the end. Returns the request that fails it, or null.</summary>
    public StatusFailure? IterationEnded(bool? hasPassed = null)
    {
        if (_unread.Count > 0)
        {
            ConfirmStreams();
            RequestMeter[] unread;
            lock (_lock)
            {
                unread = [.. _unread.Where(static request => !request.IsDownloading)];
                _unread.RemoveAll(unread.Contains);
            }

            Array.ForEach(unread, static request => request.BodyLeft());
        }

        var settings = _user.Load.Http.Settings;
        if (settings.Connections == ConnectionMode.PerIteration)
        {
            ReturnConnections();
        }

        if (_cookies is not null && !_user.KeepsCookies)
        {
            _cookies.Restore();
        }

        _nextEndpoint = null;
        _pages?.IterationEnded();
        return Outcomes.End(hasPassed, HasPending);
    }

    public void Dispose()
    {
        Client.Dispose();
        UseToken(null);
        ReturnConnections();
        try
        {
            _handlers?.Dispose();
        }
        catch (Exception e)
        {
            ExecutionLog.HookFailed(_user.Context.Logger, e, $"{nameof(DelegatingHandler)}.{nameof(Dispose)}", _user.Load.Scenario.Name);
        }
    }

    private Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, UserStep? step, bool isDirect, CancellationToken ct)
    {
        step ??= _user.CurrentStep;
        var endpoint = TakeNextEndpoint();
        if (_user.Load.Http.Handlers.IsEmpty)
        {
            return MeasureAsync(request, step, endpoint, isDirect, ct);
        }

        request.Options.Set(Route, (step, endpoint));
        return (Volatile.Read(ref _handlers) ?? CreateHandlers()).SendAsync(request, ct);
    }

    private Task<HttpResponseMessage> MeasureAsync(HttpRequestMessage request, UserStep? step, string? endpoint, bool isDirect, CancellationToken ct)
    {
        if (request.RequestUri is not { IsAbsoluteUri: true })
        {
            request.RequestUri = new(_user.Load.Http.Target, request.RequestUri?.OriginalString);
        }

        _user.Load.Http.CheckAddress(request.RequestUri);
        if (_token is { } token && !token.TryAddTo(request))
        {
            return MeasureWithFirstTokenAsync(token, request, step, endpoint, isDirect, ct);
        }

        // A message that the test builds has .NET's default version, not the client's. Only HTTP/1.1 has Upgrade.
        if (_user.Load.Http.Settings.Version.Major > 1 && request.Version == HttpVersion.Version11
            && request.VersionPolicy == HttpVersionPolicy.RequestVersionOrLower && !request.Headers.NonValidated.Contains("Upgrade"))
        {
            (request.Version, request.VersionPolicy) = (Client.DefaultRequestVersion, Client.DefaultVersionPolicy);
        }

        return (Interlocked.Exchange(ref _spare, null) ?? AddExchange()).SendAsync(request, step, endpoint, isDirect, ct);
    }

    private HttpExchange AddExchange()
    {
        var exchange = new HttpExchange(_user, this);
        Add(exchange.Meter);
        return exchange;
    }

    private HttpMessageInvoker CreateHandlers()
    {
        lock (_lock)
        {
            return _handlers ??= new(_user.Load.Http.Handlers.Reverse().Aggregate((HttpMessageHandler)new InnermostHandler(this), (inner, create) =>
            {
                var outer = create(_user) is { InnerHandler: null } created
                    ? created
                    : throw new InvalidOperationException("Each user needs a new HTTP handler without an InnerHandler. Create it inside the function that you pass.");
                outer.InnerHandler = inner;
                return outer;
            }));
        }
    }

    private void ReturnConnections()
    {
        HttpMessageInvoker? connections;
        lock (_lock)
        {
            (connections, _connections) = (_connections, null);
        }

        if (connections is not null)
        {
            _user.Load.Http.Connections.Return(connections);
        }
    }
}
