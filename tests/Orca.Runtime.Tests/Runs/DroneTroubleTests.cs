using Orca.Plans;
using Orca.Results;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>What leader and drones do about a drone that can't connect, and about a leader that sleeps.</summary>
public sealed class DroneTroubleTests
{
    private readonly DrivenSwarm _swarm = new();

    [Theory]
    [InlineData(2, 2)]
    [InlineData(3, 3)]
    public async Task Run_OneDroneCannotConnect_IsNamedAtOnceAndLeftOutIfTheQuorumHolds(int quorum, int loading)
    {
        _swarm.AddDrones(3);
        _swarm.Workers.Connects = drone => drone == "drone-2" ? new() { Failure = "Connection refused" } : new() { ConnectMs = 1 };

        var report =
            (await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(3) with { Quorum = new(quorum, 3, TimeSpan.FromSeconds(5)) })).Report!;

        var named = Assert.Single(report.Events, happened => happened.Code == "drone-unreachable");
        Assert.Equal(("drone-2", null), (named.Drone, named.RunTime));
        Assert.Equal((loading, 1_000), (report.Drones.Length, report.Totals.Started));
        Assert.Equal(quorum == 2, report.Sentence is { Code: "drone-unreachable", IsWarning: true });
    }

    [Fact]
    public async Task Run_NoDroneCanConnect_BlamesNone()
    {
        _swarm.AddDrones(3);
        _swarm.Workers.Connects = _ => new() { Failure = "Connection refused" };

        var report = (await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(3) with { Quorum = new(1, 3, TimeSpan.FromSeconds(5)) })).Report!;

        Assert.Equal(3, report.Drones.Length);
        Assert.DoesNotContain(report.Events, happened => happened.Code == "drone-unreachable");
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(2, 2)]
    public async Task Run_NoOtherMachineToCompareWith_OpensNoConnection(int drones, int? local)
    {
        _swarm.AddDrones(drones);
        _swarm.Workers.Connects = _ => new() { ConnectMs = 1 };

        var report = (await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(drones), local)).Report!;

        Assert.All(report.Drones, drone => Assert.Null(drone.ConnectTime));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(6)]
    public async Task Run_DroneIsKilledAndLittleLoadIsMissing_PassesAndNamesIt(int starts)
    {
        _swarm.AddDrones(2);
        var (_, result, _) = _swarm.Lead(DrivenSwarm.Plan(2, rate: 2, seconds: 90));
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= starts, TimeSpan.FromMinutes(1)));
        _swarm.Drones["drone-2"].Kill();

        var report = (await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(2))).Report!;

        Assert.Equal((Verdict.Passed, true, "Orca lost drone drone-2."), (report.Verdict, report.Sentence.IsWarning, report.Sentence.Text));
    }

    [Theory]
    [InlineData(11)]
    [InlineData(30)]
    [InlineData(400)]
    public async Task Run_LeaderSleepsPastItsTimeout_CountsTheWholePlanAndSaysWhy(int seconds)
    {
        var report = await SleepAsync(DrivenSwarm.Plan(2, rate: 3, seconds: 300), seconds);

        Assert.Equal((ExitCode.Invalid, "drones-gave-up"), (report.ExitCode, report.Sentence.Code));
        Assert.Matches(@"^The drones stopped the load after 1[1-4][.\d]*s, because the leader had been silent for 10s \(leaderTimeout\)\.$",
            report.Sentence.Text);
        Assert.Equal((900, _swarm.Workers.Starts.Count), (report.Completeness.Scenarios[0].ArrivalsPlanned, report.Totals.Started));
        Assert.All(report.Reasons.Skip(1), reason => Assert.Equal("drones-gave-up", reason.Because));
    }

    [Fact]
    public async Task Run_DroneIsStoppedWhileTheLeaderSleeps_DoesNotBlameTheTimeout()
    {
        _swarm.AddDrones(2);
        var (_, result, leader) = _swarm.Lead(DrivenSwarm.Plan(2, rate: 3, seconds: 30));
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 6, TimeSpan.FromMinutes(1)));
        leader.Freeze();
        _swarm.Drones["drone-2"].Stop();
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(35));
        leader.Thaw();

        var report = (await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(10))).Report!;

        Assert.Equal(Verdict.Invalid, report.Verdict);
        Assert.Matches(@"^Drone drone-2 stopped the load after [.\d]+s on request, and the leader learned", report.Sentence.Text);
    }

    [Fact]
    public async Task Run_LeaderSleepsAfterTheLoadIsOver_Passes()
    {
        var report = await SleepAsync(DrivenSwarm.Plan(2, rate: 3, seconds: 5), seconds: 60);

        Assert.Equal((Verdict.Passed, 15), (report.Verdict, report.Totals.Started));
    }

    private async Task<RunReport> SleepAsync(RunPlan plan, int seconds)
    {
        _swarm.AddDrones(2);
        var (_, result, leader) = _swarm.Lead(plan with { LeaderTimeout = TimeSpan.FromSeconds(10) });
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 6, TimeSpan.FromMinutes(1)));
        leader.Freeze();
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(seconds));
        leader.Thaw();
        return (await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(10))).Report!;
    }
}
