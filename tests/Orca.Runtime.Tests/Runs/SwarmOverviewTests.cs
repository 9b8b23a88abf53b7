using Microsoft.Extensions.Time.Testing;
using Orca.Swarm;
using Orca.TestKit;

namespace Orca.Tests.Runs;

public sealed class SwarmOverviewTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly SwarmNames _names = Workshop.Good(SwarmNames.Of("", "default"));
    private readonly InMemorySwarmStore _store;
    private readonly SwarmOverview _overview;

    public SwarmOverviewTests()
    {
        _store = new(_clock);
        _overview = new(_store, _names);
    }

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task GetDrones_OneWasKilled_ReturnsTheOthers()
    {
        await ShowAsync("dead");
        _clock.Advance(TimeSpan.FromSeconds(5));
        await ShowAsync("alive");

        Assert.Equal("alive", Assert.Single(Workshop.Good(await _overview.GetDronesAsync(_clock, Ct))).Drone);
    }

    [Fact]
    public async Task GetDrones_None_IsEmpty() => Assert.Empty(Workshop.Good(await _overview.GetDronesAsync(_clock, Ct)));

    [Fact]
    public async Task GetRuns_Several_ReturnsTheLastChangedFirst()
    {
        await ListAsync("old", RunPhase.Completed);
        _clock.Advance(TimeSpan.FromMinutes(1));
        await ListAsync("new", RunPhase.Running);

        Assert.Equal(["new", "old"], Workshop.Good(await _overview.GetRunsAsync(Ct)).Select(run => run.Run));
    }

    [Fact]
    public async Task Stop_RunningRun_AsksItsLeader()
    {
        await ListAsync("nightly", RunPhase.Running);

        Assert.Null(await _overview.StopAsync("nightly", "ada on loom: enough", Ct));

        Assert.True((await _store.ReadAsync(_names.Run("nightly"), null, Ct)).TryGet(out var registers, out _));
        Assert.Equal("ada on loom: enough", SwarmJson.Read<StopRequest>(Assert.Single(registers).Value)!.Reason);
    }

    [Fact]
    public async Task Stop_OverOrUnknownRun_ReturnsAProblem()
    {
        await ListAsync("done", RunPhase.Completed);

        Assert.StartsWith("Run 'done' is over: it is completed since ", (await _overview.StopAsync("done", "ada", Ct))!.What);
        Assert.Equal("Swarm 'default' has no run 'dome'. Its newest runs are: done.", (await _overview.StopAsync("dome", "ada", Ct))!.ToString());
    }

    private async Task ShowAsync(string drone) => await _store.PutAsync(
        _names.Drones, [new(drone, _clock.GetUtcNow().ToUnixTimeMilliseconds(), SwarmJson.Write(new Presence(drone, "1", 1, "loom", "1.0.0")))], [], null, Ct);

    private async Task ListAsync(string run, RunPhase phase) => await _store.PutAsync(
        _names.Runs, [new(run, 1, SwarmJson.Write(new RunEntry(run, run, "loom-1", phase, _clock.GetUtcNow(), _clock.GetUtcNow())))], [], null, Ct);
}
