using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Elasticsearch;

namespace Orca.Tests.Elasticsearch;

/// <summary>Asks a real server for the figures of a dashboard's panel, as Kibana's Lens would: its query, terms, time buckets, sums, maxima, and formulas.</summary>
internal sealed class LensPanel
{
    private readonly JsonNode _state;
    private readonly JsonObject _columns;

    public LensPanel(string dashboard, string title)
    {
        var saved = StoreFiles.Read(StoreFiles.Dashboards).Split('\n').Select(line => JsonNode.Parse(line)!).First(one => $"{one["id"]}" == dashboard);
        _state = JsonNode.Parse($"{saved["attributes"]!["panelsJSON"]}")!.AsArray().Single(panel => $"{panel!["title"]}" == title)!["embeddableConfig"]!["attributes"]!["state"]!;
        _columns = _state["datasourceStates"]!["formBased"]!["layers"]!["l1"]!["columns"]!.AsObject();
    }

    /// <summary>Returns the values of the column with a label, each with the terms of its row.</summary>
    public async Task<List<(string Terms, double Value)>> ReadAsync(string swarm, string label, string bucketWidth = "400ms")
    {
        object aggs = _columns.Where(column => Operation(column.Value!) is "sum" or "max").ToDictionary(column => column.Key, column => new
        {
            filter = Query(column.Value!["filter"]),
            aggs = new { metric = new JsonObject { [Operation(column.Value)] = new JsonObject { ["field"] = $"{column.Value["sourceField"]}" } } },
        });
        foreach (var (_, column) in _columns.Where(column => (bool)column.Value!["isBucketed"]!).Reverse())
        {
            var field = $"{column!["sourceField"]}";
            aggs = Operation(column) == "terms"
                ? new { rows = new { terms = new { field, size = column["params"]!["size"] }, aggs } }
                : new { rows = new { date_histogram = new { field, fixed_interval = bucketWidth, min_doc_count = (bool)column["params"]!["includeEmptyRows"]! ? 0 : 1 }, aggs } };
        }

        await StoreServer.SendAsync(HttpMethod.Post, $"orca-intervals-{swarm}/_refresh");
        var response = await StoreServer.SendAsync(HttpMethod.Post, $"orca-intervals-{swarm}/_search", JsonSerializer.Serialize(new { size = 0, query = Query(_state["query"]), aggs }));
        var id = _columns.Single(column => $"{column.Value!["label"]}" == label).Key;
        return [.. Rows(response["aggregations"]!, "").Select(row => (row.Terms, Evaluate(id, row.Bucket)))];
    }

    private double Evaluate(JsonNode term, JsonNode bucket) => term.GetValueKind() switch
    {
        JsonValueKind.Number => (double)term,
        JsonValueKind.Object => (Evaluate(term["args"]![0]!, bucket), $"{term["name"]}", Evaluate(term["args"]![1]!, bucket)) switch
        {
            (var left, "multiply", var right) => left * right,
            (var left, "divide", var right) => left / right,
            _ => throw new NotSupportedException($"{term}"),
        },
        _ => (_columns[$"{term}"]!["params"]!["tinymathAst"] ?? _columns[$"{term}"]!["references"]?[0]) is { } inner ? Evaluate(inner, bucket) : (double)bucket[$"{term}"]!["metric"]!["value"]!,
    };

    private static IEnumerable<(string Terms, JsonNode Bucket)> Rows(JsonNode bucket, string terms) => bucket["rows"] is { } rows
        ? rows["buckets"]!.AsArray().SelectMany(row => Rows(row!, row!["key_as_string"] is null ? $"{terms} {row["key"]}" : terms))
        : [(terms.Trim(), bucket)];

    private static string Operation(JsonNode column) => $"{column["operationType"]}";

    // The panels use only the part of KQL that Lucene's syntax has too, with its operators in capitals.
    private static object Query(JsonNode? kql) =>
        new { query_string = new { query = string.Join(' ', $"{kql?["query"] ?? "*:*"}".Split(' ').Select(word => word is "and" or "or" or "not" ? word.ToUpperInvariant() : word)) } };
}
