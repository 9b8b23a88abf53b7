namespace Orca.Diagnostics.Model;

/// <summary>Joins what drivers and listeners report about one request, so that each query and each wait is one span.</summary>
internal static class DatabaseSpans
{
    /// <summary>The kind of database behind a connection that Orca doesn't know. It can wrap any driver.</summary>
    public const string Unknown = "other_sql";

    public static List<TargetSpan> Join(IReadOnlyList<TargetSpan> spans)
    {
        var reporters = spans.Where(span => span.Database.Length > 0 && span.Name != TargetSpan.Connecting)
            .DistinctBy(span => (span.Service, span.Kind, span.Database, span.Origin)).ToList();
        bool IsCopy(TargetSpan span) => span.Origin is SpanOrigin.SqlClient or SpanOrigin.EntityFramework && reporters.Exists(other =>
            other.Origin < span.Origin && other.Kind == span.Kind && other.Service == span.Service
            && (other.Database == span.Database || (span.Database == Unknown && other.Database is not ("redis" or "mongodb"))));

        // Rows come by their end. If another span begins while they are read, their time is also that of other work.
        List<TargetSpan> joined = [];
        var kept = spans.Where(span => span.Kind != SpanKind.Transaction && !IsCopy(span));
        foreach (var span in kept.OrderBy(span => span.Origin == SpanOrigin.Rows ? span.End : span.Start))
        {
            if (span.Origin == SpanOrigin.Rows)
            {
                if (joined is [.., { Kind: SpanKind.Query, Origin: not SpanOrigin.Span } query] && query.Start <= span.Start)
                {
                    joined[^1] = query with { End = Math.Max(query.End, span.End) };
                }

                continue;
            }

            // The wait for the pool is over when the driver begins to open a connection.
            if (span.Name == TargetSpan.Connecting && joined is [.., { Kind: SpanKind.Connection } wait])
            {
                joined[^1] = wait with { End = Math.Min(wait.End, span.Start) };
            }

            joined.Add(span);
        }

        return joined;
    }
}
