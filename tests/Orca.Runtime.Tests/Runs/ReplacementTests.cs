using Orca.Plans;
using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>Drones that are replaced during the load, in a swarm without other failures.</summary>
public sealed class ReplacementTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly DrivenSwarm _swarm = new(new Weather(new Random(1), slowMs: 20, requestLoss: 0, answerLoss: 0, messageLoss: 0));

    private TimeSpan RunTime => _swarm.World.Time.GetUtcNow() - _swarm.Document.StartTime!.Value;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Duration", "Slow")]
    public async Task RollingRestart_NewDronesFirst_RunsEachArrivalOnceAndPasses(int drones)
    {
        var following = _swarm.FollowAsync();
        var result = Begin(drones);
        _swarm.Workers.WhileSettingUp = (_, ct) => Task.Delay(TimeSpan.FromSeconds(3), _swarm.World.Time, ct);
        foreach (var (old, next) in (ValueTuple<string, string>[])[("drone", "second"), ("second", "third")])
        {
            var stopped = Enumerable.Range(1, drones).Select(i => _swarm.Drones[$"{old}-{i}"]).ToList();
            Enumerable.Range(1, drones).ToList().ForEach(i => _swarm.AddDrone($"{next}-{i}"));
            Pass(seconds: 2);
            stopped.ForEach(drone => drone.Stop());
            Assert.True(_swarm.World.Run(() => stopped.TrueForAll(drone => drone.IsDead), Minute));
        }

        var report = await EndAsync(result);

        AssertEachArrivalRanOnce();
        Assert.Equal((Verdict.Passed, 6_000L), (report.Verdict, report.Totals.Started));
        Assert.Equal(2 * drones, report.Drones.Count(drone => drone is { HandedOver: true, Finished: true }));
        Assert.Equal(2 * drones, report.Drones.Count(drone => drone is { Replaces: { }, JoinedAt: { }, Rank: null, Host: { } }));
        Assert.DoesNotContain(report.Drones, drone => drone.Lost);
        Assert.DoesNotContain(report.Events, happened => happened.Kind is RunEventKind.DroneLost or RunEventKind.Warning);
        Assert.Equal(["drones-replaced"], report.Remarks.Select(remark => remark.Code).Where(code => code!.Contains("drone")));
        Assert.DoesNotContain(report.Intervals, interval => interval.Correction || !interval.Missing.IsEmpty);

        // The last interval ends a moment after the load.
        Assert.All(report.Intervals,
            one => Assert.InRange(one.Total.Started / (Math.Min(one.To.TotalSeconds, 60) - one.From.TotalSeconds), 97, 103));
        Assert.Equal(3 * drones, _swarm.Workers.UserIds.Values.Distinct().Count());
        var followed = (await _swarm.World.RunAsync(following, Minute))!;
        Assert.Equal(report.Drones.Select(one => (one.Id, one.Replaces)), followed.Drones.Select(one => (one.Id, one.Replaces)));
    }

    [Fact]
    public async Task NewDrone_AfterOthersTookTheLoad_GetsItBackWithoutAGap()
    {
        var result = Begin(3);
        _swarm.Drones["drone-2"].Stop();
        Pass(seconds: 10);
        _swarm.AddDrone("spare");

        var report = await EndAsync(result);

        AssertEachArrivalRanOnce();
        Assert.Equal((Verdict.Passed, "drone-2"), (report.Verdict, report.Drones[^1].Replaces));
        Assert.All(_swarm.Workers.Starts.Skip(3_000), start => Assert.Equal(start.Number % 3 == 1, start.Drone == "spare"));
        Assert.Equal((new DroneInfo(1, 3), 1), _swarm.Workers.UserIds[_swarm.Document.Roster[^1].Member]);
    }

    [Fact]
    public async Task KilledDrone_ReturnsUnderItsName_OnlyItsFirstLifeIsLost()
    {
        var result = Begin(1);
        _swarm.Drones["drone-1"].Kill();
        Pass(seconds: 1);
        _swarm.AddDrone("drone-1");

        var report = await EndAsync(result);

        Assert.Equal([(true, false), (false, true)], report.Drones.Select(drone => (drone.Lost, drone.Finished)));
        Assert.InRange(6_000 - _swarm.Workers.Starts.Count, 450, 650);
        Assert.Equal((Verdict.Invalid, Minute), (report.Verdict, report.RunTime));
        Assert.Equal(6_000 - report.Totals.Started, report.Completeness.Scenarios.Single().ArrivalsUnaccounted);
        Assert.Equal(InvalidCause.DroneLost, report.Reasons[0].Cause);
    }

    [Fact]
    public async Task StoppedDrone_SpareIsNeverReady_LeavesAfter20SecondsAndTheRunWaitsForItsJoinTimeout()
    {
        var result = Begin(1, plan => plan with { JoinTimeout = TimeSpan.FromSeconds(15) });
        _swarm.Workers.WhilePreparing = _ => new TaskCompletionSource().Task;
        _swarm.AddDrone("spare");
        Pass(seconds: 2);
        var asked = RunTime;
        _swarm.Drones["drone-1"].Stop();

        var report = await EndAsync(result);

        Assert.InRange((_swarm.Workers.Starts[^1].Due - asked - RunTimings.HandoverDelay).TotalSeconds, 19.9, 20.1);
        Assert.InRange((report.RunTime - asked).TotalSeconds, 35, 36);
        Assert.Equal(Verdict.Aborted, report.Verdict);
        Assert.Contains(report.Events, happened => happened.Code == "waiting-for-spare");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task StoppedDrone_SpareDeclinesOrFails_LeavesToTheOthersAtOnce(bool declines)
    {
        var result = Begin(2);
        _swarm.Workers.RefusesToPrepare = _ => declines ? new("It may not.") : null;
        _swarm.Workers.FailsToSetUp = _ => new("It failed.");
        _swarm.AddDrone("spare");
        Pass(seconds: 2);
        _swarm.Drones["drone-1"].Stop();

        Assert.True(_swarm.World.Run(() => _swarm.Drones["drone-1"].IsDead, TimeSpan.FromSeconds(4)));
        var report = await EndAsync(result);

        AssertEachArrivalRanOnce();
        Assert.Equal((Verdict.Passed, 2), (report.Verdict, report.Drones.Length));
        Assert.Single(report.Events, happened => happened is { Kind: RunEventKind.DroneDeclined, Drone: "spare" });
        Assert.Single(_swarm.Workers.Assignments, assignment => assignment.Drone == "spare");
    }

    [Fact]
    public async Task Spare_NotChosenAtFirst_ReplacesTheNextDrone()
    {
        var result = Begin(1);
        _swarm.AddDrone("spare-1");
        _swarm.AddDrone("spare-2");
        for (var i = 0; i < 2; i++)
        {
            Pass(seconds: 10);
            _swarm.Drones[_swarm.Document.Active.Single().Drone].Stop();
        }

        Assert.Equal(3, (await EndAsync(result)).Drones.Length);
        AssertEachArrivalRanOnce();
    }

    [Fact]
    public async Task Spare_OfAnotherLocation_ReplacesNoDrone()
    {
        _swarm.Locates = drone => drone.Split('-')[0];
        _swarm.AddDrone("eu-1");
        _swarm.AddDrone("asia-1");
        var result = Begin(0, plan => plan with { Quorum = Quorum.Exactly(2), Locations = [new("eu", 0.75), new("asia", 0.25)] });
        _swarm.AddDrone("eu-2");
        _swarm.Drones["asia-1"].Kill();
        Pass(seconds: 20);
        _swarm.AddDrone("asia-2");

        var report = await EndAsync(result);

        Assert.Equal([("asia-1", "asia"), ("eu-1", "eu"), ("asia-2", "asia")], report.Drones.Select(drone => (drone.Id, drone.Location)));
        Assert.InRange(report.Drones[1].Started, 4_490, 4_510);
        Assert.InRange(_swarm.Workers.Starts.Count(start => start is { Number: >= 4_000, Drone: "asia-2" }), 495, 505);
    }

    [Theory]
    [InlineData(LostDronePolicy.Continue)]
    [InlineData(LostDronePolicy.Abort)]
    public async Task Spare_PlanDoesNotRedistribute_StaysIdle(LostDronePolicy policy) =>
        await AssertSpareStaysIdleAsync(Begin(2, plan => plan with { OnDroneLost = policy }));

    [Fact]
    public async Task Spare_TestCannotMove_StaysIdleAndTheReportSaysWhy()
    {
        _swarm.Workers.SwarmSetUp = _swarm.Workers.SwarmSetUp with { NoSpares = "the test has a Unique feed" };

        var report = await AssertSpareStaysIdleAsync(Begin(2));

        Assert.Contains("No other drone joins this run, because the test has a Unique feed.", report.Notes);
    }

    [Theory]
    [InlineData(0.1)]
    [InlineData(1.0)]
    [InlineData(2.1)]
    [InlineData(2.3)]
    [InlineData(4.0)]
    [InlineData(8.0)]
    [Trait("Duration", "Slow")]
    public async Task NextLeader_TakesOverDuringAReplacement_NoArrivalTwiceAndTheTotalsAreRight(double after)
    {
        _swarm.AddDrones(3);
        var (_, _, leader) = _swarm.Lead(DrivenSwarm.Plan(3, seconds: 60));
        AwaitLoad();
        _swarm.Workers.WhileSettingUp = (_, ct) => Task.Delay(TimeSpan.FromSeconds(2), _swarm.World.Time, ct);
        _swarm.Drones["drone-1"].Stop();
        Pass(seconds: 5);
        _swarm.AddDrone("spare");
        Pass(after);
        leader.Kill();
        var (result, _) = _swarm.StandBy("next");
        Pass(seconds: 10);
        _swarm.Drones["drone-2"].Stop();

        var report = await EndAsync(result);

        Assert.Equal(_swarm.Workers.Starts.Count, _swarm.Workers.Starts.DistinctBy(start => start.Number).Count());
        Assert.Equal(_swarm.Workers.Starts.Count, report.Totals.Started);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void IdleDrone_AnotherRunWaitsForItsQuorum_JoinsThatOne()
    {
        _ = Begin(2);
        _swarm.Drones["drone-1"].Stop();
        _ = _swarm.Lead(DrivenSwarm.Plan(1), id: "run-2");
        Pass(seconds: 5);
        _swarm.AddDrone("spare");
        Pass(seconds: 5);

        Assert.Equal("spare", Assert.Single(_swarm.DocumentOf("run-2").Roster).Drone);
        Assert.Equal(2, _swarm.Document.Roster.Length);
    }

    private Task<RunResult> Begin(int drones, Func<RunPlan, RunPlan>? change = null)
    {
        _swarm.AddDrones(drones);
        var plan = DrivenSwarm.Plan(Math.Max(1, drones), seconds: 60);
        var (_, result, _) = _swarm.Lead(change?.Invoke(plan) ?? plan);
        AwaitLoad();
        return result;
    }

    private void AwaitLoad() => Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 300, Minute));

    private void Pass(double seconds) => _swarm.World.Run(() => false, TimeSpan.FromSeconds(seconds));

    private async Task<RunReport> EndAsync(Task<RunResult> result)
    {
        var report = (await _swarm.World.RunAsync(result, 2 * Minute)).Report!;
        Assert.Empty(_swarm.Broken);
        return report;
    }

    private void AssertEachArrivalRanOnce() =>
        Assert.Equal(Enumerable.Range(0, 6_000), _swarm.Workers.Starts.Select(start => (int)start.Number).Order());

    private async Task<RunReport> AssertSpareStaysIdleAsync(Task<RunResult> result)
    {
        _swarm.AddDrone("spare");
        Pass(seconds: 2);
        _swarm.Drones["drone-1"].Stop();
        Assert.True(_swarm.World.Run(() => _swarm.Drones["drone-1"].IsDead, TimeSpan.FromSeconds(3)));
        var report = await EndAsync(result);
        Assert.DoesNotContain(_swarm.Workers.Assignments, assignment => assignment.Drone == "spare");
        return report;
    }
}
