namespace Orca.Results.Text;

/// <summary>Words the figures of a queue.</summary>
internal static class QueueText
{
    public static string Count(QueueStatistics queue)
    {
        (long Count, string Word)[] always = [(queue.Sent, "sent"), (queue.Delivered, "delivered"), (queue.Lost, "lost")];
        (long Count, string Word)[] ifAny =
            [(queue.Withdrawn, "withdrawn"), (queue.Unknown, "unknown"), (queue.Duplicates, "twice"), (queue.Late, "after the wait")];
        var parts = always.Concat(ifAny.Where(part => part.Count > 0)).Select(part => $"{Figures.Count(part.Count)} {part.Word}");
        return $"{queue.Name}: {string.Join(", ", parts)}.";
    }
}
