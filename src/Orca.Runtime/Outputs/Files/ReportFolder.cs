using Orca.Outputs.Files;
using Orca.Results;
using Orca.Results.Stored;

namespace Orca.Outputs.Files;

/// <summary>The folder with the results of one run.</summary>
internal static class ReportFolder
{
    /// <summary>
    /// Writes <c>report.html</c>, the CSV files, <c>junit.xml</c>, and <c>summary.md</c> again, using the folder's <c>report.json</c>.
    /// </summary>
    /// <param name="folder">The run's folder.</param>
    /// <param name="ct">Cancels the writing. Each file is then either the old or the new one.</param>
    /// <returns>The report, or a problem if the report can't be read or the folder can't be written to.</returns>
    public static async Task<Outcome<RunReport>> RebuildAsync(string folder, CancellationToken ct)
    {
        var path = FindReport(Path.GetFullPath(folder));
        Outcome<RunReport> read;
        try
        {
            read = await ReadAsync(path, ct);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Can't read the report '{path}': {error.Message}") { Advice = "Pass the folder of a run, which contains report.json." };
        }

        if (!read.TryGet(out var report, out var problems))
        {
            return new Problem($"'{path}': {problems[0].What}");
        }

        return await RenderAsync(report, path, ct);
    }

    /// <summary>Returns the path of a folder's report, or of the one so far if the run hasn't ended.</summary>
    internal static string FindReport(string folder)
    {
        var (finished, unfinished) = (Path.Combine(folder, ReportFiles.ReportName), Path.Combine(folder, UnfinishedReport.Name));
        return !File.Exists(finished) && File.Exists(unfinished) ? unfinished : finished;
    }

    internal static async Task<Outcome<RunReport>> ReadAsync(string path, CancellationToken ct)
    {
        var read = await ReportReader.ReadFileAsync(path, ct);
        return Path.GetFileName(path) == UnfinishedReport.Name && read.TryGet(out var report, out _) ? await UnfinishedReport.AddIntervalsAsync(report, Path.GetDirectoryName(path)!, ct) : read;
    }

    /// <summary>Writes the other files beside the one that a report was read from.</summary>
    internal static async Task<Outcome<RunReport>> RenderAsync(RunReport report, string path, CancellationToken ct)
    {
        report = report with { Folder = Path.GetDirectoryName(Path.GetFullPath(path)) };
        try
        {
            await ReportFiles.RenderAsync(report, report.Folder!, ct, isUnfinished: Path.GetFileName(path) == UnfinishedReport.Name);
            return report;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return ReportFiles.Unwritable(report.Folder!, error);
        }
    }
}
