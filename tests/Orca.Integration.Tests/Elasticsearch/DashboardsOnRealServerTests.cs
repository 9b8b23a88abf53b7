using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orca.Elasticsearch;
using Orca.Hosting;
using Orca.TestKit;
using Orca.Tests.Runs;

namespace Orca.Tests.Elasticsearch;

/// <summary>The figures that the dashboards' panels get from a real server.</summary>
[Collection(MachineAlone.Name)]
[Trait("Duration", "Long")]
public sealed class DashboardsOnRealServerTests
{
    private readonly string _swarm = $"test-{Guid.NewGuid():n}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public async Task Rates_AnyIntervalAndBucketWidth_AreThoseOfTheRun(int seconds)
    {
        await using var setting = new StoreSetting(await SetUpAsync(), new PatientClock());
        var run = new SyntheticRun(drones: 2, steps: 3, intervals: 10, samples: 100 * seconds, seconds: seconds);
        var sink = setting.CreateSink();
        await sink.BeginAsync(run.Started with { Swarm = _swarm }, Token);
        var correction = run.IntervalAt(10) with { From = TimeSpan.Zero, To = TimeSpan.FromSeconds(7), Correction = true };
        await StoreSetting.EndAsync(sink, run.Report() with { Intervals = [.. Enumerable.Range(0, 10).Select(run.IntervalAt), correction] });

        foreach (var width in (string[])["400ms", "1s", "3s", "30s"])
        {
            Assert.Equal([("checkout", 100)], await ReadAsync("orca-run", "Iterations per second, and events", "iterations/s"));
            Assert.Equal([("", 100)], await ReadAsync("orca-run", "Planned and started arrivals per second", "planned"));
            Assert.Equal([("", 300)], await ReadAsync("orca-run", "HTTP requests per second", "requests/s"));
            Assert.Equal([("d-000", 100), ("d-001", 100)], await ReadAsync("orca-drones", "Iterations per second", "iterations/s"));

            async Task<IEnumerable<(string, double)>> ReadAsync(string dashboard, string title, string label) => (await new LensPanel(dashboard, title).ReadAsync(_swarm, label, width)).Distinct();
        }
    }

    [Fact]
    public async Task Requests_OutsideAnyStep_ShowByEndpointAndKindOfFailure()
    {
        using var folder = new TempFolder();
        var store = await SetUpAsync();
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using var target = builder.Build();
        target.MapGet("/products", () => "ok");
        target.MapGet("/pay", () => TypedResults.StatusCode(500));
        await target.StartAsync(Token);

        var result = await LoadTest.Create().Target(target.Urls.Single())
            .Scenario("shop", Load.Iterations(20, users: 2).For(seconds: 60), async (user, ct) =>
            {
                foreach (var path in (string[])["/products", "/products", "/pay"])
                {
                    (await user.Http.GetAsync(path, ct)).Dispose();
                }
            })
            .Results(results => results.AddElasticsearch(elastic => (elastic.Url, elastic.Folder) = (store, folder.Path)).Services.Configure<OrcaOptions>(options => options.Swarm = _swarm))
            .RunAsync(Token);

        Assert.Empty(result.Problems);
        Assert.Equal([("shop GET /pay", 20), ("shop GET /products", 40)], await ReadAsync("Endpoints of the whole run", "requests"));
        Assert.Equal([("shop GET /pay", 20), ("shop GET /products", 0)], await ReadAsync("Endpoints of the whole run", "failed"));
        Assert.Equal(
            result.Report!.Scenarios[0].Measured.Endpoints.Select(endpoint => endpoint.Http.Total!.P99).Order(),
            (await ReadAsync("Endpoints", "p99", "orca-compare")).Select(row => row.Value).Order());
        Assert.Equal(
            result.Report.Scenarios[0].Measured.Endpoints.Select(endpoint => (endpoint.Name, endpoint.Http.Total!.P95)),
            await ReadAsync("Final p95 of each endpoint", "p95", "orca-compare"));
        Assert.Equal([("500", 20)], await ReadAsync("Failed requests by kind", "requests"));
        Assert.Equal(20, Assert.Single(await ReadAsync("Failed requests", "requests")).Value);
        Assert.Equal(60, Assert.Single(await ReadAsync("HTTP requests by step", "requests")).Value);
        Assert.Equal(60, Assert.Single(await ReadAsync("Steps", "HTTP requests")).Value);
        Assert.Equal(20, Assert.Single(await ReadAsync("Steps", "failed requests", "orca-compare")).Value);

        async Task<IEnumerable<(string Terms, double Value)>> ReadAsync(string title, string label, string dashboard = "orca-run") =>
            (await new LensPanel(dashboard, title).ReadAsync(_swarm, label)).GroupBy(row => row.Terms, (terms, rows) => (terms, rows.Sum(row => row.Value))).Order();
    }

    [Fact]
    public async Task Panels_RunWithAllKindsOfResults_EachGetsRows()
    {
        using var folder = new TempFolder();
        var store = await SetUpAsync();
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using var target = builder.Build();
        await target.StartAsync(Token);

        var result = await LoadTest.Create().Target(target.Urls.Single())
            .Scenario("shop", Load.Iterations(20, users: 2).For(seconds: 60), async (user, ct) =>
            {
                user.Check("is even", user.Iteration % 2 == 0);
                user.Count("visits");
                await user.StepAsync("missing", async token => await user.Http.GetStringAsync("/missing", token));
            })
            .Threshold("shop p95 < 1m")
            .Results(results => results.AddElasticsearch(elastic => (elastic.Url, elastic.Folder) = (store, folder.Path))
                .Services.Configure<OrcaOptions>(options => options.Swarm = _swarm))
            .RunAsync(Token);

        Assert.Empty(result.Problems);
        await Assert.AllAsync(LensPanel.All, async panel => Assert.NotEmpty(await panel.ReadRowsAsync(_swarm)));
        var annotated = new LensPanel("orca-run", "Iterations per second, and events");
        Assert.Equal(result.Report!.Events.Length, await annotated.CountAnnotationsAsync(_swarm));
        var events = (await new LensPanel("orca-run", "Events").ReadRowsAsync(_swarm)).ConvertAll(row => (int)row.Bucket["doc_count"]!);
        Assert.Equal(result.Report.Events.Length, events.Sum());
        Assert.DoesNotContain(0, events);
        var distribution = await VegaPanel.SearchAsync(_swarm, "orca-run", "Response time distribution");
        Assert.NotEmpty(distribution["aggregations"]!["time"]!["buckets"]![0]!["rows"]!["buckets"]!.AsArray());
    }

    // These runs end at once, and then wait only 5 s for a response. A new server can take longer to create its first index.
    private async Task<string> SetUpAsync()
    {
        var url = await StoreServer.GetUrlAsync();
        Workshop.Good(await ElasticsearchStore.SetUpAsync(new() { Url = url }, _swarm, Token));
        return url;
    }
}
