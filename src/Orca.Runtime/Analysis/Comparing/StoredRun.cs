using System.Text.Json;
using Orca.Outputs.Files;
using Orca.Packages;
using Orca.Results;
using Orca.Results.Stored;

namespace Orca.Analysis.Comparing;

/// <summary>What the start of a stored report says. Reading only that keeps a search among many long runs quick.</summary>
/// <param name="File">The path of the report.</param>
/// <param name="Head">The report up to its totals.</param>
internal sealed record StoredRun(string File, RunReport Head)
{
    /// <summary>Lists the runs in a folder of reports, the latest first. Skips those that can't be read.</summary>
    public static IEnumerable<StoredRun> List(string root, int depth = 0) => !Directory.Exists(root) ? [] : Directory
        .EnumerateDirectories(root, "*", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = depth }).OrderDescending(StringComparer.Ordinal)
        .Select(ReportFolder.FindReport).Where(System.IO.File.Exists).Select(Read).OfType<StoredRun>();

    /// <summary>Lists the complete runs of a report's plan, package, and team among the latest 200 in a folder.</summary>
    public static IEnumerable<StoredRun> ListAlike(string root, RunReport report)
    {
        var fingerprint = report.Fingerprint;
        var package = FindPublishedPackage(report.Plan);
        return
            from run in List(root).Take(200)
            let head = run.Head
            where head is { Verdict: not Verdict.Aborted, LoadChanges.IsEmpty: true } && head.Fingerprint == fingerprint
            where head.Team == report.Team && Counts(head.Plan) == Counts(report.Plan)
            where !AreOtherPackages(FindPublishedPackage(head.Plan), package)
            select run;

        static bool AreOtherPackages(string? one, string? other) =>
            one is not null && other is not null && !one.Equals(other, StringComparison.OrdinalIgnoreCase);

        // Counting work makes a target slower.
        static bool Counts(JsonElement plan) => plan.Member("traces").Member("perEndpoint").ValueKind == JsonValueKind.True;
    }

    private static string? FindPublishedPackage(JsonElement plan) =>
        $"{plan.Member("package")}".Split('@') is [var id, var version] && LocalVersion.IsPublished(id, version) ? id : null;

    private static StoredRun? Read(string path)
    {
        try
        {
            return ReportReader.ReadHead(path) is { } head ? new(path, head) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
