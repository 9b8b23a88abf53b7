using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Orca.Elasticsearch.Dashboards;

/// <summary>Writes the <see cref="Panels"/> as the file that a server imports.</summary>
internal sealed class SavedObjects(DashboardServer server)
{
    private const int GridWidth = 48;
    private const string ViewReference = "kibanaSavedObjectMeta.searchSourceJSON.index";

    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonSerializerOptions Indented = new(Compact) { WriteIndented = true, NewLine = "\n" };

    // A server refuses a version later than its own, and migrates an earlier one. These are of Kibana 8.11, and of the fork's origin.
    private static readonly Dictionary<string, (string Kibana, string Fork)> Versions = new()
    {
        ["index-pattern"] = ("8.0.0", "7.6.0"),
        ["visualization"] = ("8.5.0", "7.10.0"),
        ["search"] = ("8.0.0", "7.9.3"),
        ["dashboard"] = ("8.9.0", "7.9.3"),
    };

    private bool IsKibana => server == DashboardServer.Kibana;

    /// <summary>Returns the lines of the file, one for each object.</summary>
    public IEnumerable<string> Write() => new[] { View.Intervals, View.Events, View.Runs, View.Results }.Select(Write)
        .Concat(Panels.All.Select(panel => panel is Chart chart ? Write(chart) : Write((Table)panel)))
        .Concat(Panels.Dashboards.Select(Write));

    private static string IdOf(Panel panel) => $"orca-panel-{panel.Id}";

    private static string TypeOf(Panel panel) => panel is Chart ? "visualization" : "search";

    private static string ToText(object value) => JsonSerializer.Serialize(value, Compact);

    private static object Searching(string query, string language, string? indexRefName = null)
    {
        var source = JsonSerializer.SerializeToNode(new { query = new { query, language }, filter = new JsonArray() })!;
        if (indexRefName is not null)
        {
            source[nameof(indexRefName)] = indexRefName;
        }

        return new { searchSourceJSON = ToText(source) };
    }

    // Kibana asks the store for the fields. Without this list, the fork neither formats nor sorts a table.
    private static IEnumerable<object> DescribeFields(View view) =>
        from field in view.ListFields()
        where field.Type is not ("histogram" or "object")
        let type = field.Type switch { "keyword" or "text" => "string", "date" or "boolean" => field.Type, _ => "number" }
        let hasValues = field.Type != "text"
        select new { name = field.Name, type, searchable = true, aggregatable = hasValues, readFromDocValues = hasValues };

    private string Write(View view)
    {
        var attributes = new JsonObject { ["title"] = view.Pattern, ["timeFieldName"] = "@timestamp" };
        if (!IsKibana)
        {
            attributes["fields"] = ToText(DescribeFields(view));
        }

        return Write("index-pattern", view.Id, attributes);
    }

    private string Write(Chart chart)
    {
        var title = $"Orca: {chart.Title}";
        var spec = chart.Describe(server).ToJsonString(Indented);
        return Write("visualization", IdOf(chart), new
        {
            title,
            description = "",
            version = 1,
            visState = ToText(new { title, type = "vega", aggs = new JsonArray(), @params = new { spec } }),
            uiStateJSON = "{}",
            kibanaSavedObjectMeta = Searching("", "kuery"),
        });
    }

    private string Write(Table table)
    {
        string[][] sort = [["@timestamp", "desc"]];
        var attributes = new
        {
            title = $"Orca: {table.Title}",
            description = "",
            columns = table.Columns,
            sort,
            kibanaSavedObjectMeta = Searching(table.Query, "lucene", ViewReference),
        };
        return Write("search", IdOf(table), attributes, new { name = ViewReference, type = "index-pattern", id = table.View.Id });
    }

    private string Write(Dashboard dashboard)
    {
        List<object> panels = [], references = [];
        var top = 0;
        foreach (var row in dashboard.Rows)
        {
            var width = GridWidth / row.Panels.Length;
            foreach (var (column, panel) in row.Panels.Index())
            {
                var panelRefName = $"panel_{panel.Id}";
                panels.Add(new
                {
                    type = TypeOf(panel),
                    version = IsKibana ? "8.11.0" : "7.10.0",
                    panelIndex = panel.Id,
                    panelRefName,
                    gridData = new { i = panel.Id, x = column * width, y = top, w = width, h = row.Height },
                    title = panel.Title,
                    embeddableConfig = new { title = panel.Title },
                });
                var name = IsKibana ? $"{panel.Id}:{panelRefName}" : panelRefName;
                references.Add(new { name, type = TypeOf(panel), id = IdOf(panel) });
            }

            top += row.Height;
        }

        var attributes = JsonSerializer.SerializeToNode(new
        {
            title = dashboard.Title,
            description = dashboard.Description,
            version = 1,
            timeRestore = dashboard.OpensWith is not null,
            optionsJSON = ToText(new { useMargins = true, hidePanelTitles = false }),
            panelsJSON = ToText(panels),
            kibanaSavedObjectMeta = Searching("", "kuery"),
        })!;
        if (dashboard.OpensWith is { } from)
        {
            attributes["timeFrom"] = from;
            attributes["timeTo"] = "now";
        }

        return Write("dashboard", dashboard.Id, attributes, [.. references]);
    }

    private string Write(string type, string id, object attributes, params object[] references) => ToText(IsKibana
        ? new { type, id, attributes, references, coreMigrationVersion = "8.8.0", typeMigrationVersion = Versions[type].Kibana }
        : new { type, id, attributes, references, migrationVersion = new JsonObject { [type] = Versions[type].Fork } });
}

/// <summary>The server that shows the dashboards.</summary>
internal enum DashboardServer
{
    Kibana,
    OpenSearchDashboards,
}
