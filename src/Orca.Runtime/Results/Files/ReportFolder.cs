namespace Orca.Results.Files;

/// <summary>The folder with the results of one run.</summary>
public static class ReportFolder
{
    /// <summary>Writes <c>report.html</c>, <c>intervals.csv</c>, <c>junit.xml</c>, and <c>summary.md</c> again, using the folder's <c>report.json</c>.</summary>
    /// <param name="folder">The run's folder.</param>
    /// <param name="ct">Cancels the writing. Each file is then either the old or the new one.</param>
    /// <returns>The report, or a problem if the report can't be read or the folder can't be written to.</returns>
    public static async Task<Outcome<RunReport>> RebuildAsync(string folder, CancellationToken ct)
    {
        var path = Path.Combine(Path.GetFullPath(folder), ReportFiles.ReportName);
        Outcome<RunReport> read;
        try
        {
            read = await ReportReader.ReadFileAsync(path, ct);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Can't read the report '{path}': {error.Message}") { Advice = "Pass the folder of a run, which contains report.json." };
        }

        if (!read.TryGet(out var report, out var problems))
        {
            return new Problem($"'{path}': {problems[0].What}");
        }

        report = report with { Folder = Path.GetDirectoryName(path) };
        try
        {
            await ReportFiles.RenderAsync(report, report.Folder!, ct);
            return report;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return ReportFiles.Unwritable(report.Folder!, error);
        }
    }
}
