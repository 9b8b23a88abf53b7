using System.Net;
using System.Text.Json;
using System.Web;

namespace Orca.Tests.Execution.Logins;

/// <summary>An identity provider and its API on a driven clock, as the transport of a test. It takes each refresh token once.</summary>
internal sealed class FakeProvider(TimeProvider clock) : HttpMessageHandler
{
    public const string Origin = "https://shop.test/";

    private readonly DateTimeOffset _start = clock.GetUtcNow();
    private readonly Dictionary<string, (string User, double Expires)> _tokens = [];
    private readonly Dictionary<string, string> _refreshTokens = [];

    public int Lifetime { get; init; } = 60;

    public TimeSpan Delay { get; init; }

    /// <summary>Gets or sets what answers in place of the token endpoint, if it returns a response.</summary>
    public Func<TokenRequest, HttpResponseMessage?> Trouble { get; set; } = _ => null;

    /// <summary>Gets whether a new token revokes the earlier ones of its user.</summary>
    public bool Revokes { get; init; }

    /// <summary>Gets the API's status for a request with a valid token.</summary>
    public Func<int> Status { get; init; } = () => 200;

    public List<TokenRequest> Asked { get; } = [];

    /// <summary>Gets the API's requests, each with the user of its valid token, or else with its header.</summary>
    public List<(string Address, string? User, int Status)> Served { get; } = [];

    private double Now => (clock.GetUtcNow() - _start).TotalSeconds;

    public static HttpResponseMessage Json(int status, object body) =>
        new((HttpStatusCode)status) { Content = new StringContent(JsonSerializer.Serialize(body)) };

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
    {
        var address = request.RequestUri!;
        var header = request.Headers.NonValidated.TryGetValues("Authorization", out var sent) ? $"{sent}" : null;
        if (address.AbsolutePath == "/.well-known/openid-configuration")
        {
            var aliases = new { token_endpoint = $"{Origin}mtls/token" };
            return Json(200, new { issuer = Origin, token_endpoint = $"{Origin}token", mtls_endpoint_aliases = aliases });
        }

        if (address.AbsolutePath is "/token" or "/mtls/token")
        {
            var form = HttpUtility.ParseQueryString(await request.Content!.ReadAsStringAsync(ct));
            var user = form["refresh_token"] is { } used
                ? _refreshTokens.Remove(used, out var owner) ? owner : null
                : form["username"] ?? "client";
            Asked.Add(new(Now, form["grant_type"], user, header, form.ToString()!, address.AbsolutePath));
            var response = Trouble(Asked[^1])
                ?? (user is null || form["password"] == "wrong" ? Json(400, new { error = "invalid_grant" }) : Issue(user));
            await Task.Delay(Delay, clock, ct);
            return response;
        }

        var isValid = _tokens.TryGetValue(header ?? "", out var token) && Now < token.Expires;
        Served.Add((address.GetLeftPart(UriPartial.Path), isValid ? token.User : header, isValid ? Status() : 401));
        if (address.Query is ['?', .. var next])
        {
            return new(HttpStatusCode.Found) { Headers = { Location = new(next) } };
        }

        var echo = header?.Split(' ')[^1];
        var answer = Json(Served[^1].Status, new { echo });
        if (isValid && answer.StatusCode == HttpStatusCode.Unauthorized)
        {
            answer.Headers.Add("WWW-Authenticate", $"Bearer error_description=\"The audience of {echo} is invalid\"");
        }

        return answer;
    }

    private HttpResponseMessage Issue(string user)
    {
        if (Revokes)
        {
            _tokens.Where(old => old.Value.User == user).ToList().ForEach(old => _tokens.Remove(old.Key));
        }

        var (token, refresh) = ($"opaque-access-{Asked.Count}", $"opaque-refresh-{Asked.Count}");
        (_tokens[$"Bearer {token}"], _refreshTokens[refresh]) = ((user, Now + Lifetime), user);
        return Json(200, new { access_token = token, token_type = "bearer", expires_in = Lifetime, refresh_token = refresh });
    }
}

internal sealed record TokenRequest(double At, string? Grant, string? User, string? Header, string Form, string Path);
