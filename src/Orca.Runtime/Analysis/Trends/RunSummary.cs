using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orca.Packages;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Analysis.Trends;

/// <summary>What a history lists of a finished run, from its report or from a store.</summary>
internal sealed record RunSummary(string Id, string Name, DateTimeOffset Time, Verdict Verdict)
{
    public const int MostSettings = 60;

    private const int LongestSetting = 120;

    /// <inheritdoc cref="RunReport.Announced"/>
    public DateTimeOffset? Announced { get; init; }

    /// <summary>Gets when the run ended. A store keeps that beside the summary.</summary>
    [JsonIgnore]
    public DateTimeOffset? EndTime { get; init; }

    /// <inheritdoc cref="RunIdentity.Of"/>
    [JsonIgnore]
    public string Identity => RunIdentity.Of(Id, Announced);

    public string Sentence { get; init; } = "";

    public IReadOnlyDictionary<string, string> Tags { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Gets the hash of the plan's load, or null if a version before 2.6 stored the run.</summary>
    public string? Fingerprint { get; init; }

    /// <summary>Gets the fingerprint's settings that can name a variant, as <c>path=value</c>. Stores have them from 2.7 on.</summary>
    public string[]? Settings { get; init; }

    public RunSetup? Setup { get; init; }

    /// <summary>Gets the version of the test's package, or null if it's unknown, or Orca made it up.</summary>
    public string? PackageVersion { get; init; }

    /// <summary>Gets the target's address without credentials and query, or null.</summary>
    public string? Target { get; init; }

    /// <summary>Gets in a few words why the run can't be compared with others of its plan, or null.</summary>
    public string? Flaw { get; init; }

    public string? StartedBy { get; init; }

    public string? StoppedBy { get; init; }

    public string? Team { get; init; }

    /// <summary>Gets the ID of the test's package, or null if Orca made it up, or a version before 2.8 stored the run.</summary>
    public string? Package { get; init; }

    /// <summary>Gets whether Ctrl-C has aborted the run, which has an exit code of its own.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInterrupted { get; init; }

    public double? Rate { get; init; }

    public double? ResponseP99 { get; init; }

    public double? ActiveP99 { get; init; }

    /// <summary>Gets the highest p99 of the queues' deliveries, or null.</summary>
    public double? DeliveryP99 { get; init; }

    /// <summary>Summarizes a report, of which it needs only the part up to the totals.</summary>
    public static RunSummary Of(RunReport report)
    {
        var settings = PlanFingerprint.ListLines(report.Plan);
        var published = report.Packages.Take(1).FirstOrDefault(package => LocalVersion.IsPublished(package.Id, package.Version));
        return new(report.RunId, report.Name, report.StartTime ?? report.EndTime, report.Verdict)
        {
            Announced = report.Announced,
            EndTime = report.EndTime,
            Sentence = report.Sentence.Text,
            Tags = report.Tags,
            StartedBy = report.StartedBy,
            StoppedBy = report.StoppedBy,
            Team = report.Team,
            Package = published?.Sha512.Length > 0 ? published.Id : null,
            IsInterrupted = report.ExitCode == ExitCode.Interrupted,
            Fingerprint = PlanFingerprint.Hash(settings),
            Settings = [.. settings.Where(CanName).Take(MostSettings).Select(setting => PlainText.Cut(setting, LongestSetting))],
            Setup = report.Setup,
            PackageVersion = published?.Version,
            Target = report.Tags.GetValueOrDefault(RunPlan.ServiceTag)
                ?? report.Target?.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/'),
            Flaw = FindFlaw(report.Verdict) ?? FindOtherLoad(report),
            Rate = report.StartTime is null ? null : report.Totals.Rate,
            ResponseP99 = report.Totals.Response?.P99,
            ActiveP99 = report.Totals.Active?.P99,
            DeliveryP99 = report.Queues?.Max(queue => queue.Delay?.P99),
        };
    }

    public static string? FindFlaw(Verdict verdict) =>
        verdict is Verdict.Invalid or Verdict.Aborted ? verdict.ToString().ToLowerInvariant() : null;

    /// <summary>Returns the p99 that says most about the run, and in a few words which one it is, unless it's the usual one.</summary>
    public (double? Time, string? Kind) GetP99() => this switch
    {
        { DeliveryP99: { } delivery } => (delivery, "of deliveries"),
        { ActiveP99: { } active } => (active, WorkText.WithoutThinking),
        _ => (ResponseP99, null),
    };

    // Headers and accounts stay out of the store.
    private static bool CanName(string setting) =>
        !setting.StartsWith($"parameters.{PlanFingerprint.RequestsParameter}=", StringComparison.Ordinal)
        && !setting.Contains(".headers.", StringComparison.Ordinal) && !setting.Contains(".auth.", StringComparison.Ordinal);

    private static string? FindOtherLoad(RunReport report)
    {
        if (!report.LoadChanges.IsEmpty)
        {
            return "load changed by hand";
        }

        return report.Reasons.Any(reason => reason is { Verdict: Verdict.Invalid, Threshold: null }) ? "load not delivered" : null;
    }
}
