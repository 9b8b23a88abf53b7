using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Orca.Execution.Logins;
using Orca.Plans;
using Orca.Tests.Execution.Http;
using static Orca.Tests.Execution.Http.HttpRun;

namespace Orca.Tests.Execution.Logins;

public sealed class LoginTests
{
    // RFC 7616, section 3.9.1.
    [Theory]
    [InlineData("MD5", "8ca523f5e9506fed4657c9700eebdbec")]
    [InlineData("SHA-256", "753927fa0e85d155564e2e272a28d1802ca10daf4496794697cf8db5856cb6c1")]
    public void Answer_ExampleOfTheRfc_HasItsResponse(string algorithm, string expected)
    {
        var challenge = Challenge(
            """Basic realm="a, b", Digest realm="x", nonce="y", algorithm=SHA-512-256""",
            $"""Digest realm="http-auth@example.org", qop="auth, auth-int", algorithm={algorithm}, """
            + "nonce=\"7ypf/xlj9XXwfDPEoM4URrv/xwf94BcCAzFZH4GiTo0v\", opaque=\"FQhe\"")!;
        var account = new Account("Mufasa", "Circle of Life");

        var answer = challenge.Answer(account, "GET", "/dir/index.html", "f2/wE4q74E6zIJEtWaHKaf5wv/H5QzzpXusqGemxURZJ");

        Assert.Contains($"response=\"{expected}\", qop=auth, nc=00000001", answer, StringComparison.Ordinal);
        Assert.Contains("nc=00000002", challenge.Answer(account, "GET", "/", "a"), StringComparison.Ordinal);
    }

    [Fact]
    public void Answer_SessionAlgorithm_KeepsTheKeyOfTheFirstAnswer()
    {
        Assert.Equal(Second("first"), Second("other"));

        static string Second(string clientNonce)
        {
            var challenge = Challenge("""Digest realm="r", nonce="n", qop="auth", algorithm=SHA-256-sess""")!;
            challenge.Answer(new("a", "b"), "GET", "/", "first");
            return challenge.Answer(new("a", "b"), "GET", "/", clientNonce);
        }
    }

    [Fact]
    public void Find_DamagedChallenges_ReturnsNoneOrOneThatAnswers()
    {
        const string Whole = """Digest realm="a\"b", nonce="n", qop="auth", algorithm=MD5-sess, userhash=true, stale=true""";
        var random = new Random(44);
        var found = Enumerable.Range(0, 2000)
            .Select(_ => Challenge(string.Concat(Whole.Select(c => random.Next(40) == 0 ? "\"\\,= ä"[random.Next(6)] : c))))
            .OfType<DigestChallenge>().ToList();

        Assert.NotEmpty(found);
        Assert.All(found, challenge => Assert.StartsWith("Digest username=\"", challenge.Answer(new("a", "b"), "GET", "/", "c")));
    }

    [Theory]
    [InlineData("1.1")]
    [InlineData("2.0")]
    public async Task Digest_StaleNonceAndACookie_AreAnsweredWithinOneRequest(string version)
    {
        var seen = new ConcurrentQueue<string>();
        await using var server = await KestrelAsync(
            context =>
            {
                var (answer, nonce) = ($"{context.Request.Headers.Authorization}", seen.Count < 3 ? "old" : "new");
                if (!answer.Contains($"nonce=\"{nonce}\"", StringComparison.Ordinal))
                {
                    context.Response.StatusCode = 401;
                    context.Response.Headers.WWWAuthenticate =
                        $"Digest realm=\"a\", nonce=\"{nonce}\", qop=\"auth\", stale={answer.Length > 0}";
                    context.Response.Cookies.Append("server", nonce);
                }

                seen.Enqueue($"{context.Response.StatusCode} {context.Request.Headers.Cookie}");
                return context.Response.WriteAsync("text");
            },
            listen => listen.Protocols = version == "2.0" ? HttpProtocols.Http2 : HttpProtocols.Http1);
        var http = new HttpSettings { Version = new(version), Auth = new(AuthScheme.Digest) };
        var target = new UriBuilder(server.Address()) { UserName = "ada", Password = "b" }.Uri;

        var measured = await RunAsync(target, (user, ct) => user.Http.GetStringAsync("/", ct), http, iterations: 3);

        Assert.Equal(["401 ", "200 server=old", "200 server=old", "401 server=old", "200 server=new"], seen);
        Assert.Equal((3L, 0L, 0L), (measured.Requests().Requests, measured.Requests().Failed, measured.Requests().Resent));
    }

    [Theory]
    [InlineData(AuthScheme.Basic)]
    [InlineData(AuthScheme.Digest)]
    [InlineData(AuthScheme.Ntlm)]
    public async Task Requests_ToAnotherOriginAlsoByRedirect_HaveNoLoginAndNoSecret(AuthScheme scheme)
    {
        var seen = new ConcurrentQueue<string>();
        await using var other = await KestrelAsync(context =>
        {
            seen.Enqueue($"other {context.Request.Headers["X-Key"]}{context.Request.Headers.Authorization}");
            context.Response.StatusCode = 401;
            context.Response.Headers.WWWAuthenticate = new(["NTLM", "Digest realm=\"a\", nonce=\"b\"", "Basic realm=\"a\""]);
            return Task.CompletedTask;
        });
        await using var target = await KestrelAsync(context =>
        {
            seen.Enqueue($"target {context.Request.Headers["X-Key"]}");
            context.Response.Redirect(context.Request.Path == "/" ? "/away" : other.Address().ToString());
            return Task.CompletedTask;
        });
        var http = new HttpSettings
        {
            Auth = new(scheme) { User = "ada", PasswordSecret = Setting.SecretName },
            SecretHeaders = new Dictionary<string, string> { ["X-Key"] = Setting.SecretName },
        };

        await RunAsync(target.Address(), http: http, run: async (user, ct) =>
        {
            await user.Http.GetAsync("/", ct);
            await user.Http.GetAsync(other.Address(), ct);
        });

        Assert.Equal([$"target {Setting.Secret}", $"target {Setting.Secret}", "other ", "other "], seen);
    }

    [Fact]
    public async Task Request_UserWithoutAnAccount_IsNotSent()
    {
        await using var server = await KestrelAsync(_ => Task.CompletedTask);

        await SurviveAsync(server.Address(), http: new() { Auth = new(AuthScheme.Ntlm) }, run: async (user, ct) =>
        {
            Assert.All(["", " ", @"CORP\"], name => Assert.Throws<ArgumentException>(() => user.UseAccount(name, "a")));
            var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => user.Http.GetAsync("/", ct));
            Assert.Contains("no account", failure.Message);
        });
    }

    private static DigestChallenge? Challenge(params string[] headers)
    {
        using var response = new HttpResponseMessage(HttpStatusCode.Unauthorized);
        response.Headers.TryAddWithoutValidation("WWW-Authenticate", headers);
        return DigestChallenge.Find(response);
    }
}
