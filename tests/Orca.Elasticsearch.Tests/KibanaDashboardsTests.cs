using Microsoft.Extensions.Time.Testing;
using Orca.Elasticsearch;
using Orca.Elasticsearch.Dashboards;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

[Trait("Duration", "Slow")]
public sealed class KibanaDashboardsTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task StoreAsync_DashboardIsNewExistsOrWasDeleted_LinksToItAndKeepsChanges(bool isSecondSpace)
    {
        await using var server = await FakeElasticsearch.StartAsync();
        server.Space.IsSecond = isSecondSpace;
        var objects = server.Space.Objects;

        await AssertLinkOpensAsync(server);
        objects["orca-drones"] = objects["orca-drones"] with { Json = "changed" };
        await AssertLinkOpensAsync(server);
        objects.Remove("orca-run");
        await AssertLinkOpensAsync(server);

        Assert.Equal("changed", objects["orca-drones"].Json);
    }

    [Theory]
    [InlineData("""{"version":{"number":"9.1.0-SNAPSHOT"},"status":{}}""", "kbn-xsrf", "Kibana", "typeMigrationVersion")]
    [InlineData("""{"status":{"overall":{"level":"available"}}}""", "kbn-xsrf", "Kibana", "typeMigrationVersion")]
    [InlineData("""{"version":"1.2.3","status":{}}""", "kbn-xsrf", "Kibana", "typeMigrationVersion")]
    [InlineData("""{"version":{"number":"3.8.0"},"status":{}}""", "osd-xsrf", "OpenSearch Dashboards", "\"migrationVersion")]
    public async Task SetUpAsync_EitherServer_ReplacesOnlyOrcasObjectsInItsFormat(string status, string header, string name, string format)
    {
        await using var server = await FakeElasticsearch.StartAsync();
        server.Space.Status = status;
        server.Space.XsrfHeader = header;
        var objects = server.Space.Objects;
        objects["orca-run"] = ("orca-run", "Lens");
        objects["mine"] = ("mine", "mine");

        var done = Workshop.Good(await SetUpAsync(server));

        Assert.Contains($"Imported the dashboards into {name} at", done);
        Assert.Contains(format, objects["orca-run"].Json);
        Assert.Equal("mine", objects["mine"].Json);
    }

    [Theory]
    [InlineData("<html>")]
    [InlineData("[]")]
    [InlineData("""{"status":"ok"}""")]
    public async Task SetUpAsync_AnotherServer_ImportsNothing(string status)
    {
        await using var server = await FakeElasticsearch.StartAsync();
        server.Space.Status = status;

        var problem = Assert.Single((await SetUpAsync(server)).Problems);

        Assert.EndsWith("it is neither Kibana nor OpenSearch Dashboards.", problem.What);
        Assert.Null(server.Imported);
    }

    [Theory]
    [InlineData(20, "11:59:35")]
    [InlineData(3_600, "11:59:55")]
    public void GetLink_EventBeforeTheLoad_IncludesItUnlessItIsLongAgo(int seconds, string from)
    {
        var run = new SyntheticRun(drones: 1, steps: 1, intervals: 1);
        using var dashboards = new KibanaDashboards(new() { Kibana = "http://127.0.0.1:5601" }, TimeProvider.System);

        Assert.Contains($"from:'2026-03-01T{from}Z'", dashboards.GetLink(run.Report() with { Events = [run.EventAt(-seconds)] }));
    }

    private static Task<Outcome<string>> SetUpAsync(FakeElasticsearch server) => ElasticsearchStore.SetUpAsync(
        new() { Url = server.Url, Kibana = $"{server.Url}/s/load" }, "default", TestContext.Current.CancellationToken);

    private static async Task AssertLinkOpensAsync(FakeElasticsearch server)
    {
        // The clock stands still, so the sink waits for the import on any machine.
        await using var setting = new StoreSetting(server.Url, new FakeTimeProvider());
        setting.Options.Kibana = $"{server.Url}/s/load";

        var report = Workshop.Good(await setting.CreateSink().StoreAsync(new SyntheticRun(drones: 1, steps: 1, intervals: 1).Report(), TestContext.Current.CancellationToken));

        Assert.Contains($"#/view/{server.Space.Objects["orca-run"].Id}?", Assert.Single(report.Links), StringComparison.Ordinal);
    }
}
