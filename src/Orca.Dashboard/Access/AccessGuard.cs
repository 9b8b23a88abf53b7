using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Primitives;

namespace Orca.Dashboard.Access;

/// <summary>Decides whether a request may look or operate.</summary>
internal sealed class AccessGuard(IOptions<DashboardOptions> configured, TimeProvider clock, ILogger<AccessGuard> logger)
{
    private const string CommandHeader = "X-Orca-Command";
    private const string Bearer = "Bearer ";

    private readonly DashboardOptions _options = configured.Value;
    private string? _ticket;

    /// <summary>Gets the token that may operate.</summary>
    public string Token { get; } = configured.Value.Token ?? CreateToken();

    public string? BackLink => _options.BackLink;

    /// <summary>Creates a token that signs in once. Other users of the machine can read the command line of a browser.</summary>
    public string CreateTicket() => _ticket = CreateToken();

    /// <summary>Logs the random token if it is needed, and the keys that this kind of sign-in doesn't use.</summary>
    public void LogSignIn(EndpointDataSource endpoints, ILogger keysLogger)
    {
        if (endpoints.Endpoints.OfType<RouteEndpoint>().FirstOrDefault(GuardedRoutes.IsHome) is not { } home)
        {
            return;
        }

        if (RequiresAuthorization(home))
        {
            WarnIfSet(_options.Token, nameof(_options.Token), "the host's authorization decides");
            WarnIfSet(_options.ReadToken, nameof(_options.ReadToken), "the host's authorization decides");
            return;
        }

        WarnIfSet(_options.OperatePolicy, nameof(_options.OperatePolicy), "the dashboard is mapped without RequireAuthorization()");
        if (_options.Token is null)
        {
            DashboardLog.RandomToken(logger, home.RoutePattern.RawText ?? "/", Token);
        }

        void WarnIfSet(string? value, string key, string reason)
        {
            if (value is not null)
            {
                DashboardLog.UnusedKey(keysLogger, key, reason);
            }
        }
    }

    /// <summary>Returns why a request may come from the page of another site, or null.</summary>
    public string? FindForeign(HttpRequest request)
    {
        var (host, headers) = (request.Host.Host, request.Headers);
        if (!LocalRequest.IsLoopback(host) && !IsNamed(host))
        {
            return $"The dashboard doesn't answer to the name '{host}'. If it's yours, add it with --host, or to Orca:Dashboard:Hosts.";
        }

        // A link from another site may open a page, which that site can't read. Browsers send Sec-Fetch-Site only to loopback and over TLS.
        var isLink = HttpMethods.IsGet(request.Method) && headers["Sec-Fetch-Dest"] == "document";
        var isForeign = headers["Sec-Fetch-Site"] is [var site]
            ? site is not ("same-origin" or "none")
            : headers.Origin.Count > 0 && !IsOwnOrigin(headers.Origin.ToString(), request.Host);
        return isForeign && !isLink ? "The dashboard rejects requests from other sites." : null;
    }

    /// <summary>Returns why a request may not be a command, or null. The page of another site can send neither header.</summary>
    public static string? FindUnfitCommand(HttpRequest request, Right right) =>
        right != Right.Operate ? "You may look, but not start, change, or stop runs."
        : !request.Headers.ContainsKey(CommandHeader) && GetBearer(request) is null ? $"A command needs the header '{CommandHeader}: 1', or a bearer token."
        : null;

    /// <summary>Returns what to tell a sender that has no right. It doesn't depend on the token that was sent.</summary>
    public string ExplainMissingRight(Visit visit)
    {
        if (!MayUseToken(visit.Context))
        {
            var advice = visit.HasHome ? "Set Orca__Dashboard__Token, and use that." : "Open the page there, or use an SSH tunnel.";
            return $"You need a valid token. The random one that Orca printed works only on its machine, and not through a proxy. {advice}";
        }

        var cause = GetCookie(visit.Context) is null ? "You need a valid token." : "Your sign-in has expired, or the token has changed.";
        return $"{cause} Open the address that Orca printed, or add ?token= and your token to this one.";
    }

    public async Task<Right> GetRightAsync(HttpContext context)
    {
        if (!RequiresAuthorization(context.GetEndpoint()!))
        {
            var bearer = GetBearer(context.Request);
            return bearer is null ? GetRightOfCookie(context) : GetRight(context, token => Matches(bearer, token));
        }

        return _options.OperatePolicy is not { } policy || (await context.RequestServices.GetRequiredService<IAuthorizationService>().AuthorizeAsync(context.User, context, policy)).Succeeded
            ? Right.Operate
            : Right.Look;
    }

    /// <summary>Sets a cookie that has the right of a token. Returns false if it isn't valid.</summary>
    public bool TrySignIn(HttpContext context, string token, string root)
    {
        token = Matches(token, _ticket) && Interlocked.Exchange(ref _ticket, null) is not null ? Token : token;
        if (GetRight(context, known => Matches(token, known)) == Right.None)
        {
            return false;
        }

        // With Strict, a link in a chat would arrive without the cookie.
        var isSecure = context.Request.IsHttps || context.Request.Headers["X-Forwarded-Proto"] == "https";
        var path = root == "/" ? root : root.TrimEnd('/');
        var cookie = new CookieOptions { HttpOnly = true, SameSite = SameSiteMode.Lax, Secure = isSecure, IsEssential = true, Path = path };
        context.Response.Cookies.Append(CookieName(context), SignedCookie.Create(token, clock.GetUtcNow()), cookie);
        return true;
    }

    // ASP.NET Core runs such an endpoint only after its authorization has succeeded.
    private static bool RequiresAuthorization(Endpoint endpoint) => endpoint.Metadata.GetMetadata<IAuthorizeData>() is not null && endpoint.Metadata.GetMetadata<IAllowAnonymous>() is null;

    private static string CreateToken() => RandomNumberGenerator.GetHexString(32, lowercase: true);

    // All ports of a host share their cookies.
    private static string CookieName(HttpContext context) => $"orca{context.Request.Host.Port}";

    private static string? GetCookie(HttpContext context) => context.Request.Cookies[CookieName(context)];

    private static string? GetBearer(HttpRequest request) =>
        request.Headers.Authorization is [{ } value] && value.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) ? value[Bearer.Length..] : null;

    private static bool Matches(string? given, string? token) =>
        given is not null && token is not null && CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given), Encoding.UTF8.GetBytes(token));

    private bool IsNamed(string host) => HostString.MatchesAny(host, [.. _options.Hosts.Select(name => new StringSegment(name))]);

    // A proxy may replace the Host header, or drop its port.
    private bool IsOwnOrigin(string origin, HostString host) =>
        origin.EndsWith($"://{host}", StringComparison.OrdinalIgnoreCase)
        || (Uri.TryCreate(origin, UriKind.Absolute, out var address) && address.Host.Length > 0 && IsNamed(address.IdnHost));

    // The random token is in a log, which more people can read than may run code.
    private bool MayUseToken(HttpContext context) => _options.Token is not null || LocalRequest.IsDirect(context);

    private Right GetRightOfCookie(HttpContext context) => GetCookie(context) is { } cookie
        ? GetRight(context, token => SignedCookie.IsValid(cookie, token, clock.GetUtcNow()))
        : Right.None;

    private Right GetRight(HttpContext context, Func<string, bool> proves)
    {
        if (proves(Token) && MayUseToken(context))
        {
            return Right.Operate;
        }

        return _options.ReadToken is { } readToken && proves(readToken) ? Right.Look : Right.None;
    }
}

internal enum Right
{
    None,
    Look,
    Operate,
}

/// <summary>The value of the cookie: the second in which it expires, a dot, and the HMAC of that second with a token as the key.</summary>
/// <remarks>
/// Browsers send a cookie to all ports of a host, so it must not reveal the token.
/// The dashboard stores nothing, so the cookie survives a restart. It isn't renewed, because a stolen one would then never expire.
/// </remarks>
internal static class SignedCookie
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(24);

    public static string Create(string token, DateTimeOffset now) => Sign(token, (now + Lifetime).ToUnixTimeSeconds());

    public static bool IsValid(string cookie, string token, DateTimeOffset now) =>
        long.TryParse(cookie.Split('.')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var expires)
        && now.ToUnixTimeSeconds() < expires
        && CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(cookie), Encoding.UTF8.GetBytes(Sign(token, expires)));

    private static string Sign(string token, long expires)
    {
        var second = expires.ToString(CultureInfo.InvariantCulture);
        var signature = HMACSHA256.HashData(Encoding.UTF8.GetBytes(token), Encoding.UTF8.GetBytes($"orca-dashboard-cookie {second}"));
        return $"{second}.{Convert.ToHexStringLower(signature)}";
    }
}

/// <summary>Recognizes the requests of this machine. Behind a proxy on this machine, every client has a loopback address.</summary>
internal static class LocalRequest
{
    // The middleware of ASP.NET Core for forwarded headers replaces X-Forwarded-For with X-Original-For.
    private static readonly string[] ProxyHeaders =
        ["Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Original-For", "X-Real-IP"];

    public static bool IsLoopback(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));

    /// <summary>Returns whether a request comes from loopback, and shows no sign of a proxy. A tunnel shows none.</summary>
    public static bool IsDirect(HttpContext context)
    {
        var (request, connection) = (context.Request, context.Connection);
        var isLocal = IPAddress.IsLoopback(connection.RemoteIpAddress ?? IPAddress.Loopback);
        if (!isLocal || Array.Exists(ProxyHeaders, request.Headers.ContainsKey))
        {
            return false;
        }

        // An nginx without settings adds no header, but most versions forward with HTTP/1.0, which no browser sends.
        if (HttpProtocol.IsHttp10(request.Protocol))
        {
            return false;
        }

        // Another name is an entry in the hosts file only if it comes with the port of this server.
        return IsLoopback(request.Host.Host) || (request.Host.Port ?? (request.IsHttps ? 443 : 80)) == connection.LocalPort;
    }
}
