using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orca.Hosting;
using Orca.Plans;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Tool;

namespace Orca.Tests.Swarm;

/// <summary>A runner with allow lists, whose drone allows everything.</summary>
public sealed class RunnerRulesTests : IAsyncLifetime
{
    private const string Package = "Acme.Shop";
    private const string Secret = "made-up-Key-123";

    private readonly Workshop _shop = new();
    private readonly LogLines _log = new();
    private readonly List<IHost> _hosts = [];
    private RedisServer _redis = null!;
    private RecordingTarget _allowed = null!;
    private RecordingTarget _other = null!;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    private IOrcaRunner Runner => _hosts[0].Services.GetRequiredService<IOrcaRunner>();

    public async ValueTask InitializeAsync()
    {
        _redis = await RedisServer.StartAsync();
        _allowed = await RecordingTarget.StartAsync();
        _other = await RecordingTarget.StartAsync();
        _shop.Add(TestPackage.WithTest("Other.Shop"), TestPackage.WithTest(Package, body: """
            public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
            {
                user.Context.Logger.LogWarning("Sending {Value}", user.Context.Parameters["pin"]);
                await user.Http.GetAsync($"{user.Context.Parameters["server"]}/{user.Context.Parameters["pin"]}", ct);
            }
            """).File("orca.json", $$"""
            { "target": "{{_allowed.Url}}", "parameters": { "pin": { "secret": "shopKey" } },
              "scenarios": { "sample": { "load": [ { "iterations": 2, "users": 1, "for": "10m" } ] } } }
            """));
        await StartHostAsync(builder => builder.AddOrcaRunner(options =>
        {
            options.AllowedPackages.Add("Acme.*");
            options.AllowedTargets.Add(new Uri(_allowed.Url).Authority);
            options.Out = Path.Combine(_shop.Folder, "reports");
        }));
        await StartHostAsync(builder => builder.AddOrcaDrone(options =>
        {
            options.AllowedPackages.Add("*");
            options.AllowedTargets.Add("*");
            options.Secrets["shopKey"] = "the-drones-own";
        }));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.StopAsync(CancellationToken.None);
            host.Dispose();
        }

        await _allowed.DisposeAsync();
        await _other.DisposeAsync();
        await _redis.DisposeAsync();
        _shop.Dispose();
    }

    [Fact]
    public async Task Start_OutsideTheLists_FetchesAndSendsNothing()
    {
        var package = await Assert.ThrowsAsync<OrcaStartException>(() => Runner.StartAsync(new("Other.Shop"), Ct));
        var target = await Assert.ThrowsAsync<OrcaStartException>(() => Runner.StartAsync(new(Package) { Target = new(_other.Url) }, Ct));
        var inCode = await Runner.StartAsync(
            new(Package) { Parameters = { ["server"] = _other.Url, ["Orca.Private:allowedTargets"] = "*" } }, Ct);
        var result = await inCode.Completion;

        Assert.StartsWith("AllowedPackages (Acme.*) does not allow Other.Shop.", package.Message);
        Assert.False(Directory.Exists(Path.Combine(_shop.Cache, "other.shop")));
        Assert.Contains($"does not allow {new Uri(_other.Url).Authority}", target.Message);
        Assert.False(target.IsTransient);
        Assert.Equal(2, result.Report!.Totals.Failed);
        Assert.Contains("AllowedTargets of the leader", File.ReadAllText(Path.Combine(result.Folder!, "report.json")));
        Assert.Empty(_other.Requests);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_ParameterReplacesASecret_OnlyTheTargetSeesIt(bool hasOwnPlan)
    {
        Scenario scenario = new() { Name = "sample", Test = "sample", Load = [Load.Iterations(2, users: 1).For(hours: 1)], MaxUsers = 1 };
        var plan = hasOwnPlan ? new RunPlan { Name = "own", Target = new(_allowed.Url), Scenarios = [scenario] } : null;

        var run = await Runner.StartAsync(new(Package) { Plan = plan, Parameters = { ["PIN"] = Secret } }, Ct);
        var result = await run.Completion;

        Assert.Equal([$"GET /{Secret}|||", $"GET /{Secret}|||"], _allowed.Requests);
        Assert.Contains("Sending ***", _log.All);
        var files = Directory.GetFiles(result.Folder!, "*", SearchOption.AllDirectories).Select(File.ReadAllText);
        Assert.All(files.Concat(_log.All), text => Assert.DoesNotContain(Secret, text));
    }

    private async Task StartHostAsync(Func<HostApplicationBuilder, OrcaBuilder> addRole)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Logging.AddProvider(_log);
        addRole(builder).UseRedis(redis => redis.Endpoints.Add(_redis.Endpoint)).Services.Configure<OrcaOptions>(options =>
        {
            options.NuGetConfigRoot = _shop.Folder;
            options.Feeds.Add(_shop.Feed);
            options.Cache = _shop.Cache;
        });
        _hosts.Add(builder.Build());
        await _hosts[^1].StartAsync(Ct);
    }
}
