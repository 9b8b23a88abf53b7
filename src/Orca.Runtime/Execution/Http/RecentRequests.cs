using System.Collections.Immutable;
using System.Net.Http.Headers;
using System.Runtime.CompilerServices;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>The last and the failed requests of an iteration. A response can repeat their credentials, and the test can quote it.</summary>
/// <remarks>Keeps only references, so a request allocates nothing. Credentials are searched only when a text is masked.</remarks>
internal sealed class RecentRequests(UserHttp http)
{
    private const int Capacity = 4;
    private const int MostFailed = 16;

    private Ring _ring;
    private ImmutableArray<Request> _failed = [];
    private int _added;
    private bool _hasRedirected;
    private ImmutableArray<(string Name, string Value)> _ofOtherOrigin = [];

    private Func<IEnumerable<string>> WithoutCookies => field ??= () => FindSecrets(withCookies: false);

    /// <summary>Adds a request that has its response. A long body isn't kept alive.</summary>
    public void Add(HttpRequestMessage request)
    {
        var body = HasLongBody(request) ? null : request.Content;
        _ring[Interlocked.Increment(ref _added) & (Capacity - 1)] = new(request.RequestUri, request.Headers, body);
    }

    /// <summary>Keeps the last requests until the iteration ends, because the message of a failure is recorded only then.</summary>
    public void KeepLast()
    {
        foreach (var request in _ring)
        {
            Keep(request);
        }
    }

    /// <summary>Keeps the credentials that a request can lose in a redirect: those in a long body, and those for one origin.</summary>
    public void Redirecting(HttpRequestMessage request, Uri to)
    {
        _hasRedirected = true;
        if (HasLongBody(request))
        {
            Keep(WithBody(request));
        }

        if (!Origins.AreSame(request.RequestUri!, to))
        {
            _ofOtherOrigin = [.. HttpRedirect.ListLost(request).Union(_ofOtherOrigin).Take(MostFailed)];
        }
    }

    public void Clear()
    {
        if (_added != 0 || !_failed.IsEmpty)
        {
            (_ring, _failed, _added, _hasRedirected, _ofOtherOrigin) = (default, [], 0, false, []);
        }
    }

    /// <summary>Hides the credentials of these requests, and the user's cookies, in all that this thread records or logs.</summary>
    public SecretScope Hide() => new(() => FindSecrets(withCookies: true));

    /// <summary>Does the same for a request that is recorded now, however many others have ended since its response began.</summary>
    /// <remarks>Another client has its own content back by then, which only <paramref name="sent"/> has counted.</remarks>
    public SecretScope Hide(HttpRequestMessage request, bool hasFailed, CountingContent? sent = null)
    {
        var own = WithBody(request, sent);
        if (hasFailed)
        {
            Keep(own);
        }

        return new(() => FindSecrets(withCookies: true, own));
    }

    /// <summary>Does the same for an endpoint's name after a redirect, but without cookies, which often repeat a part of a path.</summary>
    public SecretScope HideInEndpoint() => _hasRedirected ? new(WithoutCookies) : default;

    /// <summary>Returns what finds the credentials that <see cref="Hide()"/> would hide now, later and on any thread.</summary>
    public Func<IEnumerable<string>> FindLater(HttpRequestMessage request)
    {
        // A server can repeat anything of a body in the address of a redirect, and a body may not be readable later.
        if (_hasRedirected)
        {
            var found = FindSecrets(withCookies: true, WithBody(request));
            return () => found;
        }

        // Only bodies of bytes are read again, because others run the test's code.
        Request[] requests = [new(request.RequestUri, request.Headers, null), .. _ring, .. _failed];
        return () => FindSecrets(withCookies: true, requests.Select(one => one with { Body = one.Body as ByteArrayContent }), []);
    }

    private static bool HasLongBody(HttpRequestMessage request) =>
        (request.Content is CountingContent counted ? counted.Bytes : request.Content?.Headers.ContentLength) > RequestSecrets.MaxBodyBytes;

    // A multipart body forgets its parts when it is disposed.
    private static Request WithBody(HttpRequestMessage request, CountingContent? sent = null)
    {
        var body = sent ?? request.Content;
        var content = (body as CountingContent)?.Inner ?? body;
        return new(request.RequestUri, request.Headers, content is MultipartContent parts ? parts.ToArray() : body);
    }

    private void Keep(Request request) => ImmutableInterlocked.Update<Request, Request>(ref _failed, Append, request);

    private static ImmutableArray<Request> Append(ImmutableArray<Request> kept, Request request)
    {
        var isKnown = kept.Any(other => other.Headers == request.Headers && ReferenceEquals(other.Address, request.Address));
        return isKnown || request.Address is null || kept.Length == MostFailed ? kept : kept.Add(request);
    }

    private HashSet<string> FindSecrets(bool withCookies, Request own = default) =>
        FindSecrets(withCookies, [own, .. _ring, .. _failed], _ofOtherOrigin);

    private HashSet<string> FindSecrets(bool withCookies, IEnumerable<Request> requests,
        ImmutableArray<(string Name, string Value)> ofOtherOrigin)
    {
        var secrets = new RequestSecrets(withCookies);
        foreach (var request in requests.Distinct())
        {
            if (request is { Address: { } address, Headers: { } headers })
            {
                secrets.AddRequest(address, headers, request.Body);
            }
        }

        foreach (var (name, value) in ofOtherOrigin)
        {
            secrets.AddHeader(name, value);
        }

        secrets.Add(http.Login?.Account?.Password ?? "");
        foreach (var typed in http.TypedSecrets)
        {
            secrets.Add(typed);
        }

        foreach (var cookie in http.Cookies.All)
        {
            secrets.AddCookie(cookie.Name, cookie.Value);
        }

        return secrets.Found;
    }

    private readonly record struct Request(Uri? Address, HttpRequestHeaders? Headers, object? Body);

    [InlineArray(Capacity)]
    private struct Ring
    {
        private Request _first;
    }
}
