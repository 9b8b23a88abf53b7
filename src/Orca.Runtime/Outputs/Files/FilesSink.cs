using Orca.Results;

namespace Orca.Outputs.Files;

/// <summary>
/// Writes the results of each run to a separate folder: <c>report.html</c>, <c>report.json</c>, <c>intervals.csv</c>, <c>series.csv</c>,
/// <c>junit.xml</c>, <c>summary.md</c>, and <c>*.hlog</c>.
/// </summary>
/// <param name="folder">The parent folder. Created when the load of the first run begins.</param>
internal sealed class FilesSink(string folder) : IRunSink
{
    // The leader stores the report while the sink's loop may still be writing.
    private readonly Lock _creating = new();
    private readonly Dictionary<IntervalCsv, List<RunInterval>> _unwritten = [];
    private (string RunId, string Folder)? _created;
    private HdrLogs? _logs;
    private UnfinishedReport? _unfinished;
    private RunReport? _stored;
    private volatile string? _unstoredRun;
    private volatile Problem? _problem;

    /// <summary>Gets the parent folder of the runs' folders.</summary>
    public string Folder { get; } = Path.GetFullPath(folder);

    /// <inheritdoc/>
    public string Name => "files";

    /// <inheritdoc/>
    IReadOnlyList<Problem> IRunSink.Problems => _problem is { } problem ? [problem] : [];

    /// <inheritdoc/>
    public ValueTask<Problem?> CheckAsync(CancellationToken ct) => new(ReportFiles.Check(Folder));

    /// <inheritdoc/>
    public ValueTask BeginAsync(RunStarted started, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(started);
        (_logs, _unfinished, _problem) = (null, null, null);
        foreach (var csv in IntervalCsv.All)
        {
            _unwritten[csv] = [];
        }

        try
        {
            var runFolder = GetOrCreateFolder(started.RunId, started.Plan.Name, started.StartTime);
            _logs = new(runFolder, started.Plan.Scenarios.Select(scenario => scenario.Name), started.StartTime);
            _unfinished = new(runFolder);
        }
        catch (Exception error) when (IsOfFile(error))
        {
            // The end of the run tries again, and reports the problem.
        }

        return default;
    }

    /// <inheritdoc/>
    public async ValueTask IntervalAsync(RunInterval interval, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(interval);
        if (_logs is not { } logs)
        {
            return;
        }

        await WriteOrNoteAsync(() => logs.AppendAsync(interval, ct));
        await TryWriteAsync(() => _unfinished!.AddAsync(interval, ct));
        foreach (var (csv, unwritten) in _unwritten)
        {
            unwritten.Add(interval with { Detail = null });
            await TryWriteAsync(async () =>
            {
                await csv.AppendAsync(unwritten, _created!.Value.Folder, ct);
                unwritten.Clear();
            });
        }
    }

    /// <inheritdoc/>
    public async ValueTask EndAsync(RunReport report, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(report);
        if (_unstoredRun == report.RunId)
        {
            // The caller of StoreAsync has the problem already.
            _problem = null;
            return;
        }

        var stored = _stored;
        if (stored?.RunId != report.RunId && !(await StoreAsync(report, ct)).TryGet(out stored, out var problems))
        {
            throw new IOException(problems[0].ToString());
        }

        await WriteOrNoteAsync(() => CompleteAsync(report, stored!.Folder!, ct));
        try
        {
            ReportFiles.GatherEarlierFolders(report, stored!.Folder!);
        }
        catch (Exception error) when (IsOfFile(error))
        {
            // They can belong to another account, or be open on Windows. The report is complete without them.
        }
    }

    /// <inheritdoc/>
    public async ValueTask<Outcome<RunReport>> StoreAsync(RunReport report, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(report);
        var outcome = await ReportFiles.WriteAsync(
            report, Folder, () => GetOrCreateFolder(report.RunId, report.Name, report.StartTime ?? report.EndTime), ct);
        _unstoredRun = outcome.TryGet(out var stored, out _) ? null : report.RunId;
        _stored = stored ?? _stored;
        return outcome;
    }

    /// <summary>Shows other processes that this one no longer writes the run, also if the run has no end here.</summary>
    internal void Unlock() => _unfinished?.Dispose();

    private static bool IsOfFile(Exception error) => error is IOException or UnauthorizedAccessException;

    private async Task CompleteAsync(RunReport report, string runFolder, CancellationToken ct)
    {
        await ReportFiles.RenderAsync(report, runFolder, ct);
        if (report.StartTime is { } start)
        {
            var logs = _logs ?? new(runFolder, report.Scenarios.Select(scenario => scenario.Name), start);
            await logs.CompleteAsync(report, ct);
        }

        _unfinished?.Delete();
        foreach (var (csv, unwritten) in _unwritten)
        {
            if (unwritten.Count > 0 && report.Intervals.Any(interval => interval.Merged > 0))
            {
                await csv.AppendAsync(unwritten, runFolder, ct);
            }
        }
    }

    private static async Task TryWriteAsync(Func<Task> write)
    {
        try
        {
            await write();
        }
        catch (Exception error) when (IsOfFile(error))
        {
            // On Windows, a program such as Excel locks the file that it shows. The next interval tries again.
        }
    }

    // A sink that throws gets nothing more, but the disk may have room again at the end of the run.
    private async Task WriteOrNoteAsync(Func<Task> write)
    {
        try
        {
            await write();
        }
        catch (Exception error) when (IsOfFile(error))
        {
            _problem ??= ReportFiles.Unwritable(Folder, error);
        }
    }

    /// <summary>Gets the run's folder, and creates it if necessary.</summary>
    private string GetOrCreateFolder(string runId, string name, DateTimeOffset start)
    {
        lock (_creating)
        {
            if (_created is not { } created || created.RunId != runId)
            {
                _created = created = (runId, ReportFiles.CreateFolder(start, name, runId, Folder));
            }

            return created.Folder;
        }
    }
}
