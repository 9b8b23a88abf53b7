using System.Buffers;
using System.IO.Compression;
using System.Text.Json;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Outputs.Files.Page;

/// <summary>
/// Writes the data for the charts as blocks of JSON: one for the run, all scenarios together, each scenario, each step, and the named
/// series.
/// </summary>
internal static class PageData
{
    /// <summary>The blocks with the wanted IDs. Each is compressed by gzip, in base64.</summary>
    public static IEnumerable<(string Id, string Text)> Blocks(RunReport report, Func<string, bool> isWanted) =>
        GetWriters(report).Where(block => isWanted(block.Id)).Select(block => (block.Id, Compress(block.Write)));

    /// <summary>The steps of a report, with the IDs of their blocks.</summary>
    public static IEnumerable<(string Id, string Scenario, string Step)> Steps(RunReport report) =>
        report.Scenarios.SelectMany(scenario => StepStatistics.InVisitOrder(scenario.Measured.Steps.Concat(scenario.WarmUp?.Steps ?? []))
            .Select(step => (scenario.Name, Step: step.Name)).Distinct()).Select((found, i) => ($"t{i}", found.Name, found.Step));

    private static IEnumerable<(string Id, Action<Utf8JsonWriter> Write)> GetWriters(RunReport report)
    {
        var intervals = GetRegularIntervals(report);
        yield return ("run", json => PageTimeline.Write(report, intervals, json));
        yield return ("all", json => WriteScope(
            json, intervals, interval => interval.Total, report.Totals,
            GetLimits(report, report.Scenarios is [var only] ? only.Name : JudgedWork.SwarmName)));
        yield return ("series", json => PageSeries.Write(report, intervals, json));
        foreach (var (i, scenario) in report.Scenarios.Index())
        {
            yield return ($"s{i}", json => WriteScope(
                json, intervals, interval => FindFigures(interval, scenario.Name), scenario.Measured,
                GetLimits(report, scenario.Name)));
        }

        foreach (var (id, scenario, step) in Steps(report))
        {
            yield return (id, json => WriteStep(json, intervals, interval => FindFigures(interval, scenario)?.Steps.FirstOrDefault(found => found.Name == step), GetLimits(report, scenario, step)));
        }
    }

    private static List<RunInterval> GetRegularIntervals(RunReport report) => [.. report.Intervals.Where(interval => !interval.Correction)];

    /// <summary>Finds the figures of a scenario in an interval. If the warm-up ends in this interval, returns the larger part, because percentiles can't be averaged.</summary>
    private static IntervalFigures? FindFigures(RunInterval interval, string scenario)
    {
        var measured = interval.Scenarios.FirstOrDefault(figures => figures.Name == scenario);
        var warmUp = interval.WarmUp.FirstOrDefault(figures => figures.Name == scenario);
        return warmUp is null || warmUp.Started + warmUp.Ok + warmUp.Failed < (measured?.Started + measured?.Ok + measured?.Failed ?? 0) ? measured : warmUp;
    }

    /// <summary>Gets the thresholds that limit the times of a scenario or step.</summary>
    private static IEnumerable<ThresholdResult> GetLimits(RunReport report, string scenario, string? step = null) => report.Thresholds.Where(result =>
        result.Unit == "ms" && (result.Step ?? step) == step && ThresholdText.Parse(result.Text).TryGet(out var threshold, out _)
        && threshold.Scenario == scenario && threshold.Step == step && threshold is { IsOfStage: false, Location: null }
        && StatisticText.IsTime(threshold.Statistic) && threshold.Statistic is { OfService: false, Of: null, OfRequests: null });

    private static void WriteLimits(Utf8JsonWriter json, IEnumerable<ThresholdResult> limits)
    {
        json.WriteStartArray("limits");
        foreach (var threshold in limits)
        {
            json.WriteStartObject();
            json.WriteString("of", threshold.Subject[(threshold.Subject.LastIndexOf(' ') + 1)..]);
            json.WriteNumber("limit", threshold.Limit);
            json.WriteBoolean("active", ThresholdText.Parse(threshold.Text).TryGet(out var parsed, out _) && parsed.Statistic.OfActive);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static List<(string Kind, long Count)>? CountErrors(IntervalFigures? figures, RunInterval interval)
    {
        var errors = figures?.Errors.Select(error => (error.Kind, error.Count)).ToList();
        if (interval.CountFailedStarts(ReferenceEquals(figures, interval.Total) ? null : figures?.Name) is > 0 and var starts)
        {
            errors?.Add(("failed starts", starts));
        }

        return errors;
    }

    private static void WriteScope(
        Utf8JsonWriter json, List<RunInterval> intervals, Func<RunInterval, IntervalFigures?> of, WorkStatistics exact,
        IEnumerable<ThresholdResult> limits)
    {
        WriteLimits(json, limits);
        IntervalFigures?[] all = [.. intervals.Select(of)];
        void Column(string name, Func<IntervalFigures, RunInterval, double?> value) => PageColumns.Write(json, name, all.Zip(intervals, (figures, interval) => figures is null ? null : value(figures, interval)));
        void Times(string name, Func<IntervalFigures, TimeStatistics?> times) => PageColumns.WriteTimes(json, name, all.Select(figures => figures is null ? null : times(figures)));

        Column("usersAsked", (figures, _) => figures.UsersAsked);
        Column("users", (figures, _) => figures.Users);
        Column("due", (figures, interval) => figures.ArrivalsAsked / interval.WorkSeconds);
        Column("arrivals", (figures, interval) => figures.Arrivals / interval.WorkSeconds);
        Column("started", (figures, interval) => figures.Started / interval.WorkSeconds);
        Column("ok", (figures, interval) => figures.Ok / interval.WorkSeconds);
        Column("failed", (figures, interval) => figures.Failed / interval.WorkSeconds);
        Column("dropped", (figures, interval) => figures.Dropped / interval.WorkSeconds);
        Column("missed", (figures, interval) => figures.Missed / interval.WorkSeconds);
        Column("sent", (figures, interval) => (figures.Http?.BytesSent ?? 0) / interval.WorkSeconds);
        Column("received", (figures, interval) => (figures.Http?.BytesReceived ?? 0) / interval.WorkSeconds);
        Times("response", figures => figures.Response);
        Times("service", figures => figures.Service);
        if (all.Any(figures => figures?.Active is not null))
        {
            Times("active", figures => figures.Active ?? figures.Response);
        }

        WriteExact(json, "exact", exact.Response);
        WriteExact(json, "exactActive", exact.Active);
        WriteKinds(json, "errors", intervals, [.. all.Zip(intervals, CountErrors)]);
        WriteKinds(json, "statuses", intervals, [.. all.Select(figures => figures is null ? null : CountResponses(figures.Http))]);
        WriteHeat(json, all);
    }

    private static void WriteExact(Utf8JsonWriter json, string name, TimeStatistics? times)
    {
        if (times is null)
        {
            return;
        }

        json.WriteStartObject(name);
        json.WriteNumber("count", times.Count);
        json.WriteNumber("p50", times.P50);
        json.WriteNumber("p95", times.P95);
        json.WriteNumber("p99", times.P99);
        json.WriteEndObject();
    }

    private static List<(string Kind, long Count)> CountResponses(HttpStatistics? http) =>
        http is null ? [] : [.. RequestText.CountResponses([http]).Append((Kind: "no response", Count: http.Broken)).Where(some => some.Count > 0)];

    private static void WriteKinds(Utf8JsonWriter json, string name, List<RunInterval> intervals, List<(string Kind, long Count)>?[] all)
    {
        const int most = 8;
        var kinds = all.SelectMany(counts => counts ?? []).GroupBy(error => error.Kind, StringComparer.Ordinal)
            .OrderByDescending(errors => errors.Sum(error => error.Count)).ThenBy(errors => errors.Key, StringComparer.Ordinal).Select(errors => errors.Key).ToList();
        json.WriteStartArray(name);
        foreach (var kind in kinds.Take(most))
        {
            Write(kind, error => error.Kind == kind);
        }

        if (kinds.Count > most)
        {
            var others = kinds.Skip(most).ToHashSet(StringComparer.Ordinal);
            Write($"{others.Count} other kinds", error => others.Contains(error.Kind));
        }

        json.WriteEndArray();

        void Write(string kind, Func<(string Kind, long Count), bool> of)
        {
            json.WriteStartObject();
            json.WriteString("kind", kind);
            PageColumns.Write(json, "rate",
                all.Zip(intervals, (counts, interval) => counts?.Where(of).Sum(error => error.Count) / interval.WorkSeconds));
            json.WriteEndObject();
        }
    }

    private static void WriteHeat(Utf8JsonWriter json, IntervalFigures?[] all)
    {
        if (all.All(figures => figures?.Spread is null))
        {
            return;
        }

        json.WriteStartObject("heat");
        json.WriteStartArray("first");
        foreach (var figures in all)
        {
            PageColumns.WriteValue(json, figures?.Spread?.First);
        }

        json.WriteEndArray();
        json.WriteStartArray("counts");
        foreach (var figures in all)
        {
            if (figures?.Spread is not { } spread)
            {
                json.WriteNullValue();
                continue;
            }

            json.WriteStartArray();
            foreach (var count in spread.Counts)
            {
                json.WriteNumberValue(count);
            }

            json.WriteEndArray();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void WriteStep(Utf8JsonWriter json, List<RunInterval> intervals, Func<RunInterval, StepStatistics?> of, IEnumerable<ThresholdResult> limits)
    {
        WriteLimits(json, limits);
        StepStatistics?[] all = [.. intervals.Select(of)];
        json.WriteBoolean("step", true);
        PageColumns.Write(
            json, "ok", all.Zip(intervals, (step, interval) => step is null ? null : (double?)(step.Ok / interval.WorkSeconds)));
        PageColumns.Write(
            json, "failed", all.Zip(intervals, (step, interval) => step is null ? null : (double?)(step.Failed / interval.WorkSeconds)));
        PageColumns.WriteTimes(json, "service", all.Select(step => step?.Service));
    }

    public static string Compress(Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            write(json);
            json.WriteEndObject();
        }

        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
        {
            gzip.Write(buffer.WrittenSpan);
        }

        return Convert.ToBase64String(packed.GetBuffer(), 0, (int)packed.Length);
    }
}
