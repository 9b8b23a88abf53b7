using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Tests.Oracles;

/// <summary>Examples of pauses and stages with their right values, on the real engine in simulated time.</summary>
public sealed class PlanExampleTests
{
    private static readonly TargetKind Healthy = new();
    private static readonly Act Home = new InStep("home") { Parts = [new Get("/home", Handling.Ensure), new Count("seen")] };

    [Fact]
    public void Stages_AroundAPause_GetTheirOwnArrivals()
    {
        var report = Run(Shop(Healthy, Rate(5, 3), Load.Pause(seconds: 90), Rate(5, 3)) with { Drones = 2 });

        var stages = report.Scenarios[0].Stages!.Value;
        Assert.Equal([(1, 15L, 5.0), (3, 15, 5)], stages.Select(stage => (stage.Number, stage.Finished, stage.Rate)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Rate_PauseAnywhere_IsTheRateAsked(int place)
    {
        List<LoadStage> load = [Rate(20, 3), Rate(20, 3)];
        load.Insert(place, place == 1 ? Rate(0, 6) : Load.Pause(seconds: 6));

        var report = Run(Shop(Healthy, [.. load]) with { Limits = [new("shop", null, "rate", "> 18/s", Aborts: true)] });

        var work = report.Scenarios[0].Measured;
        Assert.Equal(
            [20, 20, 20, 20, 20], [report.Totals.Rate, work.Rate, work.Steps[0].Rate, work.Endpoints[0].Rate, work.Metrics[0].Rate]);
        Assert.Equal(Verdict.Passed, report.Verdict);
    }

    [Fact]
    public void Rate_ScenariosTakeTurns_TotalLeavesOutOnlyTheCommonPause()
    {
        var run = Shop(Healthy, Rate(20, 2), Load.Pause(seconds: 6));

        var report = Run(run with { Scripts = [.. run.Scripts, new("admin", [Load.Pause(seconds: 5), Rate(10, 2)], [Home])] });

        Assert.Equal([15, 20, 10], [report.Totals.Rate, .. report.Scenarios.Select(scenario => scenario.Measured.Rate)]);
        Assert.Equal("60 requests · 15/s · 0 failed", RequestText.Totals(report));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Rate_TargetCatchesUpInPauses_IsWhatItFinishedUnderLoad(int rounds)
    {
        var load = Enumerable.Repeat<LoadStage[]>([Rate(20, 10), Load.Pause(seconds: 20)], rounds).SelectMany(round => round);

        var report = Run(Shop(new() { Latency = 0, Capacity = 9.2 }, [.. load]));

        Assert.Equal(9.2, report.Totals.Rate, 0.21);
        Assert.Contains(report.Remarks, remark => remark.Code == "backlog");
    }

    [Fact]
    public void Rate_ClosedIterationsAcrossAPause_GoesByTheUsersTime()
    {
        var users = Load.Users(10).For(seconds: 5);

        Assert.Equal(1.25, Run(Shop(new() { Latency = 8 }, users, Load.Pause(seconds: 2), users)).Totals.Rate, 0.001);
    }

    [Fact]
    public void Threshold_OnTheRoundedRateThatWasAsked_Holds()
    {
        var report = Run(Shop(Healthy, Rate(0.666667m, 6)) with { WarmUp = 3, Limits = [new("shop", null, "rate", ">= 40/min")] });

        Assert.Equal((2, Verdict.Passed), (report.Totals.Finished, report.Verdict));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void RateWithIterations_AsManyUniqueRows_UsesEachOnce(int drones)
    {
        var shop = Shop(Healthy, Load.Rate(0.666667m, iterations: 50)) with { Drones = drones };
        var run = new OracleRun(shop.With(script => script with { Feed = new(IsUnique: true, Rows: 50) }));

        Assert.Equal(Verdict.Passed, run.Run().Verdict);
        Assert.Equal(Enumerable.Range(0, 50), run.Visits.Select(visit => visit.Row).OfType<int>().Order());
    }

    // The timers make the ramp's iterations half a millisecond longer than the first ones.
    [Fact]
    public void Rate_PauseAndEndEachLeaveOneMoreThanExpected_IsTheRateAsked()
    {
        var poll = new Repeat(3) { Parts = [new Think(0.03, 0.03), new Get("/job", Handling.Ensure)] };
        var shop = Shop(new() { Latency = 0.15 }, Rate(20, 3), Load.Pause(seconds: 2), Load.RampRate(2, 20).For(seconds: 3));

        var report = Run(shop.With(script => script with { Acts = [new Together { Parts = [new Get("/home", Handling.Ensure), poll] }] }));

        Assert.Equal(15.5, report.Totals.Rate, 0.001);
    }

    [Fact]
    public void Rate_BacklogOfAShortBurstBeforeAPause_IsWhatTheTargetFinished()
    {
        var target = new TargetKind { Latency = 0.01, Capacity = 4.6 };

        var report = Run(Shop(target, Rate(20, 2), Load.Pause(seconds: 6), Load.RampRate(0, 20).For(seconds: 6)));

        Assert.Equal(target.Capacity, report.Totals.Rate, 0.05 * target.Capacity);
        Assert.Contains(report.Remarks, remark => remark.Code == "backlog");
    }

    [Fact]
    public void Rate_BacklogInEachOfManySmallBursts_Fails()
    {
        LoadStage[] bursts = [.. Enumerable.Range(0, 59).Select(i => i % 2 == 0 ? (LoadStage)Rate(4, 1) : Load.Pause(seconds: 4))];

        var report = Run(Shop(new() { Latency = 0.01, Capacity = 2.8 }, bursts) with { Limits = [new("shop", null, "rate", ">= 3.8/s")] });

        Assert.Equal(Verdict.Failed, report.Verdict);
    }

    [Theory]
    [InlineData(30, true)]
    [InlineData(1, false)]
    public void Rate_UnevenTimesAndAWarmUpThatEndsJustBeforeAPause_Passes(double grace, bool aborts)
    {
        var shop = Shop(new() { Latency = 0.1, Jitter = 3 }, Rate(10, 3), Load.Pause(seconds: 3), Rate(10, 20));
        shop = shop with { WarmUp = 2.7, Grace = grace, Limits = [new("shop", null, "rate", ">= 9.5/s", aborts)] };

        Assert.All(Enumerable.Range(1, 10), seed => Assert.Equal(Verdict.Passed, Run(shop with { Seed = seed }).Verdict));
    }

    [Fact]
    public void Diagnosis_OnlyIterationsOfTheWarmUpAreSlow_FindsNoColdStart()
    {
        var users = Load.Users(2).For(seconds: 5);
        var shop = Shop(new() { Latency = 0.04, FrozenFrom = 1.3, FrozenTo = 5.3 }, users, Load.Pause(seconds: 2), users);

        var report = Run(shop.With(script => script with { Pace = 0.3 }) with { WarmUp = 1.5 });

        Assert.DoesNotContain(report.Diagnosis?.Patterns ?? [], pattern => pattern.Kind == "cold-start");
    }

    private static RateStage Rate(decimal rate, double seconds) => Load.Rate(rate).For(seconds: seconds);

    private static Case Shop(TargetKind target, params LoadStage[] load) => new([new("shop", [.. load], [Home])], target);

    private static RunReport Run(Case run) => new OracleRun(run).Run();
}
