using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Results.Counts;

/// <summary>Finds a table that an endpoint's queries have read by an index, and now scan.</summary>
/// <remarks>
/// A scan alone is no finding, as most applications have some. A cheaper read of the same table must be gone, and the scans of all tables
/// together must be more. So neither a new query nor another order of a join counts.
/// </remarks>
internal static class PlanChanges
{
    /// <summary>Returns the compared scans, or null if a side has no plans.</summary>
    public static ComparedWork? Compare(ComparedEndpoint endpoint)
    {
        if (endpoint.Runs is not { Baseline: [.., { Plans: { } before }], Candidate: [.., { Plans: { } after }] })
        {
            return null;
        }

        var row = new ComparedWork(WorkKind.Scans, endpoint.Name, before.Sum(plan => plan.Scans), after.Sum(plan => plan.Scans));
        if (row.Candidate > row.Baseline && FindLoss(before, after) is { } loss)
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

    /// <summary>Names unchanged queries that now search another index. Only real data shows whether that one finds far more rows.</summary>
    public static IEnumerable<string> ListOtherIndexes(ComparedEndpoint endpoint)
    {
        var reads = endpoint.Runs.Select(run => ListReads(run.Plans ?? []).FindAll(read => read.Read.Access == TableAccess.Search));
        var (before, after) = (reads.Baseline[^1], reads.Candidate[^1]);
        return from old in before.Where(read => !after.Exists(read.IsLike))
               from now in after.Where(read => !before.Exists(read.IsLike))
               where old.Sql == now.Sql && old.Read.Table == now.Read.Table
               select $"{endpoint.Name} now searches {now.Read.Table} by {NameIndex(now.Read)} instead of {NameIndex(old.Read)}.";
    }

    private static string NameIndex(TableRead read) => read.Index is { } index ? $"the index {index}" : "its primary key";

    private static Loss? FindLoss(ImmutableArray<QueryPlan> before, ImmutableArray<QueryPlan> after) =>
        FindLoss(before, after, TableAccess.FullScan) ?? FindLoss(before, after, TableAccess.OrderedScan);

    private static Loss? FindLoss(ImmutableArray<QueryPlan> before, ImmutableArray<QueryPlan> after, TableAccess costlyFrom)
    {
        var (old, now) = (ListReads(before), ListReads(after));
        if (now.Count(IsCostly) <= old.Count(IsCostly))
        {
            return null;
        }

        foreach (var table in now.GroupBy(read => read.Read.Table))
        {
            var earlier = old.FindAll(read => read.Read.Table == table.Key);
            if (table.Count(IsCostly) > earlier.Count(IsCostly) && table.Count(IsCheap) < earlier.Count(IsCheap))
            {
                var scan = table.Where(IsCostly).MinBy(read => earlier.Count(read.IsLike))!;
                var lost = earlier.Where(IsCheap).MinBy(read => table.Count(read.IsLike))!;
                return new(table.Key, NameIndex(lost.Read), scan.Query);
            }
        }

        return null;

        // Without a filter, a scan up to a limit reads no more than a search.
        bool IsCostly(QueryRead read) => read.Read.Access == TableAccess.FullScan
            || (read.Read.Access >= costlyFrom && read.Sql.Contains(" WHERE ", StringComparison.OrdinalIgnoreCase));

        bool IsCheap(QueryRead read) => !IsCostly(read);
    }

    private static List<QueryRead> ListReads(ImmutableArray<QueryPlan> plans) =>
        [.. plans.DistinctBy(plan => plan.Query.Text ?? plan.Query.Name).SelectMany(plan => plan.Reads, QueryRead.Of)];

    private sealed record QueryRead(WorkItem Query, TableRead Read)
    {
        public string Sql => Query.Text ?? Query.Name;

        public static QueryRead Of(QueryPlan plan, TableRead read) => new(plan.Query, read);

        public bool IsLike(QueryRead other) => other.Read == Read && other.Query.Name == Query.Name;
    }

    private sealed record Loss(string Table, string Index, WorkItem Query);
}
