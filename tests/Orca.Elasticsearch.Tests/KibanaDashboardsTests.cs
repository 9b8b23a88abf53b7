using Microsoft.Extensions.Time.Testing;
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

    private static async Task AssertLinkOpensAsync(FakeElasticsearch server)
    {
        // The clock stands still, so the sink waits for the import on any machine.
        await using var setting = new StoreSetting(server.Url, new FakeTimeProvider());
        setting.Options.Kibana = $"{server.Url}/s/load";

        var report = Workshop.Good(await setting.CreateSink().StoreAsync(new SyntheticRun(drones: 1, steps: 1, intervals: 1).Report(), TestContext.Current.CancellationToken));

        Assert.Contains($"#/view/{server.Space.Objects["orca-run"].Id}?", Assert.Single(report.Links), StringComparison.Ordinal);
    }
}
