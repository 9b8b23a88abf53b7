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

    [Fact]
    public void Users_WithoutPauses_PassWithAWarning()
    {
        var report = new CpuRun(new(Pacing.FlatOut, Demand: 0.1)).Report;

        Assert.Equal((Verdict.Passed, "generator-paced"), (report.Verdict, report.Sentence.Code));
    }

    [Fact]
    public void Target_FarSlowerThanTheWaitsOfABusyDrone_Fails()
    {
        CpuCase busy = new(Pacing.Rate, Demand: 0.98) { Latency = 2, InRequest = 1, Limits = [new("work", null, "http.p95", "< 300ms")] };

        Assert.Equal(Verdict.Failed, new CpuRun(busy).Report.Verdict);
    }

    [Fact]
    public void Users_AllBeginAtOnceInALongRun_Pass() =>
        Assert.Equal(Verdict.Passed, new CpuRun(new(Pacing.Think, Demand: 0.7) { WarmUp = 0, Seconds = 60 }).Report.Verdict);

    private static IEnumerable<Violation> Check(CpuRun run)
    {
        var (drawn, report) = (run.Case, run.Report);
        var isTooSlow = drawn.Latency > 0.3 && drawn.Limits.Length > 0;
        var hasSpare = drawn.Demand <= 0.25;

        // Users that begin at once can break a limit by waiting for each other, and with a pace they stay together.
        var hasWaves = drawn.WarmUp == 0 || (drawn.Pacing is Pacing.Pace or Pacing.PaceInCode && report.Thresholds.Any(one => !one.Passed));

        // A user's next iteration waits for the answer, too.
        var due = drawn.AskedRate * (drawn.Pacing == Pacing.Think ? 2 / (2 + drawn.Latency + CpuCase.Cost) : 1);
        (bool Holds, string Fault)[] laws =
        [
            (isTooSlow || report.Verdict != Verdict.Failed, "A healthy target fails"),
            (report.Verdict != Verdict.Passed || run.LoggedRate >= 0.85 * due, "A run passes without its load"),
            (report.Verdict != Verdict.Invalid || report.Reasons[0].Cause == InvalidCause.Generator, "The generator isn't named"),
            (!isTooSlow || report.Verdict != Verdict.Passed, "A slow target passes"),
            (!isTooSlow || !hasSpare || report.Verdict == Verdict.Failed, "A slow target is excused, though the drones had CPU time"),
            (isTooSlow || !hasSpare || hasWaves || report.Verdict == Verdict.Passed, "A run with CPU time to spare doesn't pass"),
        ];
        var details = $"{run.LoggedRate:0}/s of {due:0}/s, {drawn.Limits.FirstOrDefault()}. {report.Sentence}";
        return laws.Where(law => !law.Holds).Select(law => new Violation(26, law.Fault, details));
    }
}
