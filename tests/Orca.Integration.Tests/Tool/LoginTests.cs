using System.Text.Json.Nodes;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Tool;

/// <summary>Logs in from the command line. Negotiate reads its configuration from the environment, so it needs a process.</summary>
public sealed class LoginTests : IDisposable
{
    private const string TwoUsers =
        $$"""--set scenarios.requests.load=[{"iterations":20,"users":2,"for":"1m"}] {{RunOptionsTests.AnySpeed}}"""
        + " --set scenarios.requests.pace=50ms";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Negotiate_AccountsOfADomain_LogInWithNtlm()
    {
        await using var apache = await ApacheServer.StartAsync();
        _folder.Write(
            "data/users.csv", $"user,password\nCORP\\user0,{ApacheServer.PasswordOf(0)}\nCORP\\user1,{ApacheServer.PasswordOf(1)}\n");

        var ended = await RunAsync(
            $"http://127.0.0.1:{apache.Port}/negotiate --auth negotiate --account users.csv {TwoUsers}",
            ("KRB5_CONFIG", _folder.Write("krb5.conf", KerberosServer.WithoutLookups)));

        Assert.True(ended.ExitCode == ExitCode.Passed, ended.ToString());
        Assert.Equal([@"CORP\user0", @"CORP\user1"], await AccountsAsync(apache, requests: 20));
    }

    [Fact]
    public async Task Run_UrlWithAPasswordButNoAccount_IsRefusedBeforeBasicIsSent()
    {
        await using var apache = await ApacheServer.StartAsync();

        var ended = await RunAsync($"http://user0:S3cret@127.0.0.1:{apache.Port}/digest --auth digest --once");

        Assert.True(ended.ExitCode == ExitCode.BadInput && ended.Error.Contains("Add --account"), ended.ToString());
        Assert.Empty(await apache.StopAsync());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Negotiate_Kerberos_LogsInWithEachRowAndAsTheProcess()
    {
        await using var kerberos = await KerberosServer.StartAsync();
        await using var apache = await ApacheServer.StartAsync(kerberos);
        _folder.Write(
            "data/users.csv", $"user,password\nuser0@CORP.TEST,{ApacheServer.PasswordOf(0)}\nuser1,{ApacheServer.PasswordOf(1)}\n");
        var (address, resolved) = ($"http://localhost:{apache.Port}/negotiate", $"shop.test:{apache.Port}");
        await kerberos.AddServicesAsync("localhost", resolved);

        OrcaProcess[] runs =
        [
            await RunAsync($"{address} --auth negotiate --account users.csv {TwoUsers}", kerberos.Variables),
            await RunAsync(
                $"http://{resolved}/negotiate --resolve {resolved}:127.0.0.1 --auth negotiate --account process --once",
                kerberos.Variables),
            await OrcaProcess.RunCommandAsync(
                [Installed.Program("curl"), "-sf", "--negotiate", "-u:", address], _folder.Path, kerberos.Variables),
        ];

        Assert.All(runs, ended => Assert.True(ended.ExitCode == 0, ended.ToString()));
        Assert.Equal(["user0@CORP.TEST", "user1@CORP.TEST", "user3@CORP.TEST"], await AccountsAsync(apache, requests: 22));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Run_OnADrone_UsesItsSecretsButNeitherItsAccountNorAForbiddenAddress()
    {
        var ct = TestContext.Current.CancellationToken;
        await using var redis = await RedisServer.StartAsync();
        await using var apache = await ApacheServer.StartAsync();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddOrcaDrone(drone =>
        {
            (drone.Cache, drone.Secrets["shop"]) = (_folder.At("cache"), ApacheServer.PasswordOf(2));
            drone.AllowedPackages.Add("Orca.Http");
            drone.AllowedTargets.Add("127.0.0.1");
        }).UseRedis(options => options.Endpoints.Add(redis.Endpoint));
        using var drones = builder.Build();
        await drones.StartAsync(ct);
        var run = $"http://127.0.0.1:{apache.Port}/ntlm --redis {redis.PatientAddress} --quorum 1 {TwoUsers}";

        var passed = await RunAsync($@"{run} --auth ntlm --account CORP\user2 --set http.auth.password.secret=shop --json");
        var asDrone = await RunAsync($"{run} --auth ntlm --account process --set joinTimeout=10s");
        var elsewhere = await RunAsync($"{run} --resolve 127.0.0.1:{apache.Port}:127.0.0.2 --set joinTimeout=10s");
        await drones.StopAsync(ct);

        Assert.True(passed.ExitCode == ExitCode.Passed, passed.ToString());
        Assert.Equal("shop", (string?)JsonNode.Parse(passed.Output)!["plan"]!["http"]!["auth"]!["password"]!["secret"]);
        Assert.Contains("--lend-account", asDrone.ToString(), StringComparison.Ordinal);
        Assert.Contains($"127.0.0.2:{apache.Port}.", elsewhere.ToString(), StringComparison.Ordinal);
        Assert.Equal([@"CORP\user2"], await AccountsAsync(apache, requests: 20));
    }

    private static async Task<IEnumerable<string>> AccountsAsync(ApacheServer apache, int requests)
    {
        var accepted = Array.FindAll(await apache.StopAsync(), line => line.Status == "200");
        Assert.Equal(requests, accepted.Length);
        return accepted.Select(line => line.Account).Distinct().Order(StringComparer.Ordinal);
    }

    private Task<OrcaProcess> RunAsync(string line, params (string Name, string Value)[] variables) =>
        OrcaProcess.RunProgramAsync(OrcaProcess.Program, _folder.Path, ["run", .. line.Split(' ')], variables);
}
