using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Orca.Hosting.HttpFiles;
using Orca.Plans;
using Orca.TestKit;
using Orca.Tests.Architecture;

namespace Orca.Tests.Tool;

public sealed class TokenRunTests : IDisposable
{
    private const string Client = "--auth oauth2 --authority https://id.test/ --client load:S3cretOfTheClient";
    private const string Token = "opaque-value-of-the-access";

    private readonly TempFolder _folder = new();
    private readonly ConcurrentQueue<string> _seen = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("--auth oauth2 --client a:S3cret", "'authority' is missing")]
    [InlineData("--auth oauth2 --authority https://id.test/", "'client' is missing")]
    [InlineData("--authority https://id.test/ --client a:S3cret", "add --auth")]
    [InlineData("--auth basic --account a:b --client a:S3cret", "Only oauth2 has this key")]
    [InlineData("--auth oauth2 --authority id.test --client a", "isn't the address of an identity provider")]
    [InlineData("--auth oauth2 --authority https://a:S3cret@id.test --client a", "isn't the address of an identity provider")]
    [InlineData("--auth oauth2 --authority https://id.test --client a:", "This isn't a client's secret")]
    [InlineData(Client + " --account process", "Only ntlm and negotiate can use the account of the process")]
    public async Task Validate_WrongSettings_SaysWhatToDoWithoutTheSecret(string options, string expected)
    {
        var ended = await RunAsync($"validate https://api.test/ {options}");

        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
        Assert.Contains(expected, ended.Error);
        Assert.DoesNotContain("S3cret", ended.ToString());
    }

    [Theory]
    [InlineData("http://id.test/", true)]
    [InlineData("http://localhost:5001/", false)]
    [InlineData("https://id.test/", false)]
    public async Task Validate_ProviderWithoutTls_WarnsUnlessItIsOnLoopback(string authority, bool warns)
    {
        var ended = await RunAsync($"validate https://api.test/ --auth oauth2 --authority {authority} --client a:b");

        Assert.Equal((ExitCode.Passed, warns), (ended.ExitCode, ended.Error.Contains("has no TLS", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Validate_RenewalWithoutAToken_IsRefused()
    {
        _folder.Write("login.http", "POST https://api.test/login");
        _folder.Write("a.http", "GET https://api.test/");

        Assert.Contains("'--renew-login' finds no token", (await RunAsync("validate a.http --login login.http --renew-login")).Error);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task New_WithAClient_WritesItsSettingsButNotItsSecret()
    {
        var ended = await RunAsync($"new --from https://api.test/orders {Client} --scope a --scope b --account ann:S3cretOfAnn");

        var program = File.ReadAllText(_folder.At("load.cs"));
        Assert.Contains("set Orca__Secrets__accountPassword, Orca__Secrets__clientSecret.", ended.Output);
        Assert.All(["AuthScheme.OAuth2", "ClientSecretName = \"clientSecret\"", "Scope = \"a b\""], text => Assert.Contains(text, program));
        Assert.DoesNotContain("S3cret", program);
        Assert.Empty(ExampleCompiler.FindErrors(program));
    }

    [Fact]
    public void Read_RidersAuthToken_BecomesThePlansLogin()
    {
        WriteRider("https://api.test", "Password");

        Assert.True(new HttpFile(_folder.At("a.http")).Read(null, new Dictionary<string, string>()).TryGet(out var list, out _));

        var expected = new HttpAuth(AuthScheme.OAuth2)
        {
            TokenUrl = "https://api.test/token",
            Client = "load",
            ClientSecret = "S3cretOfTheClient",
            SecretInBody = true,
            User = "ann",
            Password = "S3cretOfAnn",
            Fields = new Dictionary<string, string> { ["audience"] = "api", ["resource"] = "r" },
        };
        Assert.Equal(expected, list.Http!.Auth);
    }

    [Fact]
    public async Task Validate_RidersGrantForAPerson_NamesTheWayOut()
    {
        WriteRider("https://api.test", "Authorization Code");

        Assert.Contains("uses Authorization Code, which needs a person", (await RunAsync("validate a.http -e dev")).Error);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Once_RidersFile_SendsTheTokenWhereItIsNamedAndShowsNoSecret()
    {
        await using var server = await StartAsync();
        WriteRider(server.Urls.Single(), "Password");

        var ended = await RunAsync("run a.http --once --verbose");

        Assert.Equal(["/token ", "/open ", $"/orders Bearer {Token}", "/mock Bearer fixed"], _seen);
        Assert.Contains("/token → token for 3600 s", ended.Output);
        await RunAsync("run a.http --iterations 1 --out out");
        var files = Directory.GetFiles(_folder.At("out"), "*", SearchOption.AllDirectories).Select(File.ReadAllText);
        Assert.All([ended.ToString(), .. files], text => Assert.DoesNotMatch("S3cret|opaque-value", text));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Once_ExpiredTokenInAHeader_FailsAndSaysHowToRenewIt()
    {
        await using var server = await StartAsync();

        var ended = await OrcaHere.RunAsync(
            _folder.Path, "run", $"{server.Urls.Single()}/refused", "--once", "-H", "Authorization: Bearer e30.eyJleHAiOjF9.c2ln");

        Assert.Equal(ExitCode.Failed, ended.ExitCode);
        Assert.Contains("The target refused 1 request whose token had expired.", ended.Output);
        Assert.Contains("--auth oauth2", ended.Output);
        Assert.DoesNotContain("Expect(401)", ended.Output);
    }

    [Theory]
    [InlineData("invalid_grant", "'login' returned 400 with invalid_grant")]
    [InlineData("S3cret_is_wrong", "'login' returned 400(?! with)")]
    [Trait("Duration", "Slow")]
    public async Task Once_ProviderRefusesTheLogin_NamesOnlyItsErrorCode(string error, string expected)
    {
        await using var server = await StartAsync();
        _folder.Write("login.http", $"# @name login\nPOST {server.Urls.Single()}/token?error={error}");
        _folder.Write("a.http", $"GET {server.Urls.Single()}/orders\nAuthorization: Bearer " + "{{login.response.body.$.access_token}}");

        var ended = await RunAsync("run a.http --login login.http --renew-login --once");

        Assert.Matches(expected.Replace(" ", @"\s+", StringComparison.Ordinal), ended.Output);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_TargetRefusesOrcasToken_DoesNotAdviseToGetOne()
    {
        await using var server = await StartAsync();
        var origin = server.Urls.Single();

        var ended = await RunAsync($"run {origin}/refused --auth oauth2 --token-url {origin}/token --client a:b --iterations 3 --json");

        Assert.Equal(ExitCode.Failed, ended.ExitCode);
        Assert.Contains("The target refused the token of 3 requests.", ended.Output);
        Assert.DoesNotContain("--auth oauth2", ended.Output);
    }

    [Fact]
    public async Task New_ClientWithColonsAndANamedSecret_TakesAllAsTheId()
    {
        await RunAsync("new --from https://api.test/ --auth oauth2 --authority https://id.test --client urn:a:b --client-secret-name c");

        Assert.Contains("Client = \"urn:a:b\"", File.ReadAllText(_folder.At("load.cs")));
    }

    private Task<OrcaProcess> RunAsync(string line) => OrcaHere.RunAsync(_folder.Path, line.Split(' '));

    private void WriteRider(string origin, string grant)
    {
        _folder.Write("http-client.private.env.json", """
            { "dev": { "pw": "S3cretOfAnn", "Security": { "Auth": { "my-id": { "Client Secret": "S3cretOfTheClient" } } } } }
            """);
        _folder.Write("http-client.env.json", $$$"""
            { "dev": { "host": "{{{origin}}}", "Security": { "Auth": {
              "other": { "Type": "Mock", "Token": "fixed" },
              "my-id": {
                "Type": "OAuth2", "Grant Type": "{{{grant}}}", "Token URL": "{{host}}/token", "Client ID": "load",
                "Client Credentials": "in body", "Username": "ann", "Password": "{{pw}}",
                "Custom Request Parameters": {
                  "audience": "api", "resource": { "Value": "r", "Use": "Everywhere" }, "prompt": { "Value": "x", "Use": "In Auth Request" }
                } } } } } }
            """);
        _folder.Write("a.http", """
            GET {{host}}/open

            ###
            GET {{host}}/orders
            Authorization: Bearer {{$auth.token("my-id")}}

            ###
            GET {{host}}/mock
            Authorization: Bearer {{$auth.token("other")}}
            """);
    }

    private Task<WebApplication> StartAsync() =>
        ScriptedServer.StartAsync(context =>
        {
            var (path, header) = (context.Request.Path.Value, context.Request.Headers.Authorization.ToString());
            _seen.Enqueue($"{path} {header}");
            if (context.Request.Query["error"] is [var error])
            {
                context.Response.StatusCode = 400;
                return context.Response.WriteAsJsonAsync(new { error });
            }

            context.Response.StatusCode = path == "/refused" ? 401 : 200;
            return context.Response.WriteAsync(path == "/token"
                ? $$"""{"access_token":"{{Token}}","refresh_token":"opaque-value-of-the-refresh","expires_in":3600}"""
                : $"You sent {header.Split(' ')[^1]}");
        });
}
