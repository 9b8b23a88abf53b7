using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>The table with a row for each location, and below it one for each of several scenarios.</summary>
internal static class LocationTables
{
    public static Table Times(RunReport report)
    {
        var locations = report.Locations ?? [];
        var hasRequests = locations.Any(location => location.Requests > 0);
        var table = Table.Of("Locations", locations.SelectMany(ListRows),
        [
            new("location", row => row.Name) { Width = 30 },
            new("drones", row => row.Whole is { } whole ? Cell.Count(whole.Drones.Length) : null, Priority.PageOnly),
            new("planned", row => row.Whole is { } whole ? Cell.Share(whole.PlannedShare) : null, Priority.Low),
            new("share", row => row.Whole is { } whole ? Cell.Share(whole.Share) : null, Priority.High),
            new("iterations", row => Cell.Count(row.Work.Finished), Priority.High),
            new("failed", row => Cell.Failures(row.Work.Failed), Priority.High),
            new("rate", row => Cell.Rate(row.Work.Rate), Priority.PageOnly),
            Time("p50", 50, times => times.P50, Priority.Low),
            Time("p95", 95, times => times.P95, Priority.Always),
            Time("p99", 99, times => times.P99, Priority.High),
            new("requests", row => hasRequests && row.Whole is { } whole ? Cell.Count(whole.Requests) : null, Priority.PageOnly),
            new("failed requests", row => hasRequests && row.Whole is { } whole ? Cell.Failures(whole.FailedRequests) : null,
                locations.Any(location => location.FailedRequests > location.Totals.Failed) ? Priority.High : Priority.PageOnly),
            new("connect", row => row.Whole?.ConnectTime is { } time ? Cell.Time(time) : null, Priority.Low),
        ],
        row => new() { Kind = row.Whole is null ? RowKind.Member : RowKind.Group });
        var without = report.Drones.Count(drone => drone.Location is null);
        return table with
        {
            Notes =
            [
                new(report.Totals.Active is null ? null : "The times of locations are without think time."),
                new(without == 0 ? null : $"These rows lack the work of {Figures.Count(without, "drone")} without a location."),
            ],
        };

        static TableColumn<Row> Time(string name, double percentile, Func<TimeStatistics, double> read, Priority priority) =>
            WorkTables.Percentile<Row>(
                name, percentile, row => TimesOf(row.Work) is { } times ? read(times) : null, row => row.Work.KnownPercentile, priority);
    }

    /// <summary>Describes each location in one line, for outputs without tables.</summary>
    public static IEnumerable<string> Lines(RunReport report) =>
        from location in report.Locations ?? []
        let times = TimesOf(location.Totals)
        select $"Location {location.Name}: {Figures.Count(location.Totals.Finished, "iteration")} ({Figures.Percent(location.Share)}), "
            + $"{Figures.Count(location.Totals.Failed)} failed, "
            + $"p50 {Figures.Time(times?.P50)}, p95 {Figures.Time(times?.P95)}, p99 {Figures.Time(times?.P99)}";

    private static TimeStatistics? TimesOf(WorkStatistics work) => work.Active ?? work.Response;

    private static IEnumerable<Row> ListRows(LocationReport location) =>
    [
        new(location.Name, location.Totals, location),
        .. location.Scenarios.Where(_ => location.Scenarios.Length > 1).Select(scenario => new Row(scenario.Name, scenario.Measured, null)),
    ];

    private sealed record Row(string Name, WorkStatistics Work, LocationReport? Whole);
}
