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
            ReleasedSum = step => step.Queries,
        },
        new(WorkKind.Calls, "call", "made")
        {
            ItemVerb = "called",
            Get = endpoint => endpoint.Calls,
            Set = (endpoint, count) => endpoint with { Calls = count },
            ReleasedSum = step => step.Calls,
        },
        new(WorkKind.Exceptions, "exception", "threw")
        {
            Get = endpoint => endpoint.Exceptions,
            Set = (endpoint, count) => endpoint with { Exceptions = count },
            ReleasedSum = step => step.Exceptions,
        },
        new(WorkKind.Allocated, null, "allocated"),
    ];

    /// <summary>Gets the kinds that are counted for each endpoint.</summary>
    public static ImmutableArray<WorkKind> OfEndpoints { get; } = [.. All.Where(row => row.Set is not null).Select(row => row.Kind)];

    /// <summary>Gets what a method did with one item, such as an address.</summary>
    public string ItemVerb { get; private init; } = Verb;

    public Func<EndpointWork, WorkCount?> Get { get; private init; } = _ => null;

    public Func<EndpointWork, WorkCount?, EndpointWork>? Set { get; private init; }

    /// <summary>Gets the sum for a step, which is all that a report of 2.5 has for it.</summary>
    public Func<StepWork, long?> ReleasedSum { get; private init; } = _ => null;

    public static CountKind Of(WorkKind kind) => All.First(row => row.Kind == kind);
}
