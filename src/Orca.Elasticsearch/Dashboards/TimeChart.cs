using System.Globalization;
using System.Text.Json.Nodes;

namespace Orca.Elasticsearch.Dashboards;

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
