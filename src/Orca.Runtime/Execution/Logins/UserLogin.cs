using System.Net;
using System.Security.Cryptography;
using System.Text;
using Orca.Execution.Connections;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Logins;

/// <summary>Logs one user in to the target, with one account. Thread-safe.</summary>
/// <remarks>
/// NTLM and Negotiate need all their rounds on one connection, so .NET's handler does them, with this object's credentials.
/// On Linux, Kerberos blocks a thread while it authenticates, and the account 'process' uses the ticket from kinit.
/// </remarks>
internal sealed class UserLogin(HttpAuth auth, Account? account, Uri target, Routes routes, ScenarioRecorder recorder) : ICredentials
{
    private const string Header = "Authorization";

    // One for the nonce that the user has kept, and one for a new nonce that is stale at once.
    private const int MaxChallenges = 2;

    private volatile DigestChallenge? _digest;

    public Account? Account => account;

    /// <summary>Gets the credentials for the user's connections, or null if the scheme needs none there.</summary>
    public ICredentials? ForConnections => auth.IsForConnections ? this : null;

    // Only Windows can get a Kerberos ticket for DOMAIN\name.
    private bool IsOnlyNtlm => auth.Scheme == AuthScheme.Ntlm || (Accounts.UsesManagedNtlm && account?.Name.Contains('\\') == true);

    /// <summary>Returns whether the log-in applies to a request. The test's own header wins over Basic and Digest.</summary>
    public bool AppliesTo(HttpRequestMessage request) => Origins.AreSame(request.RequestUri!, target)
        && (auth.IsForConnections || !request.Headers.NonValidated.Contains(Header));

    /// <summary>Sends a request until it is no longer challenged, and leaves it as it was, because a redirect sends it again.</summary>
    /// <param name="request">The request.</param>
    /// <param name="send">Sends it once.</param>
    /// <param name="onChallenge">Gets the cookies that a challenge sets, before it is answered.</param>
    /// <param name="ct">Cancels the request.</param>
    public async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, Func<Task<HttpResponseMessage>> send, Action<IEnumerable<string>> onChallenge, CancellationToken ct)
    {
        if (account is null)
        {
            throw new InvalidOperationException(
                "The user has no account for http.auth. Name one in the plan or with --account, or call user.UseAccount.");
        }

        var own = Handshake.ReadAuthorization(request);

        // Without this header, .NET asks DNS for the name of the service.
        // With it, the service principal name has any port but the default one, as in HTTP/shop.example:8443.
        var addsHost = auth.IsForConnections && routes.Leads(request.RequestUri!)
            && !request.Headers.NonValidated.Contains("Host")
                && request.Headers.TryAddWithoutValidation("Host", HostOf(request.RequestUri!));
        try
        {
            if (auth.Scheme == AuthScheme.Basic)
            {
                Authorize(request, $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{account.Name}:{account.Password}"))}");
            }

            return await (auth.Scheme switch
            {
                AuthScheme.Basic => send(),
                AuthScheme.Digest => SendWithDigestAsync(request, send, onChallenge, ct),
                _ => SendWithHandshakeAsync(request, send, onChallenge),
            });
        }
        finally
        {
            Authorize(request, own);
            if (addsHost)
            {
                request.Headers.Remove("Host");
            }
        }
    }

    NetworkCredential? ICredentials.GetCredential(Uri uri, string authType)
    {
        var isOfScheme = authType.Equals("NTLM", StringComparison.OrdinalIgnoreCase)
            || (!IsOnlyNtlm && authType.Equals("Negotiate", StringComparison.OrdinalIgnoreCase));
        return isOfScheme && Origins.AreSame(uri, target) ? account?.ToCredential() : null;
    }

    private static string HostOf(Uri address)
    {
        var host = address.HostNameType == UriHostNameType.IPv6 ? address.Host : address.IdnHost;
        return address.IsDefaultPort ? host : $"{host}:{address.Port}";
    }

    private static void Authorize(HttpRequestMessage request, string? value)
    {
        request.Headers.Remove(Header);
        if (value is not null)
        {
            request.Headers.TryAddWithoutValidation(Header, value);
        }
    }

    private async Task<HttpResponseMessage> SendWithHandshakeAsync(
        HttpRequestMessage request, Func<Task<HttpResponseMessage>> send, Action<IEnumerable<string>> onChallenge)
    {
        using var handshake = new Handshake(request, onChallenge);
        var response = await send();
        if (handshake.HasBegun)
        {
            Handshake.Restore(response);
        }
        else if (response.StatusCode == HttpStatusCode.Unauthorized && IsOnlyNtlm && OffersOnlyNegotiate(response))
        {
            recorder.Note(
                "no ntlm",
                "No login was sent, because the target offers Negotiate but not NTLM. Use --auth negotiate with a Kerberos account such as "
                + @"name@CORP.EXAMPLE: outside Windows, CORP\name works only with NTLM.");
        }

        return response;
    }

    private static bool OffersOnlyNegotiate(HttpResponseMessage response)
    {
        var schemes = response.Headers.WwwAuthenticate.Select(challenge => challenge.Scheme).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return schemes.Contains("Negotiate") && !schemes.Contains("NTLM");
    }

    private async Task<HttpResponseMessage> SendWithDigestAsync(
        HttpRequestMessage request, Func<Task<HttpResponseMessage>> send, Action<IEnumerable<string>> onChallenge, CancellationToken ct)
    {
        var challenge = _digest;
        for (var round = 0; ; round++)
        {
            var clientNonce = RandomNumberGenerator.GetHexString(32, lowercase: true);
            Authorize(request, challenge?.Answer(account!, request.Method.Method, request.RequestUri!.PathAndQuery, clientNonce));
            var response = await send();
            if (response.StatusCode != HttpStatusCode.Unauthorized)
            {
                _digest = challenge;
                return response;
            }

            // After a refusal, the next request begins without a challenge, so that it tries the password only once.
            (_digest, challenge) = (null, DigestChallenge.Find(response));
            if (challenge is null || round == MaxChallenges || (round > 0 && !challenge.IsStale))
            {
                return response;
            }

            // Read to its end, so that the answer can use the same connection.
            using (response)
            {
                onChallenge(response.Headers.NonValidated.TryGetValues("Set-Cookie", out var cookies) ? [.. cookies] : []);
                await response.Content.CopyToAsync(Stream.Null, ct);
            }
        }
    }
}
