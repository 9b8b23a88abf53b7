using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Examples of laws 13 to 15 with their right values, on the real engine in simulated time.</summary>
public sealed class EdgeExampleTests
{
    private static readonly LoadStage Five = Load.Rate(5).For(seconds: 2);
    private static readonly Get Home = new("/home", Handling.Ignore);
    private static readonly Get Beacon = new("/beacon", Handling.Forget);

    [Theory]
    [InlineData(0.9, 0)]
    [InlineData(1_000, 10)]
    public void Request_NobodyAwaitsIt_GetsTheGraceAndCounts(double latency, int failed)
    {
        var report = Run(Shop(Five, new() { Latency = latency }, Beacon) with { Grace = 2 });

        var http = report.Scenarios[0].Measured.Endpoints.Single().Http;
        Assert.Equal((10, 10, failed), (http.Requests, http.Total!.Count, http.Failed));
        Assert.Equal(failed == 0, report.Verdict == Verdict.Passed);
    }

    [Fact]
    public void Request_TheRunInterruptsIt_CountsWithoutATime()
    {
        var report = Run(Shop(Five, new() { Latency = 0.1 }, new Think(1.15, 1.15), Home) with { Grace = 1 });

        var http = report.Scenarios[0].Measured.Endpoints.Single().Http;
        Assert.Equal((10, 9, 0), (http.Requests, http.Total!.Count, http.Failed));
    }

    [Theory]
    [InlineData(nameof(Identity.None), null, 0)]
    [InlineData(nameof(Identity.None), CookieMode.PerUser, 9)]
    [InlineData(nameof(Identity.SetsState), null, 9)]
    [InlineData(nameof(Identity.ReadsId), null, 9)]
    [InlineData(nameof(Identity.ReadsCookies), null, 9)]
    [InlineData(nameof(Identity.ReadsId), CookieMode.PerIteration, 0)]
    public void Cookies_UnderARate_StayOnlyIfTheTestOrPlanKnowsItsUsers(string identity, CookieMode? mode, int sent)
    {
        var shop = Shop(Five, new() { SetsCookies = true }, Home, Beacon).With(script => script with { MaxUsers = 1 });
        var run = new OracleRun(shop.With(script => script with { Identity = Enum.Parse<Identity>(identity), Cookies = mode }));

        Assert.True(PlanFile.ReadAnnounced(PlanFile.Write(run.Plan with { Package = Simulation.DrivenSwarm.Plan(1).Package }))
            .TryGet(out var announced, out _));
        run.Run(announced);

        Assert.Equal(sent, run.Target.Log.Count(line => line is { Path: "/home", Cookie: not null }));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("order")]
    [InlineData("ship")]
    [InlineData("GET /home")]
    public void Threshold_HalfAreRejectedInAnInnerStep_SeesThemAndLeavesThemOutOfOk(string? place)
    {
        var target = new TargetKind { Latency = 0.6, Failing = "*", Status = 403, FailsEvery = 2, FailsAtOnce = true };
        var run = Shop(Five, target, new InStep("order") { Parts = [new InStep("ship") { Parts = [Home] }] }) with
        {
            Limits = [new("shop", place, "ok.mean", "< 1s"), new("shop", place, "ok.count", "> 0"), new("shop", place, "http.errors", "== 0")],
        };

        Assert.Equal([600, 5, 5], Run(run).Thresholds.Select(result => Math.Round(result.Value!.Value, 3)));
    }

    [Fact]
    public void Threshold_OnAnOuterStep_AllowsTheRejectionsInsideIt()
    {
        var order = new InStep("order") { Parts = [new InStep("ship") { Parts = [Home] }] };
        var run = Shop(Five, new() { Failing = "*", Status = 409, FailsTo = 1.5 }, order);

        var report = Run(run with { Limits = [new("shop", "order", "http.errors", "< 90%")] });

        Assert.Equal((Verdict.Passed, false), (report.Verdict, report.Sentence.IsWarning));
    }

    [Theory]
    [InlineData(3, 1, Verdict.Failed)]
    [InlineData(3, 3, Verdict.Failed)]
    [InlineData(1, 3, Verdict.Aborted)]
    public void Start_WrongPasswords_AbortOnlyIfNoDroneHasUsers(int every, int drones, Verdict verdict)
    {
        var run = Shop(Load.Users(6).For(seconds: 2), new(), Home).With(script => script with { LogsIn = true, LockedOutEvery = every });

        Assert.Equal(verdict, Run(run with { Drones = drones }).Verdict);
    }

    [Fact]
    public void Start_ArrivalsFailItOnlyInTheWarmUp_Passes()
    {
        var target = new TargetKind { Failing = "/login", FailsTo = 4 };
        var run = Shop(Load.Rate(50).For(seconds: 8), target, Home, new Think(5, 5)).With(script => script with { LogsIn = true });

        var report = Run(run with { WarmUp = 5 });

        Assert.Equal((Verdict.Passed, true), (report.Verdict, report.Scenarios[0].WarmUp!.Failed > 0));
    }

    [Theory]
    [InlineData("iteration")]
    [InlineData("check")]
    [InlineData("step")]
    public void Stuck_OthersThinkBesideARequestThatNobodyAwaits_Fails(string next)
    {
        Act[] rest = next switch
        {
            "iteration" => [Beacon, new Think(4, 4)],
            "check" => [Beacon, new Think(4, 4), new Check("fine", true)],
            _ => [new InStep("read") { Parts = [Beacon, new Think(4, 4)] }],
        };
        var target = new TargetKind { Latency = 0.04, FrozenFrom = 5.3 };

        var report = Run(Shop(Load.Rate(10).For(seconds: 10), target, [Home, new Think(4, 4), .. rest]) with { Grace = 5 });

        Assert.Equal((Verdict.Failed, "stuck-users"), (report.Verdict, report.Sentence.Code));
    }

    [Fact]
    public void Stuck_UsersThinkBesideALongPollWhenTheGraceEnds_PassesIfItsTimeoutIsExpected()
    {
        var target = new TargetKind { Latency = 0.04, SlowPath = Beacon.Path, OutlierEvery = 1, Outlier = 25 };

        var run = Shop(Load.Users(5).For(seconds: 13), target, Home, Beacon, new Think(4, 4)) with { Grace = 2, Timeout = 100 };

        var (report, expected) = (Run(run), Run(run.With(script => script with { Acts = [new Allow("timeout"), .. script.Acts] })));

        Assert.Equal((Verdict.Failed, 0), (report.Verdict, report.Totals.Stuck));
        Assert.Contains("Expect(\"timeout\")", $"{report.Sentence}", StringComparison.Ordinal);
        Assert.Equal((Verdict.Passed, 0), (expected.Verdict, expected.Totals.Stuck));
    }

    private static Case Shop(LoadStage load, TargetKind target, params Act[] acts) => new([new("shop", [load], [.. acts])], target);

    private static RunReport Run(Case run) => new OracleRun(run).Run();
}
