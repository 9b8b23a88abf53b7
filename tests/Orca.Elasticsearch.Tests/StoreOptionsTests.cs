using System.Text.Json.Nodes;
using Orca.Elasticsearch;
using Orca.Elasticsearch.Dashboards;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

public sealed class StoreOptionsTests
{
    [Fact]
    public async Task SetUpAsync_TokenNamespaceAndSpace_ReachTheServer()
    {
        await using var server = new FakeElasticsearch { Authorization = "Bearer token" };
        await server.StartListeningAsync();
        ElasticsearchOptions options =
            new() { Url = server.Url, Kibana = server.Url, KibanaSpace = "load", BearerToken = "token", Namespace = "team.eu_1" };

        var done = Workshop.Good(await ElasticsearchStore.SetUpAsync(options, "default", TestContext.Current.CancellationToken));

        Assert.Contains("Created _data_stream/orca-intervals-team.eu_1.", done);
        Assert.Contains("Imported the dashboards", done);
        using var dashboards = new KibanaDashboards(options, TimeProvider.System);
        Assert.Equal($"{server.Url}/s/load/app/dashboards#/view/orca-run", dashboards.GetLink("orca-run"));
    }

    [Fact]
    public void SetRetention_BothOptions_ChangeTheirTemplates()
    {
        var options = new ElasticsearchOptions { Retention = TimeSpan.FromDays(7), EventRetention = TimeSpan.FromDays(30) };
        var templates = JsonNode.Parse(StoreFiles.Read(StoreFiles.Templates))!.AsObject().ToList();

        templates.ForEach(template => options.SetRetention(template.Key, template.Value!));

        var retentions = templates.Select(template => template.Value!["template"]?["lifecycle"]?["data_retention"]?.ToString());
        Assert.Equal(["7d", "30d"], retentions.OfType<string>());
    }

    [Fact]
    public void KibanaAddress_EndsWithASlash_GetsTheSpace()
    {
        var options = new ElasticsearchOptions { Kibana = "http://127.0.0.1/", KibanaSpace = "load" };

        Assert.Equal("http://127.0.0.1/s/load", options.KibanaAddress);
    }
}
