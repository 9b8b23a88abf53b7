using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Examples from the suites of other tools with their right values, on the real engine in simulated time.</summary>
public sealed class SuiteExampleTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void Poll_JobOfThreeSeconds_BreaksALimitOfOne()
    {
        var report = Run(Shop(new Limit("shop", "ready", "p95", "< 1s")), (user, _) => PollAsync(user, doneAt: 4, timeout: 10));

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Equal(3080, report.Thresholds[0].Value!.Value, tolerance: 31);
        Assert.Null(report.Thresholds[0].Note);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Poll_NeverEnds_FailsAtItsTimeout(bool ignoresToken)
    {
        var report = Run(Shop(new Limit("shop", null, "http.errors", "< 1%")), (user, _) => ignoresToken
            ? user.PollAsync("ready", _ => new TaskCompletionSource<bool>().Task, Second, 5 * Second)
            : PollAsync(user, doneAt: int.MaxValue, timeout: 5));

        var step = report.Scenarios[0].Measured.Steps.Single(one => one.Name == "ready");
        Assert.Equal((Verdict.Failed, 0L, 10L, 5000.0), (report.Verdict, step.Ok, step.Failed, step.Service!.Max));
        Assert.Contains("'ready' wasn't done within 5s", report.Sentence.Text);
    }

    [Theory]
    [InlineData("p95", 0, 1)]
    [InlineData("mean", 0, 1)]
    [InlineData("max", 0, 1)]
    [InlineData("p95", 2, 1)]
    [InlineData("p50", 0, 0)]
    public void Poll_RunEndsFirst_PassesNoLimitOnItsTime(string statistic, double warmUp, int healthyUsers)
    {
        var shop = Shop(new Limit("shop", "ready", statistic, "< 1h")) with { Grace = 2, WarmUp = warmUp };

        var report = Run(
            shop.With(script => script with { Load = [Load.Users(2).For(seconds: 10)] }),
            (user, _) => PollAsync(user, doneAt: user.Id < healthyUsers ? 2 : int.MaxValue, timeout: 600));

        Assert.Equal((Verdict.Failed, false), (report.Verdict, report.Thresholds[0].Passed));
        Assert.Contains(report.Reasons, reason => reason.AdviceCode == "finish-polling");
    }

    [Fact]
    public void Threshold_OnAStepWithThinkTime_SaysThatItIsLeftOut()
    {
        Act home = new InStep("home") { Parts = [new Get("/home", Handling.Ensure)] };
        Act job = new InStep("job") { Parts = [new InStep("wait") { Parts = [home, new Think(1, 1)] }] };
        var shop = Shop([.. ((string[])["job", "wait", "home"]).Select(step => new Limit("shop", step, "p95", "< 1s"))]);

        var report = new OracleRun(shop.With(script => script with { Acts = [job] })).Run();

        Assert.Equal(Verdict.Passed, report.Verdict);
        Assert.Equal(["without think time", "without think time", null], report.Thresholds.Select(result => result.Note));
    }

    [Fact]
    public void HttpStatistics_FourRequestsInAnIteration_AreThoseOfRequests()
    {
        var shop = Shop(
            new("shop", null, "http.p(95)", "<700"),
            new("shop", null, "http.min", "< 1s during stage 1"),
            new("shop", null, "http.max", "< 1s during stage 2"),
            new("shop", "(http)", "http.count", "== 160"),
            new("shop", null, "http.rate", "> 7/s"));
        shop = shop with { Target = new() { Latency = 0.1, ColdTo = 10 }, Drones = 2 };

        var report = new OracleRun(shop.With(script => script with
        {
            Load = [Load.Rate(2).For(seconds: 10), Load.Rate(2).For(seconds: 10)],
            Acts = [new Repeat(4) { Parts = [new Get("/home", Handling.Ensure)] }],
        })).Run();

        Assert.Equal(Verdict.Passed, report.Verdict);
        Assert.Equal([600, 600, 100, 160, 8], report.Thresholds.Select(result => Math.Round(result.Value!.Value)));
    }

    [Fact]
    public void HttpStatistics_QuickFailures_CountUnlessOnlyOkIsAsked()
    {
        var shop = Shop(
            new("shop", null, "http.min", "< 1s"), new("shop", null, "http.ok.p1", "< 1s"), new("shop", null, "http.ttfb.p95", "< 1s"));

        var report = new OracleRun(shop.With(script => script with { Acts = [new Get("/home", Handling.Catch)] }) with
        {
            Target = new() { Latency = 0.1, Failing = "*", FailsEvery = 2, Status = 0 },
        }).Run();

        Assert.Equal([10, 100], report.Thresholds.Take(2).Select(result => Math.Round(result.Value!.Value)));
        Assert.True(report.Thresholds[2].Unknown);
    }

    [Fact]
    public void Retry_Succeeds_StillCountsAndNamesTheThresholdThatAllowsIt()
    {
        var flaky = new TargetKind { Failing = "*", FailsEvery = 5, Status = 502 };

        var report = Run(Shop() with { Target = flaky }, RetryAsync);
        var allowed = Run(Shop(new Limit("shop", null, "http.errors", "< 20%")) with { Target = flaky }, RetryAsync);
        var unretried = Run(Shop() with { Target = flaky }, async (user, ct) => await user.Http.GetAsync("/", ct));

        Assert.Equal((Verdict.Failed, Verdict.Passed), (report.Verdict, allowed.Verdict));
        Assert.Contains("add the threshold 'shop http.errors < 20%'", report.Sentence.Effect);
        Assert.DoesNotContain(unretried.Remarks, remark => remark.Code == "errors-retried");

        static async ValueTask RetryAsync(VirtualUser user, CancellationToken ct) =>
            _ = (await user.Http.GetAsync("/", ct)).IsSuccessStatusCode || (await user.Http.GetAsync("/", ct)).IsSuccessStatusCode;
    }

    [Theory]
    [InlineData("http://other.test/", "target-unused")]
    [InlineData("/", "passed")]
    public void Requests_NoneGoesToTheTarget_Warns(string ofSecondUser, string code)
    {
        var report = Run(Shop() with { Drones = 2 }, async (user, ct) =>
        {
            user.NameNextRequest("GET /home");
            await user.Http.GetAsync(user.Id == 0 ? "http://other.test/" : ofSecondUser, ct);
        });

        Assert.Equal((Verdict.Passed, code), (report.Verdict, report.Sentence.Code));
    }

    [Fact]
    public void Token_SecondServiceRefuses_SaysThatItWasWithheld()
    {
        var report = Run(Shop() with { Target = new() { Failing = "/files", Status = 401 } }, async (user, ct) =>
        {
            await user.UseTokenAsync((_, _) => new(("token", TimeSpan.FromHours(1))), ct);
            await user.Http.GetAsync("/", ct);
            await user.Http.GetAsync("http://files.test/files", ct);
        });

        Assert.Contains("withheld it from http://files.test, which refused 10 requests", report.Sentence.Text);
        Assert.DoesNotContain("Expect", $"{report.Sentence.Effect} {report.Sentence.Advice}");
    }

    [Fact]
    public void IterationsPerUser_InTwoStages_CountOnAndTakeEachRowOnce()
    {
        var run = new OracleRun((Shop() with { Drones = 2 }).With(script => script with
        {
            Load = [Load.Users(3, iterations: 2).For(seconds: 2), Load.Users(2, iterations: 3).For(seconds: 2)],
            Acts = [new Get("/home", Handling.Ensure)],
            Feed = new(IsUnique: false, Rows: 100),
        }));

        Assert.Equal(Verdict.Passed, run.Run().Verdict);

        var visits = run.Visits.FindAll(visit => visit.Kind == VisitKind.Iteration);
        Assert.Equal([0, 1, 2, 3, 4], visits.Where(visit => visit.User == 1).Select(visit => visit.Iteration));
        Assert.Equal(Enumerable.Range(0, 12), visits.Select(visit => visit.Row!.Value).Order());
    }

    [Fact]
    public void IterationsPerUser_DroneIsCutOffBeforeItsFirstSnapshot_DoNotBlameTheTarget()
    {
        var shop = Shop() with { Drones = 2, Links = [new(0, Trouble.CutOff) { At = 1 }, new()], Timeout = 5 };

        var report = new OracleRun(shop.With(script => script with
        {
            Load = [Load.Users(4, iterations: 15)],
            Acts = [new Get("/home", Handling.Ensure), new Think(1, 1)],
        })).Run();

        Assert.Equal((Verdict.Invalid, 2), (report.Verdict, report.Totals.Failed));
    }

    [Fact]
    public void Plan_WithIterationsForEachUser_IsReadAgain()
    {
        var perUser = new OracleRun(Shop()).Plan;

        Assert.True(PlanFile.Read([new("plan", PlanFile.Write(perUser))], new()).TryGet(out var read, out _));

        Assert.Equal(Load.Users(2, iterations: 5), read.Scenarios[0].Load.Single());
    }

    [Theory]
    [InlineData("http.ok.count > 1")]
    [InlineData("http.firstByte.rate > 1")]
    [InlineData("active.http.p95 < 1s")]
    [InlineData("http.rate > 1/s during stage 1")]
    [InlineData("http.ok.p95 < 1s during stage 1")]
    public void Threshold_OnRequestsThatOrcaDoesNotMeasure_IsRejected(string text) =>
        Assert.False(ThresholdText.Parse(text).TryGet(out _, out _));

    private static Case Shop(params Limit[] limits) =>
        new([new("shop", [Load.Users(2, iterations: 5)], [])], new()) { Limits = [.. limits] };

    private static RunReport Run(Case shop, Func<VirtualUser, CancellationToken, ValueTask> iterate) =>
        new OracleRun(shop) { Tests = (_, _) => new Lambda(iterate) }.Run();

    private static ValueTask PollAsync(VirtualUser user, int doneAt, int timeout)
    {
        var polls = 0;
        return user.PollAsync(
            "ready", async ct => (await user.Http.GetAsync("/job", ct)).IsSuccessStatusCode && ++polls >= doneAt, Second, timeout * Second);
    }

    private sealed class Lambda(Func<VirtualUser, CancellationToken, ValueTask> iterate) : ILoadTest
    {
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct) => iterate(user, ct);
    }
}
