using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>The tables of streams, of how they ended, and of the delivery of stamped messages.</summary>
internal static class StreamTables
{
    public static Table Messages(RunReport report)
    {
        var table = Table.Of("Messages", ListStreams(report),
        [
            new("messages of", stream => stream.Name) { Width = 30 },
            new("sent", stream => Cell.Count(stream.Sent), Priority.High) { Width = 11 },
            new("sent rate", stream => Cell.Rate(stream.SentRate), Priority.PageOnly),
            new("received", stream => Cell.Count(stream.Received)) { Width = 11 },
            new("rate", stream => Cell.Rate(stream.ReceivedRate), Priority.Low) { Width = 11 },
            new("first p50", stream => Cell.Time(stream.First?.P50), Priority.PageOnly),
            new("first p95", stream => Cell.Time(stream.First?.P95)),
            new("gap p50", stream => Cell.Time(stream.Gap?.P50), Priority.PageOnly),
            new("gap p99", stream => Cell.Time(stream.Gap?.P99)),
            new("gap max", stream => Cell.Time(stream.Gap?.Max), Priority.Low),
            new("bytes sent", stream => Cell.Bytes(stream.BytesSent), Priority.PageOnly),
            new("bytes received", stream => Cell.Bytes(stream.BytesReceived), Priority.PageOnly),
        ]);
        return table with { MostRows = 10, Notes = [new("A message's time is when the test reads its last byte.", ShownIn.Page)] };
    }

    public static Table Ends(RunReport report)
    {
        var table = Table.Of("Streams", ListStreams(report).Where(stream => stream.Count > 0),
        [
            new("streams of", stream => stream.Name) { Width = 30 },
            new("count", stream => Cell.Count(stream.Count)) { Width = 11 },
            new("failed", stream => Cell.Failures(stream.Failed)) { Width = 9 },
            new("duration p50", stream => Cell.Time(stream.Duration?.P50), Priority.Low),
            new("duration max", stream => Cell.Time(stream.Duration?.Max), Priority.PageOnly),
            new("ended by", DescribeEnds, Priority.High),
            new("example", stream =>
                stream.Errors is [{ Sample: [_, ..] sample }, ..] ? new(sample) { IsCode = true } : null, Priority.PageOnly),
        ]);
        return table with { MostRows = 10 };

        static Cell DescribeEnds(StreamStatistics stream) => new(
            string.Join(", ", stream.Errors.Concat(stream.Ends).Select(end => $"{end.Kind} × {Figures.Count(end.Count)}")),
            stream.Failed > 0 ? Tone.Bad : Tone.Plain);
    }

    public static Table Delivery(RunReport report)
    {
        var channels = from scenario in report.Scenarios
                       from channel in scenario.Measured.Deliveries ?? []
                       where channel.Sent + channel.Received > 0
                       select channel with { Name = NameIn(report, scenario, channel.Name) };
        return Table.Of("Delivery", channels,
        [
            new("delivery of", channel => channel.Name) { Width = 30 },
            new("sent", channel => Cell.Count(channel.Sent), Priority.Low),
            new("received", channel => Cell.Count(channel.Received), Priority.High),
            new("lost", channel => Cell.Failures(channel.Lost)),
            new("duplicates", channel => Cell.Failures(channel.Duplicates), Priority.High),
            new("reordered", channel => Cell.Failures(channel.Reordered), Priority.High),
            new("p50", channel => Cell.Time(channel.Delay?.P50), Priority.Low),
            new("p95", channel => Cell.Time(channel.Delay?.P95), Priority.PageOnly),
            new("p99", channel => Cell.Time(channel.Delay?.P99)),
            new("max", channel => Cell.Time(channel.Delay?.Max), Priority.PageOnly),
            new("clocks ±", channel => channel.ClockError > 0 ? Cell.Time(channel.ClockError) : null),
        ]);
    }

    public static Table Queues(RunReport report) => Table.Of("Queues", report.Queues ?? [],
    [
        new("queue", queue => queue.Name) { Width = 30 },
        .. QueueCount.All.Select(ToColumn),
        new("peak backlog", queue => Cell.Count(queue.PeakBacklog), Priority.Low),
        new("p50", queue => Cell.Time(queue.Delay?.P50), Priority.Low),
        new("p95", queue => Cell.Time(queue.Delay?.P95), Priority.PageOnly),
        new("p99", queue => Cell.Time(queue.Delay?.P99)),
        new("max", queue => Cell.Time(queue.Delay?.Max), Priority.PageOnly),
        new("clocks ±", queue => queue.ClockError > 0 ? Cell.Time(queue.ClockError) : null),
    ]);

    private static TableColumn<QueueStatistics> ToColumn(QueueCount row)
    {
        return row.IsBad ? new(row.Name, Show) : new(row.Name, Show, Priority.High);

        Cell? Show(QueueStatistics queue) => row.Get(queue) switch
        {
            0 when !row.ShowsZero => null,
            var count => row.IsBad ? Cell.Failures(count) : Cell.Count(count),
        };
    }

    private static IEnumerable<StreamStatistics> ListStreams(RunReport report) =>
        from scenario in report.Scenarios
        from stream in scenario.Measured.Streams ?? []
        select stream with { Name = NameIn(report, scenario, stream.Name) };

    private static string NameIn(RunReport report, ScenarioReport scenario, string name) =>
        report.Scenarios.Length > 1 ? $"{scenario.Name} / {name}" : name;
}
