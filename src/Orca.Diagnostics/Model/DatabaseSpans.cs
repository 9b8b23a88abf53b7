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

        // A driver's span is lost if its text is too long, and few drivers have spans for a transaction's steps.
        // So the driver's other spans say nothing about these.
        bool IsCopy(TargetSpan span) => span.Origin is SpanOrigin.SqlClient or SpanOrigin.EntityFramework
            && (span.Name is TargetSpan.TooLong or TargetSpan.Begin or TargetSpan.Commit or TargetSpan.Rollback
                ? spans.Where(other => Overlap(other, span) > span.Length / 2)
                : reporters)
            .Any(other => Replaces(other, span));

        // Rows come by their end.
        List<TargetSpan> joined = [];
        var kept = spans.Where(span => span.Kind != SpanKind.Transaction && span.Origin != SpanOrigin.Count && !IsCopy(span));
        foreach (var span in kept.OrderBy(span => span.Origin == SpanOrigin.Rows ? span.End : span.Start))
        {
            if (span.Origin == SpanOrigin.Rows)
            {
                AddRows(joined, span);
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

    /// <summary>Returns whether a span's reporter only repeats what that of another span reports.</summary>
    public static bool Replaces(TargetSpan other, TargetSpan span) =>
        other.Origin < span.Origin && other.Kind == span.Kind && other.Service == span.Service
        && (other.Database == span.Database || (span.Database == Unknown && other.Database is not ("redis" or "mongodb")));

    private static long Overlap(TargetSpan one, TargetSpan other) => Math.Min(one.End, other.End) - Math.Max(one.Start, other.Start);

    // A driver's span lasts until the last row, and a listener's until the first.
    private static void AddRows(List<TargetSpan> joined, TargetSpan rows)
    {
        var index = joined.FindLastIndex(span => span.Start <= rows.Start);
        if (index < 0 || joined[index] is not { Kind: SpanKind.Query } query)
        {
            return;
        }

        if (index == joined.Count - 1)
        {
            var whole = query.Origin == SpanOrigin.Span ? query : query with { End = Math.Max(query.End, rows.End) };
            joined[index] = whole with { Rows = Math.Max(0, Overlap(whole, rows)), RowCount = rows.RowCount };
        }
        else if (joined.Skip(index + 1).Where(span => span.End <= query.End).Sum(span => span.Length) > (query.End - rows.Start) / 2)
        {
            // The time belongs to the calls and queries that the service makes for the rows.
            joined[index] = query with { End = Math.Min(query.End, rows.Start) };
        }
    }
}
