using System.Globalization;
using System.Text.RegularExpressions;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Swarm;

/// <summary>A Redis that is full, or away.</summary>
public sealed partial class ReplicaTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_RedisIsFull_FailsWithItsCauseAfterOneRefusedWrite(bool hasTeam)
    {
        var runner = await StartRunnerAsync(rule: hasTeam ? AllowQuota : null);
        await _redis.CommandAsync("CONFIG", "SET", "maxmemory", "1");

        var failure = await Assert.ThrowsAsync<OrcaStartException>(() => runner.StartAsync(At(1), Ct));

        Assert.Contains("it is out of memory (OOM). Free some of its memory", failure.Message);
        Assert.True(failure.IsTransient);
        Assert.Equal(1, await ReadInfoAsync("errorstat_OOM:count="));
    }

    [Fact]
    public async Task Delete_RedisIsFull_FreesMemoryForTheNextRunAndReachesTheOtherReplica()
    {
        const int Megabyte = 1 << 20;
        await StartDroneAsync();
        IOrcaRunner[] replicas = [await StartRunnerAsync(), await StartRunnerAsync()];
        var run = await replicas[0].StartAsync(Short, Ct);
        await run.Completion;
        var copy = (await (await replicas[1].FindAsync(run.Id, Ct))!.Completion).Folder;

        // The log gets the size of a long run's.
        await _redis.CommandAsync("HSET", $"orca:{{default}}:run:{run.Id}:log", "more", new string('x', 16 * Megabyte), "more#", "1");
        await _redis.CommandAsync("CONFIG", "SET", "maxmemory", $"{12 * Megabyte}");
        await Assert.ThrowsAsync<OrcaStartException>(() => replicas[0].StartAsync(Short, Ct));

        Workshop.Good(await replicas[0].DeleteAsync(run.Id, Ada, Ct));

        Assert.InRange(await ReadInfoAsync("used_memory:"), 0, 12 * Megabyte);
        Assert.Equal(3, (await (await replicas[0].StartAsync(Short, Ct)).Completion).Report!.Totals.Ok);
        while (Directory.Exists(copy))
        {
            await Task.Delay(100, Ct);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Stop_RedisIsAway_IsTemporaryForAUserAndIsRepeatedForTheHost(int replica)
    {
        IOrcaRunner[] replicas = [await StartRunnerAsync(), await StartRunnerAsync()];
        var id = (await replicas[0].StartAsync(Endless, Ct)).Id;
        var run = (await replicas[replica].FindAsync(id, Ct))!;
        await _redis.KillAsync();

        var refused = Workshop.OnlyProblem(await replicas[replica].StopAsync(id, Ada, "lost", Ct));
        run.Stop("repeated");
        await _redis.RestartAsync();

        Assert.True(refused.IsTemporary, refused.What);
        var report = (await run.Completion).Report!;
        Assert.Equal((Verdict.Aborted, "The run was stopped before it started: repeated."), (report.Verdict, report.Sentence.Text));
    }

    private async Task<long> ReadInfoAsync(string name) => long.Parse(
        Regex.Match(await _redis.CommandAsync("INFO"), $@"(?<={name})\d+").Value, CultureInfo.InvariantCulture);
}
