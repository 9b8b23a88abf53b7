using Orca.Results;

namespace Orca.Tests.Results;

public class SlowReportingTests
{
    [Theory]
    [InlineData(1, 0, 1)]
    [InlineData(1, 5, 1)]
    [InlineData(6, 0, 1)]
    [InlineData(6, 5, 1)]
    [InlineData(6, 5, 3)]
    public void Intervals_SnapshotsAreRareOrLate_HaveTheTrueRate(int every, int delay, int drones)
    {
        var report = Run([.. Enumerable.Repeat(every, drones)], delay);

        Assert.Equal(Enumerable.Repeat(10.0 * drones, 120 / every), report.Intervals.Select(interval => interval.Total.Rate));
        Assert.Equal((Verdict.Passed, every > 1), (report.Verdict, report.Remarks.Any(remark => remark.Code == "reporting-behind")));
    }

    [Theory]
    [InlineData(4, 5)]
    [InlineData(3, 8)]
    [InlineData(6, 10)]
    public void Intervals_DronesSkipDifferentSnapshots_AreNeverEmpty(int first, int second)
    {
        var report = Run([first, second], delay: 1);

        Assert.All(report.Intervals.Where(interval => !interval.Correction), interval => Assert.InRange(interval.Total.Rate, 10, 20));
        Assert.Equal(2_400, report.Intervals.Sum(interval => interval.Total.Ok));
        Assert.Contains(report.Remarks, remark => remark.Code == "reporting-behind");
    }

    private static RunReport Run(int[] periods, int delay)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 10 * periods.Length, 120)), periods.Length);
        for (var second = 1; second <= 120; second++)
        {
            foreach (var (drone, every) in run.Drones.Zip(periods))
            {
                drone.Iterate(10);
                if (second % every == 0)
                {
                    run.Ledger.Add(drone.Cut(second, final: second == 120));
                }
            }

            run.Close(second < 120 ? second + delay : second);
        }

        return run.Complete(120);
    }
}
