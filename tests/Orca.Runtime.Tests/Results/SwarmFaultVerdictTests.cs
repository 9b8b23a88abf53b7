using Orca.Plans;
using Orca.Results;
using Orca.Results.Merging;

namespace Orca.Tests.Results;

/// <summary>What the verdict says after an outage of Redis, or the loss of a drone.</summary>
public sealed class SwarmFaultVerdictTests
{
    private const string NoRow = nameof(DataFeedExhaustedException);

    public static MatrixTheoryData<string, string> ShortRuns => new(["open", "closed", "fixed"], ["never", "warming up", "waiting"]);

    [Theory]
    [InlineData(100, InvalidCause.Medium, "Redis was away for drone d2 from 1s to 5s, so 100 of 2,000 arrivals (5%) of 'pay' were not started.")]
    [InlineData(500, InvalidCause.Generator, "The drones didn't keep up")]
    public void Judge_ArrivalsMissed_BlamesRedisIfItsOutageExplainsThem(int missed, InvalidCause cause, string text)
    {
        var run = Start(FakeRun.Open("pay", 100, 20), Thresholds.That("pay p99 < 1s", Thresholds.Percentile(99), "<", 1000));
        run.Drones[0].Iterate(1000);
        run.Drones[1].Iterate(1000 - missed)[0].Missed = missed;

        var report = run.Finish(20, ending => ending with { Outages = [Away("d2", 1, 5)] });

        Assert.Equal([cause, cause], report.Reasons.Select(reason => reason.Cause!.Value));
        Assert.StartsWith(text, report.Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Judge_UserTimeMissingAfterTwoOutages_CountsThem()
    {
        var run = Start(FakeRun.Closed("browse", 10, 20));
        run.Drones[0].Iterate(100).UserTime(80);
        run.Drones[1].Iterate(100).UserTime(80);

        var report = run.Finish(20, ending => ending with { Outages = [Away("d1", 1, 5), Away("d1", 10, 14), Away("d2", 1, 5), Away("d2", 10, 14)] });

        Assert.Equal("Redis was away 2 times between 1s and 14s, so 40 of 200 user-seconds (20%) of 'browse' were not delivered.", report.Sentence.Text);
    }

    [Fact]
    public void Judge_IterationsUnfinishedAfterAnOutage_DoesNotBlameTheTarget()
    {
        var run = Start(FakeRun.Fixed("import", 100, 20));
        run.Drones[0].Iterate(80);

        var report = run.Finish(20, ending => ending with { Outages = [Away("d1", 1, 9), Away("d2", 1, 9)] });

        Assert.Equal((Verdict.Invalid, "'import' finished 80 of 100 iterations in time."), (report.Verdict, report.Sentence.Text));
        Assert.Equal("Redis was away from 1s to 9s, which may be why.", report.Sentence.Effect);
    }

    [Theory]
    [InlineData(true, 0, Verdict.Invalid, "Orca lost drone d2, and the other drones ran out of unique rows: 200 of 2,000 iterations (10%) of 'pay' failed.")]
    [InlineData(true, 50, Verdict.Failed, "50 of 2,000 iterations of 'pay' failed with Refused")]
    [InlineData(false, 0, Verdict.Failed, "The test ran out of unique rows: 200 of 2,000 iterations of 'pay' failed.")]
    public void Judge_RowsRanOut_IsInvalidOnlyIfALostDroneExplainsTheFailures(bool isLost, int refused, Verdict verdict, string text)
    {
        var report = RunOutOfRows(isLost, refused);

        Assert.Equal(verdict, report.Verdict);
        Assert.StartsWith(text, report.Sentence.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, Verdict.Invalid)]
    [InlineData(150, Verdict.Failed)]
    public void Judge_RowsRanOutAfterALoss_ALimitOnErrorsCountsTheOthers(int refused, Verdict verdict)
    {
        var report = RunOutOfRows(isLost: true, refused, Thresholds.That("pay errors < 100", new(StatisticKind.Errors), "<", 100));

        Assert.Equal((verdict, verdict == Verdict.Invalid), (report.Verdict, report.Thresholds[0].Undecided));
    }

    [Fact]
    public void Judge_UsersOfALostDroneFindNoRow_IsInvalid()
    {
        var run = Start(FakeRun.Closed("chat", 10, 20));
        var errors = run.Drones[0].Iterate(1000).UserTime(150).Step("(start user)", 50, failed: 50)[0].Steps["(start user)"].Errors;
        errors.Clear();
        errors[NoRow] = new(50, "");
        Lose(run);

        var report = run.Finish(20);

        Assert.Equal((Verdict.Invalid, "Orca lost drone d2, and the other drones ran out of unique rows: starting a user of 'chat' failed 50 times."), (report.Verdict, report.Sentence.Text));
    }

    [Theory]
    [MemberData(nameof(ShortRuns))]
    public void Judge_DroneIsLostBeforeAnIterationIsMeasured_BlamesTheLoss(string load, string lastSeen)
    {
        var scenario = load switch
        {
            "open" => FakeRun.Open("pay", 2, 3),
            "closed" => FakeRun.Closed("pay", 2, 3),
            _ => FakeRun.Fixed("pay", 4, 3),
        };
        var run = new FakeRun(FakeRun.Plan(scenario) with
        {
            WarmUp = TimeSpan.FromSeconds(lastSeen == "warming up" ? 1 : 0),
            Thresholds = [Thresholds.That("pay p95 < 1s", Thresholds.Percentile(95), "<", 1000)],
        });
        if (lastSeen != "never")
        {
            run.Drones[0].Iterate(lastSeen == "warming up" ? 2 : 0, warmUp: true)[0].Started += lastSeen == "waiting" ? 2 : 0;
            run.Report(1);
        }

        run.Ledger.Note(new(RunEventKind.DroneLost, run.Started.StartTime, "d1 is lost.") { Drone = "d1" });

        var report = run.Complete(3);

        Assert.All(report.Reasons, reason => Assert.Equal((Verdict.Invalid, "drone-lost"), (reason.Verdict, reason.Because)));
        Assert.Contains("Orca lost drone d1, ", $"{report.Sentence}", StringComparison.Ordinal);
    }

    private static RunReport RunOutOfRows(bool isLost, int refused, params Threshold[] thresholds)
    {
        var run = Start(FakeRun.Open("pay", 100, 20), thresholds);
        run.Drones[0].Iterate(1800 - refused).Iterate(200, error: NoRow).Iterate(refused, error: "Refused");
        if (isLost)
        {
            Lose(run);
        }

        return run.Finish(20);
    }

    private static FakeRun Start(Scenario scenario, params Threshold[] thresholds) => new(FakeRun.Plan(scenario) with { Thresholds = [.. thresholds] }, drones: 2);

    private static void Lose(FakeRun run) => run.Ledger.Note(new(RunEventKind.DroneLost, run.Started.StartTime, "d2 is lost.") { Drone = "d2" });

    private static Outage Away(string drone, int from, int to) =>
        new(drone, new(TimeSpan.FromSeconds(from), TimeSpan.FromSeconds(to)), new(TimeSpan.FromSeconds(from + 4), TimeSpan.FromSeconds(to + 2)));
}
