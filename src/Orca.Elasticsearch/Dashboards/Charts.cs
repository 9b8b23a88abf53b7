using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Orca.Elasticsearch.Dashboards;

/// <summary>A search, and a file of Vega or Vega-Lite that draws its response.</summary>
/// <remarks>The files use only Vega-Lite 4, which OpenSearch Dashboards 2 has. Later versions draw them too.</remarks>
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

/// <summary>The verdict and the totals of the latest run that overlaps the time range.</summary>
internal sealed record VerdictChart(string Id, string Title) : Chart(Id, Title)
{
    public override JsonNode Describe(DashboardServer server)
    {
        object[] lasting = [Range("orca.run.ended_at", new { gte = FromTimePicker("min") }), Matching("orca.run.status:running")];
        object[] overlapping = [Range(Time, new { lte = FromTimePicker("max") }), new { @bool = new { should = lasting } }];
        string[] fields = ["orca.run", "orca.iterations", "orca.load", "orca.http", "orca.latency.p*_ms"];
        var body = new { size = 2, sort = LatestFirst, _source = fields };

        var product = server == DashboardServer.Kibana ? "kibana" : "opensearchDashboards";
        var spec = Read("verdict.json", ("setTimeFilter", $"{product}SetTimeFilter"));
        spec["data"]![0]!["url"] = Search(View.Runs, "*", body, new { @bool = new { filter = overlapping } });
        return spec;
    }
}

/// <summary>Lines over time, with the warm-up, for each value of the field <paramref name="Part"/>.</summary>
internal sealed record TimeChart(string Id, string Title, string Query, string Part, string Unit) : Chart(Id, Title)
{
    public required Line[] Lines { get; init; }

    public override JsonNode Describe(DashboardServer server)
    {
        // OpenSearch has no field type for histograms.
        var merges = server == DashboardServer.Kibana;
        var values = Lines.Index().ToDictionary(each => $"line{each.Index}", each => each.Item.Aggregate(merges));

        // A wide bucket can begin days before the run.
        values["began"] = new { min = new { field = Time } };
        if (Lines.Any(line => line.IsRate))
        {
            // Each interval has one document of a drone or a scenario, and a second in the warm-up. A filter can select either.
            values["covered"] = SumIntervals("orca.scope:drone OR (orca.scope:scenario AND orca.phase:measured)");
            values["warm"] = SumIntervals("orca.scope:scenario AND orca.phase:\"warm-up\"");
        }

        var time = new { date_histogram = new { field = Time, interval = Named("%autointerval%", 60), min_doc_count = 1 }, aggs = values };
        var peak = new { max = new { field = Lines[0].Field } };
        var parts = new { terms = new { field = Part, size = MostParts, order = new { peak = "desc" } }, aggs = new { peak, time } };

        // Steps of two scenarios can have the same name.
        var scenarios = new
        {
            terms = new { field = "orca.scenario.name", missing = "", size = MostParts, order = new { peak = "desc" } },
            aggs = new { peak, parts },
        };

        var lines = Lines.Select((line, index) => line.Express($"datum.bucket.line{index}", merges));
        var note = Lines[0].Percent is null ? ""
            : merges ? "Percentiles of merged histograms"
            : "Each interval's own percentiles. A point for several intervals shows the highest.";
        var spec = Read("over-time.json", ("lines", string.Join(", ", lines)), ("unit", Unit), ("note", note), ("most", MostParts));

        // A correction has the late measurements of many intervals.
        return WithData(spec, SearchLatestRun($"({Query}) AND NOT orca.correction:true", new { scenarios }));
    }

    private static object SumIntervals(string query) =>
        new { filter = Matching(query), aggs = new { ms = new { sum = new { field = "orca.interval_ms" } } } };
}

/// <summary>A line of a <see cref="TimeChart"/>. Without a name, it has that of its part.</summary>
internal sealed record Line(string Name, string Field)
{
    /// <summary>Gets whether the line is dashed, and is left out where it is 0.</summary>
    public bool IsPlan { get; init; }

    public double Factor { get; init; } = 1;

    public bool IsRate { get; private init; }

    public int? Percent { get; private init; }

    private string? Histogram { get; init; }

    public static Line Highest(string name, string field) => new(name, field);

    public static Line Rate(string name, string count) => new(name, count) { IsRate = true };

    public static Line Percentile(string name, string times, int percent) =>
        new(name, $"{times}.p{percent}_ms") { Percent = percent, Histogram = $"{times}.histogram" };

    public object Aggregate(bool merges)
    {
        if (merges && Percent is { } percent)
        {
            // The default, a t-digest, would interpolate between distant buckets.
            var hdr = new { number_of_significant_value_digits = 3 };
            return new { percentiles = new { field = Histogram, percents = new[] { percent }, keyed = false, hdr } };
        }

        return IsRate ? new { sum = new { field = Field } } : new { max = new { field = Field } };
    }

    /// <summary>Returns Vega's expression for this line's point, given that for the result of <see cref="Aggregate"/>.</summary>
    public string Express(string result, bool merges)
    {
        var value = merges && Percent is not null ? $"{result}.values[0].value" : $"{result}.value";
        var scale = IsRate
            ? "1000 / max(datum.bucket.covered.ms.value, datum.bucket.warm.ms.value)"
            : Factor.ToString(CultureInfo.InvariantCulture);
        return $"{{name: '{Name}', isPlan: {(IsPlan ? "true" : "false")}, value: isValid({value}) ? {value} * {scale} : null}}";
    }
}

/// <summary>Bars with the sum of <paramref name="Count"/> for each value of the field <paramref name="Part"/>.</summary>
internal sealed record CountChart(string Id, string Title, string Query, string Part, string Count) : Chart(Id, Title)
{
    /// <summary>Gets the field that counts the rest, for a text such as "3 of 50". Default: none.</summary>
    public string? Others { get; init; }

    public override JsonNode Describe(DashboardServer server)
    {
        var sums = Named("count", new { sum = new { field = Count } });
        if (Others is not null)
        {
            sums["others"] = new { sum = new { field = Others } };
        }

        var parts = new { terms = new { field = Part, size = MostParts, shard_size = 1000, order = new { count = "desc" } }, aggs = sums };
        return WithData(Read("counts.json"), SearchLatestRun(Query, new { parts }));
    }
}

/// <summary>One final figure of each subject of a kind, with a point for each run.</summary>
internal sealed record HistoryChart(string Id, string Title, string Kind, string Value, string Unit) : Chart(Id, Title)
{
    private const int LatestPoints = 5_000;

    public double Factor { get; init; } = 1;

    public override JsonNode Describe(DashboardServer server)
    {
        var field = $"orca.final.values.{Value}";
        string[] fields =
            [field, "orca.final.kind", "orca.final.scenario", "orca.final.name", "orca.final.uncertain", "orca.run", "labels.commit"];
        var body = new { size = LatestPoints, sort = LatestFirst, _source = fields };
        var spec = Read("run-to-run.json", ("value", Value), ("factor", Factor), ("unit", Unit), ("most", MostParts));
        return WithData(spec, Search(View.Results, $"orca.final.kind:{Kind} AND _exists_:{field}", body));
    }
}
