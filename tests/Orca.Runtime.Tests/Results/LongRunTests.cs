using Orca.Outputs.Files;
using Orca.Results;
using Orca.Results.Merging;
using Orca.TestKit;

namespace Orca.Tests.Results;

public sealed class LongRunTests : IDisposable
{
    private readonly TempFolder _root = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Folder => Assert.Single(Directory.GetDirectories(_root.Path));

    public void Dispose() => _root.Dispose();

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_StoppedAfterAnHour_KeepsEveryInterval()
    {
        var run = await RunAsync(planned: 28_800, seconds: 3_600, sink: null);

        Assert.Equal(Enumerable.Range(0, 3_600), run.Complete(3_600).Intervals.Select(interval => interval.Number));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public async Task Run_OverAnHour_MergesOldIntervalsExactlyAndKeepsTheCsvFine()
    {
        var sink = new FilesSink(_root.Path);
        var report = (await RunAsync(planned: 4_000, seconds: 4_000, sink)).Complete(4_000);
        await sink.EndAsync(report, Token);
        var json = await File.ReadAllBytesAsync(Path.Combine(Folder, "report.json"), Token);
        Assert.True((await ReportFolder.RebuildAsync(Folder, Token)).TryGet(out _, out _));

        var first = report.Intervals[0];
        Assert.InRange(report.Intervals.Length, IntervalHistory.MaxIntervals - 3, IntervalHistory.MaxIntervals);
        Assert.Equal((Verdict.Passed, 0, 8_000), (report.Verdict, report.Completeness.IntervalsMissing, report.Intervals.Sum(interval => interval.Total.Ok)));
        Assert.Equal(report.Intervals.Skip(1).Select(interval => interval.From), report.Intervals.SkipLast(1).Select(interval => interval.To));
        Assert.Equal((3, 6, 6, 2, 0), (first.Merged, first.Total.ArrivalsAsked, first.Drones[0].Started, first.Total.Rate, report.Intervals[^1].Merged));

        // The seconds had medians of 10, 10, and 1,000 ms.
        Assert.Equal(10, first.Scenarios[0].Steps[0].Service!.P50, 0.7);
        Assert.Equal(1_000, first.Scenarios[0].Steps[0].Service!.P90, 70.0);
        Assert.Equal(1 + (3 * 4_000), File.ReadLines(Path.Combine(Folder, "intervals.csv")).Count());
        Assert.Equal(json, await File.ReadAllBytesAsync(Path.Combine(Folder, "report.json"), Token));
        Assert.Empty(Directory.GetFiles(Folder, "unfinished*"));
    }

    [Fact]
    public async Task Run_NeverEnds_LeavesAnUnfinishedReport()
    {
        await RunAsync(planned: 600, seconds: 34, new(_root.Path));
        await File.AppendAllTextAsync(Path.Combine(Folder, "unfinished.ndjson"), """{"number":30,"fro""", Token);

        Assert.True((await ReportFolder.RebuildAsync(Folder, Token)).TryGet(out var report, out _));

        Assert.Equal((Verdict.Aborted, 60, 30), (report.Verdict, report.Totals.Finished, report.Intervals.Length));
        Assert.Equal("The run is unfinished: these metrics end at 30s of 10m 00s.", Assert.Single(report.Reasons).Text);
        Assert.Equal(1 + (3 * 34), File.ReadLines(Path.Combine(Folder, "intervals.csv")).Count());
        Assert.True(File.Exists(Path.Combine(Folder, "report.html")));
        Assert.False(File.Exists(Path.Combine(Folder, "report.json")));
    }

    [Fact]
    public async Task Logs_StepsWithTheSameTag_GetDifferentOnes()
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 1, 1)));
        run.Drones[0].Iterate(1).Step("add item", 1).Step("add_item", 1);

        await new FilesSink(_root.Path).EndAsync(run.Finish(1), Token);

        Assert.Equal(["Tag=add_item", "Tag=add_item-2"], File.ReadLines(Path.Combine(Folder, "shop.steps.hlog")).Skip(3).Select(line => line.Split(',')[0]));
    }

    private static async Task<FakeRun> RunAsync(int planned, int seconds, FilesSink? sink)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 2, planned)) with { Precision = 1 });
        await (sink?.BeginAsync(run.Started, Token) ?? default);
        for (var second = 1; second <= seconds; second++)
        {
            run.Drones[0].Iterate(2).Step("pay", 2, milliseconds: second % 3 == 0 ? 1_000 : 10);
            run.Ledger.Add(run.Drones[0].Cut(second, final: second == seconds));
            foreach (var interval in run.Close(second))
            {
                await (sink?.IntervalAsync(interval, Token) ?? default);
            }
        }

        return run;
    }
}
