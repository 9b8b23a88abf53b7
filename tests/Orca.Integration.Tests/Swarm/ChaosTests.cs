using Orca.Results;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Runs;

namespace Orca.Tests.Swarm;

/// <summary>Everything that can happen to a swarm of processes while the load runs; docs/reference/reliability.md says what each costs.</summary>
[Collection(MachineAlone.Name)]
[Trait("Duration", "Long")]
public sealed class ChaosTests
{
    private static readonly TimeSpan TenSeconds = TimeSpan.FromSeconds(10);

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Drone_Killed_TheOthersTakeItsSlots()
    {
        await using var swarm = await ProcessSwarm.StartAsync();
        var (drones, leader) = await LoadAsync(swarm);

        await drones[1].KillAsync();

        (await EndAsync(swarm, leader)).AssertExactButForTheLastSnapshot().Tell("`kill -9` a drone");
    }

    [Fact]
    public async Task TestsChild_Killed_TheOthersTakeItsSlotsAndTheDroneStays()
    {
        await using var swarm = await ProcessSwarm.StartAsync();
        var (drones, leader) = await LoadAsync(swarm);

        await drones[1].KillChildAsync();

        var outcome = (await EndAsync(swarm, leader)).AssertExactButForTheLastSnapshot();
        outcome.Tell("`kill -9` a test's child");
        Assert.Contains(outcome.Report.Events, happened => happened.Kind == RunEventKind.DroneLost && happened.Text.StartsWith("south failed: ", StringComparison.Ordinal));
        Assert.Equal(2, drones[1].Output.Split("Drone south is idle").Length - 1);
        drones[1].Terminate();
        Assert.Equal(ExitCode.Passed, await drones[1].ExitAsync(Ct));
    }

    [Fact]
    public async Task TestsProcess_Frozen_TheOthersTakeItsSlotsAndNoOneWaitsForIt()
    {
        await using var swarm = await ProcessSwarm.StartAsync();
        var (drones, leader) = await LoadAsync(swarm);

        drones[1].FreezeChild();

        (await EndAsync(swarm, leader)).AssertExactButForTheLastSnapshot().Tell("`SIGSTOP` a test process");
        await drones[1].SeenAsync("was killed: it stood still for 20 s", Ct);
    }

    /// <summary>Two of them at the same moment. A standby leader waits, and Redis restarts empty.</summary>
    [Theory]
    [InlineData("leader", "Redis")]
    [InlineData("leader", "drone")]
    [InlineData("leader", "test process")]
    [InlineData("Redis", "drone")]
    [InlineData("Redis", "test process")]
    [InlineData("drone", "test process")]
    public async Task Two_KilledTogether_TheReportIsWhole(string first, string second)
    {
        await using var swarm = await ProcessSwarm.StartAsync(seconds: 26);
        var standby = swarm.Leader(null, ("Orca:Mode", "StandBy"));
        var (drones, leader) = await LoadAsync(swarm);

        await Task.WhenAll(((string[])[first, second]).Select(what => what switch
        {
            "leader" => leader.KillAsync(),
            "drone" => drones[0].KillAsync(),
            "test process" => drones[1].KillChildAsync(),
            _ => KillRedisAsync(swarm),
        }));

        var outcome = await EndAsync(swarm, first == "leader" ? standby : leader);
        _ = second == "Redis" ? outcome.AssertExact() : outcome.AssertExactButForTheLastSnapshot();
        outcome.Tell($"`kill -9` {first} and {second} together");
    }

    [Fact]
    public async Task Leader_KilledAndStartedAgain_TheReportIsWhole()
    {
        await using var swarm = await ProcessSwarm.StartAsync(seconds: 30);
        var (_, leader) = await LoadAsync(swarm);

        await leader.KillAsync();

        (await EndAsync(swarm, swarm.Leader(null, ("Orca:Mode", "Resume")))).AssertExact().Tell("`kill -9` the leader, start it again with `Mode` `Resume`");
    }

    [Fact]
    public async Task Leader_KilledWithAStandby_TheReportIsWhole()
    {
        await using var swarm = await ProcessSwarm.StartAsync(seconds: 30);
        var standby = swarm.Leader(null, ("Orca:Mode", "StandBy"));
        var (_, leader) = await LoadAsync(swarm);

        await leader.KillAsync();

        (await EndAsync(swarm, standby)).AssertExact().Tell("`kill -9` the leader, with a standby running");
    }

    [Fact]
    public async Task Drone_FrozenForTenSeconds_TheOthersTakeItsSlots()
    {
        await using var swarm = await ProcessSwarm.StartAsync();
        var (drones, leader) = await LoadAsync(swarm);

        drones[1].Freeze();
        await Task.Delay(TenSeconds, Ct);
        drones[1].Thaw();

        (await EndAsync(swarm, leader)).AssertExact().Tell("`SIGSTOP` a drone for 10 s");
    }

    [Fact]
    public async Task Redis_FrozenForTenSeconds_TheLoadPausesAndGoesOn()
    {
        await using var swarm = await ProcessSwarm.StartAsync(seconds: 25, isStrict: true);
        var (_, leader) = await LoadAsync(swarm);

        swarm.Server.Freeze();
        await Task.Delay(TenSeconds, Ct);
        swarm.Server.Thaw();

        (await EndAsync(swarm, leader)).AssertOutage().Tell("`SIGSTOP` Redis for 10 s");
    }

    [Fact]
    public async Task Redis_FullForTenSeconds_TheLoadPausesAndGoesOn()
    {
        await using var swarm = await ProcessSwarm.StartAsync(seconds: 25, isStrict: true);
        var (drones, leader) = await LoadAsync(swarm);

        await swarm.Server.CommandAsync("CONFIG", "SET", "maxmemory", "100kb");
        await Task.Delay(TenSeconds, Ct);
        await swarm.Server.CommandAsync("CONFIG", "SET", "maxmemory", "0");

        (await EndAsync(swarm, leader)).AssertOutage().Tell("Redis is full for 10 s");
        Assert.All([leader, .. drones], process => Assert.Single(process.Output.Split('\n'), line => line.Contains("out of memory", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Redis_FullFromTheStart_IsWhyTheRunIsAborted()
    {
        await using var server = await RedisServer.StartAsync("--maxmemory", "100kb");
        await using var swarm = await ProcessSwarm.StartAsync(server: server);
        var leader = swarm.Leader(null, ("Logging:LogLevel:Orca", "None"));

        Assert.Equal(ExitCode.Aborted, await leader.ExitAsync(Ct));
        Assert.Contains("it is out of memory (OOM). Free some of its memory", leader.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TestsProcess_FrozenWhileLeaderAndRedisAreKilled_ItsMeasurementsCount()
    {
        await using var swarm = await ProcessSwarm.StartAsync(seconds: 26);
        var standby = swarm.Leader(null, ("Orca:Mode", "StandBy"));
        var (drones, leader) = await LoadAsync(swarm);

        drones[1].FreezeChild();
        await Task.WhenAll(leader.KillAsync(), KillRedisAsync(swarm));

        (await EndAsync(swarm, standby)).AssertExactButForTheLastSnapshot().Tell("`SIGSTOP` a test process, `kill -9` leader and Redis");
        Assert.True(swarm.Report().Events.Any(happened => happened.Kind == RunEventKind.EpochChanged), standby.Output);
    }

    [Fact]
    public async Task Redis_KilledAndStartedEmpty_EverythingIsPutBack()
    {
        await using var swarm = await ProcessSwarm.StartAsync();
        var (_, leader) = await LoadAsync(swarm);

        await swarm.Server.KillAsync();
        await swarm.Server.RestartAsync();

        (await EndAsync(swarm, leader)).AssertExact().Tell("`kill -9` Redis and start it empty");
    }

    [Fact]
    public async Task Redis_Flushed_EverythingIsPutBack()
    {
        await using var swarm = await ProcessSwarm.StartAsync();
        var (_, leader) = await LoadAsync(swarm);

        Assert.Equal("+OK", await swarm.Server.CommandAsync("FLUSHALL"));

        (await EndAsync(swarm, leader)).AssertExact().Tell("`FLUSHALL`");
    }

    [Fact]
    public async Task Drone_CutOffForEightSeconds_TheOthersTakeItsSlots()
    {
        await using var swarm = await ProcessSwarm.StartAsync(seconds: 25);
        var proxy = swarm.Proxy();
        var (_, leader) = await LoadAsync(swarm, proxy.Endpoint);

        proxy.Cut();
        await Task.Delay(TimeSpan.FromSeconds(8), Ct);
        proxy.Mend();

        (await EndAsync(swarm, leader)).AssertExact().Tell("one drone cut off Redis for 8 s");
    }

    [Fact]
    public async Task Connections_SlowAndReset_TheReportIsWhole()
    {
        await using var swarm = await ProcessSwarm.StartAsync(seconds: 30);
        TcpProxy[] proxies = [swarm.Proxy(), swarm.Proxy(), swarm.Proxy(), swarm.Proxy()];
        var (_, leader) = await LoadAsync(swarm, proxies[0].Endpoint, proxies[1].Endpoint, proxies[2].Endpoint, proxies[3].Endpoint);

        foreach (var proxy in proxies)
        {
            (proxy.Latency, proxy.Resets) = (TimeSpan.FromMilliseconds(200), 0.05);
        }

        (await EndAsync(swarm, leader)).AssertExact().Tell("200 ms latency each way and 5 % resets on every connection");
    }

    [Theory]
    [InlineData("server", false)]
    [InlineData("server", true)]
    [InlineData("leader", false)]
    [InlineData("south", false)]
    public async Task WallClock_JumpsByAnHour_TheReportIsWhole(string whose, bool isLeaderKilled)
    {
        using var clock = new WallClock();
        await using var server = whose == "server" ? await RedisServer.StartGarnetAsync(clock) : await RedisServer.StartAsync();
        await using var swarm = await ProcessSwarm.StartAsync(seconds: isLeaderKilled ? 30 : 20, server: server);
        foreach (var name in (string[])["north", "south", "west"])
        {
            swarm.Drone(name, null, whose == name ? clock.Variables : []);
        }

        var leader = swarm.Leader(null, whose == "leader" ? clock.Variables : []);
        await swarm.LoadForAsync(4);

        clock.JumpTo("+1h");
        await swarm.LoadForAsync(4);
        clock.JumpTo("-1h");
        if (isLeaderKilled)
        {
            await leader.KillAsync();
            leader = swarm.Leader(null, ("Orca:Mode", "Resume"));
        }

        (await EndAsync(swarm, leader)).AssertExact().Tell($"the clock of {whose} jumps by an hour{(isLeaderKilled ? ", `kill -9` the leader" : "")}");
    }

    [Fact]
    public async Task Disks_Full_TheLoadContinuesAndTheLeaderSaysWhatItCouldNotWrite()
    {
        await using var swarm = await ProcessSwarm.StartAsync();
        using var cache = MountedDisk.At(Path.Combine(swarm.Folder, "cache-south"), megabytes: 64);
        using var reports = MountedDisk.At(Path.Combine(swarm.Folder, "reports"), megabytes: 2);
        var (_, leader) = await LoadAsync(swarm);

        cache.FillUpTo(0);
        reports.FillUpTo(0);

        Assert.True(await leader.ExitAsync(Ct) is ExitCode.Passed or ExitCode.Invalid, leader.Output);
        var arrived = swarm.Target.Read().Requests;
        Assert.Contains($"{arrived:N0} iterations", leader.Output, StringComparison.Ordinal);
        Assert.Contains($"Can't write results to folder '{reports.Folder}': No space left on device", leader.Output, StringComparison.Ordinal);
        TestContext.Current.TestOutputHelper!.WriteLine($"| fill the disks of the reports and of a drone | {swarm.Planned:N0} | {arrived:N0} | {arrived:N0} | {swarm.Planned - arrived:N0} | |");
    }

    [Fact]
    public async Task Everything_InARow_TheReportIsWhole()
    {
        await using var swarm = await ProcessSwarm.StartAsync(rate: 40, seconds: 100);
        var proxy = swarm.Proxy();
        var standby = swarm.Leader(null, ("Orca:Mode", "StandBy"));
        var (drones, leader) = await LoadAsync(swarm, proxy.Endpoint);

        await swarm.Server.CommandAsync("FLUSHALL");
        await swarm.LoadForAsync(3);
        await swarm.Server.KillAsync();
        await swarm.Server.RestartAsync();
        await swarm.LoadForAsync(3);
        swarm.Server.Freeze();
        await Task.Delay(TenSeconds, Ct);
        swarm.Server.Thaw();
        await swarm.LoadForAsync(3);
        proxy.Cut();
        await Task.Delay(TimeSpan.FromSeconds(8), Ct);
        proxy.Mend();
        await swarm.LoadForAsync(3);
        await leader.KillAsync();
        await standby.SeenAsync("takes over", Ct);
        await swarm.LoadForAsync(3);
        await drones[2].KillAsync();

        (await EndAsync(swarm, standby)).AssertExactButForTheLastSnapshot().Tell("all of these in a row");
    }

    private static async Task KillRedisAsync(ProcessSwarm swarm)
    {
        await swarm.Server.KillAsync();
        await swarm.Server.RestartAsync();
    }

    // Three drones and a leader, four seconds into the load; the first drone comes by the first endpoint, and so on.
    private static async Task<(HostProcess[] Drones, HostProcess Leader)> LoadAsync(ProcessSwarm swarm, params string[] endpoints)
    {
        string? Endpoint(int number) => number < endpoints.Length ? endpoints[number] : null;
        HostProcess[] drones = [swarm.Drone("north", Endpoint(0)), swarm.Drone("south", Endpoint(1)), swarm.Drone("west", Endpoint(2))];
        var leader = swarm.Leader(Endpoint(3));
        await swarm.LoadForAsync(4);
        return (drones, leader);
    }

    private static async Task<ChaosOutcome> EndAsync(ProcessSwarm swarm, HostProcess leader)
    {
        var exitCode = await leader.ExitAsync(Ct);
        Assert.True(exitCode is ExitCode.Passed or ExitCode.Invalid, $"{exitCode}\n{leader.Output}");
        return ChaosOutcome.Of(swarm).AssertNeverTooMuch();
    }
}
