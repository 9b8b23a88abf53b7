using Orca.Results.Queues;

namespace Orca.Results.Series;

/// <summary>The series of declared queues. A missing message stays in the backlog, because it may still arrive.</summary>
internal sealed class QueueSeries
{
    private readonly Dictionary<(string Name, string? Figure), double> _shown = [];

    public static SeriesValue[] ListBacklogs(RunInterval interval) =>
        [.. interval.Series.Where(value => value is { Group: RunSeries.Queues, Figure: null })];

    /// <summary>Notes what an interval has counted, also one of an earlier leader.</summary>
    public void Note(RunInterval interval)
    {
        foreach (var value in interval.Series.Where(value => value is { Group: RunSeries.Queues, Kind: SeriesKind.Count }))
        {
            _shown[(value.Name, value.Figure)] = _shown.GetValueOrDefault((value.Name, value.Figure)) + value.Value;
        }
    }

    public IEnumerable<SeriesValue> Next(QueueLedger ledger) =>
        from queue in ledger.Accounts.Zip(ledger.RecentDelays)
        let account = queue.First
        where account.Gap == QueueGap.None
        let counts = account.ToCounts()
        from value in (SeriesValue[])
        [
            new(RunSeries.Queues, $"backlog of {account.Queue.Name}", "", SeriesKind.Peak, account.Backlog),
            .. StreamSeries.Times(RunSeries.Queues, $"delay of {account.Queue.Name}", queue.Second),
            .. QueueCount.All.Where(row => !row.IsOnlyFinal).Select(row => Count(account, row.Name, row.Get(counts))),
        ]
        where value is not { Kind: SeriesKind.Count, Value: 0 }
        select value;

    private SeriesValue Count(QueueAccount account, string figure, long total)
    {
        var name = $"messages of {account.Queue.Name}";
        return new(RunSeries.Queues, name, "", SeriesKind.Count, total - _shown.GetValueOrDefault((name, figure))) { Figure = figure };
    }
}
