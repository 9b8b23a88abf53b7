using System.Collections.Immutable;

namespace Orca.Results;

/// <summary>How the database reads the tables of a query. It has only names, and no values.</summary>
/// <param name="Query">The query, its place, and how often a request runs it.</param>
/// <param name="Reads">One entry for each time that the plan names a table.</param>
public sealed record QueryPlan(WorkItem Query, ImmutableArray<TableRead> Reads)
{
    /// <summary>Gets the scans that the query causes for each request. One that ends at a limit counts as a half.</summary>
    internal double Scans =>
        Query.Each * Reads.Sum(read => read.Access switch { TableAccess.FullScan => 1, TableAccess.OrderedScan => 0.5, _ => 0 });
}

/// <summary>How a plan reads one table.</summary>
/// <param name="Table">The table's name.</param>
/// <param name="Access">How much of it is read.</param>
/// <param name="Index">The index that is used, or <see langword="null"/>.</param>
public sealed record TableRead(string Table, TableAccess Access, string? Index = null)
{
    private const string And = " AND ", NotNull = " IS NOT NULL";

    /// <summary>Gets what indexes can search for, such as <c>tenant=? AND email=?</c>, or <see langword="null"/>.</summary>
    public string? Condition { get; init; }

    /// <summary>Gets whether a unique key finds at most one row for each value.</summary>
    public bool IsUnique { get; init; }

    /// <summary>Gets whether the read can end once the query has enough rows.</summary>
    public bool StopsEarly { get; init; }

    /// <summary>Gets the most columns of the condition that one index covers. Only a search on PostgreSQL has a value.</summary>
    public int? IndexedColumns { get; init; }

    internal string[] Terms => Condition?.Split(And) ?? [];

    /// <summary>Returns whether a term of a condition only skips nulls, which usually spares few rows.</summary>
    internal static bool IsNullCheck(string term) => term.EndsWith(NotNull, StringComparison.Ordinal);

    internal static string? JoinTerms(IEnumerable<string> terms) => string.Join(And, terms.Distinct()) is [_, ..] text ? text : null;

    /// <summary>Returns whether this read searches by a term, or by one value of that term's column.</summary>
    internal bool Keeps(string term) => Terms.Contains(term) || HasOneValueFor(term);

    internal bool HasOneValueFor(string term)
    {
        var column = IsNullCheck(term) ? term[..^NotNull.Length] : term.TrimEnd('<', '>', '?');
        return Terms.Contains($"{column}=?");
    }
}

/// <summary>The ways to read a table, the cheapest first.</summary>
public enum TableAccess
{
    /// <summary>An index finds the rows.</summary>
    Search,

    /// <summary>A scan in the order of an index, which ends once the query's limit is reached.</summary>
    OrderedScan,

    /// <summary>A scan of the whole table, or of a whole index.</summary>
    FullScan,
}
