using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Counting;

/// <summary>What the hook reports of an index, because a plan doesn't show it.</summary>
/// <param name="Name">The index's name.</param>
/// <param name="Table">Its table.</param>
/// <param name="Filter">The condition of a partial index, with its values, or null. SQLite gives the whole definition.</param>
/// <param name="IsUnique">Whether no two rows have the same values in it.</param>
/// <param name="Columns">The columns and expressions of a B-tree, in their order. Other kinds of index have none.</param>
internal sealed partial record IndexFacts(string Name, string Table, string? Filter, bool IsUnique, string[] Columns)
{
    /// <summary>Reads an array that has an array of these values for each index.</summary>
    public static List<IndexFacts> ReadAll(JsonNode? json, Func<string, string> nameColumn) =>
    [
        .. from row in json?.AsArray().OfType<JsonArray>() ?? []
           let columns = row[4]?.AsArray().Select(column => nameColumn($"{column}")) ?? []
           select new IndexFacts($"{row[0]}", $"{row[1]}", row[2]?.ToString(), $"{row[3]}" == "1", [.. columns]),
    ];

    /// <summary>Returns what a partial index adds to the conditions of a search, without values.</summary>
    public string[] MaskFilter(string database)
    {
        var masked = TargetText.Statement(Filter ?? "", database);
        var condition = Noise().Replace(masked, "").Replace(" = ", "=", StringComparison.Ordinal);
        return condition.Split(" AND ", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }

    [GeneratedRegex("""^CREATE .*\bWHERE\b|[()"]|::\w+""", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Noise();
}
