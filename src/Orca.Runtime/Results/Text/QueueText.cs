namespace Orca.Results.Text;

/// <summary>Words the figures of a queue.</summary>
internal static class QueueText
{
    public static string Count(QueueStatistics queue)
    {
        var parts =
            from row in QueueCount.All
            let count = row.Get(queue)
            where count > 0 || row.ShowsZero
            select $"{Figures.Count(count)} {(count == 1 ? row.Singular : row.Name)}";
        return $"{queue.Name}: {string.Join(", ", parts)}.";
    }
}
