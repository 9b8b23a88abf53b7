using System.Diagnostics;

namespace Orca.Diagnostics.Model;

/// <summary>A span as a source received it. Its texts are untrusted.</summary>
/// <param name="TraceId">32 hexadecimal digits in lower case.</param>
/// <param name="Id">16 hexadecimal digits in lower case.</param>
/// <param name="ParentId">The ID of its parent, or empty.</param>
/// <param name="Name">Its name.</param>
/// <param name="Kind">Its kind.</param>
/// <param name="Start">Its start, by the service's clock.</param>
/// <param name="Duration">Its length.</param>
/// <param name="Attributes">Its attributes, by OpenTelemetry's conventions. See <see cref="TargetSpan.Attributes"/>.</param>
internal sealed record ReceivedSpan(
    string TraceId,
    string Id,
    string ParentId,
    string Name,
    ActivityKind Kind,
    DateTimeOffset Start,
    TimeSpan Duration,
    IReadOnlyDictionary<string, string> Attributes)
{
    public SpanOrigin Origin { get; init; }

    /// <inheritdoc cref="TargetSpan.Site"/>
    public int Site { get; init; }

    /// <inheritdoc cref="TargetSpan.RowCount"/>
    public int RowCount { get; init; }
}

/// <summary>What reported a span. Several can report one query, and then the first of these counts.</summary>
internal enum SpanOrigin
{
    Span,
    SqlClient,
    EntityFramework,

    /// <summary>EF Core's time for reading the rows of the query before it.</summary>
    Rows,

    /// <summary>The first message of an action on a circuit. It doesn't wait for the handler, so it has no length.</summary>
    Circuit,

    /// <summary>The start of one of EF Core's commands, or an exception. It has no length, and is only counted.</summary>
    Count,
}
