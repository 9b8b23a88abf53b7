using Orca.Measurement;
using Orca.Plans;
using Orca.Results;
using Orca.Tests.Execution;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results;

/// <summary>What the report finds and whom it blames, on the real engine in simulated time.</summary>
public sealed class FindingTests
{
    private static readonly TimeSpan Four = TimeSpan.FromSeconds(4);

    [Theory]
    [InlineData(6, 4, null, Verdict.Failed, "starts-failed")]
    [InlineData(6, 4, "", Verdict.Failed, "starts-failed")]
    [InlineData(6, 4, "login", Verdict.Passed, "requests-failed")]
    [InlineData(6, 4, "GET /login", Verdict.Passed, "requests-failed")]
    [InlineData(200, 1, null, Verdict.Passed, "starts-failed")]
    public void Starts_OfSomeUsersAlwaysFail_CountUnlessTheirStepHasALimit(int users, int bad, string? place, Verdict verdict, string code)
    {
        var run = Shop(Users(users), new() { Failing = "/login", Status = 503, FailsFrom = -1e6 }) with
        {
            Limits = place is null ? [] : [new("shop", place.Length > 0 ? place : null, "errors", "<= 100%")],
        };

        var report = Run(run.With(script => script with { LogsIn = true }), new()
        {
            StartUser = (user, _) => user.StepAsync("login", async (_, ct) =>
            {
                await user.Http.GetStringAsync(user.Id < bad ? "/login" : "/home", ct);
            }),
            Run = (user, _) => user.ThinkAsync(TimeSpan.FromSeconds(3)),
        });

        Assert.Equal((verdict, code), (report.Verdict, report.Sentence.Code));
        var starts = Assert.Single(report.Reasons.Concat(report.Remarks), finding => finding.Code == "starts-failed");
        Assert.Equal($"GET /login returned 503: the start of {bad} of {users} users of 'shop' failed.", starts.Text);
    }

    [Fact]
    public void Starts_TestDeclaresThemFailed_FailTheRun()
    {
        var report = Run(Shop(Users(2), new()).With(script => script with { LogsIn = true }), new()
        {
            StartUser = (user, _) =>
            {
                user.Fail("Refused", "wrong password");
                return default;
            },
            Run = (user, _) => user.ThinkAsync(TimeSpan.FromSeconds(1)),
        });

        Assert.Equal("The start of 2 of 2 users of 'shop' failed with Refused: wrong password.", Assert.Single(report.Reasons).Text);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("checks", false)]
    public void Check_Fails_IsAWarningUnlessAThresholdDecides(string? statistic, bool warns)
    {
        var run = Shop(new RateStage(5, 5, Four), new(), new Check("in stock", Passes: false));

        var report = new OracleRun(run with { Limits = statistic is null ? [] : [new("shop", null, statistic, ">= 0%")] }).Run();

        Assert.Equal((0, warns), (report.ExitCode, report.Sentence.IsWarning));
        Assert.Equal(warns, report.Sentence.Text == "The check 'in stock' failed 20 of 20 times.");
    }

    [Fact]
    public void Iterations_FailAfterACaughtRequest_BlameTheStepThatThrew()
    {
        var report = Run(Shop(new RateStage(5, 5, Four), new() { Latency = 2 }) with { Timeout = 0.1 }, new()
        {
            Run = async (user, _) =>
            {
                await user.StepAsync("ad", async (_, ct) => await Record.ExceptionAsync(() => user.Http.GetStringAsync("/ad", ct)));
                await user.StepAsync("book", (_, _) => ValueTask.FromException(new FormatException("no date")));
            },
        });

        Assert.Equal("book", report.Reasons[0].Subject);
        Assert.Matches("^All 20 iterations of 'shop' failed in step 'book' .*FormatException: no date", report.Sentence.Text);
    }

    [Theory]
    [InlineData("p50", "pay")]
    [InlineData("mean", "pay")]
    [InlineData("max", "export")]
    public void Threshold_Breaks_NamesTheInnermostStepThatAddedMost(string statistic, string step)
    {
        var report = Run(Shop(new RateStage(10, 10, Four), new()) with { Limits = [new("shop", null, statistic, "< 50ms")] }, new()
        {
            Run = async (user, _) =>
            {
                await user.StepAsync("order", async (_, _) =>
                {
                    await TakeAsync(user, "cart", 10);
                    await TakeAsync(user, "pay", 200);
                });
                await (user.Iteration == 7 ? TakeAsync(user, "export", 900) : default);
            },
        });

        Assert.Equal(step, Assert.Single(report.Reasons).Subject);

        static ValueTask TakeAsync(VirtualUser user, string name, int time) =>
            user.StepAsync(name, async (_, ct) => await Task.Delay(TimeSpan.FromMilliseconds(time), user.Context.Clock, ct));
    }

    [Theory]
    [InlineData("< 1s", Verdict.Invalid)]
    [InlineData("< 1ms", Verdict.Failed)]
    public void Percentile_GraceCutsThinkingUsers_FailsOnlyATargetThatWasSlow(string condition, Verdict verdict)
    {
        var run = Shop(Users(4), new(), new Get("/home", Handling.Ensure), new Think(2.5, 2.5));

        var report = new OracleRun(run with { Grace = 0.5, Limits = [new("shop", null, "active.p90", condition)] }).Run();

        Assert.Equal((verdict, "raise-grace"), (report.Verdict, report.Sentence.AdviceCode));
    }

    [Theory]
    [InlineData(7, 2, 20)]
    [InlineData(40, 30, 60)]
    public void Stuck_GraceEndsBeforeTheTimeout_NamesTheGrace(double latency, double grace, double timeout)
    {
        var run = Shop(Users(2), new() { Latency = latency }, new Get("/home", Handling.Ensure));

        var report = new OracleRun(run with { Grace = grace, Timeout = timeout }).Run();

        Assert.StartsWith($"The grace period of {grace} s ended before http.timeout", report.Sentence.Effect, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "39 of 40 listeners of 'chat' received no message. 1 of 40 users received 30 messages")]
    [InlineData(30, "30 of 40 users received 30 messages")]
    public void Broadcast_ReachesSomeListeners_SaysHowMany(int reached, string start)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("chat", 40, 1)));
        run.Drones[0].Iterate(40)[0].Listening = new(run.Started.Plan.Precision) { Listeners = 40, Reached = reached, Messages = 30 };

        var sentence = run.Finish(1).Sentence;

        Assert.StartsWith(start, $"{sentence}", StringComparison.Ordinal);
        Assert.Equal(reached == 1, sentence.IsWarning);
    }

    [Fact]
    public void Requests_OutliveTheirIterationAndTheGrace_NameTheMissingAwait()
    {
        var report = Run(Shop(new RateStage(5, 5, Four), new() { Latency = 20 }) with { Grace = 1 }, new()
        {
            Run = (user, ct) =>
            {
                _ = Record.ExceptionAsync(() => user.Http.GetAsync("/log", ct)).AsTask();
                return default;
            },
        });

        Assert.Equal("await-or-raise-grace", report.Sentence.AdviceCode);
    }

    [Fact]
    public void Stop_OfAUserThatTheGraceCanceled_FailsWithAWarning()
    {
        var early = new Script("shop", [Users(1)], [new Think(3, 3)]) { LogsIn = true, Stop = Hook.Throws };
        var later = new Script("admin", [new UsersStage(1, 1, 3 * Four)], [new Think(1, 1)]);

        Assert.Equal("stop-failed", new OracleRun(new([early, later], new()) { Grace = 1 }).Run().Sentence.Code);
    }

    [Fact]
    public void Scenario_IsChosen_NamesTheThresholdsLeftOut()
    {
        var both = new Case([new("a", [Users(1)], []), new("b", [Users(1)], [])], new()) { Limits = [new("b", null, "count", "> 9")] };

        Assert.True(ScenarioChoice.Keep(new OracleRun(both).Plan, ["a"]).TryGet(out var plan, out _));
        Assert.Equal(["With --scenario, this run doesn't check 'b count > 9'."], plan.Warnings);
    }

    [Fact]
    public void Once_RedirectsWithoutEnd_KeepsTheRestOfTheAdvice()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 1, 1) with { Load = [new IterationsStage(1, 1, Four)] }));
        var http = new HttpMeasurement(run.Started.Plan.Precision) { Requests = 1, Broken = 1 };
        http.Errors[HttpMeasurement.TooManyRedirects] = FakeDrone.Error(1, "Too many.", "GET http://localhost/login");
        run.Drones[0].Iterate(1, error: HttpMeasurement.TooManyRedirects)[0].Steps["in"] = new(run.Started.Plan.Precision) { Http = http };

        Assert.Equal("Check the login and its cookies.", run.Finish(1).Sentence.Advice);
    }

    private static UsersStage Users(int users) => new(users, users, Four);

    private static Case Shop(LoadStage load, TargetKind target, params Act[] acts) => new([new("shop", [load], [.. acts])], target);

    private static RunReport Run(Case run, FakeLoadTest test) => new OracleRun(run) { Tests = (_, _) => test }.Run();
}
