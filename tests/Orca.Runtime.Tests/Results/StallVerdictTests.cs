using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Results;

/// <summary>Whose fault dropped arrivals are, if a drone stalls for a moment. At 20/s, each of five users is needed every 250 ms.</summary>
public sealed class StallVerdictTests
{
    [Theory]
    [InlineData(2, 2, 10, 300, Verdict.Invalid)]
    [InlineData(60, 14, 10, 900, Verdict.Invalid)] // The late starts are too few for the p99, but the probe shows the stall.
    [InlineData(2, 2, 4_000, 300, Verdict.Failed)] // The stall was under a tenth of an iteration.
    public void Judge_DroppedAfterAStall_IsInvalidIfTheDroneWasBusy(int seconds, int dropped, double time, double stall, Verdict verdict)
    {
        var report = Run(seconds, dropped, time, stall);

        var reason = Assert.Single(report.Reasons);
        Assert.Equal((verdict, "arrivals-dropped"), (report.Verdict, reason.Code));
        Assert.Equal(verdict == Verdict.Invalid ? "drones-late" : null, reason.Because);
    }

    [Theory]
    [InlineData(10, Verdict.Invalid)]
    [InlineData(4_000, Verdict.Failed)]
    public void Judge_ThresholdsThatTheDropsBreak_AreUndecidedAfterAStall(double time, Verdict verdict)
    {
        Threshold[] thresholds =
        [
            Thresholds.That("pay dropped < 1", new(StatisticKind.Dropped), "<", 1),
            Thresholds.That("pay count >= 40", new(StatisticKind.Count), ">=", 40),
        ];

        var report = Run(seconds: 2, dropped: 2, time, stall: 300, thresholds);

        Assert.Equal(verdict, report.Verdict);
        Assert.All(report.Thresholds, threshold => Assert.Equal(verdict == Verdict.Invalid, threshold.Undecided));
    }

    [Theory]
    [InlineData(250, 3, Verdict.Failed)]
    [InlineData(250, 12, Verdict.Invalid)]
    [InlineData(5, 3, Verdict.Invalid)]
    public void Judge_SomeProbesOfAShortRunWaited_DoubtsOnlyWhatTheyCanExplain(int slow, int waited, Verdict verdict)
    {
        var limit = Thresholds.That("pay p99 < 40ms", new(StatisticKind.Percentile) { Percentile = 99 }, "<", 40);
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 50, 5)) with { Thresholds = [limit] });

        run.Drones[0].Iterate(250 - slow, 20).Iterate(slow, 60).SchedulingDelay(250 - waited, 0.2).SchedulingDelay(waited, 15);

        Assert.Equal(verdict, run.Finish(5).Verdict);
    }

    private static RunReport Run(int seconds, int dropped, double time, double stall, params Threshold[] thresholds)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 20, seconds) with { MaxUsers = 5 }) with { Thresholds = [.. thresholds] });
        var drone = run.Drones[0].Iterate((20 * seconds) - dropped - 5, time);
        for (var user = 0; user < 5; user++)
        {
            drone.Iterate(1, time, late: stall - (50 * user));
        }

        for (var probe = 0; probe < 50 * seconds; probe++)
        {
            drone.SchedulingDelay(1, Math.Max(0, stall - (20 * probe)));
        }

        drone[0].Dropped = dropped;
        return run.Finish(seconds);
    }
}
