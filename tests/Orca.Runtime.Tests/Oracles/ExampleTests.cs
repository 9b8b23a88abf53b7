using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Examples of the laws with their right values, on the real engine in simulated time.</summary>
public sealed class ExampleTests
{
    private static readonly TimeSpan Ten = TimeSpan.FromSeconds(10);
    private static readonly LoadStage Twenty = new RateStage(20, 20, Ten);
    private static readonly TargetKind Queue = new() { Latency = 0, Capacity = 9.2 };
    private static readonly Act Home = Step("home");

    [Theory]
    [InlineData(30, 0)]
    [InlineData(1, 0)]
    [InlineData(1, 5)]
    public void Rate_BacklogGrows_IsWhatTheTargetFinished(double grace, double warmUp)
    {
        var report = Run(
            Shop(Twenty, Queue, Home) with { Grace = grace, WarmUp = warmUp, Limits = [new("shop", null, "rate", "> 19/s")] });

        var work = report.Scenarios[0].Measured;
        Assert.All([work.Rate, work.Steps[0].Rate, work.Endpoints[0].Rate], rate => Assert.Equal(9.2, rate, 0.21));
        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Matches(@"^The target finished 9(\.[1-4])?/s of the 20/s asked\.$", report.Sentence.Text);
    }

    [Theory]
    [InlineData(1, "The target")]
    [InlineData(6, "The run")]
    public void Rate_BacklogWhileReportingIsBehind_DoesNotBlameTheTarget(int reportsEvery, string subject)
    {
        var report = new OracleRun(Shop(Load.Rate(12).For(seconds: 60), Queue, Home)) { ReportsEvery = reportsEvery }.Run();

        Assert.Equal(reportsEvery > 1, report.Remarks.Any(remark => remark.Code == "reporting-behind"));
        Assert.Matches($@"^{subject} finished 9\.\d+/s of the 12/s asked\.$", report.Sentence.Text);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Rate_BacklogInCallsThatOrcaCannotSee_DoesNotBlameTheTarget(double warmUp, bool advises)
    {
        var report = Run(Shop(Twenty, Queue, new InStep("store") { Parts = [new Call("/store")] }) with { WarmUp = warmUp });

        Assert.Matches(@"^The run finished \S+ of the 20/s asked\. Orca can't see whether", report.Sentence.Text);
        Assert.Equal(advises, report.Sentence.Advice?.Contains("give the plan a warmUp") == true);
    }

    [Theory]
    [InlineData(12, 0)]
    [InlineData(10, 0)]
    [InlineData(7, 0)]
    [InlineData(7, 3)]
    public void Rate_RequestsShareAFullCapacity_IsAtMostThatCapacity(double capacity, double warmUp)
    {
        var target = Queue with { Capacity = capacity, Shares = true };

        var report = Run(Shop(Twenty, target, Home) with { WarmUp = warmUp, Limits = [new("shop", null, "rate", "> 19/s")] });

        Assert.InRange(report.Totals.Rate, 0.1, capacity);
        Assert.Equal(Verdict.Failed, report.Verdict);
    }

    [Theory]
    [InlineData(1, "backlog-possible")]
    [InlineData(2, "backlog")]
    [InlineData(6, "backlog")]
    public void Sentence_TimesRiseOnASharedCapacity_IsSureOnlyWithEnoughArrivals(int rate, string code)
    {
        var report = Run(Shop(new RateStage(rate, rate, Ten), Queue with { Capacity = rate / 3.0, Shares = true }, Home));

        Assert.Equal(code, report.Sentence.Code);
        Assert.Equal(code == "backlog", report.Totals.Rate < rate);
    }

    [Theory]
    [InlineData(1, 5, 0, 0.02, 0, 0)]
    [InlineData(0, 0, 0, 0.02, 0, 200)]
    [InlineData(4, 4, 5, 0.02, 0, 0)]
    [InlineData(0, 0, 0, 4, 0, 0)]
    [InlineData(0, 0, 0, 1, 4, 0)]
    public void Rate_HealthyTarget_IsTheRateAsked(
        double thinkMin, double thinkMax, double warmUp, double latency, double jitter, int outlier)
    {
        var target = new TargetKind { Latency = latency, Jitter = jitter, OutlierEvery = outlier, Outlier = 29 };

        var work = Run(Shop(Twenty, target, new Think(thinkMin, thinkMax), Home) with { WarmUp = warmUp }).Scenarios[0].Measured;

        Assert.Equal((20, 20, 20), (work.Rate, work.Steps[0].Rate, work.Endpoints[0].Rate));
    }

    [Theory]
    [InlineData(8, 0)]
    [InlineData(0.5, 7.5)]
    public void Rate_ClosedIterationsOfEightSeconds_GoesByTheUsersTime(double latency, double think)
    {
        var work = Run(Shop(Users(10), new() { Latency = latency }, Home, new Think(think, think))).Scenarios[0].Measured;

        Assert.All([work.Rate, work.Steps[0].Rate, work.Endpoints[0].Rate], rate => Assert.Equal(1.25, rate, 0.001));
    }

    [Fact]
    public void Rate_TargetFreezesRightAfterTheWarmUp_IsWhatItFinished()
    {
        var run = Shop(new RateStage(4, 4, 0.6 * Ten), new() { Latency = 0.07, FrozenFrom = 3.18, FrozenTo = 7.18 }, Home);

        Assert.Equal(1 / 3.0, Run(run with { WarmUp = 3 }).Totals.Rate, 0.01);
    }

    [Fact]
    public void Threshold_OnAStepThatOnlyFinishedInTheWarmUp_DoesNotJudgeTheWarmUp()
    {
        var run = Shop(Users(4), new() { FrozenFrom = 1, FrozenTo = 100 }, Home, new Think(3, 3)).With(one => one with { LogsIn = true });

        var result = Run(run with { WarmUp = 2, Grace = 1, Limits = [new("shop", "home", "mean", "< 1s")] }).Thresholds[0];

        Assert.Equal((false, null), (result.Passed, result.Value));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Rate_BacklogOfAFewArrivals_IsWhatTheTargetFinished(double warmUp)
    {
        Script script = new("shop", [new RateStage(4, 4, 0.4 * Ten)], [Step("first"), Step("second")]) { Feed = new(IsUnique: true, 15) };

        var work = Run(new([script], new() { Latency = 0.01, Capacity = 4.6 }) { WarmUp = warmUp }).Scenarios[0].Measured;

        Assert.Equal(4.6, work.Endpoints.Sum(endpoint => endpoint.Rate), 0.25);
    }

    [Fact]
    public void Rate_UserThinksWhileItsLastRequestIsUnderWay_IsTheRateAsked()
    {
        Act[] acts = [new Think(1, 5), Home, new Get("/beacon", Handling.Forget)];

        var work = Run(Shop(new RateStage(10, 10, Ten), new() { Latency = 2.1 }, [.. acts])).Scenarios[0].Measured;

        Assert.Equal([10, 10], work.Endpoints.Select(endpoint => endpoint.Rate));
        Assert.Equal(2100, work.Active!.Max, 10.0);
    }

    [Fact]
    public void Rate_OneLastClosedRequestIsSlow_HardlyChanges() =>
        Assert.Equal(100, Run(Shop(Users(10), new() { Latency = 0.1, OutlierEvery = 995, Outlier = 29 }, Home)).Totals.Rate, 1.0);

    [Theory]
    [InlineData(0, 40, 60, false)]
    [InlineData(20, 20, 9.2, true)]
    public void AbortingRate_RestOfThePlanCouldReachIt_Waits(int from, int to, double capacity, bool ends)
    {
        var run = Shop(new RateStage(from, to, 4 * Ten), Queue with { Capacity = capacity }, Home);

        var report = Run(run with { Limits = [new("shop", null, "rate", "> 19/s", Aborts: true)] });

        Assert.Equal((ends, !ends), (report.Thresholds[0].EndedRun, report.Thresholds[0].Passed));
    }

    [Theory]
    [InlineData(1, 30)]
    [InlineData(30, 30)]
    [InlineData(30, 0.5)]
    public void Stuck_ServerFreezes_FailsAndSaysSinceWhen(double grace, double timeout)
    {
        var report = Run(Shop(Users(5), new() { FrozenFrom = 5.01 }, Home) with { Grace = grace, Timeout = timeout });

        Assert.Equal(
            (Verdict.Failed, "All 5 users of 'shop' were stuck in step 'home' from 5s on."), (report.Verdict, report.Sentence.Text));
        Assert.Equal(0.5, report.Totals.Stuck, 0.001);
        Assert.Equal(125, report.Totals.Rate, 0.5);
    }

    [Fact]
    public void Stuck_ThresholdAllowsIt_PassesAndNamesIt()
    {
        var report = Run(
            Shop(Users(5), new() { FrozenFrom = 5.01 }, new Call("/chat")) with { Limits = [new("shop", null, "stuck", "< 60%")] });

        Assert.Equal((Verdict.Passed, "All 5 users of 'shop' were stuck from 5s on."), (report.Verdict, report.Sentence.Text));
    }

    [Fact]
    public void Stuck_SilenceBeginsWhenAnotherScenarioEnds_IsOnlyNamed()
    {
        var publisher = new Script("publisher", [new UsersStage(1, 1, Ten / 2)], [new Think(0.1, 0.1)]);
        var run = Shop(Users(5), new() { FrozenFrom = 5.01 }, new Call("/listen"));

        var report = Run(run with { Scripts = [.. run.Scripts, publisher] });

        Assert.Equal(
            (Verdict.Passed, "Users of 'shop' were stuck from 5s on, when 'publisher' ended."), (report.Verdict, report.Sentence.Text));
    }

    [Fact]
    public void WarmUp_VisitFailsAfterIt_Counts()
    {
        var visit = new Repeat(10) { Parts = [new Get("/page", Handling.Ignore), new Think(0.5, 0.5)] };

        var report = Run(Shop(Users(5), new() { Failing = "*", FailsFrom = 2, FailsTo = 4 }, visit) with { WarmUp = 1 });

        Assert.Equal((Verdict.Failed, 5, 20),
            (report.Verdict, report.Totals.FailedAfterWarmUp, report.Scenarios[0].Measured.Endpoints[0].Http.Failed));
    }

    [Theory]
    [InlineData(5, "", 10)]
    [InlineData(0, "", 1)]
    [InlineData(2, "", 3)]
    [InlineData(0, "< 50%", 10)]
    public void Unreachable_ForThreeSeconds_EndsTheRunOnlyAfterTheWarmUpAndWithoutAllowance(double warmUp, string limit, double end)
    {
        var run = Shop(Twenty, new() { DeadFrom = 0, DeadTo = 3.01 }, Home) with { WarmUp = warmUp };

        Assert.Equal(end, Run(limit == "" ? run : run with { Limits = [new("shop", null, "http.errors", limit)] }).RunTime.TotalSeconds);
    }

    [Fact]
    public void Interrupted_VisitHadFailedBefore_Counts()
    {
        var visit = new Repeat(3) { Parts = [new Get("/page", Handling.Ignore), new Think(2, 2)] };

        var report = Run(Shop(Users(5), new() { Failing = "*", FailsFrom = 7, FailsTo = 9 }, visit) with { Grace = 1 });

        Assert.Equal((Verdict.Failed, 0, 5), (report.Verdict, report.Totals.Failed, report.Totals.Interrupted));
    }

    [Theory]
    [InlineData("home", Verdict.Failed)]
    [InlineData("pay", Verdict.Passed)]
    [InlineData("GET /home", Verdict.Failed)]
    [InlineData("GET /pay", Verdict.Passed)]
    public void Threshold_OnOnePlace_ExcusesOnlyItsFailures(string place, Verdict verdict)
    {
        var run = Shop(Twenty, new() { Failing = "/pay", FailsEvery = 2 }, Home, Step("pay"));

        Assert.Equal(verdict, Run(run with { Limits = [new("shop", place, "errors", "< 60%")] }).Verdict);
    }

    [Fact]
    public void ThinkTime_BreaksAThreshold_IsNamedAndLeftOutOfActiveTime()
    {
        var run = Shop(Twenty, new(), Home, new Think(1.2, 1.2));

        var report = Run(run with { Limits = [new("shop", null, "p99", "< 1s"), new("shop", null, "active.p99", "< 1s")] });

        Assert.Equal([false, true], report.Thresholds.Select(result => result.Passed));
        Assert.Equal(
            "That includes think time: without it, it was 20 ms. To limit only the target, write active.p99.", report.Sentence.Advice);
    }

    [Fact]
    public void Rate_FixedIterations_EndsWithTheLastOne() =>
        Assert.Equal(50, Run(Shop(new IterationsStage(4, 1, Ten), new(), Home)).Totals.Rate, 0.001);

    [Fact]
    public void WarmUp_ItsRequestsFailAfterIt_NamesTheFailure()
    {
        var cold = new TargetKind { Latency = 1.5, Failing = "*", FailsTo = 1.5 };
        var run = Shop(Twenty, cold, new Get("/page", Handling.Ignore)) with { WarmUp = 2 };

        var report = Run(run with { Limits = [new("shop", null, "errors", "< 1%"), new("shop", null, "http.errors", "< 1%")] });

        Assert.Equal("20 of 190 iterations of 'shop' failed with HTTP 500: GET http://shop.test/page returned 500.", report.Sentence.Text);
    }

    [Fact]
    public void Sentence_BacklogAndRejectedRequests_FailsForTheRequestsAndNamesTheBacklog()
    {
        var target = Queue with { Failing = "*", Status = 404, FailsEvery = 10 };

        var report = Run(Shop(Twenty, target, new Get("/page", Handling.Ignore)) with { Grace = 30 });

        Assert.Equal((Verdict.Failed, 20), (report.Verdict, report.Totals.Failed));
        Assert.Contains("The target finished ", $"{report.Sentence}", StringComparison.Ordinal);
        Assert.Contains("GET /page returned 404", $"{report.Sentence}", StringComparison.Ordinal);
        Assert.Contains("user.Expect(404)", report.Sentence.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public void Stop_LogoutHangs_CountsAsFailed()
    {
        var run = Shop(Users(4), new() { FrozenFrom = 10.1 }, Home, new Think(0.5, 0.5)).With(script => script with { LogsIn = true });

        var report = Run(run with { Grace = 2, Limits = [new("shop", null, "http.errors", "< 1%")] });

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Equal("4 of 88 requests (4.55%) failed: GET /logout gave no response within 2 s.", report.Sentence.Text);
    }

    [Fact]
    public void Rate_LaterArrivalsLogInFirst_IsTheRateAsked()
    {
        var run = Shop(new RateStage(0, 20, Ten), new() { Latency = 0.8 }, Home, Step("pay"))
            .With(script => script with { LogsIn = true });

        Assert.Equal(10, Run(run).Totals.Rate);
    }

    [Fact]
    public void WarmUp_OneScenarioDoesAllItsWorkThere_Passes()
    {
        var run = Shop(Twenty, new(), Home) with { WarmUp = 2 };

        var report = Run(run with { Scripts = [.. run.Scripts, new("fill", [new IterationsStage(5, 1, Ten)], [Step("fill")])] });

        Assert.Equal(Verdict.Passed, report.Verdict);
    }

    [Fact]
    public void Stuck_LoginTimesOutBeforeTheLoad_DoesNotCount()
    {
        var run = Shop(Users(2), new() { FrozenFrom = -99.985, FrozenTo = -50, Latency = 0, Capacity = 100 }, Home);

        var report = Run(run.With(script => script with { LogsIn = true }));

        Assert.Equal((Verdict.Passed, 1, 0), (report.Verdict, report.Scenarios[0].Measured.Steps[0].Failed, report.Totals.Stuck));
    }

    [Fact]
    public void Threshold_OnOneBranch_LeavesTheExceptionOfAnother()
    {
        var both = new Together { Parts = [Home, new Get("/pay", Handling.Ignore)] };

        var run = Shop(Twenty, new() { DeadFrom = 8 }, both) with { Limits = [new("shop", "home", "http.errors", "< 60%")] };

        Assert.Equal(Verdict.Failed, Run(run).Verdict);
    }

    [Fact]
    public void Stuck_NoRequestEverGotAnAnswer_IsNotPutDownToAnotherScenario()
    {
        var other = new Script("other", [new UsersStage(1, 1, Ten / 20)], [new Think(0.1, 0.1)]);
        var run = Shop(Users(5), new() { FrozenFrom = 0 }, Home) with { Grace = 1, Limits = [new("shop", null, "stuck", "< 60%")] };

        var report = Run(run with { Scripts = [.. run.Scripts, other] });

        Assert.Equal((Verdict.Failed, false), (report.Verdict, report.Thresholds[0].Passed));
        Assert.DoesNotContain(report.Reasons.Concat(report.Remarks), found => found.Text.Contains("'other'", StringComparison.Ordinal));
    }

    [Fact]
    public void FailedRequests_OfTwoScenarios_NameBothEndpoints()
    {
        var pay = new Script("pay", [Twenty], [new Get("/pay", Handling.Ignore)]);
        var run = Shop(Twenty, new() { FrozenFrom = 5 }, new Get("/home", Handling.Ignore)) with { Grace = 120 };

        var report = Run(run with { Scripts = [.. run.Scripts, pay] });

        var all = Assert.Single(report.Remarks, remark => remark.Code == "requests-failed");
        Assert.Equal(["GET /home", "GET /pay"], all.Subject!.Split(" and ").Order());
    }

    private static InStep Step(string name) => new(name) { Parts = [new Get($"/{name}", Handling.Ensure)] };

    private static UsersStage Users(int users) => new(users, users, Ten);

    private static Case Shop(LoadStage load, TargetKind target, params Act[] acts) => new([new("shop", [load], [.. acts])], target);

    private static RunReport Run(Case run) => new OracleRun(run).Run();
}
