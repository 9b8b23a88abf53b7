using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>The tables of scenarios and their steps.</summary>
internal static class WorkTables
{
    private const string TimesNote = "A scenario's row has the response times of whole iterations. "
        + "They begin at the intended start, so they include waiting. "
        + "(service time) and the times of steps begin at the actual start. All include failed iterations.";

    public static Table Measured(RunReport report) => Create("Scenarios and steps", report, scenario => scenario.Measured) with
    {
        Notes = [new(TimesNote, ShownIn.Page), new(report.Totals.Active is null ? null : WorkText.ActiveNote)],
    };

    public static Table WarmUp(RunReport report)
    {
        var hasAny = report.Scenarios.Any(scenario => scenario.WarmUp is { Finished: > 0 } or { Steps.IsEmpty: false });
        return Create("Warm-up", report, scenario => hasAny ? scenario.WarmUp : null) with
        {
            For = ShownIn.Page,
            IsFolded = true,
            Notes = [new($"The first {Figures.Clock(report.WarmUp)} are excluded from metrics and thresholds.")],
        };
    }

    /// <summary>A column of a percentile, which knows from which percentile on the times of a row are unknown.</summary>
    public static TableColumn<T> Percentile<T>(
        string name, double percentile, Func<T, double?> read, Func<T, double> known, Priority priority = Priority.Always) =>
        new(name, row => Cell.Percentile(read(row), percentile, known(row)), priority) { Width = 9 };

    private static Table Create(string title, RunReport report, Func<ScenarioReport, WorkStatistics?> getWork)
    {
        List<Row> rows =
        [
            .. from scenario in report.Scenarios
               from row in getWork(scenario) is { } work ? ListRows(scenario.Name, work) : []
               select row with { RateUnit = scenario.RateUnit },
        ];
        var all = rows.Select(row => row.Times).OfType<TimeStatistics>().DefaultIfEmpty(new()).ToList();
        var plot = new RangePlot(all.Min(times => times.P50), all.Max(times => times.P99));
        return Table.Of(title, rows,
        [
            new("scenario / step", row => row.Name) { Width = 30 },
            new("count", row => Cell.Count(row.Count)) { Width = 11 },
            new("failed", row => Cell.Failures(row.Failed), Priority.High) { Width = 9 },
            new("failed %", row => Cell.Share(row.Failed, row.Count) with { Tone = Cell.Failures(row.Failed).Tone }, Priority.PageOnly),
            new("rate", row => Cell.Rate(row.Rate, row.RateUnit), Priority.Low) { Width = 11 },
            new("p50 – p95 – p99", row => row.Times is null ? null : new("") { Html = plot.Draw(row.Times) }, Priority.PageOnly),
            Time("min", 0, times => times.Min, Priority.PageOnly),
            Time("mean", 0, times => times.Mean, Priority.PageOnly),
            Time("p50", 50, times => times.P50, Priority.Low),
            Time("p75", 75, times => times.P75, Priority.PageOnly),
            Time("p90", 90, times => times.P90, Priority.PageOnly),
            Time("p95", 95, times => times.P95, Priority.Always),
            Time("p99", 99, times => times.P99, Priority.Always),
            Time("p99.9", 99.9, times => times.P999, Priority.PageOnly),
            Time("p99.99", 99.99, times => times.P9999, Priority.PageOnly),
            Time("max", 100, times => times.Max, Priority.Low),
        ],
        row => new() { Kind = row.Kind, For = row.For });

        static TableColumn<Row> Time(string name, double percentile, Func<TimeStatistics, double> read, Priority priority) =>
            Percentile<Row>(name, percentile, row => row.Times is null ? null : read(row.Times), row => row.Known, priority);
    }

    private static IEnumerable<Row> ListRows(string scenario, WorkStatistics work)
    {
        Row whole = new(RowKind.Group, scenario, work.Finished, work.Failed, work.Rate, work.Response, work.KnownPercentile);
        yield return whole;
        if (work.Active is not null)
        {
            yield return whole with { Kind = RowKind.Aspect, Name = WorkText.ActiveRow, Times = work.Active };
        }

        if (work.Response is not null && work.Service != work.Response)
        {
            yield return whole with { Kind = RowKind.Aspect, Name = "(service time)", Times = work.Service, For = ShownIn.Page };
        }

        foreach (var step in StepStatistics.InVisitOrder(work.Steps).Where(step => step.Service is not null))
        {
            var known = step.KnownPercentile ?? 100;
            yield return new(RowKind.Member, step.Name, step.Ok + step.Failed, step.Failed, step.Rate, step.Service, known);
        }
    }

    private sealed record Row(
        RowKind Kind, string Name, long Count, long Failed, double Rate, TimeStatistics? Times, double Known, ShownIn For = ShownIn.All)
    {
        public string? RateUnit { get; init; }
    }
}
