using System.Globalization;
using System.Text;
using Orca.Outputs.Files.Page;
using Orca.Results;

namespace Orca.Outputs.Files;

/// <summary>Writes the files in a run's folder. A run never overwrites another one's folder, and a file only appears when it is complete.</summary>
internal static class ReportFiles
{
    public const string ReportName = "report.json";

    public const string PageName = "report.html";

    public const string SummaryName = "summary.md";

    public const string IntervalsName = "intervals.csv";

    public const string JUnitName = "junit.xml";

    public const string ServiceLogName = "service.log";

    /// <summary>The subfolder with the files that the test has written.</summary>
    public const string TestFilesName = "files";

    private const int MostTries = 1000;

    /// <summary>Writes <c>report.json</c> to the run's folder below <paramref name="root"/>, and returns the report with this folder.</summary>
    public static async Task<Outcome<RunReport>> WriteAsync(RunReport report, string root, Func<string> folder, CancellationToken ct)
    {
        try
        {
            report = report with { Folder = folder() };
            await WriteAsync(Path.Combine(report.Folder, ReportName), target => RunReportJson.WriteAsync(report, target, ct), ct);
            return report;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException or ArgumentException)
        {
            return Unwritable(root, error);
        }
    }

    /// <summary>Writes all files that are created from the report, but keeps a CSV file that has more intervals.</summary>
    public static async Task RenderAsync(RunReport report, string folder, CancellationToken ct, bool isUnfinished = false)
    {
        StoredPage? page = null;
        await WriteAsync(Path.Combine(folder, PageName), async target => page = await ReportPage.WriteAsync(report, target, ct), ct);
        await page!.KeepAsync(folder, ct);
        await WriteAsync(Path.Combine(folder, SummaryName), target => WriteTextAsync(target, SummaryFile.Write(report), ct), ct);
        await WriteAsync(Path.Combine(folder, JUnitName), target => JUnitFile.WriteAsync(report, target, ct), ct);
        await SpeedscopeFile.WriteAllAsync(report, folder, ct);
        var hasAllIntervals = !isUnfinished && !report.Intervals.Any(interval => interval.Merged > 0);
        foreach (var csv in IntervalCsv.All.Where(csv => hasAllIntervals || !File.Exists(Path.Combine(folder, csv.Name))))
        {
            await WriteAsync(Path.Combine(folder, csv.Name), target => csv.WriteAsync(report, target, ct), ct);
        }
    }

    /// <summary>Checks whether results can be written below <paramref name="root"/>, without changing anything.</summary>
    public static Problem? Check(string root)
    {
        try
        {
            // If the folder doesn't exist, check its nearest existing parent.
            var parent = Path.GetFullPath(root);
            while (!Directory.Exists(parent))
            {
                if (File.Exists(parent))
                {
                    return new Problem($"Can't write results to folder '{root}': '{parent}' is a file.") { Advice = "Choose another folder." };
                }

                if (Path.GetDirectoryName(parent) is not { } above)
                {
                    return new Problem($"Can't write results to folder '{root}': '{parent}' doesn't exist.") { Advice = "Connect the drive, or choose another folder." };
                }

                parent = above;
            }

            var probe = Path.Combine(parent, $".orca-{Guid.NewGuid():n}");
            using (new FileStream(probe, FileMode.CreateNew, FileAccess.Write, FileShare.None, 1, FileOptions.DeleteOnClose))
            {
            }

            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException or ArgumentException)
        {
            return Unwritable(root, error);
        }
    }

    public static Problem Unwritable(string root, Exception error) => FullDisk.Find(error) is null
        ? new($"Can't write results to folder '{root}': {error.Message}") { Advice = "Choose a folder that you can write to." }
        : NoSpace(root);

    public static Problem NoSpace(string root) => new($"Can't write results to folder '{root}': No space left on device.")
    {
        Advice = "Free space on that disk, or choose another folder with --out.",
        IsFullDisk = true,
    };

    /// <summary>Creates a new folder for a run below <paramref name="root"/>.</summary>
    public static string CreateFolder(DateTimeOffset start, string runName, string runId, string root)
    {
        var name = NameFolder(start, runName, runId);
        root = Path.GetFullPath(root);
        Directory.CreateDirectory(root);
        for (var attempt = 1; attempt <= MostTries; attempt++)
        {
            var folder = Path.Combine(root, attempt == 1 ? name : $"{name}-{attempt}");
            if (Path.Exists(folder))
            {
                continue;
            }

            // Creating a folder succeeds even if it exists, but moving one there fails. So two runs never get the same folder.
            var temporary = Path.Combine(root, $".{Guid.NewGuid():n}");
            Directory.CreateDirectory(temporary);
            try
            {
                Directory.Move(temporary, folder);
                return folder;
            }
            catch (IOException) when (Path.Exists(folder))
            {
                Directory.Delete(temporary);
            }
        }

        throw new IOException($"Can't create a folder for run '{runId}' in '{root}', because {MostTries} exist already.");
    }

    /// <summary>Moves the unfinished folders of a run's earlier leaders into its final one, where they don't pass for its result.</summary>
    public static void GatherEarlierFolders(RunReport report, string folder)
    {
        var first = Path.Combine(Path.GetDirectoryName(folder)!, NameFolder(report.StartTime ?? report.EndTime, report.Name, report.RunId));
        var changes = report.Events.Count(happened => happened.Code == "leader-changed");
        for (var leader = 1; leader <= changes; leader++)
        {
            var earlier = leader == 1 ? first : $"{first}-{leader}";
            if (Directory.Exists(earlier) && !File.Exists(Path.Combine(earlier, ReportName)))
            {
                Directory.Move(earlier, Path.Combine(folder, $"leader-{leader}"));
            }
        }
    }

    private static string NameFolder(DateTimeOffset start, string runName, string runId)
    {
        const string TimeFormat = "yyyyMMdd-HHmmss";
        var started = start.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

        // A generated run ID begins with a time, which the name needs only once.
        var hasTime = runId.Length > started.Length + 1 && runId[started.Length] == '-'
            && DateTime.TryParseExact(runId.AsSpan(0, started.Length), TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out _);
        return $"{started}-{Slug(runName)}-{Slug(hasTime ? runId[(started.Length + 1)..] : runId)}";
    }

    private static async Task WriteTextAsync(Stream target, string text, CancellationToken ct) => await target.WriteAsync(Encoding.UTF8.GetBytes(text), ct);

    /// <summary>Writes a temporary file, and renames it when it is complete.</summary>
    public static async Task WriteAsync(string path, Func<Stream, Task> write, CancellationToken ct)
    {
        var unfinished = path + ".tmp";
        try
        {
            await using (var target = new FileStream(unfinished, FileMode.Create, FileAccess.Write, FileShare.None, 64 * 1024, FileOptions.Asynchronous))
            {
                await write(target);
                await target.FlushAsync(ct);
            }

            File.Move(unfinished, path, overwrite: true);
        }
        catch
        {
            File.Delete(unfinished);
            throw;
        }
    }

    /// <summary>Converts a name for use in file names: lowercase letters, digits, underscores, and dashes, at most 48 characters.</summary>
    public static string Slug(string text)
    {
        var slug = new StringBuilder();
        foreach (var character in text)
        {
            if (char.IsAsciiLetterOrDigit(character) || character == '_')
            {
                slug.Append(char.ToLowerInvariant(character));
            }
            else if (slug.Length > 0 && slug[^1] != '-')
            {
                slug.Append('-');
            }
        }

        var trimmed = slug.ToString().Trim('-');
        return trimmed.Length switch
        {
            0 => "run",
            > 48 => trimmed[..48].Trim('-'),
            _ => trimmed,
        };
    }
}
