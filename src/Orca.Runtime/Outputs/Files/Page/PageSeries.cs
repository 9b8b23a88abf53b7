using System.Text.Json;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Series;

namespace Orca.Outputs.Files.Page;

/// <summary>Writes the named series for the page, with a column of values for each line.</summary>
internal static class PageSeries
{
    public const int MaxDrones = 40;

    // Longer runs with many lines only show the maximum of several intervals, to limit the size of the page.
    private const int MaxPoints = 720_000;

    /// <summary>Returns the groups that have values, each with its number of names.</summary>
    public static Dictionary<string, int> CountNames(RunReport report) => report.Intervals
        .Where(interval => !interval.Correction)
        .SelectMany(interval => interval.Series)
        .DistinctBy(value => (value.Group, value.Name))
        .CountBy(value => value.Group, StringComparer.Ordinal)
        .ToDictionary(StringComparer.Ordinal);

    /// <summary>Lists the target's metrics that the plan names: those of its thresholds first.</summary>
    public static List<string> ListOwnMetrics(RunReport report)
    {
        var limited = report.Thresholds.Where(threshold => threshold.Text.Contains("target.", StringComparison.OrdinalIgnoreCase))
            .Select(threshold => ThresholdText.Parse(threshold.Text).TryGet(out var planned, out _) ? planned.Statistic : null)
            .Where(statistic => statistic is { IsOfTarget: true }).Select(statistic => statistic!.Name!);
        var queries = report.Plan.Member("targetMetrics") is { ValueKind: JsonValueKind.Object } all ? all.EnumerateObject().ToList() : [];
        return [.. limited.Union(queries.Select(query => query.Name))];
    }

    public static void Write(RunReport report, List<RunInterval> intervals, Utf8JsonWriter json)
    {
        var shown = report.Drones.OrderByDescending(drone => drone.Lost)
            .ThenByDescending(drone => Math.Max(drone.Lateness?.P99 ?? 0, drone.SchedulingDelay?.P99 ?? 0))
            .Take(MaxDrones).Select(drone => drone.Id).ToHashSet(StringComparer.Ordinal);
        var lines = GetLines(intervals, shown);
        var each = Math.Max(1, (int)Math.Ceiling((double)lines.Count * intervals.Count / MaxPoints));
        WriteTexts(json, "drones", shown);
        WriteTexts(json, "lost", report.Drones.Where(drone => drone.Lost).Select(drone => drone.Id));
        var failing = report.Scenarios.SelectMany(scenario => scenario.Measured.Checks).Where(check => check.Failed > 0);
        var ofCauses = report.Diagnosis?.Causes.SelectMany(cause => cause.Series) ?? [];
        WriteTexts(json, "first", [.. ListOwnMetrics(report), .. ofCauses, .. failing.Select(check => check.Name)]);
        json.WriteStartArray("lines");
        foreach (var (series, values) in lines.Values)
        {
            json.WriteStartObject();
            json.WriteString("id", string.Join('\n', series.Group, series.Name, series.Owner, series.Figure));
            json.WriteString("group", series.Group);
            json.WriteString("name", series.Name);
            json.WriteString("owner", series.Owner);
            json.WriteString("figure", series.Figure);
            json.WriteString("unit", series.Unit);
            json.WriteBoolean("isRate", series.Kind == SeriesKind.Count);

            // What a test didn't count is 0. What a drone or a source didn't report is unknown.
            json.WriteBoolean("isZeroIfMissing", series.Kind == SeriesKind.Count && WorkSeries.Has(series));
            json.WriteStartArray("values");
            foreach (var value in each == 1 ? values : values.Chunk(each).SelectMany(some => Enumerable.Repeat(some.Max(), some.Length)))
            {
                PageColumns.WriteValue(json, value);
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static OrderedDictionary<SeriesKey, Line> GetLines(List<RunInterval> intervals, HashSet<string> drones)
    {
        OrderedDictionary<SeriesKey, Line> lines = [];
        foreach (var (i, interval) in intervals.Index())
        {
            var ofDrones = interval.Drones.Where(drone => drones.Contains(drone.Drone)).SelectMany(DroneSeries.FromFigures);
            foreach (var value in ofDrones.Concat(interval.Series))
            {
                if (!lines.TryGetValue(value.Key, out var line))
                {
                    lines.Add(value.Key, line = new(value, new double?[intervals.Count]));
                }

                line.Values[i] =
                    value.Kind == SeriesKind.Count ? (line.Values[i] ?? 0) + (value.Value / interval.WorkSeconds) : value.Value;
            }
        }

        return lines;
    }

    private static void WriteTexts(Utf8JsonWriter json, string name, IEnumerable<string> texts)
    {
        json.WriteStartArray(name);
        foreach (var text in texts)
        {
            json.WriteStringValue(text);
        }

        json.WriteEndArray();
    }

    private sealed record Line(SeriesValue Series, double?[] Values);
}
