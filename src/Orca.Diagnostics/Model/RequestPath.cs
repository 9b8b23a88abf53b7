using System.Collections.Immutable;

namespace Orca.Diagnostics.Model;

/// <summary>
/// Where a traced request spent its time, along its critical path. The steps add up to the client's time. Times are in seconds.
/// </summary>
/// <param name="TraceId">The trace ID.</param>
/// <param name="Endpoint">Orca's name of the endpoint.</param>
/// <param name="Start">The run time at which it was sent.</param>
/// <param name="Time">The client's time.</param>
/// <param name="Steps">Its steps. Equal ones are added up.</param>
internal sealed record RequestPath(string TraceId, string Endpoint, double Start, double Time, ImmutableArray<PathStep> Steps)
{
    /// <summary>Gets how many requests this one stands for.</summary>
    public double Weight { get; init; } = 1;

    /// <summary>Gets the time from its first query to the end of its last one, or to the server's end if it has one query.</summary>
    public double Held { get; init; }

    /// <summary>Gets the longest step in <see cref="Held"/>, or null.</summary>
    public PathStep? HeldIn { get; init; }

    /// <summary>Gets whether it broke off without a complete response: by a timeout, an error, or the end of the run.</summary>
    public bool IsUnanswered { get; init; }

    public double End => Start + Time;

    /// <summary>Gets the time in servers' own code, which no query or call covers.</summary>
    public double OwnTime => Steps.Where(step => step.Place.IsOwn).Sum(step => step.Time);

    public double BeforeServer => Steps.Where(step => step.Place.Kind == StepKind.BeforeServer).Sum(step => step.Time);

    public bool HasSpans => Steps.All(step => step.Place.Kind != StepKind.Unknown);

    /// <summary>Returns whether it came to an instance, or nobody knows where it went.</summary>
    public bool IsIn(ServiceView instance) =>
        Steps.Any(step => step.Place.Service == instance.Name) || Steps.All(step => step.Place.Service is []);
}

/// <summary>The time that a request spent in one place, and how often it came there.</summary>
internal sealed record PathStep(Place Place, double Time, int Count = 1)
{
    /// <summary>Gets the part of a query's time in which the service read its rows, or worked on them.</summary>
    public double Rows { get; init; }

    /// <summary>Gets how many rows it read, or 0 if that is unknown.</summary>
    public long RowCount { get; init; }
}

/// <summary>A place in a request.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Service">The service, or empty if it isn't known.</param>
/// <param name="Name">The query, call, or span that the kind refers to, or empty.</param>
/// <param name="IsCalled">Whether it is inside a call to another service.</param>
internal readonly record struct Place(StepKind Kind, string Service, string Name = "", bool IsCalled = false)
{
    /// <summary>Gets the status or the error that a retry follows.</summary>
    public string? Failure { get; init; }

    /// <summary>Gets whether it is time in a server that no query or call covers.</summary>
    public bool IsOwn => Kind is StepKind.BeforeQuery or StepKind.BeforeCall or StepKind.Inside or StepKind.After or StepKind.Unknown;

    /// <summary>Gets whether it is a query, and not the opening of a connection.</summary>
    public bool IsQuery => Kind == StepKind.Query && Name != TargetSpan.Connecting;

    public bool IsIn(ServiceView service) => Service == service.Name || Service.Length == 0;
}

internal enum StepKind
{
    /// <summary>Outside the server's span: the network, and queues before the server.</summary>
    BeforeServer,
    BeforeQuery,
    BeforeCall,

    /// <summary>In a span of the service's own code.</summary>
    Inside,

    /// <summary>After the last query or call, if there is one.</summary>
    After,
    Query,
    Call,
    CallQueue,

    /// <summary>Getting a connection for a query.</summary>
    Connection,

    /// <summary>The pause between a call that failed and its next attempt.</summary>
    Retry,

    /// <summary>The server's span didn't arrive, or other spans are missing.</summary>
    Unknown,
}
