using System.Text.RegularExpressions;
using Orca.Diagnostics.Model;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Diagnostics.Counting;

/// <summary>Finds the things that count among the spans of one request, each once.</summary>
internal static partial class RequestCounts
{
    private static readonly Dictionary<SpanKind, WorkKind> Kinds = new()
    {
        [SpanKind.Query] = WorkKind.Queries,
        [SpanKind.Call] = WorkKind.Calls,
        [SpanKind.Exception] = WorkKind.Exceptions,
        [SpanKind.Rows] = WorkKind.Rows,
        [SpanKind.Bytes] = WorkKind.Allocated,
    };

    public static ILookup<WorkKind, TargetSpan> Find(TracedRequest request, IReadOnlyList<TargetSpan> spans)
    {
        // A timer that a click has started keeps its user's state, and would count for all later clicks.
        if (spans.Where(span => span.Origin == SpanOrigin.Circuit).Min(span => (long?)span.Start) is { } first)
        {
            spans = [.. spans.Where(span => span.Start >= first && span.Start <= first + request.Time.Ticks)];
        }

        // What a driver sends to open a connection depends on its pool. EF Core's other events repeat its commands for a diagnosis.
        var openings = spans.Where(span => span.Kind == SpanKind.Connection || span.Name == TargetSpan.Connecting).ToList();
        var skipped = openings.Select(span => span.Id).ToHashSet(StringComparer.Ordinal);
        var work = spans.Where(span => Kinds.ContainsKey(span.Kind) && span.Database != OtherStores.Redis
            && span.Origin is not (SpanOrigin.EntityFramework or SpanOrigin.Rows)
            && !skipped.Contains(span.Id) && !skipped.Contains(span.ParentId)).ToList();

        // SqlClient has one event for each command. OpenTelemetry makes its spans from those, and can lose or nest some.
        var withEvents = work.Where(span => span.Origin == SpanOrigin.SqlClient).Select(span => (span.Service, span.Database)).ToHashSet();
        work.RemoveAll(span => span.Origin == SpanOrigin.Span && withEvents.Contains((span.Service, span.Database)));

        // Of nested spans, such as an operation of MongoDB and its commands, the inner ones count. A query's calls are a part of it.
        var byId = work.Where(span => span.Kind != SpanKind.Exception).ToDictionary(span => span.Id, StringComparer.Ordinal);
        var inner = work.FindAll(span => span.Kind != SpanKind.Call || FindOuter(span)?.Kind != SpanKind.Query);
        var outer = inner.Where(span => span.Origin == SpanOrigin.Span).Select(span => FindOuter(span)?.Id).ToHashSet();
        inner.RemoveAll(span => outer.Contains(span.Id) || (span.Kind == SpanKind.Query && TransactionStep().IsMatch(span.Name)));

        var reporters = inner.Where(span => span.Database.Length > 0)
            .DistinctBy(span => (span.Service, span.Database, span.Origin)).ToList();
        return inner.Where(span => span.Origin == SpanOrigin.Span || !reporters.Exists(other => DatabaseSpans.Replaces(other, span)))
            .ToLookup(span => Kinds[span.Kind]);

        // OpenTelemetry's span for SqlClient stays current after its end, and so becomes the parent of whatever comes next.
        TargetSpan? FindOuter(TargetSpan span) =>
            byId.GetValueOrDefault(span.ParentId) is { } parent && span.Start + (span.Length / 2) < parent.End ? parent : null;
    }

    // Only some drivers report these, so they count for none.
    [GeneratedRegex(
        @"^(begin( transaction)?|start transaction[^;]*|commit|rollback( to [^;]*)?|(release )?savepoint [^;]*"
        + @"|set (session )?transaction [^;]*(; ?start transaction[^;]*)?|(commit|abort)transaction( \S+)?);?$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex TransactionStep();
}
