using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orca.Plans;

namespace Orca.Results;

/// <summary>What the target did for the requests of a run, excluding the warm-up. What Orca couldn't see is null, not zero.</summary>
public sealed record TargetWork
{
    /// <summary>Gets the work for each endpoint, and for each step with clicks on a circuit.</summary>
    public ImmutableArray<EndpointWork> Endpoints { get; init; } = [];

    /// <summary>Gets the bytes that the whole service allocated for each request, with those of tracing.</summary>
    public double? Allocated { get; init; }

    /// <summary>Gets the types and methods that samples found most of those bytes in.</summary>
    public ImmutableArray<WorkItem> Allocations { get; init; } = [];

    /// <summary>Gets how many methods the JIT had optimized at the end, which tells how warm the service was.</summary>
    public int? OptimizedMethods { get; init; }

    /// <summary>Gets whether the service had used the driver of a database; <see langword="null"/> if Orca can't tell.</summary>
    public bool? UsesDatabase { get; init; }

    /// <summary>Gets why counts are missing, or can be too low. No limit passes on those.</summary>
    public ImmutableArray<WorkGap> Gaps { get; init; } = [];

    /// <summary>Gets whether Orca started the service with its startup hook, which adds rows, plans, and each request's bytes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasHook { get; init; }

    /// <summary>Gets the stores that the service used and Orca can't count, such as <c>Redis</c>; or <see langword="null"/>.</summary>
    public ImmutableArray<string>? Uncounted { get; init; }

    /// <summary>Gets how many queries belonged to no request, as those of a background job do; or <see langword="null"/>.</summary>
    public long? BackgroundQueries { get; init; }

    /// <summary>Gets what else can make the counts mislead, without making them incomplete; or <see langword="null"/>.</summary>
    public ImmutableArray<string>? Notes { get; init; }

    /// <summary>Gets the latest migrations that the database had and the build lacked; null if Orca has read no history.</summary>
    [JsonInclude]
    internal string[]? UnknownMigrations { get; init; }

    /// <summary>Returns why a kind of work is incomplete for all endpoints, or null.</summary>
    /// <remarks>A cause, such as an unsupported driver, comes after its symptom.</remarks>
    internal string? FindGap(WorkKind kind) => FindGapOfAll() ?? Gaps.LastOrDefault(gap => gap.Kind == kind)?.Text;

    /// <summary>Returns why the counts of all kinds are incomplete, or null.</summary>
    internal string? FindGapOfAll() => Gaps.FirstOrDefault(gap => gap.Kind is null)?.Text;
}

/// <summary>The work for the requests to one endpoint.</summary>
public sealed record EndpointWork
{
    /// <summary>With fewer traced requests, a mean decides nothing, unless the endpoint had no more.</summary>
    internal const int FewestCounted = 5;

    /// <summary>Gets the scenario's name.</summary>
    public required string Scenario { get; init; }

    /// <summary>Gets the name of the endpoint or, for clicks, of their step.</summary>
    public required string Name { get; init; }

    /// <summary>Gets whether these are actions on a circuit of Blazor Server.</summary>
    public bool IsClick { get; init; }

    /// <summary>Gets how many requests the test sent.</summary>
    public long Requests { get; init; }

    /// <summary>Gets how many of them were traced, and counted in the service.</summary>
    public long Counted { get; init; }

    /// <summary>Gets why the counts of this endpoint are incomplete, or <see langword="null"/>.</summary>
    public string? Gap { get; init; }

    /// <summary>Gets the commands to databases.</summary>
    public WorkCount? Queries { get; init; }

    /// <summary>Gets the calls to other services.</summary>
    public WorkCount? Calls { get; init; }

    /// <summary>Gets the exceptions, with those that the service caught.</summary>
    public WorkCount? Exceptions { get; init; }

    /// <summary>Gets the rows that its queries returned.</summary>
    public WorkCount? Rows { get; init; }

    /// <summary>Gets the tables that its queries read without searching an index.</summary>
    public WorkCount? Scans { get; init; }

    /// <summary>Gets the bytes that a request allocated, without the first requests of each step. The items come from samples.</summary>
    public WorkCount? Allocated { get; init; }

    /// <summary>Gets the bytes of the response's body.</summary>
    public WorkCount? Sent { get; init; }

    /// <summary>Gets the plans of the queries that the database has explained, or <see langword="null"/>.</summary>
    public ImmutableArray<QueryPlan>? Plans { get; init; }

    /// <summary>Gets the methods that blocked a thread while they waited for a task, or <see langword="null"/>.</summary>
    public ImmutableArray<string>? BlockingMethods { get; init; }

    /// <summary>Gets the most calls that one request had in progress at once, or <see langword="null"/>.</summary>
    public int? CallsAtOnce { get; init; }

    /// <summary>Gets the parts of the steps that sent the traced requests.</summary>
    public ImmutableArray<StepWork> Steps { get; init; } = [];
}

/// <summary>One kind of work for the counted requests to an endpoint.</summary>
public sealed record WorkCount
{
    /// <summary>Gets the mean for each request.</summary>
    public double Mean { get; init; }

    /// <summary>Gets how many requests had each count. Counts above 100 are rounded to two digits, and bytes to three.</summary>
    public ImmutableSortedDictionary<int, long> Spread { get; init; } = ImmutableSortedDictionary<int, long>.Empty;

    /// <summary>Gets what they consist of, the most frequent first.</summary>
    public ImmutableArray<WorkItem> Items { get; init; } = [];
}

/// <summary>A query, a call, or a type, in one place of the service.</summary>
/// <param name="Name">The query without its values, the method and address of the call, or the name of the type.</param>
/// <param name="Each">How often it occurs for each request or, for an allocation, with how many bytes.</param>
public sealed record WorkItem(string Name, double Each)
{
    /// <summary>Gets the application's innermost method, with its line if that is known; or <see langword="null"/>.</summary>
    public string? Method { get; init; }

    /// <summary>Gets the application's method that called <see cref="Method"/> most often, or <see langword="null"/>.</summary>
    public string? CalledBy { get; init; }

    /// <summary>Gets the query without its values, if <see cref="Name"/> shortens it; or <see langword="null"/>.</summary>
    public string? Text { get; init; }
}

/// <summary>The requests that one step sent to an endpoint, and the sums of their work.</summary>
/// <param name="Name">The step's name.</param>
/// <param name="Counted">The requests that were counted.</param>
/// <param name="Queries">Their queries.</param>
/// <param name="Calls">Their calls.</param>
/// <param name="Exceptions">Their exceptions.</param>
public sealed record StepWork(string Name, long Counted, long? Queries = null, long? Calls = null, long? Exceptions = null)
{
    /// <summary>Gets its counts by their names, such as <c>queries</c>; <see langword="null"/> unless it shares its endpoint.</summary>
    public ImmutableSortedDictionary<string, WorkCount>? Counts { get; init; }
}

/// <summary>Why counts are missing, or can be too low.</summary>
/// <param name="Text">The reason, in whole sentences.</param>
/// <param name="Kind">The only kind of work that it is about, or <see langword="null"/> for all.</param>
public sealed record WorkGap(string Text, WorkKind? Kind = null);
