using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Orca.Elasticsearch;

namespace Orca.Tests.Elasticsearch;

/// <summary>The file that Kibana imports. It has the format of Kibana's own exports.</summary>
public sealed partial class DashboardTests
{
    private static readonly JsonObject Fields =
        JsonNode.Parse(StoreFiles.Read(StoreFiles.Templates))!["_component_template/orca"]!["template"]!["mappings"]!["properties"]!.AsObject();

    private static readonly List<JsonNode> Objects = [.. StoreFiles.Read(StoreFiles.Dashboards).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!)];

    public static TheoryData<string> Dashboards => [.. Objects.Where(one => one["type"]!.ToString() == "dashboard").Select(one => one["id"]!.ToString())];

    [Theory]
    [MemberData(nameof(Dashboards))]
    public void Fields_OfDashboard_ExistWithFittingType(string id)
    {
        foreach (var panel in GetPanels(id))
        {
            var state = panel["embeddableConfig"]!["attributes"]!["state"]!;
            foreach (Match field in FilteredField().Matches(state["query"]!["query"]!.ToString()))
            {
                Assert.True(Fields.ContainsKey(field.Groups[1].Value), $"{panel["title"]}: {field}");
            }

            foreach (var (_, column) in state["datasourceStates"]!["formBased"]!["layers"]!["l1"]!["columns"]!.AsObject().Where(column => column.Value!["sourceField"] is not null))
            {
                var (field, operation) = (column!["sourceField"]!.ToString(), column["operationType"]!.ToString());
                var type = Fields[field]?["type"]?.ToString();
                Assert.True(type is not null && (operation, type == "histogram") is not (("sum" or "max" or "terms"), true) and not ("percentile", false), $"{panel["title"]}: {operation} of {field}, {type}");
            }
        }
    }

    [Theory]
    [MemberData(nameof(Dashboards))]
    public void References_OfPanels_AreOnDashboard(string id)
    {
        var known = Objects.Single(one => one["id"]!.ToString() == id)["references"]!.AsArray().Select(reference => $"{reference!["name"]} {reference["id"]}").ToHashSet();

        Assert.Contains("controlGroup_run:optionsListDataView orca-intervals", known);
        foreach (var panel in GetPanels(id))
        {
            foreach (var reference in panel["embeddableConfig"]!["attributes"]!["references"]!.AsArray())
            {
                Assert.Contains($"{panel["panelIndex"]}:{reference!["name"]} {reference["id"]}", known);
            }
        }
    }

    // A document covers a whole interval, which can be longer than Kibana's bucket.
    [Fact]
    public void Rates_OfAllPanels_AreNotScaledByBucketWidth() => Assert.DoesNotContain("timeScale", StoreFiles.Read(StoreFiles.Dashboards), StringComparison.Ordinal);

    private static IEnumerable<JsonNode> GetPanels(string id) =>
        JsonNode.Parse(Objects.Single(one => one["id"]!.ToString() == id)["attributes"]!["panelsJSON"]!.ToString())!.AsArray().Select(panel => panel!).Where(panel => panel["type"]!.ToString() == "lens");

    [GeneratedRegex(@"([\w.]+)\s*:")]
    private static partial Regex FilteredField();
}
