using System.Drawing;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Orca.Elasticsearch.Dashboards;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

/// <summary>The files that the servers import. An import checks no panel, so DashboardPanelTests draws them.</summary>
public sealed partial class DashboardTests
{
    public static TheoryData<string> Servers => [.. Enum.GetNames<DashboardServer>()];

    [Theory]
    [MemberData(nameof(Servers))]
    public void RunsCompared_Opened_ShowsNinetyDays(string server)
    {
        var compared = Read(server).Single(saved => $"{saved["id"]}" == "orca-compare")["attributes"]!;

        Assert.Equal("true now-90d now", $"{compared["timeRestore"]} {compared["timeFrom"]} {compared["timeTo"]}");
    }

    [Fact]
    public void IndexPattern_ForOpenSearchDashboards_ListsItsFieldsWithTheirTypes()
    {
        var events = Read("OpenSearchDashboards").Single(saved => $"{saved["id"]}" == "orca-events");

        var fields = Items(JsonNode.Parse($"{events["attributes"]!["fields"]}")).Select(field => $"{field["name"]} {field["type"]}");

        Assert.Superset(new HashSet<string> { "@timestamp date", "message string", "orca.elapsed_ms number" }, fields.ToHashSet());
    }

    // A search for a field that isn't mapped succeeds, and finds nothing.
    [Theory]
    [MemberData(nameof(Servers))]
    public void Fields_OfSearchesAndTables_AreMapped(string server)
    {
        var searched = Panels.All.OfType<Chart>().SelectMany(chart => Walk(SearchOf(chart, server)))
            .Where(node => node is JsonValue && node.Parent is JsonObject && node.GetPropertyName() is "field" or "query");
        var listed = Panels.All.OfType<Table>().SelectMany(table => table.Columns.Append(table.Query));
        var named = searched.Select(node => $"{node}").Concat(listed)
            .SelectMany(text => Field().Matches(text)).Select(field => field.Value);

        Assert.Superset(new HashSet<string> { "orca.scope", "event.action", "orca.final.values.p95_ms", "error.type" }, named.ToHashSet());
        Faults.None(named.Except(View.Intervals.ListFields().Concat(View.Results.ListFields()).Select(field => field.Name)));
    }

    [Theory]
    [MemberData(nameof(Servers))]
    public void Searches_OfAllCharts_FollowTheFiltersAndTheTimePicker(string server) => Assert.All(Panels.All.OfType<Chart>(), chart =>
    {
        var query = SearchOf(chart, server)["query"]!;

        Assert.All(["must", "must_not", "filter"], part =>
            Assert.Equal($"%dashboard_context-{part}_clause%", $"{query["bool"]![part]![0]}"));
        Assert.Contains("%timefilter%", $"{query}");
    });

    [Theory]
    [InlineData("Kibana", "percentiles", "orca.latency.histogram", "merged histograms")]
    [InlineData("OpenSearchDashboards", "max", "orca.latency.p99_ms", "Each interval's own")]
    public void Percentiles_OnEachServer_AreMergedOrSayThatTheyAreNot(string server, string operation, string field, string label)
    {
        var latency = Panels.All.OfType<Chart>().Single(chart => chart.Id == "latency");

        var lines = Walk(SearchOf(latency, server)).OfType<JsonObject>().Single(node => node.ContainsKey("line0"));

        Assert.Equal(field, $"{lines["line0"]![operation]!["field"]}");
        Assert.Contains(label, $"{latency.Describe(Enum.Parse<DashboardServer>(server))["title"]!["text"]}");
    }

    [Theory]
    [InlineData("Kibana", "{0}:{1}")]
    [InlineData("OpenSearchDashboards", "{1}")]
    public void Panels_OfEachDashboard_HaveASavedObjectAndTheirOwnPlace(string server, string referenceName)
    {
        var objects = Read(server).ToDictionary(saved => $"{saved["id"]}", saved => saved);

        Assert.All(objects.Values.SelectMany(saved => Items(saved["references"])), to =>
            Assert.Equal($"{to["type"]}", $"{objects[$"{to["id"]}"]["type"]}"));
        Assert.All(Panels.Dashboards.Select(dashboard => objects[dashboard.Id]), saved =>
        {
            var panels = Items(JsonNode.Parse($"{saved["attributes"]!["panelsJSON"]}")).ToList();
            Assert.Equal(
                Items(saved["references"]).Select(reference => $"{reference["name"]}").Distinct(),
                panels.Select(panel => string.Format(null, referenceName, panel["panelIndex"], panel["panelRefName"])));
            Assert.All(panels, panel => Assert.Single(panels, other => PlaceOf(other).IntersectsWith(PlaceOf(panel))));
            Assert.Equal(48, panels.Max(panel => PlaceOf(panel).Right));
        });
    }

    private static IEnumerable<JsonNode> Read(string server) =>
        new SavedObjects(Enum.Parse<DashboardServer>(server)).Write().Select(line => JsonNode.Parse(line)!);

    private static JsonNode SearchOf(Chart chart, string server)
    {
        var data = chart.Describe(Enum.Parse<DashboardServer>(server))["data"];
        return (data is JsonArray all ? all[0] : data)!["url"]!["body"]!;
    }

    private static Rectangle PlaceOf(JsonNode panel)
    {
        var grid = panel["gridData"]!;
        return new((int)grid["x"]!, (int)grid["y"]!, (int)grid["w"]!, (int)grid["h"]!);
    }

    private static IEnumerable<JsonNode> Items(JsonNode? array) => array?.AsArray().OfType<JsonNode>() ?? [];

    private static IEnumerable<JsonNode> Walk(JsonNode node) =>
        ((node as JsonObject)?.Select(pair => pair.Value) ?? node as JsonArray ?? []).OfType<JsonNode>().SelectMany(Walk).Prepend(node);

    [GeneratedRegex(@"\w+(\.\w+)+")]
    private static partial Regex Field();
}
