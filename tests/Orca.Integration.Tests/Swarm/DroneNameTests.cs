using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.Results;
using Orca.Swarm;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Runs;

namespace Orca.Tests.Swarm;

/// <summary>Drones that want the same name, as in containers with one host name.</summary>
public sealed class DroneNameTests : IAsyncLifetime
{
    private readonly Workshop _shop = new();
    private readonly List<IHost> _drones = [];
    private RedisServer _server = null!;
    private HostedSwarm _swarm = null!;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _shop.Add(TestPackage.WithTest("Acme.Tests"));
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
    [InlineData("worker")]
    [InlineData("")]
    public async Task Run_ThreeDronesStartTogetherWithOneName_ShowsEach(string name)
    {
        await Task.WhenAll(StartAsync(name), StartAsync(name), StartAsync(name));

        var names = await LeadAsync(quorum: 3);

        var wanted = name is "" ? $"{Environment.MachineName}-{Environment.ProcessId}-1" : name;
        Assert.Equal((3, wanted), (names.Distinct().Count(), names[0]));
        Assert.All(names, each => Assert.StartsWith(wanted, each, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Start_NameOfARunningDrone_TakesAnotherAndSaysSo()
    {
        await StartAsync("worker");
        await _swarm.Log.SeenAsync("Drone worker is idle", Ct);

        await StartAsync("worker");

        Assert.Matches("this one is named worker-[0-9a-f]{8}", await _swarm.Log.SeenAsync("is named worker already", Ct));
    }

    [Fact]
    public async Task Start_NameOfAStoppedDrone_KeepsIt()
    {
        await StartAsync("worker");
        await _swarm.Log.SeenAsync("Drone worker is idle", Ct);
        await _drones[0].StopAsync(Ct);

        await StartAsync("worker");

        Assert.Equal(["worker"], await LeadAsync(quorum: 1));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3600)]
    public async Task Start_NameOfAKilledDrone_KeepsItAlsoIfTheClockWentBack(int seconds)
    {
        var time = TimeProvider.System.GetUtcNow().AddSeconds(seconds).ToUnixTimeMilliseconds();
        var presence = System.Text.Encoding.UTF8.GetString(SwarmJson.Write(new Presence("worker", "dead", time, "vm", "2.3.0")));
        using var eye = await Redis.RedisEye.OpenAsync(_server.Endpoint);
        var names = Workshop.Good(SwarmNames.Of("", "default"));
        await eye.Database.HashSetAsync(names.Drones, [new("worker", presence), new("worker#", time)]);

        await StartAsync("worker");

        Assert.Equal(["worker"], await LeadAsync(quorum: 1));
    }

    private Task StartAsync(string name)
    {
        _drones.Add(_swarm.Drones(1, name));
        return _drones[^1].StartAsync(Ct);
    }

    private async Task<string[]> LeadAsync(int quorum)
    {
        var result = await _swarm.Leader(PlanText.Of("Acme.Tests", $"{quorum}", "")).RunOrcaAsync(Ct);
        Assert.Equal(ExitCode.Passed, result.ExitCode);
        return [.. result.Report!.Drones.Select(drone => drone.Id).Order(StringComparer.Ordinal)];
    }
}
