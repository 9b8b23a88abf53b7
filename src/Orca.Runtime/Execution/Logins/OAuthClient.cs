using System.Text;
using Orca.Plans;

namespace Orca.Execution.Logins;

/// <summary>Asks an identity provider for tokens (RFC 6749). Thread-safe after <see cref="DiscoverAsync"/>.</summary>
/// <param name="auth">The plan's settings.</param>
/// <param name="secret">The client's secret, or null.</param>
/// <param name="send">Sends a request without following a redirect.</param>
/// <param name="clock">The clock.</param>
internal sealed class OAuthClient(
    HttpAuth auth, string? secret, Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> send, TimeProvider clock)
{
    private const string DiscoveryPath = "/.well-known/openid-configuration";

    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(1);

    private bool _sendsSecretInBody = auth.SecretInBody;

    /// <summary>Gets the address that is asked next: the discovery document's, and then the token endpoint.</summary>
    public Uri Address { get; private set; } = new(auth.TokenUrl ?? AuthorityOf(auth) + DiscoveryPath);

    /// <summary>Gets whether the client has a TLS certificate.</summary>
    public bool HasCertificate { get; init; }

    /// <summary>Gets what is called when the provider refuses a refresh token.</summary>
    public Action? RefreshRefused { get; init; }

    /// <summary>Finds the token endpoint, unless the plan names it.</summary>
    public async Task DiscoverAsync(CancellationToken ct)
    {
        if (auth.TokenUrl is null)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, Address);
            var document = await SendAsync(request, SecretMask.None, ct);

            // A client with a secret may have its certificate only for the target.
            var (endpoint, wantsSecretInBody) = document.ReadDiscovery(AuthorityOf(auth), HasCertificate && secret is null);
            (Address, _sendsSecretInBody) = (endpoint, _sendsSecretInBody || wantsSecretInBody);
        }
    }

    /// <summary>Returns what gets the tokens of the client, or those of an account. Its calls must not overlap.</summary>
    public Func<CancellationToken, Task<IssuedToken>> CreateSource(Account? account)
    {
        string? refresh = null;
        var isRenewal = false;
        return async ct =>
        {
            // Even a request that fails may have used it up, and a second use can make the provider revoke the whole grant.
            (var used, refresh) = (refresh, null);
            try
            {
                (var token, refresh) = await RequestAsync(account, used, isRenewal, ct);
                isRenewal = true;
                return token;
            }
            catch (TokenException e) when (used is not null && e.IsFinal)
            {
                // The session is over, or the client may not refresh it.
                RefreshRefused?.Invoke();
                (var token, refresh) = await RequestAsync(account, refresh: null, isRenewal, ct);
                return token;
            }
        };
    }

    private static string AuthorityOf(HttpAuth auth) =>
        (auth.Authority!.EndsWith(DiscoveryPath, StringComparison.Ordinal) ? auth.Authority[..^DiscoveryPath.Length] : auth.Authority)
        .TrimEnd('/');

    private async Task<(IssuedToken Token, string? Refresh)> RequestAsync(
        Account? account, string? refresh, bool isRenewal, CancellationToken ct)
    {
        Dictionary<string, string?> form = new(auth.Fields!);
        if (refresh is not null)
        {
            (form["grant_type"], form["refresh_token"]) = ("refresh_token", refresh);
        }
        else
        {
            form.TryAdd("grant_type", account is null ? "client_credentials" : "password");
            form.TryAdd("scope", auth.Scope);
            (form["username"], form["password"]) = (account?.Name, account?.Password);
        }

        using var request = new HttpRequestMessage(HttpMethod.Post, Address);
        if (secret is null || _sendsSecretInBody)
        {
            (form["client_id"], form["client_secret"]) = (auth.Client, secret);
        }
        else
        {
            // Section 2.3.1 encodes both parts first.
            var pair = Encoding.UTF8.GetBytes($"{Uri.EscapeDataString(auth.Client!)}:{Uri.EscapeDataString(secret)}");
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(pair));
        }

        request.Content = new FormUrlEncodedContent(form.Where(field => field.Value is not null));
        string?[] secrets = [secret, request.Headers.Authorization?.Parameter, account?.Password, refresh];
        var mask = new SecretMask(secrets.OfType<string>().Where(SecretMask.IsDistinctive));
        var (token, next) = (await SendAsync(request, mask, ct)).ReadToken(auth.Client!, account, clock.GetUtcNow(), isRenewal);

        // Section 6: a refresh token stays valid unless a new one replaces it.
        return (token, account is null ? null : next ?? refresh);
    }

    private async Task<ProviderResponse> SendAsync(HttpRequestMessage request, SecretMask mask, CancellationToken ct)
    {
        request.Headers.TryAddWithoutValidation("Accept", "application/json");
        request.Headers.TryAddWithoutValidation("User-Agent", $"Orca/{OrcaVersion.Number}");
        using var response = await send(request, ct);
        var date = response.Headers.Date;
        var pause = response.Headers.RetryAfter is { } after ? after.Delta ?? after.Date - (date ?? clock.GetUtcNow()) : null;
        return new(request.RequestUri!, response.StatusCode, await ReadAsync(response.Content, ct))
        {
            Date = date,
            Location = response.Headers.Location,
            RetryAfter = pause > LongestPause ? LongestPause : pause ?? TimeSpan.Zero,
            Mask = mask,
        };
    }

    private static async Task<byte[]?> ReadAsync(HttpContent content, CancellationToken ct)
    {
        try
        {
            await content.LoadIntoBufferAsync(ProviderResponse.MaxBytes, ct);
            return await content.ReadAsByteArrayAsync(ct);
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            return null;
        }
    }
}
