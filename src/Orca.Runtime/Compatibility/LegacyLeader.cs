using System.Text.RegularExpressions;
using Orca.Results.Findings;

namespace Orca.Results;

/// <summary>Reads facts out of the sentences that leaders before 2.3 stored in Redis.</summary>
internal static partial class LegacyLeader
{
    public static RunEvent? Complete(RunEvent? happened) => happened switch
    {
        null or { Code: not null } or { Text: null } => happened,
        { Kind: RunEventKind.ThresholdFailed } => happened with { Threshold = Find(FailedThreshold(), happened.Text) },
        { Kind: RunEventKind.DroneDeclined or RunEventKind.DroneDropped } => happened with { Reason = Find(Refusal(), happened.Text) },
        { Kind: RunEventKind.Warning } when Find(NotIsolated(), happened.Text) is { } reason =>
            happened with { Code = IsolationWarning.Code, Reason = reason },
        _ => happened,
    };

    public static string? PredicateOf(ThresholdResult result) => result.Reason is ['I', 't', ' ', .. var rest] ? rest : result.Reason;

    private static string? Find(Regex pattern, string text) => pattern.Match(text) is { Success: true } hit ? hit.Groups[1].Value : null;

    [GeneratedRegex("^Threshold '(.+?)' (?:failed|is failing so far)")]
    private static partial Regex FailedThreshold();

    [GeneratedRegex(": (.+)")]
    private static partial Regex Refusal();

    [GeneratedRegex(@"^The test runs inside .+? or crash it\. (.+)")]
    private static partial Regex NotIsolated();
}
