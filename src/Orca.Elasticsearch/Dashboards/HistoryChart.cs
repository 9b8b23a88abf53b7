using System.Text.Json.Nodes;

namespace Orca.Elasticsearch.Dashboards;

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
