using System.Text.RegularExpressions;
using Orca.Results.Text;

namespace Orca.Results.Counts;

/// <summary>Finds the queries that only one side of a comparison has, and puts each beside the one that it probably replaces.</summary>
internal static partial class SqlChanges
{
    // A rarer query can be missing from a side by chance.
    private const double LeastEach = 0.1;
    private const int Context = 80, LongestLine = 500;

    /// <summary>Lists each change once, in the order of the endpoints.</summary>
    public static ChangedQuery[] Find(IEnumerable<ComparedEndpoint> endpoints) =>
    [
        .. from change in endpoints.Where(endpoint => endpoint.Runs.Runs > 0).SelectMany(Find)
           group change by (change.Baseline, change.Candidate) into same
           select same.First() with { Endpoints = [.. same.SelectMany(change => change.Endpoints).Distinct()] },
    ];

    public static string? Summarize(ChangedQuery[] changes) =>
        changes is [] ? null : $"The SQL of {Phrases.List(changes.SelectMany(change => change.Endpoints).Distinct())} has changed.";

    public static string Title(ChangedQuery change) =>
        $"SQL of {Phrases.List(change.Endpoints)}{(change.Method is null ? "" : $", in {change.Method}")}:";

    /// <summary>Returns the lines of a diff. They leave out long parts that are equal, and the columns unless only those differ.</summary>
    public static string[] ToDiff(ChangedQuery change)
    {
        var (old, now) = (change.Baseline ?? "", change.Candidate ?? "");
        if (WithoutColumns(old) != WithoutColumns(now))
        {
            (old, now) = (WithoutColumns(old), WithoutColumns(now));
        }

        var start = old.AsSpan().CommonPrefixLength(now);
        var end = old[start..].Reverse().Zip(now[start..].Reverse()).TakeWhile(pair => pair.First == pair.Second).Count();
        return [.. new[] { Line('-', old), Line('+', now) }.OfType<string>()];

        string? Line(char sign, string sql)
        {
            sql = end > 2 * Context ? $"{sql[..^(end - Context)]}…" : sql;
            sql = start > 3 * Context ? $"{sql[..Context]}…{sql[(start - Context)..]}" : sql;
            sql = sql.Length > LongestLine ? $"{sql[..(LongestLine - Context)]}…{sql[^Context..]}" : sql;
            return sql is [] ? null : $"{sign} {sql.ReplaceLineEndings(" ")}";
        }
    }

    private static IEnumerable<ChangedQuery> Find(ComparedEndpoint endpoint)
    {
        var (before, after) = (ListQueries(endpoint.Runs.Baseline), ListQueries(endpoint.Runs.Candidate));
        var (removed, added) = (Except(before, after), Except(after, before));
        var pairs = from old in removed
                    from now in added
                    let likeness = Likeness(old, now)
                    where likeness >= 0.5
                    orderby likeness descending
                    select (old, now);
        foreach (var (old, now) in pairs.ToList().Where(pair => removed.Contains(pair.old) && added.Contains(pair.now)))
        {
            removed.Remove(old);
            added.Remove(now);
            yield return new([endpoint.Name], now.Method, TextOf(old), TextOf(now));
        }

        foreach (var query in added)
        {
            yield return new([endpoint.Name], query.Method, null, TextOf(query));
        }

        foreach (var query in removed)
        {
            yield return new([endpoint.Name], CountText.WithoutLine(query.Method), TextOf(query), null);
        }
    }

    private static List<WorkItem> ListQueries(EndpointWork[] runs) =>
    [
        .. from run in runs
           from count in run.Steps.Select(step => run.Of(step, Plans.WorkKind.Queries)).Prepend(run.Queries)
           from item in count?.Items ?? []
           select item,
    ];

    private static List<WorkItem> Except(List<WorkItem> queries, List<WorkItem> others) =>
        [.. queries.Where(query => query.Each >= LeastEach).DistinctBy(TextOf)
            .Where(query => !others.Exists(other => IsSame(query, other)))];

    // A report of 2.5 has only the shortened names. EF Core names a parameter after its variable.
    private static bool IsSame(WorkItem query, WorkItem other) => query.Text is null || other.Text is null
        ? Parameter().Replace(query.Name, "?") == Parameter().Replace(other.Name, "?")
        : Parameter().Replace(query.Text, "?") == Parameter().Replace(other.Text, "?");

    // The share of words that both have, and a half for the same method.
    private static double Likeness(WorkItem old, WorkItem now)
    {
        var (before, after) = (TextOf(old).Split(' '), TextOf(now).Split(' '));
        var isSameMethod = CountText.WithoutLine(old.Method) == CountText.WithoutLine(now.Method);
        return ((double)before.Intersect(after).Count() / before.Union(after).Count()) + (isSameMethod ? 0.5 : 0);
    }

    private static string TextOf(WorkItem query) => query.Text ?? query.Name;

    private static string WithoutColumns(string sql) => Columns().Replace(sql, "… ");

    [GeneratedRegex(@"[@$]\w+")]
    private static partial Regex Parameter();

    [GeneratedRegex(@"(?<=\bSELECT (?:DISTINCT )?(?:TOP\(\S+\) )?)(?!DISTINCT )(?>(?:(?!\bFROM )[^()]){30,})(?=FROM )")]
    private static partial Regex Columns();
}
