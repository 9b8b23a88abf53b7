using System.Text.Json.Nodes;
using Orca.Plans;
using Orca.Swarm;
using static Orca.Tests.Plans.PlanTexts;

namespace Orca.Tests.Plans.FileFormat;

public sealed class LoginAndNetworkTests
{
    private static readonly string[] Choices =
    [
        """{ "auth": { "scheme": "ntlm", "user": "CORP\\ada", "password": { "secret": "ada" } } }""",
        """{ "auth": { "scheme": "digest", "user": 7, "password": "" } }""",
        """{ "auth": { "scheme": "Negotiate", "accounts": "Process" } }""",
        """{ "auth": { "scheme": "basic", "accounts": "a.csv", "columns": ",Password, user" } }""",
        """{ "auth": { "scheme": "none" } }""",
        """{ "headers": { "X-Key": { "secret": "key" }, "X-A": "b" } }""",
        """{ "headers": { "x-key": "plain" } }""",
        """{ "unixSocket": "/run/shop.sock", "connectionLifetime": "30s" }""",
        """{ "resolve": "a.example:443:10.0.0.1,[::1] *:80:10.0.0.2", "sourceAddresses": "10.0.0.5,::1" }""",
        """{ "resolve": [], "sourceAddresses": ["10.0.0.6"] }""",
        "{ }",
    ];

    [Fact]
    public void Write_AnySettingsOfPlanAndScenarios_AreReadAgain()
    {
        const string Load = """ "load": [ { "users": 1, "for": "1s" } ] """;
        foreach (var (all, one) in Choices.SelectMany(all => Choices.Select(one => (all, one))))
        {
            var plan = Plan($$"""{ "http": {{all}}, "scenarios": { "a": { {{Load}}, "http": {{one}} }, "b": { {{Load}} } } }""");

            Assert.Equal(
                plan.Scenarios.Select(scenario => scenario.Http), Plan(PlanFile.Write(plan)).Scenarios.Select(scenario => scenario.Http));
        }
    }

    [Fact]
    public void Write_PlanWithoutTheseKeys_LeavesThemOut() => Assert.Equal(
        ["version", "compression", "timeout", "trust", "connections", "tlsResumption", "libraries"],
        JsonNode.Parse(PlanFile.Write(Plan(With(""))))!["http"]!.AsObject().Select(key => key.Key));

    [Fact]
    public void Read_DamagedSettings_GivesAPlanOrProblems()
    {
        var random = new Random(44);
        var valid = Enumerable.Range(0, 1000).Count(i =>
        {
            var text = string.Concat(Choices[i % Choices.Length].Select(c => random.Next(50) == 0 ? ":,[]%*. 0ä"[random.Next(10)] : c));
            return Read(Http(text)).TryGet(out var plan, out _) && DronePolicy.Any.Refuse(plan) is null;
        });

        Assert.InRange(valid, 100, 900);
    }

    [Theory]
    [InlineData("""{ "auth": "ada:S3cret" }""", "Expected an object")]
    [InlineData("""{ "auth": { "user": "ada", "password": "S3cret" } }""", "'scheme' is missing")]
    [InlineData("""{ "auth": { "scheme": "ntlm", "user": "ada" } }""", "'password' is missing")]
    [InlineData("""{ "auth": { "scheme": "ntlm", "user": "CORP\\", "password": "S3cret" } }""", "isn't the name of an account")]
    [InlineData("""{ "auth": { "scheme": "ntlm", "user": "ada", "password": ["S3cret"] } }""", "isn't a password")]
    [InlineData("""{ "auth": { "scheme": "ntlm", "user": "ada", "accounts": "a.csv" } }""", "both name the account")]
    [InlineData("""{ "auth": { "scheme": "digest", "accounts": "process" } }""", "Only ntlm and negotiate")]
    [InlineData("""{ "auth": { "scheme": "basic", "columns": "user,password" } }""", "belong to no file")]
    [InlineData("""{ "auth": { "scheme": "basic", "accounts": "a.csv", "columns": "name,password" } }""", "among them user and password")]
    [InlineData("""{ "auth": { "scheme": "basic", "accounts": "a.csv", "columns": "user,User,password" } }""", "different names")]
    [InlineData("""{ "auth": { "scheme": "ntlm" }, "version": "2" }""", "don't work over HTTP/2")]
    [InlineData("""{ "unixSocket": "/run/a.sock", "version": "3" }""", "don't work over HTTP/3")]
    [InlineData("""{ "unixSocket": "shop.sock" }""", "can't be the path of a socket")]
    [InlineData("""{ "unixSocket": "/run/shop/../other.sock" }""", "can't be the path of a socket")]
    [InlineData("""{ "resolve": "shop.example:10.0.0.1" }""", "host:port:address")]
    [InlineData("""{ "resolve": ["shop.example:80:10.1"] }""", "host:port:address")]
    [InlineData("""{ "sourceAddresses": ["eth0"] }""", "Write IP addresses")]
    [InlineData("""{ "connectionLifetime": "0s" }""", "out of range")]
    public void Read_BadSetting_SaysWhyWithoutThePassword(string http, string expected)
    {
        var problem = Problem(Http(http)).ToString();

        Assert.Contains(expected, problem, StringComparison.Ordinal);
        Assert.DoesNotContain("S3cret", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_LaterLayerNamesAccounts_ReplacesTheUser() => Assert.Equal(
        new(AuthScheme.Ntlm) { Accounts = "users.csv" },
        Plan(Http(Choices[0]), """{ "http": { "auth": { "accounts": "users.csv" } } }""").Scenarios[0].Http.Auth);

    [Theory]
    [InlineData("""{ "resolve": "shop.example:443:10.0.0.1,10.0.1.1" }""", "shop.example 10.0.0.*", "10.0.1.1:443")]
    [InlineData("""{ "resolve": "shop.example:443:10.0.0.1" }""", "10.0.0.1:80", "10.0.0.1:443")]
    [InlineData("""{ "resolve": "shop.example:443:10.0.0.1,::1" }""", "10.0.0.1:443 [::1]", null)]
    [InlineData("""{ "unixSocket": "/run/shop.example" }""", "*.example", "/run/shop.example")]
    [InlineData("""{ "unixSocket": "/run/Shop/a.sock" }""", "/run/shop/*", "/run/Shop/a.sock")]
    [InlineData("""{ "unixSocket": "/run/shop/a.sock" }""", "/run/shop/*", null)]
    public void Refuse_AddressesAndSockets_MustEachBeAllowed(string http, string patterns, string? forbidden)
    {
        var refusal = (DronePolicy.Any with { AllowedTargets = new([.. patterns.Split(' ')]) }).Refuse(Plan(Http(http)));

        Assert.Equal(forbidden, refusal?.What.Split(' ')[^1].TrimEnd('.'));
    }

    [Fact]
    public void Refuse_AccountOfTheProcess_NeedsTheDronesSetting()
    {
        var plan = Plan(Http(Choices[2]));

        Assert.Contains("--lend-account", new DronePolicy(["*"]) { AcceptsFromLeader = true }.Refuse(plan)!.What);
        Assert.Null(new DronePolicy(["*"]) { LendsAccount = true }.Refuse(plan));
    }

    private static string Http(string settings) => With($"\"http\": {settings}");
}
