using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Results.Counts;

/// <summary>Describes one kind of count. Thresholds, comparisons, and outputs take what they know about it from this table.</summary>
/// <param name="Kind">Its public name. In lower case, that is also its plural, and its name in a threshold.</param>
/// <param name="Singular">What one of them is called, or null for bytes.</param>
/// <param name="Verb">What a request did with them.</param>
internal sealed record CountKind(WorkKind Kind, string? Singular, string Verb)
{
    private static readonly ImmutableArray<CountKind> All =
    [
        new(WorkKind.Queries, "query", "ran")
        {
            Get = endpoint => endpoint.Queries,
            Set = (endpoint, count) => endpoint with { Queries = count },
        },
        new(WorkKind.Calls, "call", "made")
        {
            ItemVerb = "called",
            Get = endpoint => endpoint.Calls,
            Set = (endpoint, count) => endpoint with { Calls = count },
        },
        new(WorkKind.Exceptions, "exception", "threw")
        {
            Get = endpoint => endpoint.Exceptions,
            Set = (endpoint, count) => endpoint with { Exceptions = count },
        },
        new(WorkKind.Rows, "row", "read")
        {
            Get = endpoint => endpoint.Rows,
            Set = (endpoint, count) => endpoint with { Rows = count },
            Bound = new(Factor: 1.5, Least: 10),
            WhenKnown = "Rows are counted only if EF Core sends all of a request's commands.",
        },
        new(WorkKind.Scans, "scan", "made")
        {
            Get = endpoint => endpoint.Scans,
            Set = (endpoint, count) => endpoint with { Scans = count },
            WhenKnown = "Query plans are available only for EF Core on PostgreSQL and SQLite, for most single SELECT statements.",
        },
        new(WorkKind.Allocated, null, "allocated")
        {
            Get = endpoint => endpoint.Allocated,
            Set = (endpoint, count) => endpoint with { Allocated = count },
            Bound = new(Factor: 1.2, Least: 4_000),
            WhenKnown = "Measuring allocations needs more HTTP requests, because Orca excludes the first ones of each step. "
                + "If many paths share a route, name that endpoint in the test.",
        },
        new(WorkKind.Sent, null, "sent")
        {
            Get = endpoint => endpoint.Sent,
            Set = (endpoint, count) => endpoint with { Sent = count },
            Bound = new(Factor: 2, Least: 10_000),
            WhenKnown = "Response sizes are available only for endpoints, and for steps that request a single endpoint.",
        },
    ];

    /// <summary>Gets the kinds of which any rise fails a comparison.</summary>
    public static ImmutableArray<WorkKind> Basic { get; } = [.. All.Where(row => row.WhenKnown is null).Select(row => row.Kind)];

    /// <summary>Gets the other kinds, causes before their effects. They fail a comparison only if both sides had the hook.</summary>
    public static ImmutableArray<WorkKind> Costs { get; } = [.. All.Select(row => row.Kind).Except(Basic)];

    /// <summary>Gets the rise from which a comparison fails, if small ones are tolerated.</summary>
    public RiseBound? Bound { get; private init; }

    /// <summary>Gets what Orca needs to count it, if it can be unknown for single endpoints.</summary>
    public string? WhenKnown { get; private init; }

    /// <summary>Gets what a method did with one item, such as an address.</summary>
    public string ItemVerb { get; private init; } = Verb;

    public required Func<EndpointWork, WorkCount?> Get { get; init; }

    public required Func<EndpointWork, WorkCount?, EndpointWork> Set { get; init; }

    public static CountKind Of(WorkKind kind) => All.First(row => row.Kind == kind);

    /// <summary>Lists the kinds that the outputs of a run show.</summary>
    public static ImmutableArray<WorkKind> ListShown(TargetWork work) => work.HasHook ? [.. Basic, .. Costs] : Basic;
}
