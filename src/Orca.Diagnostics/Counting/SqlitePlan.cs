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
        var tables = Source().Matches(sql).ToLookup(
            source => (source.Groups["alias"].Success ? source.Groups["alias"] : source.Groups["table"]).Value.Trim('"'),
            source => source.Groups["table"].Value.Trim('"'));
        var hasOrderedLimit = sql.Contains(" LIMIT ", StringComparison.OrdinalIgnoreCase)
            && sql.Contains(" ORDER BY ", StringComparison.OrdinalIgnoreCase);
        var lines = plan.Split('\n');
        HashSet<string> loops = [];
        List<TableRead> reads = [];
        foreach (var step in lines.Select(line => Step().Match(line)).Where(step => step.Success))
        {
            var parent = step.Groups["parent"].Value;
            var isOuterLoop = loops.Add(parent);
            var isSorted = lines.Contains($"{parent} USE TEMP B-TREE FOR ORDER BY");
            if (tables[step.Groups["name"].Value].FirstOrDefault() is not { } table)
            {
                continue;
            }

            // To build an automatic index, SQLite reads the whole table. So it does for a min or max without an index.
            var access = step.Groups["verb"].Value switch
            {
                _ when step.Groups["automatic"].Success => TableAccess.FullScan,
                "SEARCH" when !step.Value.Contains(" USING ") && !ExtremeId().IsMatch(sql) => TableAccess.FullScan,
                "SEARCH" => TableAccess.Search,
                _ when hasOrderedLimit && isOuterLoop && !isSorted => TableAccess.OrderedScan,
                _ => TableAccess.FullScan,
            };
            var index = step.Groups["index"] is { Success: true } named ? TargetText.Clean(named.Value) : null;
            reads.Add(new(TargetText.Clean(table), access, index));
        }

        return [.. reads];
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
