using System.Text;
using System.Text.Json;
using Orca.Results;
using Orca.Results.Stored;

namespace Orca.Outputs.Files.Page;

/// <summary>What the page of a run is made from. A long run keeps it in a file, because reading its intervals takes seconds.</summary>
/// <param name="Script">The hash of the script that draws these blocks.</param>
/// <param name="Report">The report. In the file, it has only one interval.</param>
/// <param name="Blocks">The data of the charts, by ID.</param>
internal sealed record StoredPage(string Script, RunReport Report, Dictionary<string, string> Blocks)
{
    public const string Name = "page.json";

    private const int LongReportBytes = 2 << 20;

    public static StoredPage Of(RunReport report) =>
        new(PageAssets.ScriptHash, report, PageData.Blocks(report, _ => report.StartTime is not null).ToDictionary());

    /// <summary>Reads the file beside a report if this version wrote it after that report, and otherwise the report itself.</summary>
    public static async Task<Outcome<StoredPage>> ReadAsync(string reportPath, string? runId, CancellationToken ct)
    {
        var file = new FileInfo(Path.Combine(Path.GetDirectoryName(reportPath)!, Name));
        if (file is { Exists: true, LinkTarget: null } && file.LastWriteTimeUtc >= File.GetLastWriteTimeUtc(reportPath)
            && ReportReader.ReadPart<StoredPage>(Encoding.UTF8.GetString(await File.ReadAllBytesAsync(file.FullName, ct))) is { } stored
            && (stored.Script, stored.Report.Revision, stored.Report.RunId) == (PageAssets.ScriptHash, RunReport.CurrentRevision, runId))
        {
            return stored;
        }

        return (await ReportFolder.ReadAsync(reportPath, ct)).TryGet(out var report, out var problems) ? Of(report) : problems;
    }

    /// <summary>Writes the file if the folder's report is long.</summary>
    public async Task KeepAsync(string folder, CancellationToken ct)
    {
        if (new FileInfo(Path.Combine(folder, ReportFiles.ReportName)) is { Exists: true, Length: > LongReportBytes })
        {
            // The page has a chart for each group of series, so one interval stays with one value of each series.
            var series = Report.Intervals.Where(interval => !interval.Correction).SelectMany(interval => interval.Series)
                .DistinctBy(value => (value.Group, value.Name));
            var intervals = Report.Intervals.Take(1).Select(first => first with { Series = [.. series] });
            var kept = this with { Report = Report with { Intervals = [.. intervals] } };
            var type = ReportJsonContext.Default.StoredPage;
            await ReportFiles.WriteAsync(Path.Combine(folder, Name), target => JsonSerializer.SerializeAsync(target, kept, type, ct), ct);
        }
    }
}
