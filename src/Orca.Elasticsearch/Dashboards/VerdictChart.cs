using System.Text.Json.Nodes;

namespace Orca.Elasticsearch.Dashboards;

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
