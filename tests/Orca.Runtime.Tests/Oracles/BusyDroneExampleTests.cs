using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Examples of which limits a busy drone puts in doubt, and which still fail.</summary>
public sealed class BusyDroneExampleTests
{
    private static readonly TargetKind Healthy = new() { Latency = 0.003 };
    private static readonly TargetKind Hanging = Healthy with { SlowPath = "/hang", OutlierEvery = 1, Outlier = 100 };
    private static readonly TargetKind Rejecting = Healthy with { Failing = "/item", FailsEvery = 3, Status = 429 };
    private static readonly Script Steady = new("work", [Load.Rate(10).For(seconds: 20)], []);
    private static readonly Script Saturating = new("work", [Load.Rate(55).For(seconds: 10)], []);

    [Theory]
    [InlineData(null, "ok.count", ">= 200")]
    [InlineData(null, "rate", ">= 10/s")]
    [InlineData(null, "http.rate", ">= 10/s")]
    [InlineData("call", "ok.count", ">= 200")]
    [InlineData("GET /item", "ok.rate", ">= 10/s")]
    public void OwnTimeout_LowersAnAmount_IsInvalid(string? subject, string statistic, string condition)
    {
        var report = RunWithStall(new([Steady], Healthy) { Limits = [new("work", subject, statistic, condition)] });

        Assert.Equal((1, Verdict.Invalid), (report.Totals.Failed, report.Verdict));
    }

    [Theory]
    [InlineData("errors", "< 1")]
    [InlineData("ok.count", ">= 6000")]
    [InlineData("max", "< 200ms")]
    [InlineData("p99.99", "< 200ms")]
    public void Stall_IsTooRareForTheP99OfALongRun_StillPutsALimitOnRareWorkInDoubt(string statistic, string condition)
    {
        Script soak = new("work", [Load.Rate(10).For(seconds: 600)], []);

        var report = RunWithStall(new([soak], Healthy) { Limits = [new("work", null, statistic, condition)] });

        Assert.InRange(report.Drones[0].SchedulingDelay!.P99, 0, 20);
        Assert.Equal((Verdict.Invalid, true), (report.Verdict, report.Thresholds[0].Undecided));
    }

    [Theory]
    [InlineData("max")]
    [InlineData("p99.99")]
    [InlineData("mean")]
    public void Stall_InALongRunWhoseTimesAreAllTooLong_Fails(string statistic)
    {
        Script soak = new("work", [Load.Rate(2).For(seconds: 600)], []);
        Case plan = new([soak], Healthy with { Latency = 0.25 }) { Limits = [new("work", null, statistic, "< 200ms")] };

        var report = CpuScript.Run(plan, cost: 0.003, (script, user) => script.StallAndGetAsync(user, at: 5, stall: 0.45));

        Assert.Equal(Verdict.Failed, report.Verdict);
    }

    [Theory]
    [InlineData(true, 30)]
    [InlineData(false, 30)]
    [InlineData(false, 0.15)]
    public void Spike_SaturatesTheDroneForUnderOnePercentOfTheRun_IsInvalid(bool isStage, double timeout)
    {
        LoadStage calm = Load.Users(1).For(seconds: 900), spike = Load.Users(50).For(seconds: 5);
        Script[] scripts = isStage ? [new("spike", [calm, spike], [])] : [new("soak", [calm], []), new("spike", [spike], [])];
        Limit[] limits = timeout < 1 ? [] : [new("spike", null, "http.p95", "< 100ms")];
        Case plan = new([.. scripts], Healthy) { Timeout = timeout, Limits = [.. limits] };

        var report = CpuScript.Run(plan, cost: 0.003, async (script, user) =>
        {
            await CpuScript.GetAsync(user);
            await script.ComputeAsync(user, 0.005);
            await script.WaitAsync(script.Scenario == "soak" || (isStage && script.Now < 899) ? 1 : 0);
        });

        Assert.InRange(report.Drones[0].SchedulingDelay!.P99, 0, 10);
        Assert.Equal((Verdict.Invalid, InvalidCause.Generator), (report.Verdict, report.Reasons[0].Cause));
    }

    [Fact]
    public void OwnTimeouts_BesideMissedArrivals_PutACountInDoubt()
    {
        var report = RunWithStall(new([Steady], Healthy) { Limits = [new("work", null, "ok.count", ">= 200")] }, stall: 1.5);

        Assert.Equal((true, true), (report.Totals.Failed > 0, report.Totals.Finished < 200));
        Assert.Equal(Verdict.Invalid, report.Verdict);
    }

    [Fact]
    public void OwnTimeout_InAScenarioThatEndsInTheWarmUp_IsInvalid()
    {
        Script early = new("early", [Load.Rate(10).For(seconds: 5)], []);
        Case plan = new([Steady, early], Healthy) { WarmUp = 10, Timeout = 0.3 };

        var report = CpuScript.Run(plan, CpuCase.Cost, (script, user) =>
            script.Scenario == "early" ? script.StallAndGetAsync(user, at: 2, stall: 0.45) : script.ComputeAsync(user, 0.001));

        Assert.Equal((Verdict.Invalid, "iterations-failed"), (report.Verdict, report.Reasons[0].Code));
    }

    [Theory]
    [InlineData(0, Verdict.Invalid, "It was 61, but the run ended early.")]
    [InlineData(3, Verdict.Failed, "It was 11, but the run ended early.")]
    public void Count_LowAsAThresholdEndedTheRun_LeavesTheVerdictToThat(int failsEvery, Verdict verdict, string reason)
    {
        Limit[] limits = [new("work", null, "count", ">= 150"), new("work", null, "errors", "< 1", Aborts: true)];
        var target = failsEvery == 0 ? Healthy : Healthy with { Failing = "*", FailsEvery = failsEvery };

        var report = RunWithStall(new([Steady], target) { Limits = [.. limits] });

        Assert.Equal((verdict, reason), (report.Verdict, report.Thresholds[0].Undecided ? report.Thresholds[0].Reason : null));
        Assert.Equal(verdict == Verdict.Invalid ? InvalidCause.Generator : null, report.Reasons[0].Cause);
    }

    [Fact]
    public void FixedIterations_UnfinishedAsAnUndecidedThresholdEndedTheRun_AreInvalid()
    {
        Script fixedWork = new("work", [new IterationsStage(1000, 1, TimeSpan.FromSeconds(60))], []);

        var report = RunWithStall(new([fixedWork], Healthy) { Limits = [new("work", null, "errors", "< 1", Aborts: true)] });

        Assert.InRange(report.Totals.Finished, 1, 999);
        Assert.Equal(Verdict.Invalid, report.Verdict);
    }

    [Theory]
    [InlineData(12, 20, 1, Verdict.Invalid)]
    [InlineData(15, 15.25, 2, Verdict.Failed)]
    public void OwnTimeout_BesideErrorsOfAnotherStage_PutsOneFailureInDoubt(double failsFrom, double failsTo, int stage, Verdict verdict)
    {
        Script staged = new("work", [Load.Rate(10).For(seconds: 10), Load.Rate(11).For(seconds: 10)], []);
        Case plan = new([staged], Healthy with { Failing = "*", FailsFrom = failsFrom, FailsTo = failsTo })
        {
            Limits = [new("work", null, "errors", $"< 1 during stage {stage}"), new("work", null, "errors", "< 90%")],
        };

        Assert.Equal(verdict, RunWithStall(plan, stall: 0.9).Verdict);
    }

    [Theory]
    [InlineData(2.05, Verdict.Failed)]
    [InlineData(6, Verdict.Invalid)]
    public void Stall_BesideCaughtTimeoutsOfAStep_PutsThemInDoubtUnlessItWasInTheWarmUp(double stallsAt, Verdict verdict)
    {
        Case plan = new([Steady], Healthy) { Timeout = 0.3, WarmUp = 4, Limits = [new("work", "db", "errors", "< 1%")] };

        var report = CpuScript.Run(plan, CpuCase.Cost, async (script, user) =>
        {
            await script.StallAndGetAsync(user, stallsAt, stall: 0.9);
            await Task.WhenAny(user.StepAsync("db", async _ => await QueryAsync(script)).AsTask());
        });

        Assert.Equal((verdict, verdict == Verdict.Invalid), (report.Verdict, report.Thresholds[0].Undecided));

        static async Task QueryAsync(CpuScript script)
        {
            if (script.Now > 10)
            {
                await script.WaitAsync(5);
                throw new TimeoutException();
            }
        }
    }

    [Fact]
    public void OwnTimeouts_OfTheWarmUpBesideOneOfTheTarget_AreInvalid()
    {
        Script users = new("work", [Load.Users(140).For(seconds: 24)], []);
        Case plan = new([users], Hanging) { Drones = 2, WarmUp = 4, Grace = 0.2, Timeout = 0.3 };
        var hasHung = false;

        var report = CpuScript.Run(plan, cost: 0.01, async (script, user) =>
        {
            var hangs = !hasHung && script.Now > 18;
            hasHung |= hangs;
            await CpuScript.GetAsync(user, hangs ? "/hang" : "/item");
            await script.ComputeAsync(user, 0.01);
            await user.ThinkAsync(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3));
        });

        Assert.Equal((1, Verdict.Invalid), (report.Scenarios[0].Measured.Failed, report.Verdict));
    }

    [Theory]
    [InlineData(0.02, 0.003, 30, "p95", "< 300ms", Verdict.Invalid)]
    [InlineData(0.02, 0.003, 30, "http.p95", "< 300ms", Verdict.Invalid)]
    [InlineData(0.02, 0.003, 0.5, "errors", "< 1%", Verdict.Invalid)]
    [InlineData(0.0002, 0.003, 30, "p95", "< 300ms", Verdict.Passed)]
    [InlineData(0.0002, 0.6, 30, "p95", "< 300ms", Verdict.Failed)]
    [InlineData(0.0002, 0.6, 0.5, "errors", "< 1%", Verdict.Failed)]
    [InlineData(0.02, 3, 30, "p95", "< 300ms", Verdict.Failed)]
    public void Logins_AllAtOnce_FailOnlyForASlowTarget(
        double cost, double latency, double timeout, string statistic, string condition, Verdict verdict)
    {
        LoadStage users = Load.Users(40).For(seconds: 30), nobody = Load.Users(0).For(seconds: 1);
        Case plan = new([], Healthy with { SlowPath = "/login", OutlierEvery = 1, Outlier = latency })
        {
            Timeout = timeout,
            Limits = [new("work", "login", statistic, condition)],
        };

        // Users start before the load, where failed starts can abort the run, or with their stage.
        var reports =
            from load in timeout < latency ? [[nobody, users]] : new LoadStage[][] { [users], [nobody, users] }
            from warmUp in (double[])[0, 10]
            let run = plan with { Scripts = [new("work", [.. load], []) { LogsIn = true }], WarmUp = warmUp }
            select CpuScript.Run(run, cost, ThinkAndGetAsync, LogInAsync);

        Assert.All(reports, report => Assert.True(report.Verdict == verdict, $"{report.Verdict}: {report.Sentence}"));

        static async Task ThinkAndGetAsync(CpuScript script, VirtualUser user)
        {
            await user.ThinkAsync(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(8));
            await CpuScript.GetAsync(user);
        }
    }

    [Theory]
    [InlineData(0.003, Verdict.Invalid)]
    [InlineData(8, Verdict.Failed)]
    public void Logins_OnlyTheFirstWaitForTheDroneAndPartlyUnseen_FailOnlyIfTheyTakeFarLonger(double latency, Verdict verdict)
    {
        Script users = new("work", [Load.Users(200).For(seconds: 3)], []) { LogsIn = true };
        Case plan = new([users], Healthy with { Latency = latency }) { Limits = [new("work", "login", "p95", "< 100ms")] };
        var begun = 0;

        var report = CpuScript.Run(plan, cost: 0, (script, _) => script.WaitAsync(1), (script, user) =>
            user.StepAsync("login", async _ => await ConnectAndGetAsync(script, user)).AsTask());

        Assert.Equal(verdict, report.Verdict);

        // The drone's probe doesn't see the wait for a CPU that another drone has.
        async Task ConnectAndGetAsync(CpuScript script, VirtualUser user)
        {
            if (begun++ < 64)
            {
                await script.ComputeAsync(user, 0.01);
                await script.WaitAsync(0.6);
            }

            await CpuScript.GetAsync(user);
        }
    }

    [Fact]
    public void Logins_KeepTheDroneBusyBeforeTheLoad_AreNamedAsTheCause()
    {
        Script users = new("work", [Load.Users(40).For(seconds: 10)], []) { LogsIn = true };
        Case plan = new([users], Healthy) { Limits = [new("work", "login", "p95", "< 300ms")] };

        var report = CpuScript.Run(plan, CpuCase.Cost, (script, _) => script.WaitAsync(1), LogInAsync);

        Assert.StartsWith("'work/'login' p95 < 300ms' is undecided: it was ", report.Sentence.Text);
        Assert.Equal("The drones were busy while their users started.", report.Sentence.Effect);
        Assert.Equal((InvalidCause.Generator, "ramp-users"), (report.Reasons[0].Cause, report.Reasons[0].AdviceCode));
    }

    [Theory]
    [InlineData("reader")]
    [InlineData("swarm")]
    public void Count_OfAStepThatOneIterationRepeatsBesideABusyScenario_IsUndecided(string scenario)
    {
        Script reader = new("reader", [new IterationsStage(1, 1, TimeSpan.FromSeconds(20))], []);
        Case plan = new([Saturating, reader], Healthy) { Limits = [new(scenario, "page", "count", ">= 300")] };

        var report = CpuScript.Run(plan, CpuCase.Cost, (script, user) =>
            script.Scenario == "work" ? CpuScript.GetAsync(user) : ReadAsync(script, user));

        Assert.Equal((Verdict.Invalid, true), (report.Verdict, report.Thresholds[0].Undecided));

        static async Task ReadAsync(CpuScript script, VirtualUser user)
        {
            while (script.Now < 8)
            {
                await CpuScript.GetAsync(user, "/page", "page");
            }
        }
    }

    [Theory]
    [InlineData("work")]
    [InlineData("swarm")]
    public void Count_OfFixedWorkBesideUsersThatAddNothing_Fails(string scenario)
    {
        Script side = new("side", [Load.Users(1).For(seconds: 10)], []);
        Case plan = new([Saturating, side], Rejecting) { Limits = [new(scenario, "call", "ok.count", ">= 500")] };

        var report = CpuScript.Run(plan, CpuCase.Cost, (script, user) =>
            script.Scenario == "work" ? CpuScript.GetAsync(user) : user.ThinkAsync(TimeSpan.FromSeconds(2)).AsTask());

        Assert.Equal(Verdict.Failed, report.Verdict);
    }

    [Theory]
    [InlineData(">= 99%", Verdict.Failed)]
    [InlineData(">= 100", Verdict.Invalid)]
    public void Checks_TooFewPassOnASaturatedDrone_FailByTheirShareButNotByTheirNumber(string condition, Verdict verdict)
    {
        Script users = new("work", [Load.Users(50).For(seconds: 10)], []);
        Case plan = new([users], Healthy) { Limits = [new("work", null, "checks", condition)] };
        var made = 0;

        var report = CpuScript.Run(plan, CpuCase.Cost, async (_, user) =>
        {
            await CpuScript.GetAsync(user);
            user.Check("right", made++ % 10 == 0);
        });

        Assert.Equal(verdict, report.Verdict);
    }

    [Theory]
    [InlineData(1e6, 3, "GET /item returned 429")]
    [InlineData(0, 0, "shop.test can't be reached")]
    public void Target_RejectsOrRefusesASaturatedDrone_Fails(double deadFrom, int failsEvery, string start)
    {
        var target = (failsEvery > 0 ? Rejecting : Healthy) with { DeadFrom = deadFrom };

        var report = CpuScript.Run(new([Saturating], target), CpuCase.Cost, (_, user) => CpuScript.GetAsync(user));

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.StartsWith(start, report.Sentence.Text);
    }

    private static Task LogInAsync(CpuScript script, VirtualUser user) => CpuScript.GetAsync(user, "/login", "login");

    private static RunReport RunWithStall(Case plan, double stall = 0.45) =>
        CpuScript.Run(plan with { Timeout = 0.3 }, CpuCase.Cost, (script, user) => script.StallAndGetAsync(user, at: 5, stall));
}
