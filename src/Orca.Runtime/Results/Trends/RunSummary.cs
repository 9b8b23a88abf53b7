using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orca.Plans;

namespace Orca.Results.Trends;

/// <summary>What a history lists of a finished run, from its report or from a store.</summary>
internal sealed record RunSummary(string Id, string Name, DateTimeOffset Time, Verdict Verdict)
{
    public string Sentence { get; init; } = "";

    public IReadOnlyDictionary<string, string> Tags { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Gets the hash of the plan's load, or null if a version before 2.6 stored the run.</summary>
    public string? Fingerprint { get; init; }

    /// <summary>Gets the target's address without credentials and query, or null.</summary>
    public string? Target { get; init; }

    /// <summary>Gets in a few words why the run can't be compared with others of its plan, or null.</summary>
    public string? Flaw { get; init; }

    public string? StartedBy { get; init; }

    public string? StoppedBy { get; init; }

    /// <summary>Gets whether Ctrl-C has aborted the run, which has an exit code of its own.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInterrupted { get; init; }

    public double? Rate { get; init; }

    public double? ResponseP99 { get; init; }

    public double? ActiveP99 { get; init; }

    /// <summary>Summarizes a report, of which it needs only the part up to the totals.</summary>
    public static RunSummary Of(RunReport report) => new(report.RunId, report.Name, report.StartTime ?? report.EndTime, report.Verdict)
    {
        Sentence = report.Sentence.Text,
        Tags = report.Tags,
        StartedBy = report.StartedBy,
        StoppedBy = report.StoppedBy,
        IsInterrupted = report.ExitCode == ExitCode.Interrupted,
        Fingerprint = report.Fingerprint,
        Target = report.Tags.GetValueOrDefault(RunPlan.ServiceTag)
            ?? report.Target?.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/'),
        Flaw = FindFlaw(report.Verdict) ?? FindOtherLoad(report),
        Rate = report.StartTime is null ? null : report.Totals.Rate,
        ResponseP99 = report.Totals.Response?.P99,
        ActiveP99 = report.Totals.Active?.P99,
    };

    public static string? FindFlaw(Verdict verdict) =>
        verdict is Verdict.Invalid or Verdict.Aborted ? verdict.ToString().ToLowerInvariant() : null;

    private static string? FindOtherLoad(RunReport report)
    {
        if (!report.LoadChanges.IsEmpty)
        {
            return "load changed by hand";
        }

        return report.Reasons.Any(reason => reason is { Verdict: Verdict.Invalid, Threshold: null }) ? "load not delivered" : null;
    }
}
