using System.Globalization;
using Orca.Results;
using static Orca.Outputs.Files.IntervalCsv;

namespace Orca.Outputs.Files;

/// <summary>
/// The rows of <c>intervals.csv</c>: one for each scenario and step in each interval. Times are in milliseconds, run times in seconds.
/// </summary>
internal static class IntervalsFile
{
    private static readonly CultureInfo Plain = CultureInfo.InvariantCulture;

    public static readonly string[] Columns =
    [
        "part", "scenario", "step", "users_asked", "users", "arrivals_asked", "arrivals", "started", "ok", "failed",
        "dropped", "missed", "interrupted", "rate", .. TimeColumns("response"), .. TimeColumns("service"), "lateness_p99_ms", "bytes_sent", "bytes_received",
    ];

    public static IEnumerable<IEnumerable<string>> GetRows(RunInterval interval) =>
    [
        .. GetRows("total", interval.Total),
        .. interval.WarmUp.SelectMany(figures => GetRows("warm-up", figures)),
        .. interval.Scenarios.SelectMany(figures => GetRows("measured", figures)),
    ];

    private static IEnumerable<IEnumerable<string>> GetRows(string part, IntervalFigures figures) =>
        [Row(part, figures), .. figures.Steps.Select(step => Row(part, figures.Name, step))];

    private static IEnumerable<string> Row(string part, IntervalFigures figures) =>
    [
        part, part == "total" ? "" : Quoted(figures.Name), "",
        Text(figures.UsersAsked), Text(figures.Users), Text(figures.ArrivalsAsked), Text(figures.Arrivals), Text(figures.Started), Text(figures.Ok), Text(figures.Failed),
        Text(figures.Dropped), Text(figures.Missed), Text(figures.Interrupted), Text(figures.Rate), .. Times(figures.Response), .. Times(figures.Service),
        Text(figures.LatenessP99), Text(figures.Http?.BytesSent ?? 0), Text(figures.Http?.BytesReceived ?? 0),
    ];

    private static IEnumerable<string> Row(string part, string scenario, StepStatistics step) =>
    [
        part, Quoted(scenario), Quoted(step.Name),
        "", "", "", "", "", Text(step.Ok), Text(step.Failed),
        "", "", "", Text(step.Rate), .. Times(null), .. Times(step.Service),
        "", "", "",
    ];

    private static IEnumerable<string> TimeColumns(string of) => ((string[])["min", "mean", "p50", "p90", "p95", "p99", "max"]).Select(figure => $"{of}_{figure}_ms");

    private static string[] Times(TimeStatistics? times) => times is null
        ? ["", "", "", "", "", "", ""]
        : [Text(times.Min), Text(times.Mean), Text(times.P50), Text(times.P90), Text(times.P95), Text(times.P99), Text(times.Max)];

    private static string Text(long value) => value.ToString(Plain);

    private static string Text(double? value) => value is { } known ? IntervalCsv.Text(known) : "";
}
