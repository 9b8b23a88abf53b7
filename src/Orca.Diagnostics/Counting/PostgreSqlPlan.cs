using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Orca.Diagnostics.Model;
using Orca.Results;

namespace Orca.Diagnostics.Counting;

/// <summary>Reads the output of PostgreSQL's <c>EXPLAIN (FORMAT JSON)</c>. Its conditions contain values, so only names are kept.</summary>
internal static class PostgreSqlPlan
{
    /// <summary>Returns how each table can be read at best, or null for anything but the hook's answer.</summary>
    /// <param name="json">An array: a plan that searches all indexes that it can, one that avoids sorting, and facts on indexes.</param>
    public static TableRead[]? Read(string json)
    {
        try
        {
            return JsonNode.Parse(json) is JsonArray and [JsonArray and [{ } searching], JsonArray and [{ } unsorted], { } indexes]
                ? Read(searching["Plan"], unsorted["Plan"], indexes)
                : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private static TableRead[] Read(JsonNode? searching, JsonNode? unsorted, JsonNode indexes)
    {
        var ordered = Walk(unsorted).Where(node => Text(node, "Node Type") == "Limit").Select(FindOrderedScan).OfType<JsonNode>().ToList();
        return [.. Walk(searching).Where(node => node["Relation Name"] is not null).Select(Describe)];

        TableRead Describe(JsonNode scan)
        {
            var table = Text(scan, "Relation Name");
            if (FindSearch(scan, indexes) is { } search)
            {
                return new(table, TableAccess.Search, Text(search, "Index Name"));
            }

            return ordered.Find(other => Text(other, "Alias") == Text(scan, "Alias")) is { } inOrder
                ? new(table, TableAccess.OrderedScan, Text(inOrder, "Index Name"))
                : new(table, TableAccess.FullScan);
        }
    }

    private static JsonNode? FindSearch(JsonNode scan, JsonNode indexes) => IsSearch(scan, indexes[Text(scan, "Index Name")])
        ? scan
        : Inputs(scan).Select(input => FindSearch(input, indexes)).FirstOrDefault(search => search is not null);

    // Without a condition on its first column, a whole index is read. Another index that begins with such a column would do too.
    private static bool IsSearch(JsonNode scan, JsonNode? index)
    {
        if ((bool?)index?["isPartial"] == true)
        {
            return true;
        }

        if (index?["firstColumns"] is not JsonArray columns)
        {
            return scan["Index Cond"] is not null;
        }

        return columns.Any(column => Regex.IsMatch($"{scan["Index Cond"]}", $"""\("?{Regex.Escape($"{column}")}[" ),]"""));
    }

    // These nodes pass rows on as they come, so that the limit ends the scan.
    private static JsonNode? FindOrderedScan(JsonNode node) => Text(node, "Node Type") switch
    {
        "Index Scan" or "Index Only Scan" => node,
        "Limit" or "Nested Loop" or "Merge Join" or "Incremental Sort" or "Result" or "Subquery Scan" or "Unique" or "LockRows" =>
            Inputs(node).Take(1).Select(FindOrderedScan).FirstOrDefault(),
        _ => null,
    };

    private static IEnumerable<JsonNode> Walk(JsonNode? node) => node is null ? [] : Children(node).SelectMany(Walk).Prepend(node);

    private static IEnumerable<JsonNode> Children(JsonNode node) => node["Plans"]?.AsArray().OfType<JsonNode>() ?? [];

    private static IEnumerable<JsonNode> Inputs(JsonNode node) =>
        Children(node).Where(child => Text(child, "Parent Relationship") is not ("InitPlan" or "SubPlan"));

    private static string Text(JsonNode node, string key) => TargetText.Clean($"{node[key]}");
}
