using System.Drawing;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Orca.Elasticsearch;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

/// <summary>The file that Kibana imports. The import checks no panel, so these rules come from Kibana's source.</summary>
public sealed partial class DashboardTests
{
    private static readonly JsonObject Fields = new(JsonNode.Parse(StoreFiles.Read(StoreFiles.Templates))!.AsObject()
        .SelectMany(template => ListFields(template.Value!["template"]?["mappings"], "")).DistinctBy(field => field.Key));

    private static readonly List<JsonNode> Objects =
        [.. StoreFiles.Read(StoreFiles.Dashboards).Trim().Split('\n').Select(line => JsonNode.Parse(line)!)];

    private static readonly List<JsonNode> Dashboards = Objects.FindAll(one => $"{one["type"]}" == "dashboard");

    private static readonly List<Panel> Panels =
        [.. from one in Dashboards from json in Items(JsonNode.Parse($"{one["attributes"]!["panelsJSON"]}")) select new Panel(one, json)];

    private static readonly List<Panel> Lenses = Panels.FindAll(panel => $"{panel.Json["type"]}" == "lens");

    private static readonly List<JsonNode> VegaSpecs =
        [.. Panels.Except(Lenses).Select(panel => JsonNode.Parse($"{panel.Json["embeddableConfig"]!["savedVis"]!["params"]!["spec"]}")!)];

    [Fact]
    public void RunsCompared_Opened_ShowsNinetyDays()
    {
        var compared = Dashboards.Select(one => one["attributes"]!).Single(one => $"{one["title"]}" == "Orca: runs compared");

        Assert.Equal("true now-90d now", $"{compared["timeRestore"]} {compared["timeFrom"]} {compared["timeTo"]}");
    }

    [Fact]
    public void Fields_OfColumns_HaveATypeThatFitsTheOperation() => Faults.None(
        from panel in Lenses
        from column in panel.Columns.Values
        where column["sourceField"] is not null
        let type = KindOf(column["sourceField"])
        let result = type == "histogram" ? "number" : type
        let fits = (Operation(column), type) is ("sum" or "max" or "range", "number") or ("percentile", "histogram")
            or ("date_histogram", "date") or ("terms" or "last_value", "string" or "number")
        where !fits || $"{column["dataType"]}" != result
        select $"{panel}: {Operation(column)} of {column["sourceField"]}, a {type}, as a {column["dataType"]}");

    [Fact]
    public void Fields_OfQueriesAnnotationsControlsAndVega_AreMapped()
    {
        var controls = Dashboards.Select(one => JsonNode.Parse($"{one["attributes"]!["controlGroupInput"]!["panelsJSON"]}")!);
        var nodes = Lenses.Select(panel => panel.State).Concat(controls).Concat(VegaSpecs.Select(spec => spec["data"]!)).SelectMany(Walk);
        var named = nodes.SelectMany(node => (node.Parent is JsonObject ? node.GetPropertyName() : "", node) switch
        {
            ("query", JsonValue) => FilteredField().Matches($"{node}").Select(match => match.Groups[1].Value),
            ("field" or "fieldName" or "sortField" or "timeField", _) => [$"{node}"],
            ("extraFields", _) => Names(node),
            ("term", JsonObject term) => term.Select(pair => pair.Key),
            _ => [],
        }).ToList();

        Assert.Superset(new HashSet<string> { "orca.scope", "orca.run.id", "event.action", "orca.latency.histogram" }, named.ToHashSet());
        Faults.None(named.Where(field => Fields[field] is null));
    }

    [Fact]
    public void Columns_OfEachPanel_AreAllOrderedWithBucketsFirst() => Assert.All(Lenses, panel =>
    {
        var order = Names(panel.Layer["columnOrder"]).ToList();

        Assert.Equal(panel.Columns.Keys.Order(), order.Order());
        Assert.Equal(order.OrderBy(id => !panel.IsBucket(id)), order);
        Assert.All(panel.Columns.Values, column => Assert.Equal(
            Operation(column) is "terms" or "date_histogram" or "range", (bool)column["isBucketed"]!));
        Assert.Empty(panel.Referenced.Except(order));
    });

    [Fact]
    public void Visualization_OfEachPanel_ShowsEachColumnInItsRole() => Assert.All(Lenses, panel =>
    {
        var shown = panel.State["visualization"]!;
        var layer = shown["layers"]?[0] ?? shown;
        List<string> buckets = [.. new[] { layer["splitAccessor"], layer["xAccessor"] }.OfType<JsonNode>().Select(id => $"{id}")];
        List<string> metrics = layer["metricAccessor"] is { } metric ? [$"{metric}"] : [.. Names(layer["accessors"])];
        var inTable = Items(layer["columns"]).Select(column => $"{column["columnId"]}");

        Assert.Equal("l1 data", $"{layer["layerId"]} {layer["layerType"]}");
        Assert.Equal(Names(panel.Layer["columnOrder"]).Except(panel.Referenced), [.. buckets, .. metrics, .. inTable]);
        Assert.All(buckets, id => Assert.True(panel.IsBucket(id)));
        Assert.All(metrics, id => Assert.False(panel.IsBucket(id)));
    });

    // Lens can rank only by what is one aggregation: not by a formula or its parts, a text, or a percentile with decimals.
    [Fact]
    public void Terms_OrderedByColumn_NameOneThatLensCanRankBy() => Faults.None(
        from panel in Lenses
        from terms in panel.Columns.Values
        where terms["params"]!["orderBy"] is { } order && $"{order["type"]}" != "alphabetical"
        let id = $"{terms["params"]!["orderBy"]!["columnId"]}"
        let column = panel.Columns[id]
        where Operation(column) is not ("sum" or "max" or "percentile") || panel.Referenced.Contains(id)
            || ((double?)column["params"]!["percentile"] ?? 0) % 1 != 0
        select $"{panel} is ordered by {column["label"]}");

    // Lens ignores missingBucket without otherBucket.
    [Fact]
    public void Terms_WithMissingBucket_HaveTheOtherBucket() => Faults.None(
        from panel in Lenses
        from column in panel.Columns.Values
        where (bool?)column["params"]!["missingBucket"] == true && !(bool)column["params"]!["otherBucket"]!
        select $"{panel}: {column["label"]}");

    // Lens calculates with the parts, and replaces them from the text when someone edits the panel.
    [Fact]
    public void Formulas_OfAllPanels_EqualTheirParts() => Assert.All(Lenses, panel => Assert.All(
        panel.Columns.Values.Where(column => Operation(column) == "formula"),
        formula => Assert.Equal($"{formula["params"]!["formula"]}", Write(panel, formula["references"]![0]!))));

    // Empty rows break a line into dots if a bucket is shorter than an interval, and fill a table with a row for every bucket.
    [Fact]
    public void EmptyRows_OfAllPanels_AreOnlyInBarCharts() => Faults.None(
        from panel in Lenses
        where panel.Columns.Values.Any(column => (bool?)column["params"]!["includeEmptyRows"] == true)
        where $"{panel.State["visualization"]!["preferredSeriesType"]}" != "bar_stacked"
        select $"{panel}");

    // With emptyAsNull, Kibana shows a sum of 0 as missing. That is right only for the columns of another kind of custom metric.
    [Fact]
    public void Sums_OfZero_AreShown() => Faults.None(
        from panel in Lenses
        from column in panel.Columns.Values
        where Operation(column) == "sum" && (bool)column["params"]!["emptyAsNull"]!
        where !$"{column["sourceField"]}".StartsWith("orca.metric.", StringComparison.Ordinal)
        select $"{panel}: {column["label"]}");

    // A document covers a whole interval, which can be longer than Kibana's bucket.
    [Fact]
    public void Rates_OfAllPanels_AreNotScaledByBucketWidth() =>
        Assert.DoesNotContain("timeScale", StoreFiles.Read(StoreFiles.Dashboards), StringComparison.Ordinal);

    // Annotations must follow the selected run, so the panel's query applies to them too.
    [Fact]
    public void Annotations_OfAPanel_AreLetThroughByItsQuery()
    {
        var (panel, layer) = Assert.Single(Lenses.SelectMany(panel => panel.AnnotationLayers, (panel, layer) => (panel, layer)));

        Assert.False((bool)layer["ignoreGlobalFilters"]!);
        Assert.EndsWith($") or {Assert.Single(Items(layer["annotations"]))["filter"]!["query"]}", $"{panel.State["query"]!["query"]}");
    }

    [Fact]
    public void Placeholders_OfVega_AreWhereKibanaReplacesThem() => Faults.None(
        from node in Walk(Assert.Single(VegaSpecs))
        let name = node.Parent is JsonObject ? node.GetPropertyName() : $"{node as JsonValue}"
        where name.StartsWith('%')
        let place = name switch
        {
            "%autointerval%" => @"^\$\.data\.url\.body\.aggs\..*\.date_histogram\.interval\W",
            "%timefilter%" => @"^\$\.data\.url\.body\.query\..*\.range\W+@timestamp",
            _ => $@"^\$\.data\.url\.body\.query\.bool\.{name.Replace("%dashboard_context-", "").Replace("_clause%", "")}\[",
        }
        where !Regex.IsMatch(node.GetPath(), place)
        select $"{name} at {node.GetPath()}");

    // On a continuous axis, a rectangle without an end reaches to the edge of the chart, and covers the others.
    [Fact]
    public void Cells_OfTheHeatMap_HaveDiscreteAxes() =>
        Assert.All(["x", "y"], axis => Assert.Equal("ordinal", $"{Assert.Single(VegaSpecs)["encoding"]![axis]!["type"]}"));

    [Fact]
    public void References_OfPanelsAndControls_AreOnTheDashboardAndNameADataView() => Assert.All(Dashboards, dashboard =>
    {
        var panels = Lenses.FindAll(panel => panel.Dashboard == dashboard);
        var known = Items(dashboard["references"]).ToDictionary(reference => $"{reference["name"]}", reference => $"{reference["id"]}");

        Assert.Empty(known.Values.Except(Objects.Except(Dashboards).Select(view => $"{view["id"]}")));
        Assert.Equal("orca-intervals", known["controlGroup_run:optionsListDataView"]);
        foreach (var panel in panels)
        {
            var own = Items(panel.Attributes["references"]).ToList();
            var ofAnnotations = panel.AnnotationLayers.Select(layer => $"xy-visualization-layer-{layer["layerId"]}");
            Assert.Equal(["indexpattern-datasource-layer-l1", .. ofAnnotations], own.Select(reference => $"{reference["name"]}"));
            Assert.All(own, reference => Assert.Equal($"{reference["id"]}", known[$"{panel.Json["panelIndex"]}:{reference["name"]}"]));
        }
    });

    [Fact]
    public void Panels_OfEachDashboard_HaveTheirOwnIdAndPlace() => Assert.All(Panels, panel =>
    {
        var others = Panels.Where(other => other.Dashboard == panel.Dashboard && other != panel);

        Assert.Equal($"{panel.Json["panelIndex"]}", $"{panel.Json["gridData"]!["i"]}");
        Assert.InRange(panel.Place.Right, 1, 48);
        Assert.DoesNotContain(others, other => other.Place.IntersectsWith(panel.Place));
        Assert.DoesNotContain(others, other => $"{other.Json["panelIndex"]}" == $"{panel.Json["panelIndex"]}");
    });

    private static string Write(Panel panel, JsonNode term)
    {
        if (term is JsonObject)
        {
            var sign = new Dictionary<string, string> { ["multiply"] = " * ", ["divide"] = " / " }[$"{term["name"]}"];
            return string.Join(sign, Items(term["args"]).Select(argument => Write(panel, argument)));
        }

        if (!panel.Columns.TryGetValue($"{term}", out var column))
        {
            return $"{term}";
        }

        var filter = column["filter"] is { } kql ? $", kql='{kql["query"]}'" : "";
        return column["params"]!["tinymathAst"] is { } inner
            ? Write(panel, inner)
            : $"{Operation(column)}({column["sourceField"]}{filter})";
    }

    private static IEnumerable<KeyValuePair<string, JsonNode?>> ListFields(JsonNode? mapping, string prefix) =>
        (mapping?["properties"]?.AsObject() ?? []).SelectMany(field =>
            ListFields(field.Value, $"{prefix}{field.Key}.").Prepend(new(prefix + field.Key, field.Value!.DeepClone())));

    private static string KindOf(JsonNode? field) => $"{Fields[$"{field}"]?["type"]}" switch
    {
        "keyword" => "string",
        "long" or "integer" or "double" or "float" => "number",
        var other => other,
    };

    private static string Operation(JsonNode column) => $"{column["operationType"]}";

    private static IEnumerable<JsonNode> Items(JsonNode? array) => array?.AsArray().OfType<JsonNode>() ?? [];

    private static IEnumerable<string> Names(JsonNode? array) => Items(array).Select(name => $"{name}");

    private static IEnumerable<JsonNode> Walk(JsonNode node) =>
        ((node as JsonObject)?.Select(pair => pair.Value) ?? node as JsonArray ?? []).OfType<JsonNode>().SelectMany(Walk).Prepend(node);

    [GeneratedRegex(@"([\w.]+)\s*:")]
    private static partial Regex FilteredField();

    private sealed record Panel(JsonNode Dashboard, JsonNode Json)
    {
        public JsonNode Attributes => Json["embeddableConfig"]!["attributes"]!;

        public JsonNode State => Attributes["state"]!;

        public JsonNode Layer => State["datasourceStates"]!["formBased"]!["layers"]!["l1"]!;

        public Dictionary<string, JsonNode> Columns => Layer["columns"]!.AsObject().ToDictionary(pair => pair.Key, pair => pair.Value!);

        /// <summary>Gets the columns that are parts of a formula.</summary>
        public IEnumerable<string> Referenced => Columns.Values.SelectMany(column => Names(column["references"]));

        public IEnumerable<JsonNode> AnnotationLayers => Items(State["visualization"]!["layers"]).Skip(1);

        public Rectangle Place => new(Grid("x"), Grid("y"), Grid("w"), Grid("h"));

        public bool IsBucket(string id) => (bool)Columns[id]["isBucketed"]!;

        public override string ToString() => $"{Dashboard["id"]}, {Json["title"]}";

        private int Grid(string name) => (int)Json["gridData"]![name]!;
    }
}
