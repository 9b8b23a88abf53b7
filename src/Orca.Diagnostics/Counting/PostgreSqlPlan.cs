using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Orca.Diagnostics.Model;
using Orca.Results;

namespace Orca.Diagnostics.Counting;

/// <summary>Reads the output of PostgreSQL's <c>EXPLAIN (FORMAT JSON)</c>. Its conditions contain values, so only names are kept.</summary>
internal sealed partial class PostgreSqlPlan(JsonNode searching, JsonNode unsorted, List<IndexFacts> indexes, string sql)
{
    /// <summary>Returns how each table can be read at best, or null if Orca doesn't understand the plan.</summary>
    /// <param name="json">An array: a plan that searches all indexes that it can, one that avoids sorting, and facts on indexes.</param>
    /// <param name="sql">The masked query.</param>
    public static TableRead[]? Read(string json, string sql = "")
    {
        try
        {
            var answer = JsonNode.Parse(json);
            return answer?[0]?[0]?["Plan"] is { } first && answer[1]?[0]?["Plan"] is { } second
                ? new PostgreSqlPlan(first, second, IndexFacts.ReadAll(answer[2], PostgreSqlTerm.NameColumn), sql).Read()
                : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private TableRead[]? Read() => Walk(searching).All(IsKnown) ? [.. Walk(searching).Where(IsScan).Select(Describe)] : null;

    private TableRead Describe(JsonNode scan)
    {
        var search = FindSearch(scan, scan);
        var limited = FindLimited(unsorted).Concat(FindLimited(searching)).Where(other => IsSameSource(other, scan)).ToList();
        var read = new TableRead(Text(scan, "Relation Name"), TableAccess.FullScan)
        {
            Condition = TableRead.JoinTerms(search.Terms.Select(term => TargetText.Clean(term))),
            IsUnique = search.IsUnique,
            StopsEarly = limited is not [] || CanStopAtExtreme(scan, search),
        };

        // PostgreSQL finds a min or a max as the first entry of an index that isn't null.
        var isExtreme = scan["Index Cond"] is not null && scan["Filter"] is null && limited.Contains(scan);
        if (search.SparesRows || isExtreme)
        {
            return read with { Access = TableAccess.Search, Index = search.Index, IndexedColumns = search.Columns };
        }

        return limited.Find(other => other["Index Name"] is not null) is { } inOrder
            ? read with { Access = TableAccess.OrderedScan, Index = Text(inOrder, "Index Name") }
            : read;
    }

    // For a small table, the planner would rather aggregate all that a search finds.
    private bool CanStopAtExtreme(JsonNode scan, Search search) => search.SparesRows && indexes
        .Where(index => index.Table == Text(scan, "Relation Name") && index.Filter is null)
        .SelectMany(index => index.Columns.SkipWhile(column => search.Terms.Contains(column + PostgreSqlTerm.Equal)).Take(1))
        .Any(column => Regex.IsMatch(sql, $"""^(?i:SELECT (min|max))\([^()]*\b{Regex.Escape(column)}"?\) """));

    private Search FindSearch(JsonNode node, JsonNode scan)
    {
        if (node["Index Name"] is not null)
        {
            return SearchIndex(node, scan);
        }

        var parts = Inputs(node).Select(input => FindSearch(input, scan)).ToList();
        var index = parts.MaxBy(part => part.SparesRows)?.Index;
        if (Text(node, "Node Type") != "BitmapOr")
        {
            string[] terms = [.. parts.SelectMany(part => part.Terms)];
            var columns = parts.Max(part => part.Columns);
            return new(index, terms, parts.Exists(part => part.SparesRows), parts.Exists(part => part.IsUnique), columns);
        }

        var either = string.Join(" OR ", parts.Select(part => string.Join(", ", part.Terms.Distinct())).Distinct());
        return new(index, [either], parts.TrueForAll(part => part.SparesRows));
    }

    // For a small table, the planner takes any index that fits. So this adds what the table's other indexes could search for.
    private Search SearchIndex(JsonNode node, JsonNode scan)
    {
        var name = Text(node, "Index Name");
        var table = Text(scan, "Relation Name");
        var ofTable = indexes.FindAll(index => index.Table == table && (index.Name == name || index.Filter is null));
        var used = ofTable.Find(index => index.Name == name);
        var inIndex = PostgreSqlTerm.ReadAll($"{node["Index Cond"]}");
        var all = PostgreSqlTerm.ReadAll($"{scan["Filter"]}").FindAll(term => term.Test != PostgreSqlTerm.Other);
        all.AddRange(inIndex);

        var laterColumns = used?.Columns.Skip(1) ?? [];
        var usable = inIndex.Where(term => !laterColumns.Contains(term.Column) && !laterColumns.Contains(term.WithoutCast))
            .Concat(ofTable.SelectMany(index => FindUsable(index, all)));
        var isUnique = ofTable.Exists(index => index.IsUnique && index.Columns.All(key => all.Contains(new(key, PostgreSqlTerm.Equal))));
        string[] terms = [.. usable.Select(term => $"{term}"), .. used?.MaskFilter("postgresql") ?? []];
        var columns = ofTable.Max(index => (int?)FindUsable(index, all).DistinctBy(term => term.Column).Count());
        return new(name, terms, SparesRows: used?.Filter is not null || !terms.All(TableRead.IsNullCheck), isUnique, columns);
    }

    // A B-tree narrows its search by a column only if all columns before it have one value.
    private static IEnumerable<PostgreSqlTerm> FindUsable(IndexFacts index, List<PostgreSqlTerm> terms)
    {
        var exact = terms.Where(term => term.Test is PostgreSqlTerm.Equal or PostgreSqlTerm.Null).Select(term => term.Column).ToList();
        var columns = index.Columns.Take(index.Columns.TakeWhile(exact.Contains).Count() + 1);
        return columns.SelectMany(column => terms.Where(term => term.Column == column));
    }

    // The plan doesn't show what a foreign table or a function of the application reads.
    private static bool IsKnown(JsonNode node) => Inputs(node).Any() || IsScan(node) || Text(node, "Node Type") switch
    {
        "Bitmap Index Scan" or "Result" or "Values Scan" or "CTE Scan" or "WorkTable Scan" or "Table Function Scan" or "Append" => true,
        "Function Scan" => node["Function Name"] is null || BuiltInFunction().IsMatch(Text(node, "Function Name")),
        _ => false,
    };

    private static bool IsScan(JsonNode node) =>
        Text(node, "Node Type") is "Seq Scan" or "Index Scan" or "Index Only Scan" or "Bitmap Heap Scan";

    private static bool IsSameSource(JsonNode scan, JsonNode other) =>
        Text(scan, "Relation Name") == Text(other, "Relation Name") && Text(scan, "Alias") == Text(other, "Alias");

    private static IEnumerable<JsonNode> FindLimited(JsonNode plan) =>
        Walk(plan).Where(node => Text(node, "Node Type") == "Limit").SelectMany(FindStreamed);

    // These nodes pass rows on as they come, so that the limit ends the scan.
    private static IEnumerable<JsonNode> FindStreamed(JsonNode node) => Text(node, "Node Type") switch
    {
        "Append" or "Merge Append" => Inputs(node).SelectMany(FindStreamed),
        "Limit" or "Nested Loop" or "Merge Join" or "Incremental Sort" or "Result" or "Subquery Scan" or "Unique" or "LockRows" =>
            Inputs(node).Take(1).SelectMany(FindStreamed),
        _ => IsScan(node) ? [node] : [],
    };

    private static IEnumerable<JsonNode> Walk(JsonNode node) => Children(node).SelectMany(Walk).Prepend(node);

    private static IEnumerable<JsonNode> Children(JsonNode node) => node["Plans"]?.AsArray().OfType<JsonNode>() ?? [];

    private static IEnumerable<JsonNode> Inputs(JsonNode node) =>
        Children(node).Where(child => Text(child, "Parent Relationship") is not ("InitPlan" or "SubPlan"));

    private static string Text(JsonNode node, string key) => TargetText.Clean($"{node[key]}");

    [GeneratedRegex(@"^(unnest|generate_(series|subscripts)|string_to_table|\w*to_tsquery|(jsonb?|regexp)_\w+)$")]
    private static partial Regex BuiltInFunction();

    private sealed record Search(string? Index, string[] Terms, bool SparesRows, bool IsUnique = false, int? Columns = null);
}
