using Orca.Measurement;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Facts;
using Orca.Results.Merging;
using Orca.TestKit;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results.Backlogs;

public sealed class BacklogGrowthTests
{
    private static readonly List<LoggedRun> Runs =
        LoggedRun.ReadAll(Repository.PathOf("tests", "Orca.Runtime.Tests", "Results", "Backlogs", "Runs"));

    [Fact]
    [Trait("Duration", "Slow")]
    public void Judge_RealRunsThatWereHealthy_FindsNoBacklog()
    {
        var healthy = Runs.FindAll(run => run.IsHealthy);

        Assert.InRange(healthy.Count, 150, Runs.Count);
        Assert.Empty(healthy.Where(run => run.Rates.FellBehind == FellBehind.Yes).Select(run => run.Seed));
    }

    [Fact]
    public void Judge_RealRunsThatFellBehindByAFifth_WarnsOfEachThatWouldPass()
    {
        var behind = Runs.FindAll(run => run.Shortfall >= 0.2);

        Assert.InRange(behind.Count, 90, Runs.Count);
        Assert.Empty(behind.Where(run => Warn(run) == "none" && !run.Fails).Select(run => run.Seed));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public Task Judge_RealRuns_ScoresAsAccepted() => Verify(string.Join('\n',
        from run in Runs
        let truth = run.IsHealthy ? "healthy" : run.Shortfall >= 0.2 ? "behind by a fifth" : "in between"
        group run by $"{(run.IsForTuning ? "tuning" : "scoring")}, {truth}, {run.Seconds} s, {Warn(run)}" into runs
        orderby runs.Key
        select $"{runs.Key}: {runs.Count()}"));

    [Theory]
    [Trait("Duration", "Slow")]
    [InlineData(2, 3, 1, 1)]
    [InlineData(5, 2, 1, 1)]
    [InlineData(5, 0.5, 1.5, 1)]
    [InlineData(20, 1, 1, 1)]
    [InlineData(12, 2, 1, 3)]
    public void Run_HealthyTargetWithALongTail_KeepsItsRate(int rate, double latency, double tail, int drones)
    {
        Script shop = new("shop", [new RateStage(rate, rate, TimeSpan.FromSeconds(10))], [new Get("/home", Handling.Ensure)]);

        // The seeds are fixed, because a few in a thousand do get a backlog by chance.
        Assert.DoesNotContain(Enumerable.Range(1, 40), seed =>
        {
            var target = new TargetKind { Latency = latency, Tail = tail };
            var report = new OracleRun(new([shop], target) { Seed = seed, Drones = drones, Grace = 300, Timeout = 300 }).Run();
            return report.Totals.Rate != rate || report.Remarks.Any(remark => remark.Code == "backlog");
        });
    }

    [Fact]
    public void Judge_FullLinkOfOneDroneInThree_IsFoundAmongTheTimesOfTheOthers()
    {
        // The seconds that the arrivals of the far drone took in the case full_link, where TCP shares the link unevenly.
        double[] far =
        [
            2, 2, 2, 1, 4, 5, 5, 8, 20, 3, 3, 14, 24, 3, 37, 11, 34, 4, 13, 20, 8, 8, 15, 15, 3, 6, 4, 21, 5, 33,
            4, 22, 20, 30, 19, 24, 19, 3, 19, 17, 8, 18, 18, 18, 46, 19, 30, 11, 22, 42, 11, 16, 6, 9, 34, 8, 35, 38, 34, 45,
            73, 75, 33, 9, 14, 13, 12, 75, 28, 11, 28, 12, 10, 37, 23, 54, 25, 7, 34, 24, 39, 18, 19, 7, 22, 24, 20, 23, 39, 38,
            19, 23, 26, 33, 28, 28, 25, 27, 21, 27, 16, 19, 14, 72, 15, 19, 21, 29, 40, 18, 30, 31, 21, 18, 15, 14, 20, 12, 16, 13,
        ];
        var near = Array.ConvertAll(far, _ => 0.1);
        var scenario = new Scenario { Name = "admin", Test = "", MaxUsers = 200, Load = [Load.Rate(12).For(seconds: 30)] };
        var planned = PlannedLoad.CreateAll(new() { Name = "load", Seed = 1, Scenarios = [scenario] })[0];
        double[][] all = [near, near, far];
        var drones = all.Select(times => new ScenarioSnapshot { Name = "admin", Measured = Measure(times), WarmUp = new(3) }).ToList();

        var rates = new WorkRates(Measure(all), new(3), planned, new(TimeSpan.Zero, scenario.End)) { Drones = drones };

        Assert.Equal(FellBehind.Yes, rates.FellBehind);

        // Each drone has four arrivals in a second. Its users log in, which the full link holds up too.
        static ScenarioMeasurement Measure(params double[][] drones)
        {
            var work = new ScenarioMeasurement(3) { Edges = new(3), Started = drones.Sum(times => times.Length) };
            var logins = new StepMeasurement(3) { Service = new(3) };
            work.Steps[StepMeasurement.StartUser] = logins;
            foreach (var (arrival, seconds) in drones.SelectMany(times => times.Index()))
            {
                var (time, overdue) = ((long)(seconds * 1e9), (long)(((arrival / 4.0) + seconds - 30) * 1e9));
                work.ResponseOk.Record(time);
                (arrival < 30 ? work.FirstArrivals : null)?.Record(time);
                (overdue > 0 ? work.Edges.Overdue : null)?.Record(overdue);
                (seconds >= 1 ? logins.Service : null)?.Record(Math.Max(1_200_000_000, time / 3));
            }

            return work;
        }
    }

    [Fact]
    public void Run_OutliersOfTheWarmUpOutlastTheLoad_AreNoBacklog()
    {
        Script shop = new("shop", [new RateStage(10, 10, TimeSpan.FromSeconds(15))], [new Get("/home", Handling.Ensure)]);

        var report = new OracleRun(new([shop], new() { OutlierEvery = 5, Outlier = 25 }) { WarmUp = 10 }).Run();

        Assert.Equal(10, report.Totals.Rate);
        Assert.DoesNotContain(report.Remarks, remark => remark.Code == "backlog");
    }

    // The conditions of the two findings.
    private static string Warn(LoggedRun run)
    {
        var (count, inTime) = (run.Rates.Count(Counted.Iterations, ""), run.Rates.Count(Counted.Iterations, "", hasBacklogGrown: true));
        var isAnyLeft = run.Measured.Edges!.Overdue.Count + run.Measured.Edges.OverdueCut > 0;
        return run.Rates.FellBehind switch
        {
            FellBehind.Yes when isAnyLeft && Throughput.FallsShort(count, run.Measured.Started + run.Measured.Dropped) => "backlog",
            FellBehind.Possibly when Throughput.FallsShort(inTime, count) => "backlog-possible",
            _ => "none",
        };
    }
}
