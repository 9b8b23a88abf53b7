using Orca.Results;
using Orca.Swarm;
using Orca.TestKit;
using StackExchange.Redis;

namespace Orca.Tests.Swarm;

/// <summary>Another program writes to the swarm's keys during a run: the run continues, and its report is exact.</summary>
[Trait("Duration", "Long")]
public sealed class GarbageTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Run_AnotherProgramWritesToItsKeys_IsExact()
    {
        await using var swarm = await ProcessSwarm.StartAsync(rate: 40, seconds: 15);
        HostProcess[] drones = [swarm.Drone("north"), swarm.Drone("south"), swarm.Drone("west")];
        var leader = swarm.Leader();
        await swarm.LoadForAsync(2);
        Assert.True(SwarmNames.Of("", ProcessSwarm.Name).TryGet(out var names, out _));
        string[] hashes = [names.Drones, names.Runs, names.Run(ProcessSwarm.RunId), names.Snapshots(ProcessSwarm.RunId), names.Log(ProcessSwarm.RunId)];
        using var connection = await ConnectionMultiplexer.ConnectAsync(swarm.Server.Endpoint);
        var database = connection.GetDatabase();

        // 1. Values that aren't valid, with and without a version.
        foreach (var hash in hashes)
        {
            await database.HashSetAsync(hash, [new("noise", "{{{"), new("member/noise", new string('[', 20_000)), new("run#x", "1e999"), new("member/x.y#", "-1")]);
        }

        await database.HashSetAsync(names.Run(ProcessSwarm.RunId), [new("run", "noise"), new("run#", 1L << 50)]);
        await swarm.LoadForAsync(3);

        // 2. Keys of another type. In one step, because Orca writes a deleted key again at once.
        foreach (var hash in hashes)
        {
            await database.ScriptEvaluateAsync("redis.call('DEL', KEYS[1]) redis.call('SADD', KEYS[1], 'mine')", [hash]);
        }

        Assert.True(await leader.ExitAsync(Ct) == ExitCode.Passed, leader.Output);
        var report = swarm.Report();
        Assert.Equal((swarm.Planned, swarm.Planned), (swarm.Target.Read().Requests, report.Totals.Started));
        Assert.All(report.Drones, drone => Assert.True(drone is { Finished: true, Lost: false }));
        await Task.WhenAll(drones.Select(drone => drone.SeenAsync("has finished run", Ct)));
    }
}
