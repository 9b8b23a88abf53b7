using Orca.Plans;
using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>What fails, and what happens then: a test for each row of the protocol's failure table, in its order.</summary>
public sealed class FailureTableTests
{
    private readonly DrivenSwarm _swarm = new(new Weather(new Random(1), slowMs: 2, requestLoss: 0, answerLoss: 0, messageLoss: 0));

    [Fact]
    public async Task TooFewDronesWithinJoinTimeout_AbortsWithExitCode3_WhoJoined_AndWhyOthersDeclined()
    {
        _swarm.AddDrone("willing");
        _swarm.AddDrone("strict", new DronePolicy(["Other.*"]));

        var result = await _swarm.LeadToItsEndAsync(DrivenSwarm.Plan(2));

        Assert.Equal(3, result.ExitCode);
        var problem = Assert.Single(result.Problems).ToString();
        Assert.Contains("1 of 2 drones joined within 120 s (willing)", problem, StringComparison.Ordinal);
        Assert.Contains("strict: AllowedPackages (Other.*) does not allow Driven.Tests", problem, StringComparison.Ordinal);
        Assert.Empty(_swarm.Workers.Starts);
    }

    [Fact]
    public async Task SetUpThrowsOnADrone_ItIsDroppedBeforeTheStart()
    {
        _swarm.AddDrones(3);
        _swarm.Workers.FailsToSetUp = drone => drone == "drone-2" ? new Problem("Set-up threw.") : null;

        var result = await _swarm.LeadToItsEndAsync(TwoOrThree());

        AssertPassed(result);
        AssertDropped(result, "drone-2", "Set-up threw.");
    }

    [Fact]
    public async Task SetUpHangsOnADrone_ItIsDroppedBeforeTheStart()
    {
        _swarm.AddDrones(3);
        var never = new TaskCompletionSource();
        _swarm.Workers.WhileSettingUp = (drone, _) => drone == "drone-2" ? never.Task : Task.CompletedTask;

        var result = await _swarm.LeadToItsEndAsync(TwoOrThree());

        AssertPassed(result);
        AssertDropped(result, "drone-2", "was not done within 60 s");
    }

    [Fact]
    public async Task ADroneDiesBetweenJoinAndArmed_ItIsDroppedBeforeTheStart()
    {
        _swarm.AddDrones(3);
        _swarm.Workers.WhileSettingUp = (drone, _) =>
        {
            if (drone != "drone-2")
            {
                return Task.CompletedTask;
            }

            _swarm.Drones[drone].Kill();
            return new TaskCompletionSource().Task;
        };

        var result = await _swarm.LeadToItsEndAsync(TwoOrThree());

        AssertPassed(result);
        AssertDropped(result, "drone-2", "was not ready in time");
    }

    [Fact]
    public void ADroneDiesWhileIdle_TheSwarmSoonShowsOnlyTheOthers()
    {
        _swarm.AddDrones(2);
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(3));
        _swarm.Drones["drone-2"].Kill();
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(6));

        Assert.Equal("drone-1", Assert.Single(_swarm.ShownDrones).Drone);
    }

    [Fact]
    public async Task ADroneDiesWhileRunning_Redistribute_ItsSlotsGoToTheOthers_TheReportMarksTheGap_AndWhatItHadPutCounts()
    {
        var result = await LoseADroneAsync(LostDronePolicy.Redistribute, drone => drone.Kill());

        var before = Starts("drone-2");
        AssertMarked(result, before);

        // From 6 s after the loss on every arrival is started again, by the others.
        var later = _swarm.Workers.Starts.Where(start => start.Due > before[^1].At + TimeSpan.FromSeconds(6)).Select(start => start.Number).Order().ToList();
        Assert.Equal(Enumerable.Range(0, later.Count).Select(i => later[0] + i), later);
        Assert.Equal(1_999, later[^1]);
    }

    [Fact]
    public async Task ADroneFreezesWhileRunning_Redistribute_ItStaysOutOfTheRun_AndWhatItHadDoneCounts()
    {
        var result = await LoseADroneAsync(LostDronePolicy.Redistribute, drone =>
        {
            drone.Freeze();
            _swarm.World.Time.After(TimeSpan.FromSeconds(8), drone.Thaw);
        });

        var before = Starts("drone-2");
        Assert.Contains(_swarm.Document.Roster, entry => entry is { Drone: "drone-2", State: RosterState.Lost });
        Assert.Equal(before.Count, result.Report!.Drones.Single(drone => drone.Id == "drone-2").Started);
        Assert.Equal(_swarm.Workers.Starts.Count, _swarm.Workers.Starts.Select(start => start.Number).Distinct().Count());
    }

    [Fact]
    public async Task ATestsProcessStandsStill_ItsSlotsGoToTheOthersWithinSixSeconds_AndNoOneWaitsForIt()
    {
        var stoodStill = TimeSpan.Zero;
        await LoseADroneAsync(LostDronePolicy.Redistribute, drone =>
        {
            stoodStill = _swarm.Workers.Starts[^1].At;
            _swarm.Workers.StandingStill.Add(drone.Name);
        });

        var later = _swarm.Workers.Starts.Where(start => start.Due > stoodStill + TimeSpan.FromSeconds(6)).Select(start => start.Number).Order().ToList();
        Assert.Equal(Enumerable.Range(0, later.Count).Select(i => later[0] + i), later);
        Assert.Equal(1_999, later[^1]);
        Assert.InRange(_swarm.World.Time.Now, TimeSpan.Zero, TimeSpan.FromSeconds(26));
    }

    [Theory]
    [InlineData("drone-2")]
    [InlineData("drone-2", "drone-3")]
    public async Task DronesAreAskedToStop_TheOthersContinueWhereTheyEnd_AndNothingIsMissing(params string[] asked)
    {
        _swarm.AddDrones(3);
        var (_, result, _) = _swarm.Lead(DrivenSwarm.Plan(3, seconds: 20));
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 550, TimeSpan.FromMinutes(1)));

        foreach (var drone in asked)
        {
            _swarm.Drones[drone].Stop();
            _swarm.World.Run(() => false, TimeSpan.FromMilliseconds(30));
        }

        Assert.True(_swarm.World.Run(() => asked.All(drone => _swarm.Drones[drone].IsDead), TimeSpan.FromSeconds(5)));
        var ended = await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(1));

        AssertPassed(ended);
        Assert.Equal((2_000, 0), (ended.Report!.Totals.Finished, ended.Report.Totals.Missed));
        Assert.Equal(2_000, _swarm.Workers.Starts.Select(start => start.Number).Distinct().Count());
    }

    [Fact]
    public async Task LeaderAndRedisAreLostTogether_AStandbyTakesOver_AndNothingIsMissing()
    {
        _swarm.AddDrones(3);
        var (_, _, leader) = _swarm.Lead(DrivenSwarm.Plan(3, seconds: 30));
        var (result, _) = _swarm.StandBy("standby");
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 500, TimeSpan.FromMinutes(1)));

        leader.Kill();
        _swarm.IsAway = true;
        _swarm.Wipe();
        _swarm.World.Time.After(TimeSpan.FromSeconds(1), () => _swarm.IsAway = false);
        var ended = await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(2));

        AssertPassed(ended);
        Assert.Equal(3_000, ended.Report!.Totals.Finished);
        Assert.Equal(3_000, _swarm.Workers.Starts.Select(start => start.Number).Distinct().Count());
    }

    [Fact]
    public async Task LeaderIsLostWhileTheDroneIsDisconnected_TheNextLeaderKnowsTheRunTime()
    {
        _swarm.AddDrones(1);
        var (_, _, leader) = _swarm.Lead(DrivenSwarm.Plan(1, seconds: 30));
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 500, TimeSpan.FromMinutes(1)));

        _swarm.Drones["drone-1"].IsCutOff = true;
        leader.Kill();
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(6));
        var (result, _) = _swarm.StandBy("standby");
        _swarm.World.Time.After(TimeSpan.FromSeconds(4), () => _swarm.Drones["drone-1"].IsCutOff = false);
        var ended = await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(2));

        var takeOver = ended.Report!.Events.Single(happened => happened.Text == "standby takes over the run.");
        Assert.InRange((takeOver.Time - ended.Report.StartTime!.Value - takeOver.RunTime!.Value).TotalSeconds, -0.1, 0.1);
    }

    [Fact]
    public async Task ADroneDiesWhileRunning_Continue_TheRestGoesOnWithWhatIsTheirs()
    {
        var result = await LoseADroneAsync(LostDronePolicy.Continue, drone => drone.Kill());

        AssertMarked(result, Starts("drone-2"));
        Assert.Empty(_swarm.Document.Shares.Where(share => share.Epoch > 0));
        Assert.All(_swarm.Workers.Starts.Where(start => start.Drone != "drone-2"), start => Assert.NotEqual(1, start.Number % 192 % 3));
        Assert.Contains(_swarm.Workers.Starts, start => start.Number >= 1_990);
    }

    [Fact]
    public async Task ADroneDiesWhileRunning_Abort_TheLoadEnds()
    {
        var result = await LoseADroneAsync(LostDronePolicy.Abort, drone => drone.Kill());

        Assert.Equal(ExitCode.Aborted, result.ExitCode);
        Assert.Contains("drone-2 is lost, and the plan says onDroneLost: abort.", Assert.Single(result.Report!.Reasons, reason => reason.Verdict == Verdict.Aborted).Text, StringComparison.Ordinal);
        Assert.InRange(_swarm.Workers.Starts.Max(start => start.At), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(12));
    }

    [Fact]
    public async Task ADroneIsRestarted_ItIsANewLifeThatReplacesTheOldOne()
    {
        var result = await LoseADroneAsync(LostDronePolicy.Redistribute, drone =>
        {
            drone.Kill();
            _swarm.World.Time.After(TimeSpan.FromSeconds(1), () => _swarm.AddDrone("drone-2"));
        });

        var lives = result.Report!.Drones.Where(drone => drone.Id == "drone-2").ToList();
        Assert.Equal([(true, ""), (false, "drone-2")], lives.Select(life => (life.Lost, life.Replaces ?? "")));
        Assert.Equal(_swarm.Workers.Starts.Count(start => start.Life == lives[1].Life), lives[1].Started);
        Assert.Equal(_swarm.Workers.Starts.Count, _swarm.Workers.Starts.DistinctBy(start => start.Number).Count());
    }

    [Fact]
    public async Task ADisconnectedDroneHasANamesake_ItsSlotsMoveOnlyAfterItsLease()
    {
        await LoseADroneAsync(LostDronePolicy.Redistribute, drone =>
        {
            drone.IsCutOff = true;
            _swarm.AddDrone(drone.Name);
        });

        Assert.Distinct(_swarm.Workers.Starts.Select(start => start.Number));
    }

    [Fact]
    public async Task ADroneLosesTheMedium_ItGoesOnWhileItsRightLasts_ThenPauses()
    {
        var cutAt = TimeSpan.Zero;
        await LoseADroneAsync(LostDronePolicy.Redistribute, drone =>
        {
            cutAt = _swarm.Workers.Starts[^1].At;
            drone.IsCutOff = true;
        });

        // Its right runs from its last acknowledged heartbeat, half a second ago at most.
        Assert.InRange(Starts("drone-2")[^1].At - cutAt, TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(4));
    }

    [Fact]
    public async Task AllLoseTheMedium_TheyPauseAndResumeAtTheCurrentRunTime_WhatWasDueMeanwhileIsMissed()
    {
        _swarm.AddDrones(3);
        var (_, result, leader) = _swarm.Lead(DrivenSwarm.Plan(3, seconds: 30));
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 500, TimeSpan.FromMinutes(1)));

        SimulatedProcess[] all = [.. _swarm.Drones.Values, leader];
        foreach (var process in all)
        {
            process.IsCutOff = true;
        }

        _swarm.World.Run(() => false, TimeSpan.FromSeconds(9));
        foreach (var process in all)
        {
            process.IsCutOff = false;
        }

        var ended = await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(2));

        var totals = ended.Report!.Totals;
        Assert.DoesNotContain(_swarm.Document.Roster, entry => entry.State == RosterState.Lost);
        Assert.Equal(_swarm.Workers.Starts.Count, totals.Started);

        // 9 s away, of which the lease covers up to 4, and then 2 to 3 s until the next lease.
        Assert.InRange(totals.Missed, 700, 850);
        Assert.Equal(3_000, totals.Started + totals.Missed);
    }

    [Fact]
    public async Task TheLeaderDies_DronesGoOn_AndAStandByTakesOverWithTheSameTotals()
    {
        var result = await KillTheLeaderAsync(standByAfter: TimeSpan.Zero);

        AssertPassed(result);
        Assert.Equal(4_000, result.Report!.Totals.Finished);
        Assert.Equal(4_000, _swarm.Workers.Starts.Select(start => start.Number).Distinct().Count());
        Assert.Equal(2, _swarm.Term);
    }

    [Fact]
    public async Task TheLeaderDies_WithNobody_FinalSnapshotsStay_AndResumeStillMakesTheReport()
    {
        // The load is over and the drones have given up on a leader by then.
        var result = await KillTheLeaderAsync(standByAfter: TimeSpan.FromMinutes(3));

        Assert.Equal(4_000, _swarm.Workers.Starts.Count);
        Assert.Equal(4_000, result.Report!.Totals.Finished);
        AssertPassed(result);
    }

    [Fact]
    public async Task TwoLeadersForOneRun_TheLaterTermDecides_TheOtherStopsAndSaysSo()
    {
        _swarm.AddDrones(2);
        var (_, first, leader) = _swarm.Lead(DrivenSwarm.Plan(2, seconds: 60));
        var (second, _) = _swarm.StandBy("standby");
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 500, TimeSpan.FromMinutes(1)));

        // Frozen for longer than its lease lasts: when it wakes up it still believes that it leads.
        leader.Freeze();
        Assert.True(_swarm.World.Run(() => _swarm.Term == 2, TimeSpan.FromMinutes(1)));
        leader.Thaw();
        var stopped = await _swarm.World.RunAsync(first, TimeSpan.FromMinutes(1));
        var ended = await _swarm.World.RunAsync(second, TimeSpan.FromMinutes(3));

        Assert.Equal((ExitCode.Aborted, null), (stopped.ExitCode, stopped.Report));
        Assert.Contains("Another leader has taken over run run-1; this one stops.", Assert.Single(stopped.Problems).ToString(), StringComparison.Ordinal);
        Assert.Equal(6_000, ended.Report!.Totals.Finished);
    }

    [Fact]
    public async Task LeaderStandsStillWhileItAnnounces_ItTriesAgain()
    {
        _swarm.AddDrones(1);
        var (_, result, leader) = _swarm.Lead(DrivenSwarm.Plan(1, seconds: 10));
        leader.BeforeDecision = _ => (leader.IsDeaf, leader.BeforeDecision) = (true, null);
        Assert.True(_swarm.World.Run(() => _swarm.IsAnnounced, TimeSpan.FromMinutes(1)));

        leader.Freeze();
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(30));
        leader.IsDeaf = false;
        leader.Thaw();

        AssertPassed(await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task DocumentOfADeadLeaderReturnsBeforeTheLoad_TheStandByTakesOverAgain()
    {
        var (_, _, leader) = _swarm.Lead(DrivenSwarm.Plan(2, seconds: 10));
        Assert.True(_swarm.World.Run(() => _swarm.IsAnnounced, TimeSpan.FromMinutes(1)));
        var early = _swarm.Copy();
        foreach (var term in (int[])[2, 3])
        {
            leader.Kill();
            (_, leader) = _swarm.StandBy($"dead-{term}");
            Assert.True(_swarm.World.Run(() => _swarm.Term == term, TimeSpan.FromMinutes(1)));
        }

        var late = _swarm.Copy();
        leader.Kill();
        _swarm.SetBackTo(early);
        var (result, _) = _swarm.StandBy("standby");
        Assert.True(_swarm.World.Run(() => _swarm.Term == 2, TimeSpan.FromMinutes(1)));
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(1));
        _swarm.SetBackTo(late);
        _swarm.AddDrones(2);
        var ended = await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(2));

        Assert.Equal((ExitCode.Passed, 1_000, 4), (ended.ExitCode, ended.Report?.Totals.Finished, _swarm.Term));
        Assert.Distinct(ended.Report!.Events.Select(happened => happened.Text));
    }

    [Fact]
    public async Task TheMediumIsWiped_EveryonePutsBackWhatItOwns_TotalsStayExact()
    {
        _swarm.AddDrones(3);
        var (_, result, _) = _swarm.Lead(DrivenSwarm.Plan(3, seconds: 20));
        for (var starts = 300; starts <= 1_800; starts += 500)
        {
            Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= starts, TimeSpan.FromMinutes(1)));
            _swarm.Wipe();
        }

        var ended = await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(1));

        AssertPassed(ended);
        Assert.Equal(2_000, ended.Report!.Totals.Finished);
        Assert.DoesNotContain(_swarm.Document.Roster, entry => entry.State == RosterState.Lost);
    }

    private static void AssertPassed(RunResult result) =>
        Assert.True(result.ExitCode == ExitCode.Passed, string.Join(' ', result.Report!.Reasons.Select(reason => reason.Text)));

    private static RunPlan TwoOrThree() => DrivenSwarm.Plan(2) with { Quorum = new Quorum(2, 3, TimeSpan.FromSeconds(5)) };

    private List<SimulatedWorkers.Start> Starts(string drone) => [.. _swarm.Workers.Starts.Where(start => start.Drone == drone)];

    private async Task<RunResult> LoseADroneAsync(LostDronePolicy policy, Action<SimulatedProcess> lose)
    {
        _swarm.AddDrones(3);
        var (_, result, _) = _swarm.Lead(DrivenSwarm.Plan(3, seconds: 20) with { OnDroneLost = policy });
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 550, TimeSpan.FromMinutes(1)));
        lose(_swarm.Drones["drone-2"]);
        return await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(3));
    }

    private async Task<RunResult> KillTheLeaderAsync(TimeSpan standByAfter)
    {
        _swarm.AddDrones(3);
        var (_, _, leader) = _swarm.Lead(DrivenSwarm.Plan(3, seconds: 40));
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 500, TimeSpan.FromMinutes(1)));
        leader.Kill();
        _swarm.World.Run(() => false, standByAfter);
        return await _swarm.World.RunAsync(_swarm.StandBy("standby").Result, TimeSpan.FromMinutes(3));
    }

    private void AssertDropped(RunResult result, string drone, string why)
    {
        Assert.Contains(_swarm.Document.Roster, entry => entry.Drone == drone && entry.State == RosterState.Dropped);
        Assert.Contains(result.Report!.Events, happened => happened.Kind == RunEventKind.DroneDropped && happened.Drone == drone && happened.Text.Contains(why, StringComparison.Ordinal));
        Assert.DoesNotContain(_swarm.Workers.Starts, start => start.Drone == drone);
        Assert.Equal(1_000, result.Report.Totals.Finished);
    }

    // What the lost drone had put counts, up to its last second; what is missing has a name, the drone and the seconds.
    private void AssertMarked(RunResult result, List<SimulatedWorkers.Start> done)
    {
        var report = result.Report!;
        var reported = report.Drones.Single(drone => drone.Id == "drone-2");
        Assert.InRange(reported.Started, done.Count - 40, done.Count);
        Assert.False(reported.Finished);
        Assert.Contains(report.Events, happened => happened is { Kind: RunEventKind.DroneLost, Drone: "drone-2" });
        var gap = report.Completeness.Scenarios.Single();
        Assert.Equal(2_000, gap.ArrivalsStarted + gap.Missed + gap.Dropped + gap.ArrivalsUnaccounted);
        Assert.InRange(gap.ArrivalsUnaccounted, 100, 700);
        Assert.Contains(report.Reasons, reason => reason.Cause == InvalidCause.DroneLost && reason.Drones.Contains("drone-2"));
        Assert.Equal(Verdict.Invalid, report.Verdict);
    }
}
