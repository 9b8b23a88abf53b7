using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Hosting;
using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm.Redis;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Runs;
using Orca.Tests.Swarm.Redis;

namespace Orca.Tests.Swarm;

/// <summary>A leader sends a package with a dependency to drones without a feed.</summary>
public sealed class PackageTransferTests : IAsyncLifetime
{
    private const int SendsPackage = 1030;
    private const int RedisIsLost = 1202;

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

    // A whole chunk would outlast the timeout of Redis, and the package outlasts joinTimeout.
    [Theory]
    [InlineData("leader", "The leader has sent")]
    [InlineData("drone", "Drone one has received")]
    public async Task Run_NarrowLink_WaitsAndShowsTheProgress(string whose, string progress)
    {
        AddPackages(megabytes: 1);
        await using var narrow = new TcpProxy(_server.Port) { BytesPerSecond = 64_000 };
        await StartDroneAsync("one", link: whose == "drone" ? narrow : null);

        var result = await LeadAsync(quorum: 1, joinTimeout: "12s", link: whose == "leader" ? narrow : null);

        Assert.Equal(ExitCode.Passed, result.ExitCode);
        Assert.Contains(result.Report!.Events, happened => happened.Text.StartsWith(progress, StringComparison.Ordinal));
        Assert.DoesNotContain(_swarm.Log.Lines, line => line.Event.Id == RedisIsLost);
    }

    [Fact]
    public async Task Run_DroneIsCutOffWhileReceiving_NamesTheTransfer()
    {
        await using var narrow = new TcpProxy(_server.Port) { BytesPerSecond = 64_000 };
        await StartDroneAsync("one", link: narrow);
        var leading = LeadAsync(quorum: 1, joinTimeout: "12s");
        await _swarm.Log.SeenAsync("Drone one has received", Ct);

        narrow.Cut();
        var result = await leading;

        Assert.Equal(ExitCode.Aborted, result.ExitCode);
        Assert.Matches(@"Drone one has received .* of at most 3.* \(joinTimeout\).*--push FEED", result.Problems[0].ToString());
    }

    // A drone on a fast link reads a chunk at once, and takes a short one for the last.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Write_ChunkTravelsInPieces_AppearsOnlyWhole(bool onGarnet)
    {
        await using var garnet = onGarnet ? await RedisServer.StartGarnetAsync() : null;
        var endpoint = (garnet ?? _server).Endpoint;
        var patience = TimeSpan.FromMinutes(1);
        var options = new RedisOptions { Endpoints = { endpoint }, Timeout = patience, ConnectTimeout = patience };
        await using var connection = new RedisConnection(options, "leader", TimeProvider.System, NullLogger.Instance, new(1));
        using var eye = await RedisEye.OpenAsync(endpoint);
        var (chunks, bytes) = (new PackageChunks(connection), Enumerable.Range(0, 768).Select(number => (byte)number).ToArray());

        var withGap = await chunks.WriteAsync("{a}:0", new(256, bytes.AsMemory(256), IsLast: true), Ct);
        Assert.Null(await chunks.WriteAsync("{a}:0", new(0, bytes.AsMemory(0, 256), IsLast: false), Ct));
        Assert.Null(await chunks.WriteAsync("{a}:0", new(256, bytes.AsMemory(256, 256), IsLast: false), Ct));
        var existedEarly = await eye.Database.KeyExistsAsync("{a}:0");
        Assert.Null(await chunks.WriteAsync("{a}:0", new(512, bytes.AsMemory(512), IsLast: true), Ct));

        Assert.NotNull(withGap);
        Assert.False(existedEarly);
        Assert.Equal(bytes, (byte[]?)await eye.Database.StringGetAsync("{a}:0"));
        Assert.InRange((await eye.Database.KeyTimeToLiveAsync("{a}:0"))!.Value.TotalMinutes, 5, 10);
    }

    [Fact]
    public async Task Run_DroneWithoutTheOptionSharesTheCache_RunsNothing()
    {
        var leading = await SendToFirstOfTwoAsync();
        await StartDroneAsync("strict", cache: "one", accepts: false);
        Assert.Contains("--accept-from-leader", await _swarm.Log.SeenAsync("strict declined:", Ct));
        await StartDroneAsync("two", cache: "one");
        var sent = await leading;

        var fromFeed = await LeadAsync(quorum: 1, sends: false, joinTimeout: "5s");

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
        AddPackages(megabytes: (int)(PackageChunks.MostBytes >> 20));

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

    private static void ConnectThrough(HostApplicationBuilder builder, TcpProxy? link) =>
        builder.Services.PostConfigure<RedisOptions>(redis => redis.Endpoints[0] = link?.Endpoint ?? redis.Endpoints[0]);

    private Task StartDroneAsync(string name, string? cache = null, bool accepts = true, TcpProxy? link = null)
    {
        _drones.Add(_swarm.Drones(1, name, builder =>
        {
            ConnectThrough(builder, link);
            builder.Services.PostConfigure<OrcaOptions>(options =>
            {
                options.Feeds.Clear();
                (options.AcceptFromLeader, options.Cache) = (accepts, Path.Combine(_shop.Folder, cache ?? name));
            });
        }));
        return _drones[^1].StartAsync(Ct);
    }

    private Task<LoadTestResult> LeadAsync(int quorum, bool sends = true, string joinTimeout = "2m", TcpProxy? link = null) => _swarm
        .Leader(PlanText.Of("Acme.Tests", $"{quorum}", $""" "joinTimeout": "{joinTimeout}", """), more: builder =>
        {
            ConnectThrough(builder, link);
            builder.Configuration["Orca:SendPackages"] = $"{sends}";
        })
        .RunOrcaAsync(Ct);
}
