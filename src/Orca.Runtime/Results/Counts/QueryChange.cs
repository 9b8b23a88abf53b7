using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Orca.Results.Counts;

/// <summary>The reads of a query, and those of the queries that have replaced it.</summary>
internal sealed record QueryChange(List<QueryRead> Before, List<QueryRead> After)
{
    /// <summary>Gives each new query the most similar old one. A split query has several successors, and an added one no origin.</summary>
    public static List<QueryChange> Match(ImmutableArray<QueryPlan> before, ImmutableArray<QueryPlan> after)
    {
        var (old, now) = (GroupByQuery(before), GroupByQuery(after));
        var removed = old.Where(query => !now.Contains(query.Key)).ToList();
        var successors = now.ToLookup(query => old.Contains(query.Key) ? query.Key : FindOrigin(query.First()));
        var orphans = removed.Where(query => !successors.Contains(query.Key)).SelectMany(query => query).ToList();
        return [.. successors.Select(same => Create([.. old[same.Key]], [.. same.SelectMany(query => query)]))];

        string FindOrigin(QueryRead query) => removed.MaxBy(other => query.LikenessTo(other.First()))?.Key ?? "";

        // A join can replace several queries.
        QueryChange Create(List<QueryRead> origin, List<QueryRead> reads) =>
            new([.. origin, .. orphans.Where(read => reads.Exists(read.HasTableOf) && !origin.Exists(read.HasTableOf))], reads);
    }

    private static ILookup<string, QueryRead> GroupByQuery(ImmutableArray<QueryPlan> plans) => plans
        .DistinctBy(plan => plan.Query.Text ?? plan.Query.Name)
        .SelectMany(plan => plan.Reads, (plan, read) => new QueryRead(plan.Query, read))
        .ToLookup(read => read.Sql);
}

/// <summary>How a query reads one table.</summary>
internal sealed partial record QueryRead(WorkItem Query, TableRead Read)
{
    public string Sql => Query.Text ?? Query.Name;

    /// <summary>Gets the words that choose its rows, without the names of parameters.</summary>
    public string[] Clauses => [.. Word().Matches(Sql).Select(word => word.Value.ToUpperInvariant()).SkipWhile(word => word != "FROM")];

    public bool HasTableOf(QueryRead other) => other.Read.Table == Read.Table;

    public bool IsLike(QueryRead other) => HasTableOf(other) && (other.Read.Access, other.Read.Index) == (Read.Access, Read.Index);

    /// <summary>Returns the share of words that both queries have, and a half for the same method.</summary>
    public double LikenessTo(QueryRead other)
    {
        var (own, others) = (Clauses, other.Clauses);
        var isSameMethod = CountText.WithoutLine(Query.Method) == CountText.WithoutLine(other.Query.Method);
        return (own.Intersect(others).Count() / (1.0 + own.Union(others).Count())) + (isSameMethod ? 0.5 : 0);
    }

    [GeneratedRegex(@"(?<![@$\w])\w+|[<>=]+")]
    private static partial Regex Word();
}
