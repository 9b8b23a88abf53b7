using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Results;

/// <summary>Describes one count of a queue. Sentences, tables, series, history, comparisons, and thresholds use this table.</summary>
/// <param name="Name">Its name in all outputs. Stores keep it, so it may not change.</param>
/// <param name="Get">Gets the count.</param>
internal sealed record QueueCount(string Name, Func<QueueStatistics, long> Get)
{
    public static ImmutableArray<QueueCount> All { get; } =
    [
        new("sent", queue => queue.Sent) { ShowsZero = true },
        new("delivered", queue => queue.Delivered) { ShowsZero = true, MayLackUnknown = true, Statistic = StreamFigure.Delivery },
        new("lost", queue => queue.Lost)
        {
            ShowsZero = true,
            MayLackUnknown = true,
            IsOnlyFinal = true,
            IsBad = true,
            Statistic = StreamFigure.Lost,
            FailuresAmong = queue => queue.Sent - queue.Withdrawn,
        },
        new("withdrawn", queue => queue.Withdrawn),
        new("unknown", queue => queue.Unknown) { IsOnlyFinal = true, IsBad = true },
        new("duplicates", queue => queue.Duplicates)
        {
            Singular = "duplicate",
            IsBad = true,
            Statistic = StreamFigure.Duplicates,
            FailuresAmong = queue => queue.Delivered + queue.Duplicates,
        },
        new("late", queue => queue.Late) { MayLackUnknown = true, IsBad = true },
    ];

    public string Singular { get; private init; } = Name;

    /// <summary>Gets whether sentences and tables show it even if it is zero.</summary>
    public bool ShowsZero { get; private init; }

    public bool IsBad { get; private init; }

    /// <summary>Gets whether unknown messages could belong to it.</summary>
    public bool MayLackUnknown { get; private init; }

    /// <summary>Gets whether intervals lack it, because a missing message can arrive until the run ends.</summary>
    public bool IsOnlyFinal { get; private init; }

    /// <summary>Gets the statistic by which a threshold limits it, or null.</summary>
    public StreamFigure? Statistic { get; private init; }

    /// <summary>Gets the whole of which it is a share, or null if comparisons and thresholds don't count it as failures.</summary>
    public Func<QueueStatistics, long>? FailuresAmong { get; private init; }
}
