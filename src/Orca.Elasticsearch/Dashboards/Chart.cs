using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Orca.Elasticsearch.Dashboards;

/// <summary>A search, and a file of Vega or Vega-Lite that draws its response.</summary>
/// <remarks>The files name an early schema, because a server warns of one that is later than its library.</remarks>
internal abstract record Chart(string Id, string Title) : Panel(Id, Title)
{
    protected const string Time = "@timestamp";

    // More lines or bars can't be told apart. A chart shows the highest.
    protected const int MostParts = 10;

    public abstract JsonNode Describe(DashboardServer server);

    /// <summary>Reads a file, and replaces each <c>{{name}}</c> in its strings.</summary>
    protected static JsonNode Read(string file, params (string Name, object Value)[] values)
    {
        var text = StoreFiles.Read(file);
        foreach (var (name, value) in values)
        {
            var encoded = JsonEncodedText.Encode(Convert.ToString(value, CultureInfo.InvariantCulture)!);
            text = text.Replace($"{{{{{name}}}}}", encoded.Value, StringComparison.Ordinal);
        }

        return JsonNode.Parse(text)!;
    }

    /// <summary>Creates Vega's <c>url</c> for a search within the dashboard's filters and, by default, its time range.</summary>
    protected static JsonObject Search(View view, string query, object body, object? during = null)
    {
        object[] filter = ["%dashboard_context-filter_clause%", Matching(query), during ?? Range(Time, FromTimePicker(true))];
        string[] must = ["%dashboard_context-must_clause%"], mustNot = ["%dashboard_context-must_not_clause%"];
        var whole = JsonSerializer.SerializeToNode(body)!;
        whole["query"] = JsonSerializer.SerializeToNode(new { @bool = new { must, must_not = mustNot, filter } });
        return new() { ["index"] = view.Pattern, ["body"] = whole };
    }

    /// <summary>Searches the intervals of the latest run that the dashboard selects. The figures of several runs mustn't mix.</summary>
    protected static JsonObject SearchLatestRun(string query, object aggs)
    {
        var run = new
        {
            terms = new { field = "orca.run.id", size = 1, order = new { began = "desc" } },
            aggs = new { began = new { min = new { field = Time } }, found = new { filter = Matching(query), aggs } },
        };
        return Search(View.Intervals, "*", new { size = 0, aggs = new { run } });
    }

    protected static JsonNode WithData(JsonNode spec, JsonObject url)
    {
        spec["data"] = new JsonObject { ["url"] = url };
        return spec;
    }

    protected static object Matching(string query) => new { query_string = new { query } };

    protected static object Range(string field, object bounds) => new { range = Named(field, bounds) };

    protected static object FromTimePicker(object what) => Named("%timefilter%", what);

    protected static object[] LatestFirst => [Named(Time, "desc")];

    protected static Dictionary<string, object> Named(string name, object value) => new() { [name] = value };
}
