using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Orca.Diagnostics.Model;
using Orca.Results;

namespace Orca.Diagnostics.Counting;

/// <summary>Reads the output of SQLite's <c>EXPLAIN QUERY PLAN</c>.</summary>
internal sealed partial class SqlitePlan(string[] lines, string sql, string views, List<IndexFacts> indexes)
{
    private const RegexOptions AnyCase = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    private readonly List<Source> _sources = [.. SourceClause().Matches(sql).Select(Source.Of)];
    private readonly List<Step> _steps = [.. lines.Select(line => StepLine().Match(line)).Where(match => match.Success).Select(Step.Of)];

    /// <summary>Returns how each table is read, or null if Orca doesn't understand the plan.</summary>
    /// <param name="plan">A line with the indexes and the views, and then one for each step: the ID of its parent, and its detail.</param>
    /// <param name="sql">The masked query. The plan names its aliases.</param>
    public static TableRead[]? Read(string plan, string sql)
    {
        try
        {
            var lines = plan.Split('\n');
            var schema = JsonNode.Parse(lines[0]);
            var views = string.Join(' ', schema?[1]?.AsArray().Select(view => TargetText.Statement($"{view}", "sqlite")) ?? []);
            return new SqlitePlan(lines[1..], sql, views, IndexFacts.ReadAll(schema?[0], column => column)).Read();
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private TableRead[]? Read()
    {
        var ofTables = _steps.FindAll(ReadsTable);
        var isKnown = lines.All(line => StepLine().IsMatch(line) || OtherLine().IsMatch(line))
            && ofTables.TrueForAll(step => !step.IsVirtual || step.MatchesText);
        return isKnown ? [.. ofTables.Select(Describe)] : null;
    }

    // The tables of a subquery or a view have their own steps.
    private bool ReadsTable(Step step)
    {
        var table = FindSource(step)?.Table ?? step.Name;
        string[] subqueries = [$"CO-ROUTINE {step.Name}", $"CO-ROUTINE {table}", $"MATERIALIZE {step.Name}", $"MATERIALIZE {table}"];
        return !subqueries.Any(subquery => lines.Contains($"{step.Parent} {subquery}"))
            && !NoTable().IsMatch(step.Name)
            && !(step.IsVirtual && FindSource(step) is null && Has(@"\bjsonb?_(each|tree)\("))
            && !Has($"""(\bWITH|\bRECURSIVE|,) "?{Regex.Escape(table)}"? ?(\([^()]*\))? AS (NOT )?(MATERIALIZED )?\(""");
    }

    private TableRead Describe(Step step)
    {
        var index = indexes.Find(one => one.Name == step.Index);
        string[] terms = [.. step.Terms.Select(RestoreNullCheck), .. index?.MaskFilter("sqlite") ?? []];
        var stop = FindStop(step, index);
        var sparesRows = step.MatchesText || index?.Filter is not null || !terms.All(TableRead.IsNullCheck);
        var access = sparesRows ? TableAccess.Search : DescribeScan(stop);
        return new(TargetText.Clean(NameTable(step)), access, step.Index)
        {
            Condition = TableRead.JoinTerms(terms.Select(term => TargetText.Clean(term))),
            IsUnique = terms is ["rowid=?"] || (index is { IsUnique: true } && step.ExactColumns >= index.Columns.Length),
            StopsEarly = stop != Stop.Never,
        };
    }

    private TableAccess DescribeScan(Stop stop) => stop switch
    {
        Stop.AtExtreme when !Has(" WHERE ") => TableAccess.Search,
        Stop.AtExtreme or Stop.InOrder => TableAccess.OrderedScan,
        _ => TableAccess.FullScan,
    };

    private Stop FindStop(Step step, IndexFacts? index)
    {
        var isOuterLoop = ReferenceEquals(step, _steps.Find(other => other.Parent == step.Parent));
        var sort = $"{step.Parent} USE TEMP B-TREE FOR";
        if (!isOuterLoop || lines.Contains($"{sort} ORDER BY") || lines.Contains($"{sort} GROUP BY"))
        {
            return Stop.Never;
        }

        // The plan says SEARCH for any min or max, also if it reads all rows. Orca guesses a table's key by its name.
        var nextColumn = index?.Columns.ElementAtOrDefault(step.ExactColumns) is { } column ? Regex.Escape(column) : "(row)?id";
        if (step.IsSearch && Has($"""\b(min|max)\([^()]*\b{nextColumn}"?\)"""))
        {
            return Stop.AtExtreme;
        }

        // The query names a view, and the plan names the tables inside it.
        var source = FindSource(step) ?? _sources.Find(view => !_steps.Exists(other => other.Name == view.Alias));
        return source is null ? Stop.Never : FindLimit(sql.AsSpan(source.Position));
    }

    // Only the clauses of a table's own SELECT count, and not those of a query inside or around it.
    private static Stop FindLimit(ReadOnlySpan<char> rest)
    {
        var isOrdered = false;
        for (var depth = 0; depth >= 0 && !rest.IsEmpty; rest = rest[1..])
        {
            depth += rest[0] switch { '(' => 1, ')' => -1, _ => 0 };
            isOrdered |= depth == 0 && rest.StartsWith(" ORDER BY ", StringComparison.OrdinalIgnoreCase);
            if (depth == 0 && rest.StartsWith(" LIMIT ", StringComparison.OrdinalIgnoreCase))
            {
                return isOrdered ? Stop.InOrder : Stop.AtLimit;
            }
        }

        return Stop.Never;
    }

    // The plan shows IS NULL as an equality, and IS NOT NULL as the range above null.
    private string RestoreNullCheck(string term) => term switch
    {
        [.. var column, '=', '?'] when Tests(column, "IS NULL") && !Tests(column, @"=|IN\b") => $"{column} IS NULL",
        [.. var column, '>', '?'] when Tests(column, "IS NOT NULL") && !Tests(column, ">|BETWEEN") => $"{column} IS NOT NULL",
        _ => term,
    };

    private bool Tests(string column, string operators) => Has($"""\b{Regex.Escape(column)}"? ?({operators})""");

    // A view can have the same alias as a table inside it.
    private string NameTable(Step step)
    {
        var sources = _sources.Concat(SourceClause().Matches(views).Select(Source.Of)).Where(source => source.Alias == step.Name);
        return sources.FirstOrDefault(source => !Has($"""\bCREATE VIEW "?{Regex.Escape(source.Table)}\b"""))?.Table ?? step.Name;
    }

    private Source? FindSource(Step step) => _sources.Find(source => source.Alias == step.Name);

    private bool Has(string pattern) => Regex.IsMatch($"{sql} {views}", pattern, AnyCase);

    [GeneratedRegex(
        """\b(FROM|JOIN) (?<table>"[^"]+"|\w+)(?![\w(])( AS (?<alias>"[^"]+"|\w+)"""
        + @"| (?!(WHERE|ON|JOIN|LEFT|INNER|CROSS|ORDER|GROUP|LIMIT|UNION|USING)\b)(?<alias>\w+))?",
        AnyCase)]
    private static partial Regex SourceClause();

    // To build an automatic index, SQLite reads the whole table. So its terms are left out.
    [GeneratedRegex(
        @"^(?<parent>\d+) (?<verb>SCAN|SEARCH) (?<name>.+?)( EXISTS)?( USING AUTOMATIC .*| VIRTUAL TABLE (?<virtual>.*)"
        + @"| USING ((COVERING )?INDEX (?<index>.+?)|[A-Z ]+?)( \((?<terms>.*)\))?)?( LEFT-JOIN| EXISTS)*$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex StepLine();

    [GeneratedRegex(@"^\d+ (CO-ROUTINE|MATERIALIZE|USE TEMP B-TREE|MULTI-INDEX OR|INDEX \d+|(CREATE )?BLOOM FILTER|[A-Z -]*SUBQUERY"
        + @"|COMPOUND QUERY|UNION|INTERSECT|EXCEPT|MERGE|LEFT|RIGHT|SETUP|RECURSIVE STEP|USING .* FOR IN-OPERATOR)\b")]
    private static partial Regex OtherLine();

    [GeneratedRegex(@"^(\((subquery|join)-\d+\)|(\d+ )?CONSTANT ROWS?|\d+-ROW VALUES CLAUSE)$")]
    private static partial Regex NoTable();

    private enum Stop
    {
        Never,
        AtLimit,
        InOrder,
        AtExtreme,
    }

    private sealed record Source(string Table, string Alias, int Position)
    {
        public static Source Of(Match clause)
        {
            var table = clause.Groups["table"].Value.Trim('"');
            return new(table, clause.Groups["alias"] is { Success: true } alias ? alias.Value.Trim('"') : table, clause.Index);
        }
    }

    private sealed record Step(GroupCollection Groups)
    {
        public string Parent => Groups["parent"].Value;

        public string Name => Groups["name"].Value;

        public string? Index => Groups["index"] is { Success: true } index ? TargetText.Clean(index.Value) : null;

        public string[] Terms => Groups["terms"].Value.Split(" AND ", StringSplitOptions.RemoveEmptyEntries);

        public int ExactColumns => Terms.Count(term => term.EndsWith("=?", StringComparison.Ordinal));

        public bool IsSearch => Groups["verb"].Value == "SEARCH";

        public bool IsVirtual => Groups["virtual"].Success;

        /// <summary>Gets whether it is a full-text search of FTS5.</summary>
        public bool MatchesText => Groups["virtual"].Value.Contains('M', StringComparison.Ordinal);

        public static Step Of(Match line) => new(line.Groups);
    }
}
