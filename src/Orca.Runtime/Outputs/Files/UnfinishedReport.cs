using System.Text.Json;
using Microsoft.Win32.SafeHandles;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Results.Stored;

namespace Orca.Outputs.Files;

/// <summary>Keeps the report so far in a run's folder, for the case that its process is killed.</summary>
/// <remarks>Writing all intervals every few seconds would cost too much, so they are appended to a second file, one on each line.</remarks>
internal sealed class UnfinishedReport(string folder) : IDisposable
{
    public const string Name = "unfinished.json";

    public const string IntervalsName = "unfinished.ndjson";

    /// <summary>The file that the run's process keeps locked. The system unlocks it if that process is killed.</summary>
    public const string LockName = "unfinished.lock";

    private readonly List<RunInterval> _unwritten = [];
    private SafeFileHandle? _lock;

    /// <summary>Returns whether a process still writes the report in a folder, or null if the folder doesn't tell.</summary>
    public static bool? IsBeingWritten(string folder)
    {
        try
        {
            File.OpenHandle(Path.Combine(folder, LockName), FileMode.Open, FileAccess.Read, FileShare.ReadWrite).Dispose();
            return false;
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            return null;
        }
        catch (IOException)
        {
            return true;
        }
    }

    /// <summary>Adds the latest intervals to a report that was read from <see cref="Name"/>.</summary>
    public static async Task<RunReport> AddIntervalsAsync(RunReport report, string folder, CancellationToken ct)
    {
        var path = Path.Combine(folder, IntervalsName);
        if (!File.Exists(path))
        {
            return report;
        }

        Queue<RunInterval> latest = [];
        using var lines = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
        while (await lines.ReadLineAsync(ct) is { } line)
        {
            // The process can have ended in the middle of a line, or between the two files.
            if (ReportReader.ReadPart<RunInterval>(line) is { } interval && interval.To <= report.EndTime - report.StartTime)
            {
                latest.Enqueue(interval);
                if (latest.Count > 2 * IntervalHistory.MaxIntervals)
                {
                    latest.Dequeue();
                }
            }
        }

        var isPart = latest.TryPeek(out var first) && first.Number > 0;
        return report with { Intervals = [.. latest], Notes = isPart ? report.Notes.Add("The charts show only the end of the run. intervals.csv has all of it.") : report.Notes };
    }

    /// <summary>Adds an interval, and writes both files if it brings a report.</summary>
    public async Task AddAsync(RunInterval interval, CancellationToken ct)
    {
        _unwritten.Add(interval with { Detail = null });
        if (interval.Detail?.ReportSoFar is not { } report)
        {
            return;
        }

        _lock ??= File.OpenHandle(Path.Combine(folder, LockName), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        using var lines = new MemoryStream();
        foreach (var unwritten in _unwritten)
        {
            await using var json = new Utf8JsonWriter(lines);
            RunReportJson.Write(unwritten, json);
            lines.WriteByte((byte)'\n');
        }

        _unwritten.Clear();
        await File.AppendAllBytesAsync(Path.Combine(folder, IntervalsName), lines.ToArray(), ct);
        await ReportFiles.WriteAsync(Path.Combine(folder, Name), target => RunReportJson.WriteAsync(report, target, ct), ct);
    }

    public void Delete()
    {
        File.Delete(Path.Combine(folder, Name));
        File.Delete(Path.Combine(folder, IntervalsName));
        Dispose();
        File.Delete(Path.Combine(folder, LockName));
    }

    public void Dispose() => _lock?.Dispose();
}
