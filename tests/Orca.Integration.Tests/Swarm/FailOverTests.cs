using Orca.TestKit.Servers;
using Orca.Tests.Runs;

namespace Orca.Tests.Swarm;

/// <summary>Kills or freezes the primary of real Valkey servers under load. A replica takes over, but only after the drones' lease has ended.</summary>
[Collection(MachineAlone.Name)]
[Trait("Duration", "Long")]
public sealed class FailOverTests : IAsyncDisposable
{
    private readonly List<RedisServer> _servers = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cluster_PrimaryFails_TheLoadContinuesAndRedisIsTheCause(bool freezes)
    {
        // The first primary has all slots but two, and so Orca's keys. The others are there to elect its replica.
        var bus = Ports.Free();
        foreach (var slots in (string?[])["2 16383", "0 0", "1 1", null])
        {
            var node = await StartAsync("--cluster-enabled", "yes", "--cluster-node-timeout", "6000", "--cluster-port", $"{(_servers.Count == 0 ? bus : Ports.Free())}");
            if (slots is not null)
            {
                await node.AwaitAsync($"CLUSTER ADDSLOTSRANGE {slots}", "+OK");
            }

            await node.AwaitAsync($"CLUSTER MEET 127.0.0.1 {_servers[0].Port} {bus}", "+OK");
        }

        var (primary, replica) = (_servers[0], _servers[^1]);
        await replica.AwaitAsync($"CLUSTER REPLICATE {await primary.CommandAsync("CLUSTER", "MYID")}", "+OK");
        await replica.AwaitAsync("INFO replication", "master_link_status:up");
        foreach (var node in _servers)
        {
            await node.AwaitAsync("CLUSTER INFO", "cluster_state:ok");
            await node.AwaitAsync("CLUSTER NODES", "slave");
        }

        await FailOverAsync(primary, freezes, replica, address: primary);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task Sentinel_PrimaryFails_TheLoadContinuesAndRedisIsTheCause(bool asksSentinel, bool freezes)
    {
        var primary = await StartAsync();
        var replica = await StartAsync("--replicaof", "127.0.0.1", $"{primary.Port}");
        await replica.AwaitAsync("INFO replication", "master_link_status:up");
        await using var sentinel = await RedisServer.StartSentinelAsync(Installed.Valkey(), primary, "sentinel down-after-milliseconds main 6000");
        await sentinel.AwaitAsync("INFO sentinel", "slaves=1");

        await (asksSentinel
            ? FailOverAsync(primary, freezes, replica, address: sentinel, ("Orca:Redis:ServiceName", "main"))
            : FailOverAsync(primary, freezes, replica, address: primary, ("Orca:Redis:Endpoints:1", replica.Endpoint)));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    private static async Task FailOverAsync(RedisServer primary, bool freezes, RedisServer replica, RedisServer address, params (string, string)[] settings)
    {
        await using var swarm = await ProcessSwarm.StartAsync(seconds: 30, server: address, isStrict: true);
        _ = (HostProcess[])[swarm.Drone("north", null, settings), swarm.Drone("south", null, settings), swarm.Drone("west", null, settings)];
        var leader = swarm.Leader(null, settings);
        await swarm.LoadForAsync(4);

        primary.Freeze();
        await (freezes ? Task.CompletedTask : primary.KillAsync());
        await replica.AwaitAsync("INFO replication", "role:master");

        Assert.True(await leader.ExitAsync(TestContext.Current.CancellationToken) == ExitCode.Invalid, leader.Output);
        ChaosOutcome.Of(swarm).AssertNeverTooMuch().AssertOutage().Tell("the primary fails");
    }

    private async Task<RedisServer> StartAsync(params string[] arguments)
    {
        _servers.Add(await RedisServer.StartProgramAsync(Installed.Valkey(), ["--repl-diskless-sync-delay", "0", .. arguments]));
        return _servers[^1];
    }
}
