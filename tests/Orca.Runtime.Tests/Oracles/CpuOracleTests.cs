using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Oracles;

/// <summary>Checks the verdicts of drones whose work takes CPU time against the target's log.</summary>
public sealed class CpuOracleTests
{
    [Fact]
    [Trait("Duration", "Slow")]
    public void Seeds_UpToFourTimesTheCpu_BreakNoLaw()
    {
        var faults =
            from seed in Enumerable.Range(Seeds.First(0), Seeds.Count(few: 60, many: 500))
            let drawn = CpuCase.Draw(new(seed))
            from violation in Check(new CpuRun(drawn))
            group (seed, drawn, violation) by violation.Fault into same
            select $"{same.Count()} seeds, first {same.First().seed}: {same.First().violation}\n{same.First().drawn}";

        var found = string.Join("\n\n", faults);
        Assert.True(found.Length == 0, found);
    }

    [Theory]
    [InlineData(Pacing.Think)]
    [InlineData(Pacing.Pace)]
    [InlineData(Pacing.PaceInCode)]
    [InlineData(Pacing.ThinkInBranches)]
    public void Users_NeedTwiceTheCpu_AreInvalidAndEstimateTheShareThatWasSent(Pacing pacing)
    {
        var run = new CpuRun(new(pacing, Demand: 2));
        var report = run.Report;

        Assert.Equal((Verdict.Invalid, "load-delayed"), (report.Verdict, report.Reasons[0].Code));
        Assert.Equal(run.LoggedRate / run.Case.AskedRate, report.Completeness.Scenarios[0].Delivered, tolerance: 0.1);
    }

    [Theory]
    [InlineData(Pacing.Think, 3)]
    [InlineData(Pacing.Think, 30)]
    [InlineData(Pacing.Pace, 30)]
    public void Users_BeginNoIterationAfterTheWarmUp_AreInvalidAlsoWithAThreshold(Pacing pacing, int grace)
    {
        Limit[] limits = [new("work", null, "http.p95", "< 300ms")];

        var report = new CpuRun(new(pacing, Demand: 6) { InRequest = 1, WarmUp = 2, Seconds = 3, Grace = grace, Limits = limits }).Report;

        Assert.Equal((Verdict.Invalid, 0), (report.Verdict, report.Scenarios[0].Measured.Started));
    }

    [Theory]
    [InlineData(null, "http.p95")]
    [InlineData(null, "http.p50")]
    [InlineData(null, "http.mean")]
    [InlineData("GET /item", "p50")]
    [InlineData("call", "http.p50")]
    [InlineData("call", "p50")]
    [InlineData(null, "active.p50")]
    public void Users_ManyRequestsAreCutInsideTheDrone_AreInvalid(string? subject, string statistic)
    {
        Limit[] limits = [new("work", subject, statistic, "< 100ms")];
        CpuCase swamped = new(Pacing.Pace, Demand: 2.5) { InRequest = 1, WarmUp = 2, Seconds = 11, Grace = 0.2, Limits = limits };

        var report = new CpuRun(swamped).Report;

        var work = report.Scenarios[0].Measured;
        Assert.InRange(work.Interrupted, work.Started / 4, work.Started - 1);
        Assert.Equal((Verdict.Invalid, InvalidCause.Generator), (report.Verdict, report.Reasons[0].Cause));
    }

    [Theory]
    [InlineData(null, "http.ok.p50")]
    [InlineData(null, "http.ok.mean")]
    [InlineData(null, "http.ok.min")]
    [InlineData("GET /item", "ok.p50")]
    [InlineData("call", "ok.p50")]
    [InlineData(null, "ok.p50")]
    [InlineData(null, "ok.active.p50")]
    public void Target_RejectedRequestsBeforeTheDroneFellBehind_IsNotBlamedForTheTimesOfTheOthers(string? subject, string statistic)
    {
        Limit[] limits = [new("work", subject, statistic, "< 100ms")];
        CpuCase late = new(Pacing.Rate, Demand: 1.1) { InRequest = 1, WarmUp = 0, Rejecting = 0.4, Limits = limits };

        var report = new CpuRun(late).Report;

        Assert.InRange(report.Thresholds[0].Value ?? 0, 500, 5000);
        Assert.Equal((Verdict.Invalid, InvalidCause.Generator), (report.Verdict, report.Reasons[0].Cause));
    }

    [Theory]
    [InlineData(Pacing.Rate, 1.1, 53)]
    [InlineData(Pacing.Pace, 4, 190)]
    [InlineData(Pacing.Think, 4, 190)]
    [InlineData(Pacing.FlatOut, 0.1, 500)]
    [InlineData(Pacing.FlatOut, 4, 500)]
    [InlineData(Pacing.Iterations, 0.1, 500)]
    public void Rate_MoreThanTheCpuAllows_IsUndecided(Pacing pacing, double demand, int rate)
    {
        Limit[] limits = [new("work", null, "rate", $">= {rate}/s")];

        var report = new CpuRun(new(pacing, demand) { InRequest = 1, WarmUp = 0, Seconds = 10, Limits = limits }).Report;

        Assert.True(report.Thresholds[0].Undecided);
        Assert.DoesNotContain("Infinity", report.Thresholds[0].Reason, StringComparison.Ordinal);
        Assert.Equal((Verdict.Invalid, InvalidCause.Generator), (report.Verdict, report.Reasons[0].Cause));
    }

    [Theory]
    [InlineData(Pacing.Iterations, 4, 30, 30, "count", ">= 300")]
    [InlineData(Pacing.Iterations, 10, 30, 1, "ok.count", ">= 300")]
    [InlineData(Pacing.Rate, 10, 0.2, 30, "count", ">= 550")]
    [InlineData(Pacing.FlatOut, 10, 30, 30, "count", ">= 700")]
    public void Count_TooLowAsTheDroneLeftWorkUndone_IsUndecided(
        Pacing pacing, int seconds, double grace, double timeout, string statistic, string condition)
    {
        Limit[] limits = [new("work", null, statistic, condition)];
        CpuCase busy = new(pacing, Demand: 1.1) { InRequest = 1, WarmUp = 0, Seconds = seconds, Grace = grace, Timeout = timeout };

        var report = new CpuRun(busy with { Limits = limits }).Report;

        Assert.Equal((Verdict.Invalid, true), (report.Verdict, report.Thresholds[0].Undecided));
    }

    [Theory]
    [InlineData(0.3, "errors", "< 1%")]
    [InlineData(0.3, "http.errors", "< 1%")]
    [InlineData(0.3, "http.p95", "< 1s")]
    [InlineData(1, "http.ok.p95", "< 1s")]
    [InlineData(1, "http.firstByte.p95", "< 1s")]
    public void Requests_TimeOutInsideTheDrone_AreInvalid(double timeout, string statistic, string condition)
    {
        Limit[] limits = [new("work", null, statistic, condition)];

        var report = new CpuRun(new(Pacing.Pace, Demand: 4 * timeout) { InRequest = 0.5, Timeout = timeout, Limits = limits }).Report;

        Assert.Equal(0, report.Scenarios[0].Measured.Ok);
        Assert.Equal((Verdict.Invalid, InvalidCause.Generator), (report.Verdict, report.Reasons[0].Cause));
    }

    [Theory]
    [InlineData(1.05, 0.003, Verdict.Invalid)]
    [InlineData(0.25, 0.3, Verdict.Failed)]
    public void Test_TimesOutAfterItsResponsesCame_FailsOnlyForASlowTarget(double demand, double latency, Verdict verdict)
    {
        var report = new CpuRun(new(Pacing.Rate, demand) { Latency = latency, Deadline = 0.2, WarmUp = 0, Seconds = 10 }).Report;

        Assert.Equal(verdict, report.Verdict);
        Assert.Contains(report.Reasons, reason => reason.Code == "iterations-failed");
    }

    [Fact]
    public void Requests_OfTheWarmUpTimeOutInsideTheDroneAfterIt_AreInvalid()
    {
        CpuCase burst = new(Pacing.Think, Demand: 0.7) { InRequest = 0.5, Timeout = 0.3, Grace = 0.2, Drones = 2 };

        var report = new CpuRun(burst).Report;

        Assert.Equal(0, report.Scenarios[0].Measured.Failed);
        Assert.Equal((Verdict.Invalid, "iterations-failed"), (report.Verdict, report.Reasons[0].Code));
    }

    [Theory]
    [InlineData(null, "errors", "< 1", Verdict.Invalid)]
    [InlineData(null, "http.errors", "< 1", Verdict.Invalid)]
    [InlineData(null, "ok.count", ">= 1000", Verdict.Invalid)]
    [InlineData("misspelled", "ok.p95", "< 5s", Verdict.Failed)]
    public void Stall_MakesAFewRequestsTimeOut_HidesNoMistake(string? subject, string statistic, string condition, Verdict verdict)
    {
        Limit[] limits = [new("work", subject, statistic, condition)];

        var report = new CpuRun(new(Pacing.Think, Demand: 0.2) { InRequest = 1, Timeout = 0.3, Stall = 0.45, Limits = limits }).Report;

        Assert.InRange(report.Scenarios[0].Measured.Failed, 1, 10);
        Assert.Equal(verdict, report.Verdict);
    }

    [Fact]
    public void Target_FreezesAfterTheUsersBeganAtOnceInTheWarmUp_Fails()
    {
        CpuCase frozen = new(Pacing.Think, Demand: 0.5) { InRequest = 1, WarmUp = 4, Timeout = 1.5, FreezesAt = 15 };

        var report = new CpuRun(frozen).Report;

        Assert.Equal(Verdict.Failed, report.Verdict);
    }

    [Fact]
    public void Percentile_UnknownAsTheDronesBacklogOutlastsTheGrace_IsUndecided()
    {
        Limit[] limits = [new("work", null, "http.p95", "< 300ms")];
        CpuCase behind = new(Pacing.Rate, Demand: 1.1) { InRequest = 1, WarmUp = 0, Seconds = 10, Grace = 0.2, Limits = limits };

        var report = new CpuRun(behind with { Latency = 0.05 }).Report;

        Assert.Equal((Verdict.Invalid, true, true), (report.Verdict, report.Thresholds[0].Unknown, report.Thresholds[0].Undecided));
    }

    [Fact]
    public void Users_WithoutPauses_PassWithAWarning()
    {
        var report = new CpuRun(new(Pacing.FlatOut, Demand: 0.1)).Report;

        Assert.Equal((Verdict.Passed, "generator-paced"), (report.Verdict, report.Sentence.Code));
    }

    [Theory]
    [InlineData(0.8, Verdict.Failed, "work http.p95 was 2")]
    [InlineData(0.98, Verdict.Invalid, "'work http.p95 < 300ms' is undecided: it was 2")]
    public void Target_FarSlowerThanTheWaitsOfADrone_BeginsTheSentenceAndFailsUnlessThatWasSaturated(
        double demand, Verdict verdict, string start)
    {
        CpuCase busy = new(Pacing.Rate, demand) { Latency = 2, InRequest = 1, Limits = [new("work", null, "http.p95", "< 300ms")] };

        var report = new CpuRun(busy).Report;

        Assert.Equal(verdict, report.Verdict);
        Assert.StartsWith(start, report.Sentence.Text);
    }

    [Fact]
    public void Target_TimesOutFarBeyondTheWaitsOfABusyDrone_Fails()
    {
        CpuCase busy = new(Pacing.Rate, Demand: 0.98) { Latency = 5, Timeout = 2, InRequest = 1 };

        Assert.Equal(Verdict.Failed, new CpuRun(busy).Report.Verdict);
    }

    [Fact]
    public void Users_AllBeginAtOnceInALongRun_Pass() =>
        Assert.Equal(Verdict.Passed, new CpuRun(new(Pacing.Think, Demand: 0.7) { WarmUp = 0, Seconds = 60 }).Report.Verdict);

    private static IEnumerable<Violation> Check(CpuRun run)
    {
        var (drawn, report) = (run.Case, run.Report);
        var (isTooSlow, showsTarget) = (drawn.IsTooSlow, drawn.ShowsTarget);

        // Users that begin at once can break a limit by waiting for each other, and with a pace they stay together.
        var hasWaves = drawn.WarmUp == 0 || (drawn.Pacing is Pacing.Pace or Pacing.PaceInCode && report.Thresholds.Any(one => !one.Passed));

        // Such a wave can also last for more than a tenth of a slow response.
        var mayHideTarget = drawn.Pacing != Pacing.Rate && (drawn.WarmUp == 0 || drawn.Pacing != Pacing.Think);

        // A short grace period can end during think time. The plan is then the cause.
        var cutsThinking = drawn.Grace < 3 && report.Reasons is [{ AdviceCode: "raise-grace" }, ..];
        var namesCause = cutsThinking || report.Reasons is [{ Cause: InvalidCause.Generator }, ..];
        var mustPass = showsTarget && !isTooSlow && !hasWaves && !cutsThinking;

        // A user's next iteration waits for the answer, too.
        var due = drawn.AskedRate * (drawn.Pacing == Pacing.Think ? 2 / (2 + drawn.Latency + CpuCase.Cost) : 1);
        (bool Holds, string Fault)[] laws =
        [
            (isTooSlow || report.Verdict != Verdict.Failed, "A healthy target fails"),
            (report.Verdict != Verdict.Passed || run.LoggedRate >= 0.95 * due, "A run passes without its load"),
            (report.Verdict != Verdict.Invalid || namesCause, "The generator isn't named"),
            (!isTooSlow || report.Verdict != Verdict.Passed, "A slow target passes"),
            (!isTooSlow || !showsTarget || mayHideTarget || report.Verdict == Verdict.Failed, "A slow target is in doubt without cause"),
            (!mustPass || report.Verdict == Verdict.Passed, "A run with CPU time to spare doesn't pass"),
        ];
        var details = $"{run.LoggedRate:0}/s of {due:0}/s, {drawn.Limits.FirstOrDefault()}. {report.Sentence}";
        return laws.Where(law => !law.Holds).Select(law => new Violation(26, law.Fault, details)).Concat(VerdictScript.Check(report));
    }
}
