using System.Text.RegularExpressions;
using Orca.Diagnostics.Model;
using Orca.Results;

namespace Orca.Diagnostics.Counting;

/// <summary>Reads the output of SQLite's <c>EXPLAIN QUERY PLAN</c>.</summary>
internal static partial class SqlitePlan
{
    /// <param name="plan">A line for each step: the ID of its parent, and its detail.</param>
    /// <param name="sql">The masked query. The plan names its aliases, also those of subqueries, which are left out.</param>
    public static TableRead[] Read(string plan, string sql)
    {
        var sources = Source().Matches(sql)
            .ToLookup(source => (source.Groups["alias"].Success ? source.Groups["alias"] : source.Groups["table"]).Value.Trim('"'));
        var lines = plan.Split('\n');
        HashSet<string> loops = [];
        List<TableRead> reads = [];
        foreach (var step in lines.Select(line => Step().Match(line)).Where(step => step.Success))
        {
            var parent = step.Groups["parent"].Value;
            var isOuterLoop = loops.Add(parent);
            var isSorted = lines.Contains($"{parent} USE TEMP B-TREE FOR ORDER BY");
            if (sources[step.Groups["name"].Value].FirstOrDefault() is not { } source)
            {
                continue;
            }

            // To build an automatic index, SQLite reads the whole table. So it does for a min or max without an index.
            var access = step.Groups["verb"].Value switch
            {
                _ when step.Groups["automatic"].Success => TableAccess.FullScan,
                "SEARCH" when !step.Value.Contains(" USING ") && !ExtremeId().IsMatch(sql) => TableAccess.FullScan,
                "SEARCH" => TableAccess.Search,
                _ when isOuterLoop && !isSorted && HasOrderedLimit(sql.AsSpan(source.Index)) => TableAccess.OrderedScan,
                _ => TableAccess.FullScan,
            };
            var index = step.Groups["index"] is { Success: true } named ? TargetText.Clean(named.Value) : null;
            reads.Add(new(TargetText.Clean(source.Groups["table"].Value.Trim('"')), access, index));
        }

        return [.. reads];
    }

    // Only the clauses of a table's own SELECT count, and not those of a query inside or around it.
    private static bool HasOrderedLimit(ReadOnlySpan<char> rest)
    {
        var isOrdered = false;
        for (var depth = 0; depth >= 0 && !rest.IsEmpty; rest = rest[1..])
        {
            depth += rest[0] switch { '(' => 1, ')' => -1, _ => 0 };
            isOrdered |= depth == 0 && rest.StartsWith(" ORDER BY ", StringComparison.OrdinalIgnoreCase);
            if (depth == 0 && rest.StartsWith(" LIMIT ", StringComparison.OrdinalIgnoreCase))
            {
                return isOrdered;
            }
        }

        return false;
    }

    // The plan looks the same if that column is the table's key, which Orca guesses by its name.
    [GeneratedRegex("""\b(min|max)\([^()]*\b(row)?id"?\)""", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ExtremeId();

    [GeneratedRegex(
        """\b(FROM|JOIN) (?<table>"[^"]+"|\w+)(?![\w(])( AS (?<alias>"[^"]+"|\w+)"""
        + @"| (?!(WHERE|ON|JOIN|LEFT|INNER|CROSS|ORDER|GROUP|LIMIT|UNION|USING)\b)(?<alias>\w+))?",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Source();

    [GeneratedRegex(
        @"^(?<parent>\d+) (?<verb>SCAN|SEARCH) (?<name>.+?)"
        + @"( USING ((?<automatic>AUTOMATIC)|(COVERING )?INDEX (?<index>\S+))?.*| LEFT-JOIN| EXISTS)*$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Step();
}
