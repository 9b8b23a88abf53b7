using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Polled jobs, iterations that outlast the grace period, and few users, with their right values.</summary>
public sealed class JobExampleTests
{
    private static readonly JobCase FourASecond = new(Load.Rate(4).For(seconds: 4), JobTime: 0.4) { Grace = 3, PollTimeout = 60 };

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Poll_EverySecondJobNeverEnds_FailsAsStuck(int drones)
    {
        Limit[] limits = [new("jobs", null, "errors", "< 1%"), new("jobs", null, "stuck", "< 1%")];

        var report = new JobRun(FourASecond with { EndlessEvery = 2, Drones = drones, Limits = limits }).Report;

        Assert.Equal((Verdict.Failed, 50.0), (report.Verdict, report.Thresholds[1].Value));
        Assert.StartsWith("8 of 16 jobs that 'jobs' polled in step 'ready' never finished", report.Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Poll_WorkerDiesUnderThreeUsers_FailsAsStuck()
    {
        var report = new JobRun(FourASecond with { Load = Load.Users(3).For(seconds: 8), WorkerDiesAfter = 6 }).Report;

        Assert.Equal((Verdict.Failed, "stuck-users", "finish-polling"), (report.Verdict, report.Sentence.Code, report.Sentence.AdviceCode));
        Assert.Equal(7 / 8.0, report.Totals.Stuck, tolerance: 0.01);
    }

    [Theory]
    [InlineData(12, Verdict.Failed)]
    [InlineData(int.MaxValue, Verdict.Passed)]
    public void Poll_OneSlowJob_HidesNoDeadWorker(int diesAfter, Verdict verdict)
    {
        JobCase jobs = new(Load.Rate(4).For(seconds: 5), JobTime: 0.3) { FirstJobTime = 3, WorkerDiesAfter = diesAfter, Grace = 2 };

        Assert.Equal(verdict, new JobRun(jobs).Report.Verdict);
    }

    [Fact]
    public void Poll_GraceCutsEvenTheSlowerOfTheFirstJobs_KeepsTheRate()
    {
        JobCase jobs = new(Load.Rate(6).For(seconds: 10), JobTime: 37) { Jitter = 1.85, Latency = 0.4, Drones = 2 };

        var report = new JobRun(jobs, seed: 208).Report;

        Assert.Equal((Verdict.Passed, "grace-cut"), (report.Verdict, report.Sentence.Code));
        Assert.Equal(6, report.Totals.Rate, tolerance: 0.01);
    }

    [Fact]
    public void Poll_InAnotherStep_NeedsOnlyItsOwnThreshold()
    {
        var jobs = FourASecond with { EndlessEvery = 1, PollTimeout = 1, Catches = true, IsNested = true };

        Assert.Equal(Verdict.Passed, new JobRun(jobs with { Limits = [new("jobs", "ready", "errors", "<= 100%")] }).Report.Verdict);
    }

    // Ten times the usual wait is longer than these jobs were awaited.
    [Fact]
    public void Poll_WorkerOfSlowJobsDiesLate_FailsAsStuck() => Assert.Equal(
        "stuck-users",
        new JobRun(new(Load.Rate(2).For(seconds: 20), JobTime: 8) { WorkerDiesAfter = 30 }).Report.Reasons[0].Code);

    [Theory]
    [InlineData(1, null, Verdict.Failed, "polls-unfinished")]
    [InlineData(1, "<= 100%", Verdict.Passed, "passed")]
    [InlineData(4, null, Verdict.Passed, "polls-unfinished")]
    public void Poll_TestCatchesItsTimeouts_FailsOnlyIfNoneWasDone(int endlessEvery, string? allowed, Verdict verdict, string code)
    {
        var report = new JobRun(FourASecond with
        {
            Load = Load.Users(2).For(seconds: 20),
            EndlessEvery = endlessEvery,
            PollTimeout = 2,
            Catches = true,
            Limits = allowed is null ? [] : [new("jobs", "ready", "errors", allowed)],
        }).Report;

        Assert.Equal((verdict, code), (report.Verdict, report.Sentence.Code));
    }

    [Fact]
    public void Poll_TimeoutCutsAHealthyRequest_FailsOnlyThePoll()
    {
        Limit[] limits = [new("jobs", null, "http.errors", "< 1%")];

        var report = new JobRun(FourASecond with { EndlessEvery = 1, Latency = 0.4, PollTimeout = 2, Limits = limits }).Report;

        Assert.Equal((Verdict.Failed, 0.0), (report.Verdict, report.Thresholds[0].Value));
        Assert.Contains("'ready' wasn't done within 2s", report.Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Poll_FirstQuestionTakesItsWholeTime_IsAFailedRequest()
    {
        var report = new JobRun(FourASecond with { Load = Load.Users(1, iterations: 4), Latency = 1, PollTimeout = 0.9 }).Report;

        Assert.Equal(4, report.Scenarios[0].Measured.Endpoints.Single(endpoint => endpoint.Name == "GET /status").Http.Failed);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Grace_CutsJobsOfTheUsualLength_KeepsTheRateAndNamesThePoll(int drones)
    {
        var report = new JobRun(new(Load.Rate(3).For(seconds: 15), JobTime: 38) { Drones = drones }).Report;

        Assert.Equal((Verdict.Passed, 3.0, "lengthen-grace"), (report.Verdict, report.Totals.Rate, report.Sentence.AdviceCode));
        Assert.Equal(
            "The grace period of 30 s cut 24 of 45 iterations of 'jobs', which still polled in step 'ready'. "
            + "They had taken no longer than usual.",
            report.Sentence.Text);
        Assert.DoesNotContain(report.Remarks, remark => remark.Code!.StartsWith("backlog", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(3.9, 0)]
    [InlineData(0.01, 3.9)]
    public void Grace_CutsARequestOrThinkTime_KeepsTheRateAndWarns(double latency, double think)
    {
        Act[] acts = think == 0 ? [Home] : [Home, new Think(think, think), new Get("/next", Handling.Ensure)];

        var report = new OracleRun(new([new("shop", [FourASecond.Load], [.. acts])], new() { Latency = latency }) { Grace = 2 }).Run();

        var work = report.Scenarios[0].Measured;
        Assert.Equal((Verdict.Passed, "grace-cut", 7, 4.0), (report.Verdict, report.Sentence.Code, work.Interrupted, work.Rate));
        Assert.Equal(4, work.Endpoints.Single(endpoint => endpoint.Name == "GET /home").Rate);
    }

    [Fact]
    public void Grace_CutsTheLastIterationOfEachUser_KeepsTheRate()
    {
        Case shop = new([new("shop", [Load.Users(10).For(seconds: 10)], [Home])], new() { Latency = 8 }) { Grace = 2 };

        Assert.Equal(1.25, new OracleRun(shop).Run().Totals.Rate, tolerance: 0.01);
    }

    [Theory]
    [InlineData(4, 0.5)]
    [InlineData(20, 0.5)]
    [InlineData(4, 1.1)]
    public void Grace_CutsUsersInAQueue_DoesNotCountThem(int seconds, double jobTime)
    {
        var run = new JobRun(new(Load.Users(40).For(seconds: seconds), jobTime) { IsQueued = true, Grace = 2, Every = 0.25 });

        Assert.InRange(run.Report.Totals.Rate, 0.8 / jobTime, 1.4 / jobTime);
    }

    [Fact]
    public void Grace_CutsArrivalsInAQueueAfterThinking_DoesNotCountThem()
    {
        Script shop = new("shop", [Load.Rate(5).For(seconds: 6)], [new Think(3, 3), Home]);

        Assert.InRange(new OracleRun(new([shop], new() { Capacity = 2 }) { Grace = 1 }).Run().Totals.Rate, 1, 2.2);
    }

    [Fact]
    public void Grace_CutsSlowIterations_SaysWhoseThePercentileIs()
    {
        var target = new TargetKind { OutlierEvery = 10, Outlier = 3 };

        var report = new OracleRun(new([new("shop", [Load.Users(4).For(seconds: 20)], [Home])], target) { Grace = 0.1 }).Run();

        Assert.EndsWith("with a p99 of 3 s among those that finished.", report.Sentence.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0.2)]
    [InlineData(2)]
    [InlineData(9.2)]
    [InlineData(16)]
    public void Grace_CutsABacklog_ReportsWhatTheTargetFinished(double capacity)
    {
        Case shop = new([new("shop", [Load.Rate(20).For(seconds: 10)], [Home])], new() { Capacity = capacity }) { Grace = 1 };

        var report = new OracleRun(shop).Run();

        Assert.InRange(report.Totals.Rate, 0.9 * capacity, 1.1 * capacity);
        Assert.DoesNotContain(report.Remarks, remark => remark.Code == "grace-cut");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void MaxUsers_FewerThanDrones_SendsEachArrivalWithItsOwnRow(int users)
    {
        Script shop = new("shop", [Load.Rate(6).For(seconds: 3)], [Home]) { MaxUsers = users, Feed = new(IsUnique: true, Rows: 18) };
        var run = new OracleRun(new([shop], new() { Latency = 0.003 }) { Drones = 3 });

        Assert.Equal(Verdict.Passed, run.Run().Verdict);
        Assert.Equal(18, run.Target.Log.DistinctBy(line => line.Query).Count());
    }

    [Fact]
    public void Timeouts_AfterTheLastArrival_AreNoStall()
    {
        var target = new TargetKind { Latency = 0.001, OutlierEvery = 2, Outlier = 100 };

        var report = new OracleRun(new([new("shop", [Load.Rate(20).For(seconds: 4)], [Home])], target) { Timeout = 2 }).Run();

        Assert.Equal(40, report.Totals.Failed);
        Assert.DoesNotContain(report.Diagnosis?.Patterns ?? [], pattern => pattern.Kind == "stall");
    }

    private static Get Home => new("/home", Handling.Ensure);
}
