using Orca.Results;
using Orca.Results.Files;

namespace Orca.Tool.Sources;

/// <summary>Finds a report: the file itself, the report in a run's folder, or the latest in a folder of runs.</summary>
internal static class ReportSearch
{
    public const string Name = "report.json";

    /// <summary>Reads a report. A problem names the file.</summary>
    public static async Task<Outcome<RunReport>> ReadAsync(string file, CancellationToken ct)
    {
        try
        {
            return (await ReportFolder.ReadAsync(file, ct).ConfigureAwait(false)).TryGet(out var report, out var problems) ? report : problems[0] with { Where = file };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Can't read the report {file}: {e.Message}");
        }
    }

    public static Outcome<string> Find(string path)
    {
        if (File.Exists(path))
        {
            return path;
        }

        if (!Directory.Exists(path))
        {
            return new Problem($"No report found at '{Path.GetFullPath(path)}'.") { Advice = "Pass a run's folder, which 'orca run' shows at its end." };
        }

        if (ReportFolder.FindReport(path) is var own && File.Exists(own))
        {
            return own;
        }

        var newest = Directory.EnumerateDirectories(path)
            .Select(ReportFolder.FindReport)
            .Where(File.Exists)
            .MaxBy(File.GetLastWriteTimeUtc);
        return newest is not null ? newest : new Problem($"No {Name} found in the subfolders of '{Path.GetFullPath(path)}'.") { Advice = "Pass a run's folder. A run that was killed in its first 10 s has no report." };
    }
}
