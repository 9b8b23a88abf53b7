using System.Text;
using Orca.Measurement;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.Results.Series;

namespace Orca.Tests.Results;

public class NamedSeriesTests
{
    [Theory]
    [InlineData(1, 20)]
    [InlineData(2, 4_000)]
    [Trait("Duration", "Slow")]
    public void Counts_OfAllIntervals_AddUpToTheTotalsWithTheWarmUp(int seed, int seconds)
    {
        var plan = FakeRun.Plan(FakeRun.Open("shop", 1, seconds)) with { Precision = 1, WarmUp = TimeSpan.FromSeconds(2.5) };
        var (random, run) = (new Random(seed), new FakeRun(plan, drones: 2));
        for (var second = 1; second <= seconds; second++)
        {
            foreach (var drone in run.Drones)
            {
                var set = second <= 2 || (second == 3 && drone == run.Drones[0]) ? drone.WarmUpOf(0) : drone[0];
                Check(set, "found", random.Next(3), random.Next(2));
                Count(set, "left", random.Next(-3, 4));

                // A late snapshot makes wide intervals and a correction.
                if (random.Next(10) > 0)
                {
                    run.Ledger.Add(drone.Cut(second));
                }
            }

            run.Close(second);
        }

        var report = run.Finish(seconds);

        WorkStatistics[] parts = [report.Scenarios[0].WarmUp!, report.Scenarios[0].Measured];
        Assert.Equal(parts.Sum(part => part.Checks[0].Passed), Sum("found", "passed"));
        Assert.Equal(parts.Sum(part => part.Checks[0].Failed), Sum("found", "failed"));
        Assert.Equal(parts.Sum(part => part.Metrics[0].Count), Sum("left", null));
        Assert.Equal(seconds > 3_600, report.Intervals[0].Merged > 0);

        double Sum(string name, string? figure) => report.Intervals.SelectMany(interval => interval.Series)
            .Where(value => (value.Name, value.Figure) == (name, figure)).Sum(value => value.Value);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void LongRun_MergesEachKindByItsRuleAndPercentilesFromHistograms()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 1, 4_000)) with { Precision = 1 });
        var size = run.Drones[0][0].Metrics["size"] = MetricMeasurement.Create(MetricKind.Distribution, 1);
        for (var second = 1; second <= 4_000; second++)
        {
            size.Recorded++;
            size.Values!.Record(second % 3 == 0 ? 20 : 2);
            var values = Enum.GetValues<SeriesKind>().Select(kind => new SeriesValue(RunSeries.Target, $"{kind}", "", kind, second * 10));
            run.Ledger.Add(new SeriesSample(TimeSpan.FromSeconds(second - 1), TimeSpan.FromSeconds(second), [.. values]));
            run.Report(second);
        }

        var first = run.Finish(4_000).Intervals[0];

        Assert.Equal(3, first.Merged);
        Assert.Equal(
            ["size p50 2", "size p95 20", "size p99 20", "Level  20", "Count  60", "Peak  30"],
            first.Series.Where(value => value.Group != RunSeries.Drones).Select(value => $"{value.Name} {value.Figure} {value.Value}"));
    }

    [Fact]
    public void Group_OverItsLimit_KeepsItsFirstSeriesWholeAndSaysSo()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 1, 3)));
        for (var second = 1; second <= 3; second++)
        {
            Check(run.Drones[0][0], "zero", 1, 0);
            foreach (var i in Enumerable.Range(0, second > 1 ? 150 : 0))
            {
                Check(run.Drones[0][0], $"check {i}", 1, 0);
            }

            Count(run.Drones[0][0], "orders", 1);
            run.Report(second);
        }

        var report = run.Complete(3);

        Assert.Equal([1, 100, 100], report.Intervals.Select(interval => interval.Series.Count(value => value.Group == RunSeries.Checks)));
        Assert.All(report.Intervals, interval => Assert.Equal(2, interval.Series.Count(value => value.Name is "zero" or "orders")));
        Assert.Contains("Charts and series.csv have only the first 100 series of checks.", report.Notes);
    }

    [Theory]
    [InlineData(10, 10)]
    [InlineData(11, 1)]
    public void Drones_HaveALineEachOrTheHighest(int drones, int lines)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 1, 1)), drones);
        run.Drones[4].Iterate(7);

        var started = run.Report(1)[0].GetAllSeries().Where(value => value.Name == "iterations started").ToList();

        Assert.Equal((lines, 7), (started.Count, started.Max(value => value.Value)));
    }

    [Fact]
    public async Task Csv_NamesStayTextAndValuesStayExact()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 1, 1)));
        Check(run.Drones[0][0], "=has \"a, b\"", 2, 1);
        run.Drones[0][0].Metrics["tiny"] = new(3) { Kind = MetricKind.Gauge, Recorded = 1, Count = 1, Last = -1.5e-9 };
        using var csv = new MemoryStream();

        await IntervalCsv.Series.WriteAsync(run.Finish(1), csv, TestContext.Current.CancellationToken);

        var rows = Encoding.UTF8.GetString(csv.ToArray()).Split("\r\n");
        Assert.Equal("interval,from_s,to_s,mark,group,name,owner,figure,unit,kind,value", rows[0]);
        Assert.Contains("0,0,1,,checks,\"'=has \"\"a, b\"\"\",shop,failed,,count,1", rows);
        Assert.Contains("0,0,1,,metrics,tiny,shop,,,level,-1.5E-09", rows);
        Assert.Contains("0,0,1,,drones,processors used,d1,,share,level,0.25", rows);
        Assert.Contains("0,0,1,,drones,processors used by all programs,d1,,share,level,0.5", rows);
    }

    [Fact]
    public void Metric_ValuesThatItCannotTake_AreNamedInNotes()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 1, 1)));
        var size = run.Drones[0][0].Metrics["size"] = new(3) { Kind = MetricKind.Decimals, Recorded = 2, Rejected = 3 };
        size.Values!.Record(-1);
        size.Values.Record(long.MaxValue);

        var notes = run.Finish(1).Notes;

        Assert.Contains(notes, note => note.StartsWith("The metric 'size' ignored 3 values", StringComparison.Ordinal));
        Assert.Contains(notes, note => note.StartsWith("The metric 'size' got 1 value below 0,", StringComparison.Ordinal));
        Assert.Contains(notes, note => note.StartsWith("The metric 'size' got 1 value above 3,600,000,", StringComparison.Ordinal));
    }

    private static void Check(ScenarioMeasurement set, string name, int passed, int failed)
    {
        var check = set.Checks.GetValueOrDefault(name) ?? new(0, 0);
        set.Checks[name] = new(check.Passed + passed, check.Failed + failed);
    }

    private static void Count(ScenarioMeasurement set, string name, int amount)
    {
        set.Metrics.TryAdd(name, MetricMeasurement.Create(MetricKind.Counter, set.Precision));
        set.Metrics[name].Recorded++;
        set.Metrics[name].Count += amount;
    }
}
