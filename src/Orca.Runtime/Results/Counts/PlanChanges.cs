using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Orca.Plans;

namespace Orca.Results.Counts;

/// <summary>Finds a table that a query has read by an index, and now scans, and other changes of plans that can cost as much.</summary>
/// <remarks>
/// A scan alone fails nothing, as most applications have some. A cheaper read of the same table must be gone, and that query must keep
/// its scans. So neither a new query nor another order of a join fails. What only real data could decide is a warning.
/// </remarks>
internal static partial class PlanChanges
{
    /// <summary>Returns the compared scans, or null if a side has no plans.</summary>
    public static ComparedWork? Compare(ComparedEndpoint endpoint)
    {
        if (endpoint.Runs is not { Baseline: [.., { Plans: { } before }], Candidate: [.., { Plans: { } after }] })
        {
            return null;
        }

        var row = new ComparedWork(WorkKind.Scans, endpoint.Name, before.Sum(plan => plan.Scans), after.Sum(plan => plan.Scans));
        if (FindLoss(before, after) is { } loss)
        {
            return row with
            {
                Finding = Finding.MoreWork,
                Text = $"{row.Name} now scans {loss.Table}{CountWording.At(loss.Query)}. It used {loss.Index}.",
                Cause = new(loss.Table, 0) { Method = loss.Query.Method },
            };
        }

        return row.Candidate < row.Baseline && FindLoss(after, before) is { } gain
            ? row with { Finding = Finding.LessWork, Text = $"{row.Name} now reads {gain.Table} by {gain.Index}. It scanned that table." }
            : row with { Finding = Finding.SameWork, Text = $"{row.Name} hasn't replaced an index lookup with a table scan." };
    }

    /// <summary>Names each query that fails nothing, but may read far more rows of a large table.</summary>
    public static IEnumerable<string> ListRisks(ComparedEndpoint endpoint) =>
        from change in QueryChange.Match(endpoint.Runs.Baseline[^1].Plans ?? [], endpoint.Runs.Candidate[^1].Plans ?? [])
        where FindLoss(change) is null && (change.Before is not [] || endpoint.Runs.Baseline[^1].Scans is not null)
        from text in change.After.Select(read => FindRisk(change, read)).Append(FindDroppedSearch(change)).OfType<string>().Take(1)
        select $"{endpoint.Name} now {text}{CountWording.At(change.After[0].Query)}.";

    // A join that is gone may have been the query's best filter.
    private static string? FindDroppedSearch(QueryChange change) => (
        from old in change.Before
        let filter = old.Clauses.SkipWhile(word => word != "WHERE").TakeWhile(word => word != "ORDER")
        where !change.After.Exists(old.HasTableOf)
            && filter.Any(word => old.Read.Terms.Contains($"{word}=?", StringComparer.OrdinalIgnoreCase))
        select $"runs a query without its search of {old.Read.Table} by ({old.Read.Condition})").FirstOrDefault();

    private static string? FindRisk(QueryChange change, QueryRead now)
    {
        if (change.After.TrueForAll(read => read.Read.IsUnique))
        {
            return null;
        }

        // A read is harmless if the query had one of that table that was no better. An added join can only lose by a scan.
        var risks = change.Before.Where(now.HasTableOf).Select(old => FindRisk(old, now)).ToList();
        if (risks is [])
        {
            return now.Read.Access == TableAccess.FullScan ? $"scans {now.Read.Table}" : null;
        }

        return risks.Contains(null) ? null : risks[0];
    }

    private static string? FindRisk(QueryRead old, QueryRead now)
    {
        var (before, after, table) = (old.Read, now.Read, now.Read.Table);
        if (MayBeMisread(old, now))
        {
            return $"counts a scan of {table} that Orca 2.6 may have missed (record the baseline again)";
        }

        if (after.Access > before.Access && Scans(now))
        {
            return $"scans {table}";
        }

        if (before.Terms.Any(term => !after.Keeps(term)) && (after.Access == TableAccess.Search || Scans(now)))
        {
            return after.Condition is null
                ? $"reads {table} without an index for ({before.Condition})"
                : $"searches {table} by ({after.Condition}) instead of ({before.Condition})";
        }

        return FindLaterStop(old, now) ?? FindNarrowerIndex(before, after) ?? FindOtherIndex(old, now);
    }

    // PostgreSQL can still search for each column, but reads all that one of them finds.
    private static string? FindNarrowerIndex(TableRead before, TableRead after) =>
        before.IndexedColumns > 1 && after.IndexedColumns < before.IndexedColumns && !after.IsUnique
            ? $"searches {after.Table} by ({after.Condition}) without its composite index"
            : null;

    private static string? FindLaterStop(QueryRead old, QueryRead now)
    {
        if (!StopsEarly(old) || now.Read.IsUnique)
        {
            return null;
        }

        if (!StopsEarly(now))
        {
            return $"reads all matching rows of {now.Read.Table} instead of only the first ones";
        }

        return HasFilter(now) && now.Clauses.Except(old.Clauses).Any()
            ? $"has another filter or order for {now.Read.Table}, and can read many rows before it reaches its limit"
            : null;
    }

    // A report of 2.6 has no conditions.
    private static string? FindOtherIndex(QueryRead old, QueryRead now) =>
        old.Sql == now.Sql && !old.IsLike(now)
        && old.Read is { Access: TableAccess.Search, Condition: null } && now.Read.Access == TableAccess.Search
            ? $"searches {now.Read.Table} by {NameIndex(now.Read)} instead of {NameIndex(old.Read)}"
            : null;

    // It also has a search for any null check in an index, and on SQLite for any min or max with an index.
    private static bool MayBeMisread(QueryRead old, QueryRead now) =>
        old.Sql == now.Sql && old.Read is { Access: TableAccess.Search, Condition: null, StopsEarly: false }
        && now.Read.Access != TableAccess.Search
        && (now.Read.Condition is not null || (old.Read.Index == now.Read.Index && Extreme().IsMatch(now.Sql)));

    private static Loss? FindLoss(ImmutableArray<QueryPlan> before, ImmutableArray<QueryPlan> after) =>
        QueryChange.Match(before, after).Select(FindLoss).FirstOrDefault(loss => loss is not null);

    private static Loss? FindLoss(QueryChange change) =>
        FindLoss(change, read => read.Read.Access == TableAccess.FullScan)
        ?? (change.After.Exists(IsFilteredPage) ? FindLoss(change, read => read.Read.Access != TableAccess.Search) : null);

    private static Loss? FindLoss(QueryChange change, Func<QueryRead, bool> isCostly)
    {
        var (wide, stillWide) = (change.Before.FindAll(IsWide), change.After.FindAll(IsWide));
        if (!wide.TrueForAll(scan => stillWide.Exists(scan.HasTableOf)))
        {
            return null;
        }

        foreach (var table in change.After.GroupBy(read => read.Read.Table))
        {
            var earlier = change.Before.FindAll(read => read.Read.Table == table.Key);
            if (table.Count(isCostly) <= earlier.Count(isCostly) || table.Count(IsCheap) >= earlier.Count(IsCheap))
            {
                continue;
            }

            var scan = table.Where(isCostly).MinBy(read => earlier.Count(read.IsLike))!;
            var lost = earlier.Where(IsCheap).MinBy(read => table.Count(read.IsLike))!;
            if (!MayBeHarmless(lost, scan) && !MayBeMisread(lost, scan))
            {
                return new(table.Key, NameIndex(lost.Read), scan.Query);
            }
        }

        return null;

        bool IsCheap(QueryRead read) => !isCostly(read);

        bool IsWide(QueryRead read) => isCostly(read) || SearchesOnlyNulls(read);
    }

    private static bool MayBeHarmless(QueryRead lost, QueryRead scan)
    {
        // With fewer filters, the first rows are found sooner.
        if (StopsEarly(scan) && (!HasFilter(scan) || scan.Clauses.ToHashSet().IsProperSubsetOf(lost.Clauses)))
        {
            return true;
        }

        // With a filter, the old scan may have read the whole table too. An unchanged page that loses its order is clear enough.
        if (lost.Read.Access == TableAccess.OrderedScan)
        {
            return HasFilter(lost) && !(lost.Sql == scan.Sql && IsFilteredPage(scan));
        }

        // A column can be null in nearly all rows, or in nearly none.
        var keptNullChecks = scan.Read.Terms.Intersect(lost.Read.Terms).Where(TableRead.IsNullCheck);
        return SearchesOnlyNulls(lost) || !keptNullChecks.All(lost.Read.HasOneValueFor);
    }

    // PostgreSQL finds a min or a max by IS NOT NULL, which does spare rows.
    private static bool SearchesOnlyNulls(QueryRead read) =>
        read.Read.Condition?.Contains('?') == false && read.Read.Condition.Contains(" IS NULL", StringComparison.Ordinal);

    // Without a filter, a scan up to a limit reads no more than a search.
    private static bool Scans(QueryRead read) => read.Read.Access == TableAccess.FullScan || HasFilter(read);

    private static bool HasFilter(QueryRead read) => read.Sql.Contains(" WHERE ", StringComparison.OrdinalIgnoreCase);

    private static bool IsFilteredPage(QueryRead read) => HasFilter(read)
        && !read.Sql.StartsWith("SELECT min(", StringComparison.OrdinalIgnoreCase)
        && !read.Sql.StartsWith("SELECT max(", StringComparison.OrdinalIgnoreCase);

    // A plan doesn't show that EXISTS needs only one row.
    private static bool StopsEarly(QueryRead read) => read.Read.StopsEarly || read.Read.Access == TableAccess.OrderedScan
        || read.Sql.StartsWith("SELECT EXISTS", StringComparison.OrdinalIgnoreCase);

    private static string NameIndex(TableRead read) => read.Index is { } index ? $"the index {index}" : "its primary key";

    [GeneratedRegex(@"\b(min|max)\(", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Extreme();

    private sealed record Loss(string Table, string Index, WorkItem Query);
}
