using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Results;

/// <summary>Tests the rules in docs/guide/verdicts.md.</summary>
public class VerdictJudgeTests
{
    private static readonly Threshold _broken = Thresholds.That("pay count > 1000", new(StatisticKind.Count), ">", 1000);
    private static readonly Threshold _p99 = Thresholds.That("pay p99 < 20ms", Thresholds.Percentile(99), "<", 20);

    [Theory]
    [InlineData(false, false, false, Verdict.Passed, ExitCode.Passed)]
    [InlineData(false, true, false, Verdict.Invalid, ExitCode.Invalid)]
    [InlineData(true, true, false, Verdict.Failed, ExitCode.Failed)]
    [InlineData(true, true, true, Verdict.Aborted, ExitCode.Aborted)]
    [InlineData(false, false, true, Verdict.Aborted, ExitCode.Aborted)]
    public void Judge_SeveralReasons_MostSevereVerdictWins(bool fails, bool invalid, bool aborted, Verdict verdict, int exitCode)
    {
        var run = Arrivals(2, (drone, _) => Miss(drone.Iterate(invalid ? 90 : 100, error: fails ? "Refused" : null), invalid ? 10 : 0));

        var report = run.Finish(2, ending => ending with { Aborted = aborted ? new Problem("A stop was requested.") : null });

        Assert.Equal((verdict, exitCode), (report.Verdict, report.ExitCode));
        Assert.Equal(report.Reasons.OrderByDescending(reason => reason.Verdict), report.Reasons);
        Assert.Equal((fails ? 1 : 0) + (invalid && !aborted ? 1 : 0) + (aborted ? 1 : 0), report.Reasons.Length);
    }

    [Fact]
    public void Judge_Interrupted_ExitsWith130()
    {
        var report = Arrivals(1).Finish(1, ending => ending with { Interrupted = true });

        Assert.Equal((Verdict.Aborted, ExitCode.Interrupted), (report.Verdict, report.ExitCode));
    }

    [Fact]
    public void Judge_LoadNeverBegan_IsAborted()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 1)) with { Thresholds = [_broken] });

        var report = run.Complete(0, ending => ending with { Aborted = new Problem("Only 1 of 3 drones joined within 120 s.") });

        Assert.Equal((Verdict.Aborted, ExitCode.Aborted), (report.Verdict, report.ExitCode));
        Assert.Equal("Only 1 of 3 drones joined within 120 s.", Assert.Single(report.Reasons).Text);
        Assert.Null(report.StartTime);
        Assert.Empty(report.Intervals);
        Assert.Equal("The load never began.", Assert.Single(report.Thresholds).Reason);
    }

    [Fact]
    public void Judge_ThresholdBroken_Fails()
    {
        var report = Arrivals(1, null, _broken).Finish(1);

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Equal("pay count was 100. It must be more than 1,000.", Assert.Single(report.Reasons).Text);
    }

    [Fact]
    public void Judge_AbortedByThresholdOfEarlierLeader_Fails() =>
        Assert.Equal(Verdict.Failed, Arrivals(1).Finish(1, ending => ending with { AbortedByThreshold = true }).Verdict);

    [Theory]
    [InlineData(1, Verdict.Passed)]
    [InlineData(2, Verdict.Failed)]
    public void Judge_MoreThanOnePercentFailed_FailsByDefault(int failed, Verdict verdict)
    {
        var report = Arrivals(1, (drone, _) => drone.Iterate(100 - failed).Iterate(failed, error: "Refused")).Finish(1);

        Assert.Equal(verdict, report.Verdict);
        Assert.All(report.Reasons, reason => Assert.Equal("2 of 100 iterations of 'pay' failed with Refused: a message of Refused.", reason.Text));
        Assert.Equal(verdict == Verdict.Failed ? ["By default, 1% of the iterations may fail. To change this, add a threshold such as 'pay errors < 5%'."] : [], report.Notes);
    }

    [Theory]
    [InlineData("pay errors < 5%", 0)]
    [InlineData("pay/card errors < 5%", 4)]
    [InlineData("swarm errors < 5%", 0)]
    public void Judge_ThresholdOnErrors_ReplacesTheDefaultLimit(string text, int covered)
    {
        var limit = Thresholds.That(text, new(StatisticKind.Errors), "<", 0.05, percent: true);

        var run = Arrivals(1, (drone, _) => drone.Iterate(96).Iterate(4, error: "Refused").Step("card", 100, failed: 4), limit);
        run.Drones[0][0].Covered = covered;

        Assert.Equal(Verdict.Passed, run.Finish(1).Verdict);
    }

    [Fact]
    public void Judge_ThresholdOnAStepThatDidNotFail_LeavesTheDefaultLimit()
    {
        var limit = Thresholds.That("pay/card errors < 5%", new(StatisticKind.Errors), "<", 0.05, percent: true);

        var run = Arrivals(1, (drone, _) => drone.Iterate(96).Iterate(4, error: "Refused").Step("card", 100), limit);

        Assert.Equal(Verdict.Failed, run.Finish(1).Verdict);
    }

    [Fact]
    public void Judge_PassedWithADelayFarBelowItsLimit_HasNoNote()
    {
        var threshold = Thresholds.That("pay p99 < 250ms", Thresholds.Percentile(99), "<", 250);

        Assert.Empty(Arrivals(10, (drone, _) => drone.Iterate(100, 10, late: 5), threshold).Finish(10).Notes);
    }

    [Fact]
    public void Judge_AllIterationsFailed_FailsDespiteThreshold()
    {
        var lenient = Thresholds.That("pay errors <= 100%", new(StatisticKind.Errors), "<=", 1, percent: true);

        var report = Arrivals(1, (drone, _) => drone.Iterate(100, milliseconds: 0.1, error: "Refused"), lenient, _p99).Finish(1);

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Equal("All 100 iterations of 'pay' failed with Refused: a message of Refused.", Assert.Single(report.Reasons).Text);
    }

    [Theory]
    [InlineData("500", "500", "GET /products returned 500 for all 100 requests.")]
    [InlineData("500", "TimeoutException", "GET /products returned 500, and no request of 'pay' succeeded.")]
    [InlineData("500", "200", null)]
    public void Judge_AllRequestsFailedButNoIteration_Fails(string most, string others, string? reason)
    {
        var report = Arrivals(1, (drone, _) => drone.Iterate(100).Requests("card", 80, most).Requests("card", 20, others)).Finish(1);

        Assert.Equal(reason, report.Reasons.SingleOrDefault()?.Text);
        Assert.Equal(reason is null ? Verdict.Passed : Verdict.Failed, report.Verdict);
    }

    [Theory]
    [InlineData(0, "GET /products gave no response within 5 s, and no request of 'pay' succeeded.")]
    [InlineData(5, "shop.test closed connections without a response: 5 of 100 iterations failed.")]
    public void Judge_RequestsInterruptedAtTheEnd_AreTheCauseOnlyIfNothingElseFailed(int failed, string reason)
    {
        const string Error = "HttpRequestException.ResponseEnded";
        var report = Arrivals(1, (drone, _) => drone.Iterate(100 - failed).Iterate(failed, error: Error)
            .Requests("card", failed, Error).Requests("card", 50, "Interrupted", "no response within 5 s")).Finish(1);

        Assert.Equal(reason, Assert.Single(report.Reasons).Text);
    }

    [Theory]
    [InlineData(20, Verdict.Failed)]
    [InlineData(25, Verdict.Passed)]
    public void Judge_IterationsNotFinishedInTime_Fails(int eachSecond, Verdict verdict)
    {
        var report = Run(FakeRun.Plan(FakeRun.Fixed("import", 100, 4)), 4, (drone, _) => drone.Iterate(eachSecond)).Finish(4);

        Assert.Equal(verdict, report.Verdict);
        Assert.All(report.Reasons, reason => Assert.Equal("The target was too slow: 'import' finished 80 of 100 iterations in time.", reason.Text));
    }

    [Fact]
    public void Judge_IterationsNotFinishedAfterLostDrone_IsInvalid()
    {
        var run = Run(FakeRun.Plan(FakeRun.Fixed("import", 100, 4)), 4, (drone, _) => drone.Iterate(20));
        run.Ledger.Note(new(RunEventKind.DroneLost, run.Started.StartTime, "Drone d2 was lost.") { Drone = "d2" });

        var reason = Assert.Single(run.Finish(4).Reasons);

        Assert.Equal((Verdict.Invalid, InvalidCause.DroneLost), (reason.Verdict, reason.Cause!.Value));
    }

    [Theory]
    [InlineData(1, Verdict.Passed)]
    [InlineData(2, Verdict.Failed)]
    public void Judge_MoreThanOnePercentDropped_FailsBecauseTheTargetWasTooSlow(int dropped, Verdict verdict)
    {
        var report = Arrivals(2, (drone, second) => Drop(drone.Iterate(second == 2 ? 100 - (2 * dropped) : 100), second == 2 ? 2 * dropped : 0)).Finish(2);

        Assert.Equal(verdict, report.Verdict);
        foreach (var reason in report.Reasons)
        {
            Assert.Equal(InvalidCause.UsersExhausted, reason.Cause);
            Assert.Equal([Window(1, 2)], reason.Windows);
            Assert.Equal("The target was too slow: 4 of 200 arrivals (2%) of 'pay' found none of its 100 users free.", reason.Text);
        }
    }

    [Fact]
    public void Judge_DroppedWhileDronesWereBusy_IsInvalid()
    {
        var run = Arrivals(20, (drone, _) =>
        {
            drone.MachineShare = 0.97;
            Drop(drone.Iterate(90).SchedulingDelay(50, 300), 10);
        });

        var reason = Assert.Single(run.Finish(20).Reasons);

        Assert.Equal((Verdict.Invalid, InvalidCause.Generator), (reason.Verdict, reason.Cause!.Value));
        Assert.Equal(
            "200 of 2,000 arrivals (10%) of 'pay' found none of its 100 users free. Orca may be the cause. "
                + "Machine 'host1' was busy: 97% of its CPU time was in use, 26% of that by Orca.",
            reason.Text);
        Assert.Equal("Close other programs, or run the drones on other machines.", reason.Advice);
    }

    [Theory]
    [InlineData(30, 0.1, true)]
    [InlineData(30, 15, false)]
    public void Judge_TimeTooLongBecauseOfDrones_IsUndecided(double response, double late, bool failed)
    {
        var report = Arrivals(10, (drone, _) => drone.Iterate(100, milliseconds: response - late, late: late), _p99).Finish(10);

        Assert.Equal(failed ? Verdict.Failed : Verdict.Invalid, report.Verdict);
        Assert.Equal(!failed, report.Thresholds[0].Undecided);
        Assert.Equal(failed ? "It was 30 ms." : "It was 30 ms, but Orca's own delay reached 15 ms.", report.Thresholds[0].Reason);
    }

    [Fact]
    public void Judge_UndecidedAndFailedThresholds_Fails()
    {
        var misspelled = _p99 with { Text = "pay/misspelled p99 < 20ms", Step = "misspelled" };

        var report = Arrivals(10, (drone, _) => drone.Iterate(100, milliseconds: 15, late: 15), _p99, misspelled).Finish(10);

        Assert.Equal([Verdict.Failed, Verdict.Invalid], report.Reasons.Select(reason => reason.Verdict));
        Assert.Equal(Verdict.Failed, report.Verdict);
    }

    [Theory]
    [InlineData(10, 120, true)]
    [InlineData(1, 99.5, true)]
    [InlineData(1, 120, false)]
    [InlineData(0, 100, false)]
    public void Judge_RateTooLow_IsUndecidedIfLoadIsMissingOrTheFewMissedArrivalsWouldDo(int missed, double limit, bool undecided)
    {
        var rate = Thresholds.That($"pay rate > {limit}/s", new(StatisticKind.Rate), ">", limit);

        var report = Arrivals(2, (drone, _) => Miss(drone.Iterate(100 - missed), missed), rate).Finish(2);

        Assert.Equal((undecided, false), (report.Thresholds[0].Undecided, report.Thresholds[0].Passed));
        Assert.Equal(undecided ? Verdict.Invalid : Verdict.Failed, report.Verdict);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Judge_UnknownPercentile_IsUndecidedIfCausedByDrones(bool byTarget)
    {
        var run = Arrivals(1, (drone, _) => drone.Iterate(98), _p99);
        (run.Drones[0][0].Dropped, run.Drones[0][0].Missed) = byTarget ? (2, 0) : (0, 2);

        var threshold = run.Finish(1).Thresholds[0];

        Assert.Equal((true, !byTarget, false), (threshold.Unknown, threshold.Undecided, threshold.Passed));
    }

    [Theory]
    [InlineData(9, 400, Verdict.Passed)]
    [InlineData(10, 400, Verdict.Invalid)]
    [InlineData(10, 1000, Verdict.Passed)]
    [InlineData(11, 1000, Verdict.Invalid)]
    [InlineData(5, 100, Verdict.Passed)]
    [InlineData(6, 100, Verdict.Invalid)]
    public void Judge_MoreThanOnePercentAndTenArrivalsOrFivePercentMissed_IsInvalid(int missed, int planned, Verdict verdict)
    {
        var run = Run(FakeRun.Plan(FakeRun.Open("pay", planned, 1)), 1, (drone, _) => Miss(drone.Iterate(planned - missed), missed));

        var report = run.Finish(1);

        Assert.Equal(verdict, report.Verdict);
        Assert.All(report.Reasons, reason => Assert.Equal((InvalidCause.Generator, "pay", "d1"), (reason.Cause!.Value, reason.Scenario, Assert.Single(reason.Drones))));
    }

    [Fact]
    public void Judge_ArrivalsOfLostDrone_IsInvalidWithDroneAndTime()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 4)), drones: 2);
        for (var second = 1; second <= 4; second++)
        {
            run.Ledger.Add(run.Drones[0].Iterate(50).Cut(second, final: second == 4));
            if (second <= 2)
            {
                run.Ledger.Add(run.Drones[1].Iterate(50).Cut(second));
            }

            run.Ledger.CloseIntervals(second <= 2 ? run.Live : [run.Drones[0].Key], TimeSpan.FromSeconds(second));
        }

        run.Ledger.Note(new(RunEventKind.DroneLost, run.Started.StartTime, "Drone d2 was lost.") { Drone = "d2" });
        var report = run.Complete(4);

        var reason = Assert.Single(report.Reasons);
        Assert.Equal((InvalidCause.DroneLost, "d2"), (reason.Cause!.Value, Assert.Single(reason.Drones)));
        Assert.Equal([Window(2, 4)], reason.Windows);
        Assert.Equal((100L, 75.0), (report.Completeness.Scenarios[0].ArrivalsUnaccounted, report.Totals.KnownPercentile));
    }

    [Fact]
    public void Judge_ArrivalsStartedInNextInterval_AreNotMissing()
    {
        // Two arrivals of the first interval start in the second. The missing arrivals belong to the fourth.
        var report = Arrivals(4, (drone, second) => drone.Iterate(second switch { 1 => 98, 2 => 102, 4 => 50, _ => 100 })).Finish(4);

        Assert.Equal([Window(3, 4)], Assert.Single(report.Reasons).Windows);
    }

    [Theory]
    [InlineData(100, 1, Verdict.Invalid)]
    [InlineData(1, 1, Verdict.Passed)]
    [InlineData(1, 5, Verdict.Invalid)]
    public void Judge_UserTimeMissing_IsInvalidFromTenIterationsOrFivePercent(int iterations, int missing, Verdict verdict)
    {
        var run = Run(FakeRun.Plan(FakeRun.Closed("browse", 10, 4)), 4, (drone, second) => drone.Iterate(iterations).UserTime(second == 4 ? 10 - missing : 10));

        var report = run.Finish(4);

        Assert.Equal(verdict, report.Verdict);
        foreach (var reason in report.Reasons)
        {
            Assert.EndsWith($"So {missing} of 40 user-seconds ({2.5 * missing}%) of 'browse' were not delivered.", reason.Text);
            Assert.Equal([Window(3, 4)], reason.Windows);
        }
    }

    [Theory]
    [InlineData(5, Verdict.Failed)]
    [InlineData(1, Verdict.Invalid)]
    public void Judge_UserTimeMissing_FailsOnlyIfUsersCouldNotStart(int failedStarts, Verdict verdict)
    {
        var run = Run(FakeRun.Plan(FakeRun.Closed("chat", 10, 4)), 4, (drone, second) => drone.Iterate(100).Requests("(http)", 100, "200").UserTime(second == 4 ? 5 : 10));
        run.Drones[0].Step("(start user)", failedStarts, failed: failedStarts).Requests("(start user)", failedStarts, "503", request: "POST http://shop.test/login");

        var report = run.Finish(4);

        Assert.Equal(verdict, report.Verdict);
        Assert.Equal(verdict == Verdict.Failed, report.Sentence.ToString() == "POST /login returned 503: starting a user of 'chat' failed 5 times. Check the target's log.");
    }

    [Fact]
    public void Judge_IterationsNotFinishedBecauseUsersCouldNotStart_NamesTheError()
    {
        var run = Run(FakeRun.Plan(FakeRun.Fixed("import", 100, 4)), 4, (drone, _) => drone.Step("(start user)", 4, failed: 4));

        Assert.Equal("Starting a user of 'import' failed 16 times with Refused: no luck.", Assert.Single(run.Finish(4).Reasons).Text);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Judge_NoIterationFinished_Fails(bool duringWarmUp)
    {
        var plan = FakeRun.Plan(FakeRun.Closed("chat", 2, 4)) with { WarmUp = TimeSpan.FromSeconds(duringWarmUp ? 1 : 0), Thresholds = [Thresholds.That("chat p99 < 1s", Thresholds.Percentile(99), "<", 1000)] };
        var run = Run(plan, 4, (drone, second) => drone.UserTime(duringWarmUp && second == 1 ? 0 : 2));
        var work = duringWarmUp ? run.Drones[0].WarmUpOf(0) : run.Drones[0][0];
        (work.Started, work.Interrupted) = (2, 2);

        var report = run.Finish(4);

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Equal("The load was too short, or the target too slow: no iteration of 'chat' finished in the measured time.", report.Reasons[0].Text);
        Assert.DoesNotContain(report.Reasons, reason => $"{reason.Advice}".Contains("name", StringComparison.Ordinal));
    }

    [Fact]
    public void Judge_TargetDownDuringWarmUp_NamesTheError()
    {
        var refused = "HttpRequestException.ConnectionError";
        var plan = FakeRun.Plan(FakeRun.Open("pay", 100, 60)) with { WarmUp = TimeSpan.FromSeconds(10), Thresholds = [_p99] };
        var run = Run(plan, 1, (drone, _) => drone.Iterate(100, error: refused, warmUp: true));

        var report = run.Finish(1, ending => ending with { AbortedByThreshold = true });

        Assert.Equal($"All 100 iterations of 'pay' failed with {refused}: a message of {refused}.", Assert.Single(report.Reasons).Text);
    }

    [Fact]
    public void Judge_EndedByThresholdBeforeAnotherScenarioBegan_NamesOnlyThatThreshold()
    {
        var plan = FakeRun.Plan(FakeRun.Open("pay", 100, 60), FakeRun.Open("refund", 1, 30) with { StartAfter = TimeSpan.FromSeconds(30) }) with
        {
            Thresholds = [Thresholds.That("refund p99 < 1s", Thresholds.Percentile(99), "<", 1000), _p99 with { Abort = true }],
        };
        var run = Run(plan, 1, (drone, _) => drone.Iterate(100, milliseconds: 50));

        Assert.StartsWith("pay p99 was", Assert.Single(run.Finish(1, ending => ending with { AbortedByThreshold = true }).Reasons).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(9, 10, false)]
    [InlineData(10, 10, true)]
    [InlineData(10, 40, false)]
    public void Judge_ThresholdPassesDespiteDelay_NotesLargeOne(int seconds, int milliseconds, bool noted)
    {
        var threshold = Thresholds.That("pay p99 < 48ms", Thresholds.Percentile(99), "<", 48);

        var report = Arrivals(seconds, (drone, _) => drone.Iterate(100, milliseconds, late: 5), threshold).Finish(seconds);

        Assert.Equal(Verdict.Passed, report.Verdict);
        Assert.Equal(
            noted ? ["Up to 5 ms of the p99 of 'pay' (15 ms) was the drones' own delay. The drones didn't keep up, though machine 'host1' had spare CPU time (50% in use). Something delayed them for moments, such as another program or a virtual machine's host. Run again, or on a quieter machine."] : [],
            report.Notes);
    }

    [Theory]
    [InlineData(3_200, 3_000, Verdict.Invalid)]
    [InlineData(1_600, 170, Verdict.Invalid)]
    [InlineData(1_600, 150, Verdict.Failed)]
    public void Judge_StallOfTheDroneInAShortRun_PutsTimesUnderTenTimesAsLongInDoubt(double slowest, double stall, Verdict expected)
    {
        var limit = Thresholds.That("browse max < 1500ms", new(StatisticKind.Max), "<", 1_500);
        var plan = FakeRun.Plan(FakeRun.Closed("browse", 2, 5)) with { Thresholds = [limit] };

        var run = Run(plan, 5, (drone, second) =>
            drone.Iterate(2, second == 4 ? slowest : 500).UserTime(2).SchedulingDelay(1, second == 4 ? stall : 0.1));

        Assert.Equal(expected, run.Finish(5).Verdict);
    }

    [Fact]
    public void Judge_DelayedUsers_AddsNoteAboutRate()
    {
        var run = Run(FakeRun.Plan(FakeRun.Closed("browse", 2, 20)), 20, (drone, _) => drone.Iterate(10).UserTime(2).SchedulingDelay(50, 5));

        Assert.Contains("It also lowered the rate.", Assert.Single(run.Finish(20).Notes), StringComparison.Ordinal);
    }

    [Fact]
    public void Judge_RequestsWaitedForStreams_AddsNoteWithTheCause()
    {
        var run = Run(FakeRun.Plan(FakeRun.Closed("browse", 2, 20)), 20, (drone, _) => drone.Iterate(100, milliseconds: 20).UserTime(2).Requests("get", 100, "200", waited: 5));

        Assert.Equal(
            ["Up to 5 ms of the p99 of 'browse' (20 ms) was the drones' own delay. It also lowered the rate. Requests waited for a free HTTP/2 stream. Give each user separate connections: add \"http\": { \"connections\": \"perUser\" } to the plan."],
            run.Finish(20).Notes);
    }

    [Fact]
    public void Judge_DelayDuringWarmUp_IsIgnored()
    {
        var plan = FakeRun.Plan(FakeRun.Closed("browse", 2, 40)) with { WarmUp = TimeSpan.FromSeconds(20) };
        var run = Run(plan, 40, (drone, second) => drone.Iterate(10, warmUp: second <= 20).UserTime(second <= 20 ? 0 : 2).SchedulingDelay(50, second <= 20 ? 30 : 0.1));

        Assert.Empty(run.Finish(40).Notes);
    }

    [Fact]
    public void Judge_LimitsInPlan_ReplaceDefaults()
    {
        var plan = FakeRun.Plan(FakeRun.Open("pay", 100, 4)) with { Limits = new() { NotStarted = 0.05, Delivered = 0.95 } };

        var report = Run(plan, 4, (drone, second) => Drop(drone.Iterate(second == 2 ? 90 : 100), second == 2 ? 10 : 0)).Finish(4);

        Assert.Empty(report.Reasons);
    }

    [Fact]
    public void Judge_EndedByThreshold_ExpectsLoadUntilThen()
    {
        var run = Run(FakeRun.Plan(FakeRun.Open("pay", 100, 60)), 3, (drone, _) => drone.Iterate(100));

        var report = run.Finish(3, ending => ending with { AbortedByThreshold = true });

        Assert.Equal(Verdict.Failed, Assert.Single(report.Reasons).Verdict);
        Assert.Equal(300, report.Completeness.Scenarios[0].ArrivalsPlanned);
    }

    /// <summary>Creates a run on one drone, with 100 planned arrivals per second.</summary>
    [Fact]
    public void Judge_DelayWithoutTestCode_DoesNotAskForBlockingCode()
    {
        var threshold = Thresholds.That("pay p99 < 48ms", Thresholds.Percentile(99), "<", 48);
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 100, 10)) with { Thresholds = [threshold] }, package: "Orca.Http");
        run.Drones[0].Iterate(1_000, 10, late: 5);

        Assert.EndsWith("a virtual machine's host. Run again, or on a quieter machine.", Assert.Single(run.Finish(10).Notes), StringComparison.Ordinal);
    }

    private static FakeRun Arrivals(int seconds, Action<FakeDrone, int>? each = null, params Threshold[] thresholds) =>
        Run(FakeRun.Plan(FakeRun.Open("pay", 100, seconds)) with { Thresholds = [.. thresholds] }, seconds, each ?? ((drone, _) => drone.Iterate(100)));

    private static FakeRun Run(RunPlan plan, int seconds, Action<FakeDrone, int> each)
    {
        var run = new FakeRun(plan);
        for (var second = 1; second <= seconds; second++)
        {
            each(run.Drones[0], second);
            run.Report(second);
        }

        return run;
    }

    private static void Drop(FakeDrone drone, int arrivals) => drone[0].Dropped += arrivals;

    private static void Miss(FakeDrone drone, int arrivals) => drone[0].Missed += arrivals;

    private static RunWindow Window(double from, double to) => new(TimeSpan.FromSeconds(from), TimeSpan.FromSeconds(to));
}
