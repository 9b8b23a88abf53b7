using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Elasticsearch;
using Orca.Elasticsearch.Dashboards;
using Orca.Hosting;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Runs;

namespace Orca.Tests.Elasticsearch;

/// <summary>What the dashboards' panels show of the runs in a real store.</summary>
public abstract class DashboardPanelTests(PanelViewer viewer)
{
    private readonly string _swarm = $"test-{Guid.NewGuid():n}";

    private static IEnumerable<string> Charts => Panels.All.OfType<Chart>().Select(chart => chart.Id);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    // A synthetic run has its swarm's name as its ID.
    private Selection Stored => new($"orca.run.id:\"{_swarm}\"", DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));

    [Fact]
    public async Task Panels_RunWithAllKindsOfResults_ShowTheNumbersOfItsReport()
    {
        await StoreAsync(new(drones: 1, steps: 1, intervals: 10, runId: _swarm));
        var report = await RunAsync(test => test
            .Scenario("shop", Load.Iterations(20, users: 1).For(seconds: 60), async (user, ct) =>
            {
                user.Check("is even", user.Iteration % 2 == 0);
                await user.Http.GetStringAsync("/products", ct);
                await user.StepAsync("pay", token => user.Http.GetStringAsync(user.Iteration % 4 == 0 ? "/broken" : "/products", token));
            })
            .Threshold("shop errors < 1%"));
        var run = new Selection($"orca.run.id:\"{report.RunId}\"", report.StartTime!.Value.AddMinutes(-1), report.EndTime.AddMinutes(1));

        var shown = await viewer.DrawAsync(run, Charts);

        Faults.None(shown.Where(chart => chart.Value.Points.Length == 0).Select(chart => $"{chart.Key} is empty"));
        Faults.None(shown.SelectMany(chart => chart.Value.Warnings.Select(warning => $"{chart.Key}: {warning}")));
        var (times, work) = (report.Totals.Response!, report.Scenarios[0].Measured);
        Assert.Equal([20, 5, 0, 40, 5, times.P50, times.P95, times.P99], shown["verdict"].Points.Select(point => point.Value));
        Assert.Contains(shown["verdict"].Texts, text => text.StartsWith("FAILED", StringComparison.Ordinal));
        Assert.Equal([new(Assert.Single(work.Errors).Kind, 5)], shown["errors"].Points);
        Assert.Equal([new("200", 35), new("500", 5)], shown["statuses"].Points);
        Assert.Contains("10 of 20", shown["checks"].Texts);
        Assert.Equal([new("shop", 25)], shown["failure-history"].Points);
        Assert.Equal([new("shop", times.P95)], shown["scenario-history"].Points);
        Assert.Equal(
            work.Endpoints.Select(endpoint => new Point($"shop/{endpoint.Name}", endpoint.Http.Total!.P95)).ToHashSet(),
            [.. shown["endpoint-history"].Points]);

        Assert.Equal("failed", Assert.Single(await viewer.ListAsync("runs", run))["orca.run.status"]);
        Assert.Equal("failed", Assert.Single(await viewer.ListAsync("thresholds", run))["orca.final.result"]);
        Assert.Equal(report.Events.Length, (await viewer.ListAsync("events", run)).Count);
        Assert.Equal(
            ["GET /broken", "GET /products", "pay"],
            (await viewer.ListAsync("figures", run)).Select(row => row["orca.final.name"]).Order());
    }

    [Fact]
    public async Task Charts_NothingSelected_SaySo()
    {
        await SetUpAsync();

        var shown = await viewer.DrawAsync(Stored, Charts);

        Assert.Empty(shown.Values.SelectMany(chart => chart.Points));
        Assert.All(shown.Values, chart => Assert.Contains(chart.Texts, text => text.EndsWith("this time range", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(1, "400ms")]
    [InlineData(1, "3s")]
    [InlineData(5, "1s")]
    [InlineData(5, "30s")]
    public async Task Rates_AnyIntervalAndBucketWidth_AreThoseOfTheRun(int seconds, string width)
    {
        await StoreAsync(new(drones: 2, steps: 3, intervals: 10, samples: 100 * seconds, runId: _swarm, seconds: seconds));

        var shown = await viewer.DrawAsync(Stored with { Bucket = width }, "load", "failures", "drone-load");

        Assert.Equal([new("planned", 100), new("started", 100)], ValuesOf("load"));
        Assert.Equal([new("iterations", 5), new("requests", 0)], ValuesOf("failures"));
        Assert.Equal([new("d-000", 100), new("d-001", 100)], ValuesOf("drone-load"));

        IEnumerable<Point> ValuesOf(string chart) => shown[chart].Points.Distinct().OrderBy(point => point.Label);
    }

    [Fact]
    public async Task Charts_TimeRangeWithinARun_KeepItsVerdictAndShowThoseIntervals()
    {
        var run = new SyntheticRun(drones: 1, steps: 1, intervals: 10, runId: _swarm);
        await StoreAsync(run);
        var middle = Stored with { From = run.Started.StartTime.AddSeconds(4), To = run.Started.StartTime.AddSeconds(5.5) };

        var shown = await viewer.DrawAsync(middle, "verdict", "latency");

        Assert.StartsWith("PASSED  checkout", shown["verdict"].Texts[0]);
        Assert.Equal(
            [run.IntervalAt(4).Scenarios[0].Response!.P95, run.IntervalAt(5).Scenarios[0].Response!.P95],
            shown["latency"].Points.Where(point => point.Label == "p95").Select(point => point.Value).Distinct(),
            (expected, drawn) => Math.Abs(expected - drawn) < 0.01 * expected);
        var later = middle with { From = middle.From.AddHours(1), To = middle.To.AddHours(1) };
        Assert.Contains("No run in this time range", (await viewer.DrawAsync(later, "verdict"))["verdict"].Texts);
    }

    [Fact]
    public async Task Charts_TwoRunsWithTwoScenariosSelected_KeepTheLatestRunsStepsApart()
    {
        await StoreAsync(new(drones: 1, steps: 1, intervals: 10, runId: _swarm));
        var report = await RunAsync(test => test
            .Scenario("quick", Load.Rate(10).For(seconds: 2), OpenAsync)
            .Scenario("slow", Load.Rate(10).For(seconds: 2), OpenAsync)
            .Plan(plan => plan.WarmUp(TimeSpan.FromSeconds(1))));
        var both = Stored with { Query = $"orca.run.id:(\"{_swarm}\" OR \"{report.RunId}\")" };

        var shown = await viewer.DrawAsync(both, "steps", "errors");
        var warmUp = await viewer.DrawAsync(both with { Query = $"{both.Query} AND orca.phase:\"warm-up\"" }, "load");

        Assert.Equal(["quick: open", "slow: open"], shown["steps"].Points.Select(point => point.Label).Distinct().Order());
        Assert.Empty(shown["errors"].Points);
        Assert.Contains(warmUp["load"].Points, point => point.Label == "quick: planned");

        static async ValueTask OpenAsync(VirtualUser user, CancellationToken ct) =>
            await user.StepAsync("open", token => user.Http.GetStringAsync("/products", token));
    }

    // The correction has late measurements, which no rate may count.
    private async Task StoreAsync(SyntheticRun run)
    {
        await using var setting = new StoreSetting(await SetUpAsync(), new PatientClock());
        var sink = setting.CreateSink();
        await sink.BeginAsync(run.Started with { Swarm = _swarm }, Token);
        var correction = run.IntervalAt(10) with { From = TimeSpan.Zero, To = TimeSpan.FromSeconds(7), Correction = true };
        var intervals = Enumerable.Range(0, 10).Select(run.IntervalAt).Append(correction);
        await StoreSetting.EndAsync(sink, run.Report() with { Intervals = [.. intervals] });
        await viewer.RefreshAsync();
    }

    private async Task<RunReport> RunAsync(Func<LoadTest, LoadTest> describe)
    {
        using var folder = new TempFolder();
        var store = await SetUpAsync();
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using var target = builder.Build();
        target.MapGet("/products", () => "ok");
        target.MapGet("/broken", () => TypedResults.StatusCode(500));
        await target.StartAsync(Token);

        var result = await describe(LoadTest.Create().Target(target.Urls.Single()))
            .Results(results => results.AddElasticsearch(elastic => (elastic.Url, elastic.Folder) = (store, folder.Path))
                .Services.Configure<OrcaOptions>(options => options.Swarm = _swarm))
            .RunAsync(Token);

        Assert.Empty(result.Problems);
        await viewer.RefreshAsync();
        return result.Report!;
    }

    // These runs end at once, and then wait only 5 s for a response. A new server can take longer to create its first index.
    private async Task<string> SetUpAsync()
    {
        var url = await viewer.GetUrlAsync();
        Workshop.Good(await ElasticsearchStore.SetUpAsync(new() { Url = url }, _swarm, Token));
        return url;
    }
}

[Collection(MachineAlone.Name)]
public sealed class KibanaPanelTests(KibanaViewer viewer) : DashboardPanelTests(viewer), IClassFixture<KibanaViewer>;

[Collection(MachineAlone.Name)]
public sealed class OpenSearchPanelTests(OpenSearchViewer viewer) : DashboardPanelTests(viewer), IClassFixture<OpenSearchViewer>;
