using System.Buffers.Text;
using System.Net;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using Orca.Execution.Http;
using Orca.Execution.Logins;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Execution.Logins;

public sealed class ProviderResponseTests
{
    private const string Authority = "https://id.test/realm";
    private const string Discovery = """{"issuer":"https://id.test/realm/","token_endpoint":"https://id.test/token"}""";
    private const string Token = """{"access_token":"abc","token_type":"Bearer","expires_in":300,"refresh_token":"def"}""";

    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(10_000);

    [Theory]
    [InlineData(200, "\n <!DOCTYPE html>", "HTML instead of a discovery document")]
    [InlineData(200, """{"issuer":"https://id""", "no JSON object instead of a discovery document")]
    [InlineData(200, """{"issuer":"https://id.test/realm"}""", "a discovery document without a valid token_endpoint")]
    [InlineData(200, """{"token_endpoint":"https://id.test/t"}""", "no issuer")]
    [InlineData(200, """{"issuer":"https://id.test/x","token_endpoint":"https://id.test/t"}""",
        "the issuer https://id.test/x, which isn't the authority")]
    [InlineData(200, """{"issuer":"https://id.test/realm","token_endpoint":"http://id.test/t"}""",
        "the token endpoint http://id.test/t, which has no TLS")]
    [InlineData(302, "", "a redirect (302), which Orca doesn't follow for a token")]
    [InlineData(404, "<html>", "404")]
    public void ReadDiscovery_BadDocument_SaysWhyInOneSentence(int status, string body, string what)
    {
        var fault = Assert.Throws<TokenException>(() => Create(status, body).ReadDiscovery(Authority));

        Assert.Equal($"https://id.test/asked returned {what}.", fault.Message);
        Assert.Contains("--token-url", fault.Advice);
    }

    [Theory]
    [InlineData(200, "<html>", "returned HTML instead of a token response.", false)]
    [InlineData(200, """{"expires_in":5}""", "returned a response without an access_token.", false)]
    [InlineData(200, """{"access_token":"a\r\nX: y"}""",
        "returned a token that is empty, or has characters that a header can't carry.", false)]
    [InlineData(200, """{"access_token":"a","expires_in":0}""", "returned a token that has already expired.", false)]
    [InlineData(200, """{"access_token":"a","token_type":"DPoP"}""", "returned a token of the type DPoP.", false)]
    [InlineData(200, """{"error":"invalid_scope"}""", "refused the client 'load': invalid_scope.", true)]
    [InlineData(401, """{"error":"invalid_grant","error_description":"Locked\nout."}""",
        "refused the account 'ann': invalid_grant (Locked out).", true)]
    [InlineData(403, "<html>", "refused the account 'ann': status 403.", true)]
    [InlineData(429, """{"error":"slow_down"}""", "returned 429 with slow_down.", false)]
    public void ReadToken_BadResponse_SaysWhyAndWhetherToTryAgain(int status, string body, string end, bool isFinal)
    {
        var fault = Assert.Throws<TokenException>(() => Create(status, body).ReadToken("load", new("ann", "pw"), Now));

        Assert.EndsWith(end, fault.Message);
        Assert.Equal(isFinal, fault.IsFinal);
    }

    [Theory]
    [InlineData("\uFEFF" + Token, 300)]
    [InlineData("""{"access_token":"a","expires_in":"3599"}""", 3599)]
    [InlineData("""{"access_token":"a","expires_in":"60","token_type":"BearerToken"}""", 60)]
    [InlineData("""{"access_token":"a","expires_in":1e300}""", 30 * 24 * 3600)]
    [InlineData("""{"access_token":"a","expires_in":null}""", null)]
    public void ReadToken_AsProvidersWriteIt_HasItsLifetime(string body, int? seconds) =>
        Assert.Equal(seconds, Create(200, body).ReadToken("load", null, Now).Token.Lifetime?.TotalSeconds);

    [Theory]
    [InlineData("Abcd+1234/efgh5678==")]
    [InlineData("Zq#a=b&c+d%Q:$? e")]
    public async Task Refusal_ThatRepeatsTheAuthorizationHeader_HidesIt(string secret)
    {
        var client = CreateClient(secret, request => new(HttpStatusCode.Unauthorized)
        {
            Content = new StringContent($$"""{"error":"invalid_client","error_description":"bad {{request.Headers.Authorization}}"}"""),
        });

        var fault = await Assert.ThrowsAsync<TokenException>(() => client.CreateSource(null)(TestContext.Current.CancellationToken));

        Assert.EndsWith("invalid_client (bad Basic ***).", fault.Message);
    }

    [Fact]
    public async Task Redirect_OfTheTokenEndpoint_NamesItsAddressWithoutTheQuery()
    {
        var client = CreateClient("secret", _ => new(HttpStatusCode.Found) { Headers = { Location = new("/v2?a=b", UriKind.Relative) } });

        var fault = await Assert.ThrowsAsync<TokenException>(() => client.CreateSource(null)(TestContext.Current.CancellationToken));

        Assert.StartsWith("If you trust https://id.test/v2, ", fault.Advice);
    }

    // The drone's time is 10,000.
    [Theory]
    [InlineData("""{"iat":500,"exp":560}""", 500, 60)]
    [InlineData("""{"iat":500,"exp":560}""", null, 60)]
    [InlineData("""{"nbf":90000,"exp":90060}""", null, 60)]
    [InlineData("""{"iat":200,"exp":560}""", 500, 60)]
    [InlineData("""{"exp":560}""", 500, 60)]
    [InlineData("""{"iat":9000,"exp":10060}""", null, 60)]
    public void Create_JwtOfAnotherClock_HasTheLifetimeThatIsLeft(string claims, int? date, int seconds)
    {
        var token = IssuedToken.Create(Jwt(claims), null, date is null ? null : DateTimeOffset.FromUnixTimeSeconds(date.Value), Now);

        Assert.Equal(TimeSpan.FromSeconds(seconds), token.Lifetime);
    }

    [Theory]
    [InlineData("""{"exp":9999}""", null, true)]
    [InlineData("""{"exp":10001}""", "Bearer error=\"invalid_token\"", false)]
    [InlineData(null, "Bearer error_description=\"The token expired at noon\"", true)]
    [InlineData(null, "Bearer error_description=\"The token is invalid or expired\"", false)]
    public void WasExpired_RefusedToken_NeedsEvidence(string? claims, string? challenge, bool expected)
    {
        using var request = new HttpRequestMessage { Headers = { Authorization = new("Bearer", claims is null ? "opaque" : Jwt(claims)) } };
        using var response = new HttpResponseMessage(HttpStatusCode.Unauthorized) { Headers = { Date = Now } };
        response.Headers.TryAddWithoutValidation("WWW-Authenticate", challenge);

        Assert.Equal(expected, UserToken.WasExpired(request, response, Now.AddDays(1)));
    }

    [Fact]
    public async Task Discover_HugeDocument_IsRefused()
    {
        var client = CreateClient(new(AuthScheme.OAuth2) { Authority = Authority }, _ => Discovery.PadLeft(ProviderResponse.MaxBytes + 1));

        var fault = await Assert.ThrowsAsync<TokenException>(() => client.DiscoverAsync(TestContext.Current.CancellationToken));

        Assert.EndsWith("/realm/.well-known/openid-configuration returned more than 1 MiB instead of a discovery document.", fault.Message);
    }

    [Theory]
    [InlineData("client_secret_basic", "my%20app:a%2Bb%3Ac|audience=api&grant_type=client_credentials&scope=a+b")]
    [InlineData("client_secret_post", "|audience=api&grant_type=client_credentials&scope=a+b&client_id=my+app&client_secret=a%2Bb%3Ac")]
    public async Task Source_ByTheProvidersMethod_SendsTheSecretInTheHeaderOrTheBody(string method, string expected)
    {
        var (ct, fields) = (TestContext.Current.CancellationToken, new Dictionary<string, string> { ["audience"] = "api" });
        var sent = "";
        var auth = new HttpAuth(AuthScheme.OAuth2) { Authority = Authority, Client = "my app", Scope = "a b", Fields = fields };
        var client = CreateClient(auth, request =>
        {
            using var body = new StreamReader(request.Content?.ReadAsStream(ct) ?? Stream.Null);
            var basic = Convert.FromBase64String(request.Headers.Authorization?.Parameter ?? "");
            sent = $"{Encoding.UTF8.GetString(basic)}|{body.ReadToEnd()}";
            return request.Content is null ? $$"""{{Discovery[..^1]}},"token_endpoint_auth_methods_supported":["{{method}}"]}""" : Token;
        });

        await client.DiscoverAsync(ct);
        await client.CreateSource(account: null)(ct);

        Assert.Equal(expected, sent);
    }

    [Fact]
    public void Fuzz_MutatedDiscovery_GivesAnEndpointWithTlsOrOneSentence() => Fuzz.Run(2_000, random => Check(() =>
    {
        var body = Fuzz.Mutate(random, Discovery, Discovery[..^1] + ""","token_endpoint_auth_methods_supported":["a",1,{}]}""", "<html>");
        Assert.Equal("https", Create(Fuzz.OneOf(random, 200, 200, 200, 301, 500), body).ReadDiscovery(Authority).Endpoint.Scheme);
    }));

    [Fact]
    public void Fuzz_MutatedTokenResponse_GivesAUsableTokenOrOneSentence() => Fuzz.Run(2_000, random => Check(() =>
    {
        var jwt = Jwt(Fuzz.Mutate(random, """{"iat":9990,"nbf":1,"exp":10060}"""));
        var body = Fuzz.Mutate(random, Token, $$"""{"access_token":"{{jwt}}"}""", """{"error":"a","error_description":"b"}""");
        var (token, _) = Create(Fuzz.OneOf(random, 200, 200, 200, 400, 503), body).ReadToken("load", null, Now);
        Assert.Matches("^[ -~]+$", token.Value);
        Assert.InRange(token.Lifetime ?? TimeSpan.Zero, TimeSpan.Zero, TimeSpan.FromDays(30));
    }));

    [Theory]
    [InlineData(401, """{"error":"access_denied","error_description":"Unauthorized"}""")]
    [InlineData(401, """{"error":"unauthorized_client"}""")]
    [InlineData(400, """{"errorCode":"invalid_client","errorSummary":"Unknown."}""")]
    public void ReadToken_WrongSecretInAProvidersOwnWords_BlamesTheClient(int status, string body)
    {
        var refusal = Assert.Throws<TokenException>(() => Create(status, body).ReadToken("load", new("ada", "secret"), Now));

        Assert.Equal(TokenFault.Client, refusal.Fault);
        Assert.StartsWith("Check the client's ID and secret.", refusal.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Source_AFirewallRefusesARenewal_MayTryAgain()
    {
        Queue<HttpResponseMessage> answers = new([new() { Content = new StringContent(Token) }, new(HttpStatusCode.Forbidden)]);
        var source = CreateClient("secret", _ => answers.Dequeue()).CreateSource(account: null);

        await source(TestContext.Current.CancellationToken);

        Assert.False((await Assert.ThrowsAsync<TokenException>(() => source(TestContext.Current.CancellationToken))).IsFinal);
    }

    [Fact]
    public async Task Source_ProviderKeepsItsRefreshToken_GetsThePasswordOnce()
    {
        var (ct, passwords) = (TestContext.Current.CancellationToken, 0);
        var source = CreateClient("secret", request =>
        {
            using var body = new StreamReader(request.Content!.ReadAsStream(ct));
            passwords += body.ReadToEnd().Contains("password=", StringComparison.Ordinal) ? 1 : 0;
            return new() { Content = new StringContent("""{"access_token":"a","refresh_token":"same"}""") };
        }).CreateSource(new("ada", "secret"));

        for (var renewal = 0; renewal < 5; renewal++)
        {
            await source(ct);
        }

        Assert.Equal(1, passwords);
    }

    private static void Check(Action read)
    {
        try
        {
            read();
        }
        catch (TokenException e)
        {
            Assert.Matches(@"\A[^\p{Cc}]{20,600}\.\z", e.Message);
            Assert.NotNull(e.Advice);
        }
    }

    private static string Jwt(string claims) => $"eyJhbGciOiJub25lIn0.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims))}.c2ln";

    private static ProviderResponse Create(int status, string body) =>
        new(new("https://id.test/asked?key=1"), (HttpStatusCode)status, Encoding.UTF8.GetBytes(body));

    private static OAuthClient CreateClient(HttpAuth auth, Func<HttpRequestMessage, string> answer) => new(
        auth,
        "a+b:c",
        (request, _) => Task.FromResult(new HttpResponseMessage { Content = new StringContent(answer(request)) }),
        new FakeTimeProvider());

    private static OAuthClient CreateClient(string secret, Func<HttpRequestMessage, HttpResponseMessage> answer) => new(
        new(AuthScheme.OAuth2) { Client = "load", TokenUrl = "https://id.test/token" },
        secret,
        (request, _) => Task.FromResult(answer(request)),
        TimeProvider.System);
}
