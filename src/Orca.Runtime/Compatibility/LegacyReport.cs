using System.ComponentModel;
using System.Text.Json.Serialization;
using Orca.Results.Text;

namespace Orca.Results;

/// <summary>Computes the fields that a report of Orca 1.0 lacks from those that it has.</summary>
internal static class LegacyReport
{
    public static RunReport Complete(RunReport report) => report.Sentence.Text.Length > 0 ? report : report with
    {
        Sentence = new(report.Reasons.FirstOrDefault()?.Text ?? $"{Figures.Count(report.Totals.Ok)} of {Figures.Count(report.Totals.Finished, "iteration")} passed at {Figures.Rate(report.Totals.Rate)}."),
        Notes = report.Completeness.DocumentsNotStored is > 0 and var count ? [$"{Figures.Count(count, "document")} for Elasticsearch couldn't be stored."] : [],
        Reasons = [.. report.Reasons.Select(reason => reason with { Threshold = FindThreshold(report, reason) })],
        Scenarios = [.. report.Scenarios.Select(scenario => scenario with { Measured = Complete(scenario.Measured), WarmUp = scenario.WarmUp is { } warmUp ? Complete(warmUp) : null })],
        Intervals = [.. report.Intervals.Select(interval => Complete(interval, Math.Max(interval.Seconds, report.Interval.TotalSeconds)))],
    };

    private static string? FindThreshold(RunReport report, VerdictReason reason) =>
        report.Thresholds.FirstOrDefault(threshold => reason.Text.StartsWith($"Threshold '{threshold.Text}'", StringComparison.Ordinal))?.Text;

    private static WorkStatistics Complete(WorkStatistics work) => work with { Steps = [.. work.Steps.Select(step => step with { Http = Complete(step.Http) })] };

    // Orca 1.0 counted the received bytes only once, and listed no status among the errors.
    private static HttpStatistics? Complete(HttpStatistics? http) => http is null ? null : http with
    {
        BytesDecompressed = http.BytesReceived,
        Failed = Math.Min(http.Requests, http.Failed + http.Statuses.Where(status => status.Status >= 400).Sum(status => status.Count)),
    };

    private static RunInterval Complete(RunInterval interval, double seconds) => interval with
    {
        Total = Complete(interval.Total, seconds),
        Scenarios = [.. interval.Scenarios.Select(figures => Complete(figures, seconds))],
        WarmUp = [.. interval.WarmUp.Select(figures => Complete(figures, seconds))],
    };

    private static IntervalFigures Complete(IntervalFigures figures, double seconds) => figures with
    {
        Response = WithCount(figures.Response, figures.Ok + figures.Failed),
        Service = WithCount(figures.Service, figures.Ok + figures.Failed),
        Http = Complete(figures.Http),
        Steps = [.. figures.Steps.Select(step => step with { Rate = (step.Ok + step.Failed) / seconds, Service = WithCount(step.Service, step.Ok + step.Failed) })],
    };

    private static TimeStatistics? WithCount(TimeStatistics? times, long count) => times is null ? null : times with { Count = count };
}

public sealed partial record Completeness
{
    /// <summary>Gets how many documents for Elasticsearch were rejected or dropped, in reports of Orca 1.0. Later versions write 0, and report these documents as a problem of the run.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [JsonPropertyOrder(1)]
    public long DocumentsNotStored { get; init; }
}

public sealed partial record DroneReport
{
    /// <summary>Gets the same as <see cref="Life"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [JsonPropertyOrder(1)]
    public string Incarnation { get => Life; init => Life = value ?? Life; }
}

public sealed partial record ReportedDrone
{
    /// <summary>Use <see cref="Life"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [JsonIgnore]
    public string Incarnation { get => Life; init => Life = value; }
}
