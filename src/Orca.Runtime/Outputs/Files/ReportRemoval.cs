using System.Text.RegularExpressions;
using Orca.Outputs.Files.Page;

namespace Orca.Outputs.Files;

/// <summary>Removes the files that Orca and the test have written into a run's folder.</summary>
internal static partial class ReportRemoval
{
    private static readonly EnumerationOptions WithoutLinks = new() { AttributesToSkip = FileAttributes.ReparsePoint };

    // A history finds a folder by these, so a removal that fails halfway is repeated.
    private static readonly string[] Reports = [UnfinishedReport.Name, ReportFiles.ReportName];

    private static readonly string[] Names =
    [
        .. Reports, .. IntervalCsv.All.Select(csv => csv.Name),
        ReportFiles.PageName, ReportFiles.SummaryName, ReportFiles.JUnitName, StoredPage.Name, UnfinishedReport.IntervalsName,
        UnfinishedReport.LockName, ReportFiles.ServiceLogName,
    ];

    private static readonly string[] Endings = [".response.hlog", ".service.hlog", ".steps.hlog", SpeedscopeFile.Extension];

    /// <summary>Removes them, and the folder if it has nothing else.</summary>
    /// <exception cref="IOException">A file is in use.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder is another account's.</exception>
    public static void Remove(string folder)
    {
        try
        {
            foreach (var earlier in Directory.GetDirectories(folder, "*", WithoutLinks).Where(IsOfEarlierLeader))
            {
                Remove(earlier);
            }

            foreach (var written in Directory.GetDirectories(folder, ReportFiles.TestFilesName, WithoutLinks))
            {
                Directory.Delete(written, recursive: true);
            }

            var own = Directory.GetFiles(folder, "*", WithoutLinks).Where(IsOwn);
            foreach (var file in own.OrderBy(path => Array.IndexOf(Reports, Path.GetFileName(path))))
            {
                File.Delete(file);
            }

            if (Directory.GetFileSystemEntries(folder).Length == 0)
            {
                Directory.Delete(folder);
            }
        }
        catch (DirectoryNotFoundException)
        {
            // A replica that shares the folder was quicker.
        }
    }

    private static bool IsOfEarlierLeader(string path) => EarlierLeader().IsMatch(Path.GetFileName(path));

    private static bool IsOwn(string path)
    {
        var name = Path.GetExtension(path) == ".tmp" ? Path.GetFileNameWithoutExtension(path) : Path.GetFileName(path);
        return Names.Contains(name) || Endings.Any(ending => name.EndsWith(ending, StringComparison.Ordinal));
    }

    [GeneratedRegex(@"\Aleader-\d+\z")]
    private static partial Regex EarlierLeader();
}
