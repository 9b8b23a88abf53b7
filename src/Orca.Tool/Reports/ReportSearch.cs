using Orca.Analysis.Comparing;
using Orca.Hosting;
using Orca.Outputs.Files;
using Orca.Results;
using Orca.Results.Stored;

namespace Orca.Tool.Reports;

/// <summary>Finds a report: the file itself, the report of a run's folder or ID, or the latest in a folder of runs.</summary>
internal static class ReportSearch
{
    public const string Name = "report.json";

    // The runs of a series are two folders below the others.
    private const int SeriesDepth = 2;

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

    /// <summary>Finds the report of a run in <paramref name="root"/> or in the default folder. Returns null if neither has it.</summary>
    public static string? FindById(string id, string root) => new[] { root, new OrcaOptions().Out }.Distinct()
        .SelectMany(folder => StoredRun.List(folder, SeriesDepth)).FirstOrDefault(run => run.Head.RunId == id)?.File;

    public static Outcome<string> Find(string path, string root)
    {
        if (File.Exists(path))
        {
            return path;
        }

        if (!Directory.Exists(path))
        {
            var advice = $"Pass a run's folder, which 'orca run' shows at its end, or the ID of a run in '{root}'.";
            return FindById(path, root) is { } stored
                ? stored
                : new Problem($"No report found at '{Path.GetFullPath(path)}'.") { Advice = advice };
        }

        if (ReportFolder.FindReport(path) is var own && File.Exists(own))
        {
            return own;
        }

        var newest = Directory.EnumerateDirectories(path)
            .Select(ReportFolder.FindReport)
            .Where(File.Exists)
            .MaxBy(File.GetLastWriteTimeUtc);
        return newest is not null ? newest : new Problem($"No {Name} found in the subfolders of '{Path.GetFullPath(path)}'.")
        {
            Advice = File.Exists(Path.Combine(path, "summary.md"))
                ? StoredExperiment.Advice
                : "Pass a run's folder. A run that was killed in its first 10 s has no report.",
        };
    }
}
