using System.Collections.Immutable;
using System.Net;

namespace Orca.Plans;

/// <summary>How <c>user.Http</c> sends requests.</summary>
public sealed record HttpSettings
{
    /// <summary>The value of <see cref="Trust"/> that accepts the certificates that the machine trusts.</summary>
    public const string TrustMachine = "machine";

    /// <summary>The value of <see cref="Trust"/> that accepts any certificate.</summary>
    public const string TrustAny = "any";

    /// <summary>The value of <see cref="Proxy"/> that uses the machine's proxy, as in <c>HTTPS_PROXY</c>.</summary>
    public const string ProxyMachine = "machine";

    /// <summary>The value of <see cref="Proxy"/> that connects directly.</summary>
    public const string ProxyNone = "none";

    /// <summary>Gets the HTTP version: 1.1, 2, or 3. With 2 or 3, a server that doesn't support it fails the request. Default: 1.1.</summary>
    public Version Version { get; init; } = HttpVersion.Version11;

    /// <summary>Gets whether to ask for compressed responses, and to decompress them. Default: yes.</summary>
    public bool Compression { get; init; } = true;

    /// <summary>Gets how long a request can take, up to the end of its response. Default: 30 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the certificates to accept: <c>machine</c>, <c>any</c>, or a PEM file of authorities in the folder <c>data</c> beside the test. Default: <c>machine</c>.</summary>
    public string Trust { get; init; } = TrustMachine;

    /// <summary>Gets which iterations share connections. Default: all on the same drone.</summary>
    public ConnectionMode Connections { get; init; }

    /// <summary>Gets the error statuses that don't count as failed requests, such as <c>404</c>, <c>5xx</c>, or <c>grpc:NotFound</c>. Default: none.</summary>
    public ImmutableArray<string> Expect { get; init; } = [];

    /// <summary>Gets the headers for requests that don't have them. An empty value removes a usual header, such as <c>User-Agent</c>. Default: none.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Gets whether Orca waits for sockets itself on Linux, and runs users on the threads that wait. Otherwise, .NET's thread pool does both. Default: yes.</summary>
    public bool Reactor { get; init; } = true;

    /// <summary>Gets whether a new connection may resume the TLS session of an earlier one, also of another user. Default: no.</summary>
    public bool TlsResumption { get; init; }

    /// <summary>Gets whether to follow redirects. Default: yes.</summary>
    public bool Redirects { get; init; } = true;

    /// <summary>Gets how long a user keeps cookies. Default: as long as the user exists.</summary>
    /// <remarks>If it isn't set, an arrival of a rate begins without cookies, unless the test can tell its users apart.</remarks>
    public CookieMode Cookies { get => NamedCookies ?? CookieMode.PerUser; init => NamedCookies = value; }

    /// <summary>Gets the proxy: <c>machine</c>, <c>none</c>, or the address of an HTTP or SOCKS proxy. Default: <c>machine</c>.</summary>
    public string Proxy { get; init; } = ProxyMachine;

    /// <summary>Gets the client certificate: a PEM or PKCS #12 file in the folder <c>data</c>. Its password is the parameter <c>certificatePassword</c>. Default: none.</summary>
    public string? Certificate { get; init; }

    /// <summary>Gets the PEM file with the key of <see cref="Certificate"/>. Default: the certificate's file.</summary>
    public string? CertificateKey { get; init; }

    /// <summary>Gets how users log in to the target. Except with OAuth 2, each then has its own connections. Default: not at all.</summary>
    public HttpAuth? Auth { get; init; }

    /// <summary>
    /// Gets the headers whose values are secrets, each with the name of its secret. Only the target gets them. Default: none.
    /// </summary>
    public IReadOnlyDictionary<string, string> SecretHeaders { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Gets the full path of the Unix socket through which users reach the target. Default: none.</summary>
    public string? UnixSocket { get; init; }

    /// <summary>Gets the addresses to use for names, as with curl: <c>shop.example:443:10.0.0.1,10.0.0.2</c>. Default: none.</summary>
    public ImmutableArray<string> Resolve { get; init; } = [];

    /// <summary>
    /// Gets the IP addresses that connections come from, in turn. Each drone uses those it has. Default: the system's choice.
    /// </summary>
    public ImmutableArray<string> SourceAddresses { get; init; } = [];

    /// <summary>Gets the age from which a connection takes no further request. Default: none.</summary>
    public TimeSpan? ConnectionLifetime { get; init; }

    /// <summary>
    /// Gets whether <c>GetAsync</c>, <c>PostAsync</c>, and the like leave the content of a successful response empty. Orca still reads
    /// and counts it. Calls that return the body, such as <c>GetStringAsync</c>, get it. Default: no.
    /// </summary>
    public bool DiscardBodies { get; init; }

    /// <summary>Gets whether the pages of Orca.Pages load their style sheets, scripts, and images. Default: yes.</summary>
    public bool Assets { get; init; } = true;

    /// <summary>
    /// Gets whether links and forms that also work without JavaScript are sent as the page's htmx, Turbo, or <c>data-ajax</c> sends
    /// them, and whether Turbo's frames are loaded. Default: yes.
    /// </summary>
    public bool Libraries { get; init; } = true;

    /// <summary>Gets what becomes of the requests of other HTTP clients than Orca's. Default: they are watched.</summary>
    public OtherClientMode OtherClients { get; init; }

    /// <summary>Gets the templates that name endpoints, such as <c>/repos/{owner}/{repo}</c>. Default: none, so addresses do.</summary>
    public ImmutableArray<string> Routes { get; init; } = [];

    /// <summary>Gets the names of the secrets that these settings need.</summary>
    internal IEnumerable<string> Secrets => SecretHeaders.Values.Concat([Auth?.PasswordSecret, Auth?.ClientSecretName]).OfType<string>();

    /// <summary>Gets whether the built-in test repeats the request of its login that gave a token, before that expires.</summary>
    internal bool RenewsLogin { get; init; }

    internal IEnumerable<ResolvedHost> ResolvedHosts => Resolve.Select(ResolvedHost.Parse).OfType<ResolvedHost>();

    /// <summary>Gets the names of the headers that have a secret, or a credential's name. They go only to the target.</summary>
    internal IEnumerable<string> CredentialHeaders =>
        Headers.Where(header => header.Value.Length > 0 && Credentials.IsName(header.Key))
            .Concat(SecretHeaders).Select(header => header.Key);

    /// <summary>Gets whether the settings choose one of the ends of a connection.</summary>
    internal bool ChoosesEnds => UnixSocket is not null || !Resolve.IsEmpty || !SourceAddresses.IsEmpty;

    /// <summary>Gets <see cref="Cookies"/>, or null if the plan doesn't name it.</summary>
    internal CookieMode? NamedCookies { get; init; }

    /// <inheritdoc/>
    public bool Equals(HttpSettings? other) => other is not null && FileFormat.PlanKeys.Http.AreSame(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Version, Timeout, Connections, Auth);
}

/// <summary>How long a user keeps cookies.</summary>
public enum CookieMode
{
    /// <summary>A user keeps its cookies from one iteration to the next.</summary>
    PerUser,

    /// <summary>Each iteration begins with only the cookies of the user's start.</summary>
    PerIteration,
}

/// <summary>What becomes of the requests that a user's code sends through other HTTP clients than Orca's.</summary>
public enum OtherClientMode
{
    /// <summary>They have their own rows in the report, and can fail the run.</summary>
    Watch,

    /// <summary>Orca doesn't see them.</summary>
    Ignore,
}

/// <summary>Which iterations share the connections of <c>user.Http</c>.</summary>
public enum ConnectionMode
{
    /// <summary>All users of a scenario on a drone share one pool.</summary>
    Shared,

    /// <summary>Each user has separate connections.</summary>
    PerUser,

    /// <summary>Each iteration opens new connections.</summary>
    PerIteration,
}
