using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.Results;
using Orca.Runs.Transfer;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Runs;
using Orca.Tests.Swarm.Redis;

namespace Orca.Tests.Swarm;

/// <summary>A leader sends a package with a dependency to drones without a feed.</summary>
public sealed class PackageTransferTests : IAsyncLifetime
{
    private const int SendsPackage = 1030;

    private readonly Workshop _shop = new();
    private readonly List<IHost> _drones = [];
    private RedisServer _server = null!;
    private HostedSwarm _swarm = null!;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    private int Sent => _swarm.Log.Lines.Count(line => line.Event.Id == SendsPackage);

    public async ValueTask InitializeAsync()
    {
        AddPackages(megabytes: 3);
        _swarm = new(_shop, _server = await RedisServer.StartAsync());
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var drone in _drones)
        {
            await drone.StopAsync(CancellationToken.None);
            drone.Dispose();
        }

        await _server.DisposeAsync();
        _shop.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_Twice_SendsEachPackageOnce(bool onGarnet)
    {
        await using var garnet = onGarnet ? await RedisServer.StartGarnetAsync() : null;
        _swarm = new(_shop, garnet ?? _server);
        await StartDroneAsync("one");
        await StartDroneAsync("two");

        var first = await LeadAsync(quorum: 2);
        var second = await LeadAsync(quorum: 2);

        Assert.Equal((ExitCode.Passed, ExitCode.Passed, 2), (first.ExitCode, second.ExitCode, Sent));
        Assert.Contains(first.Report!.Events, happened => happened.Text.StartsWith("The leader sends packages", StringComparison.Ordinal));
        using var eye = await RedisEye.OpenAsync((garnet ?? _server).Endpoint);
        Assert.Empty(await FindChunksAsync(eye));
    }

    [Theory]
    [InlineData("all data")]
    [InlineData("one chunk")]
    [InlineData("its process")]
    public async Task Run_RedisLoses_SendsAgain(string what)
    {
        var leading = await SendToFirstOfTwoAsync();
        using var eye = await RedisEye.OpenAsync(_server.Endpoint);
        var chunk = await FindMiddleChunkAsync(eye);
        Assert.InRange((await eye.Database.KeyTimeToLiveAsync(chunk))!.Value.TotalMinutes, 5, 10);

        await (what switch { "all data" => _server.CommandAsync("FLUSHALL"), "one chunk" => eye.Database.KeyDeleteAsync(chunk), _ => _server.KillAsync() });
        await (what == "its process" ? _server.RestartAsync() : Task.CompletedTask);
        await StartDroneAsync("two");

        Assert.Equal(ExitCode.Passed, (await leading).ExitCode);
        Assert.True(Sent > 2);
    }

    [Theory]
    [InlineData("SETRANGE 1000 damage")]
    [InlineData("APPEND more")]
    [InlineData("SET x")]
    public async Task Run_DamagedChunk_IsRefusedAndNotKept(string damage)
    {
        var leading = await SendToFirstOfTwoAsync();
        using var eye = await RedisEye.OpenAsync(_server.Endpoint);
        var chunk = await FindMiddleChunkAsync(eye);

        await _server.CommandAsync([damage.Split(' ')[0], chunk, .. damage.Split(' ')[1..]]);
        await StartDroneAsync("two");

        await _swarm.Log.SeenAsync("two declined: Acme.Tests 1.0.0 arrived from the leader with other contents", Ct);
        Assert.Empty(Directory.GetFiles(Path.Combine(_shop.Folder, "two"), "acme.tests*", SearchOption.AllDirectories));
        await eye.Database.KeyDeleteAsync(chunk);
        await StartDroneAsync("three");
        Assert.Equal(ExitCode.Passed, (await leading).ExitCode);
    }

    [Fact]
    public async Task Run_DroneWithoutTheOptionSharesTheCache_RunsNothing()
    {
        var leading = await SendToFirstOfTwoAsync();
        await StartDroneAsync("strict", cache: "one", accepts: false);
        Assert.Contains("--accept-from-leader", await _swarm.Log.SeenAsync("strict declined:", Ct));
        await StartDroneAsync("two", cache: "one");
        var sent = await leading;

        var fromFeed = await LeadAsync(quorum: 1, sends: false);

        Assert.Equal((ExitCode.Passed, ExitCode.Aborted), (sent.ExitCode, fromFeed.ExitCode));
        Assert.Contains(fromFeed.Report!.Events, happened => happened is { Kind: RunEventKind.DroneDeclined, Drone: "strict" });
    }

    [Fact]
    public async Task Run_RedisWouldBecomeFull_IsAbortedBeforeThat()
    {
        await _server.CommandAsync("CONFIG", "SET", "maxmemory", "19mb");
        await StartDroneAsync("one");

        var result = await LeadAsync(quorum: 1);

        Assert.Equal(ExitCode.Aborted, result.ExitCode);
        Assert.Matches(@"free \(maxmemory\).*--push FEED", result.Problems[0].ToString());
        await _swarm.Log.SeenAsync("The run stopped waiting for drones before", Ct);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Run_PastTheLimit_PointsToAFeed()
    {
        AddPackages(megabytes: (int)(PackageSender.MostBytes >> 20));

        var result = await LeadAsync(quorum: 1);

        Assert.Equal(ExitCode.BadInput, result.ExitCode);
        Assert.Matches("have 257 MiB.*at most 256 MiB.*--push FEED", Assert.Single(result.Problems).ToString());
    }

    private static async Task<string[]> FindChunksAsync(RedisEye eye) => (string[])(await eye.Database.ExecuteAsync("KEYS", "*:package:*"))!;

    private static async Task<string> FindMiddleChunkAsync(RedisEye eye) => (await FindChunksAsync(eye)).Single(key => key.EndsWith(":5", StringComparison.Ordinal));

    private void AddPackages(int megabytes)
    {
        var data = new byte[megabytes << 20];
        new Random(1).NextBytes(data);
        _shop.Add(TestPackage.WithTest("Acme.Tests").Depends("Library", "1.0.0").File("lib/net10.0/data/users.bin", data), TestPackage.Library("Library"));
    }

    // The chunks stay in Redis while the run waits for its second drone.
    private async Task<Task<LoadTestResult>> SendToFirstOfTwoAsync()
    {
        await StartDroneAsync("one");
        var leading = LeadAsync(quorum: 2);
        await _swarm.Log.SeenAsync("one joined", Ct);
        return leading;
    }

    private Task StartDroneAsync(string name, string? cache = null, bool accepts = true)
    {
        _drones.Add(_swarm.Drones(1, name, builder => builder.Services.PostConfigure<OrcaOptions>(options =>
        {
            options.Feeds.Clear();
            (options.AcceptFromLeader, options.Cache) = (accepts, Path.Combine(_shop.Folder, cache ?? name));
        })));
        return _drones[^1].StartAsync(Ct);
    }

    private Task<LoadTestResult> LeadAsync(int quorum, bool sends = true) => _swarm
        .Leader(PlanText.Of("Acme.Tests", $"{quorum}", sends ? "" : """ "joinTimeout": "5s", """), more: builder => builder.Configuration["Orca:SendPackages"] = $"{sends}")
        .RunOrcaAsync(Ct);
}
