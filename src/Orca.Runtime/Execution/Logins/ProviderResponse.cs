using System.Net;
using System.Text.Json;
using Orca.Plans;

namespace Orca.Execution.Logins;

/// <summary>Reads a discovery document or a token response. Each fault is a <see cref="TokenException"/>.</summary>
/// <param name="address">The address that was asked.</param>
/// <param name="status">The response's status.</param>
/// <param name="body">Its body, or null if that has more than <see cref="MaxBytes"/>.</param>
internal sealed class ProviderResponse(Uri address, HttpStatusCode status, byte[]? body)
{
    public const int MaxBytes = 1024 * 1024;

    private const int MaxQuote = 200;
    private const string AddressAdvice = "Check --authority, or name the token endpoint with --token-url.";

    private readonly JsonElement _json = IssuedToken.Parse(body);

    /// <summary>Gets the provider's time, or null.</summary>
    public DateTimeOffset? Date { get; init; }

    /// <summary>Gets where a redirect leads, or null.</summary>
    public Uri? Location { get; init; }

    public TimeSpan RetryAfter { get; init; }

    /// <summary>Gets what hides the secrets of the request, which a provider may repeat.</summary>
    public SecretMask Mask { get; init; } = SecretMask.None;

    /// <summary>Returns an address without its query, which may be secret.</summary>
    public static string Show(Uri address) => $"{address.Scheme}://{address.Authority}{address.AbsolutePath}";

    /// <summary>Reads the token endpoint (OpenID Connect Discovery 1.0, section 4), and whether it wants the secret in the body.</summary>
    public (Uri Endpoint, bool WantsSecretInBody) ReadDiscovery(string authority, bool usesCertificate = false)
    {
        RequireObject("a discovery document");

        // RFC 8705, section 5.
        var alias = usesCertificate && _json.TryGetProperty("mtls_endpoint_aliases", out var aliases)
            ? IssuedToken.ReadText(aliases, "token_endpoint")
            : null;
        var text = alias ?? Text("token_endpoint");
        if (!Uri.TryCreate(text, UriKind.Absolute, out var endpoint) || endpoint.Scheme is not ("http" or "https"))
        {
            throw Returned("a discovery document without a valid token_endpoint", AddressAdvice);
        }

        var (issuer, shown) = (Text("issuer"), Quote(Show(endpoint)));
        if (address.Scheme == Uri.UriSchemeHttps && endpoint.Scheme != Uri.UriSchemeHttps)
        {
            const string Advice = "If a proxy ends TLS in front of the provider, name the https address with --token-url.";
            throw Returned($"the token endpoint {shown}, which has no TLS", Advice);
        }

        if (!Uri.TryCreate(issuer?.TrimEnd('/'), UriKind.Absolute, out var named) || named != new Uri(authority))
        {
            var what = issuer is null ? "no issuer" : $"the issuer {Quote(issuer)}, which isn't the authority";
            throw Returned(what, $"If you trust its token endpoint, use --token-url {shown} instead.");
        }

        var methods = _json.TryGetProperty("token_endpoint_auth_methods_supported", out var list) && list.ValueKind == JsonValueKind.Array
            ? list.EnumerateArray().Select(method => method.ToString()).ToList()
            : [];
        return (endpoint, methods.Contains("client_secret_post") && !methods.Contains("client_secret_basic"));
    }

    /// <summary>Reads a token and its refresh token (RFC 6749, section 5).</summary>
    public (IssuedToken Token, string? Refresh) ReadToken(string client, Account? account, DateTimeOffset now, bool isRenewal = false)
    {
        // Some providers refuse with 200.
        if (Text("error") is { } error && Text("access_token") is null && !IsTemporary(error))
        {
            throw Refused(error, client, account);
        }

        // Once the credentials have worked, a refusal without an error of OAuth is rather that of a firewall, and can pass.
        var isRefusal = status is HttpStatusCode.BadRequest or HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;
        if (isRefusal && Text("error") is null && !isRenewal)
        {
            throw Refused(error: null, client, account);
        }

        RequireObject("a token response");

        // Apigee writes BearerToken.
        if (Text("token_type") is { } type && !type.StartsWith("Bearer", StringComparison.OrdinalIgnoreCase))
        {
            throw Returned($"a token of the type {Quote(type)}", "Configure the client for bearer tokens.");
        }

        try
        {
            var value = Text("access_token") ?? throw new FormatException("a response without an access_token");
            return (IssuedToken.Create(value, IssuedToken.ReadNumber(_json, "expires_in"), Date, now), Text("refresh_token"));
        }
        catch (FormatException e)
        {
            throw Returned(e.Message, "Check the client's settings at the provider.");
        }
    }

    private bool IsTemporary(string error) => (int)status is 408 or 429 or >= 500 || error is "temporarily_unavailable" or "server_error";

    private TokenException Refused(string? error, string client, Account? account)
    {
        // Auth0 and Keycloak have their own codes for a wrong secret, and Okta has its own fields.
        var isOfSecret = (error ?? Text("errorCode")) == "invalid_client"
            || (status == HttpStatusCode.Unauthorized && error is "access_denied" or "unauthorized_client");
        var isOfAccount = account is not null && !isOfSecret && error is not ("unauthorized_client" or "invalid_scope"
            or "unsupported_grant_type" or "invalid_target");
        var who = isOfAccount ? $"the account '{Quote(account!.Name)}'" : $"the client '{Quote(client)}'";
        var why = error is null ? Quote(Text("errorSummary") ?? $"status {(int)status}") : DescribeError();
        return new($"The identity provider refused {who}: {why}.", isOfAccount ? TokenFault.Refusal : TokenFault.Client)
        {
            Advice = error switch
            {
                _ when isOfSecret || error is null =>
                    "Check the client's ID and secret. Some providers need --set http.auth.secretInBody=true.",
                "unsupported_grant_type" when account is not null =>
                    "Allow the password grant. If the provider has none, fill in its login form in a function for user.UseTokenAsync.",
                "invalid_scope" => "Check --scope.",
                _ => $"Check that the client may use the grant {(account is null ? "client_credentials" : "password")} and the scope.",
            },
        };
    }

    private string DescribeError() => Quote(Text("error")!) + (Text("error_description") is { } text ? $" ({Quote(text)})" : "");

    private void RequireObject(string wanted)
    {
        if ((int)status is >= 300 and < 400)
        {
            var advice = Location is not null && Uri.TryCreate(address, Location, out var next)
                ? $"If you trust {Quote(Show(next))}, correct --authority or --token-url accordingly."
                : AddressAdvice;
            throw Returned($"a redirect ({(int)status}), which Orca doesn't follow for a token", advice);
        }

        if ((int)status is < 200 or >= 400)
        {
            var advice = (int)status is 429 or >= 500 ? "Check the provider's log." : AddressAdvice;
            throw Returned(Text("error") is null ? $"{(int)status}" : $"{(int)status} with {DescribeError()}", advice);
        }

        if (_json.ValueKind != JsonValueKind.Object)
        {
            var isHtml = body.AsSpan().TrimStart(" \t\r\n\uFEFF"u8) is [(byte)'<', ..];
            var found = body is null ? "more than 1 MiB" : isHtml ? "HTML" : "no JSON object";
            throw Returned($"{found} instead of {wanted}", AddressAdvice);
        }
    }

    private TokenException Returned(string what, string advice) =>
        new($"{Show(address)} returned {what}.") { Advice = advice, RetryAfter = RetryAfter };

    private string? Text(string name) => IssuedToken.ReadText(_json, name);

    private string Quote(string text)
    {
        var line = PlainText.OneLine(Mask.Hide(text[..Math.Min(text.Length, PlanLimits.MaxTextLength)])).TrimEnd('.', ' ');
        return Measurement.NameTable.Shorten(line, MaxQuote);
    }
}
