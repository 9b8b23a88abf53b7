using System.Text.Json.Nodes;

namespace Orca.Elasticsearch.Dashboards;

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
