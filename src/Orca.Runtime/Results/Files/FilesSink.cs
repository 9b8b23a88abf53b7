namespace Orca.Results.Files;

/// <summary>Writes the results of each run to a separate folder: <c>report.html</c>, <c>report.json</c>, <c>intervals.csv</c>, <c>junit.xml</c>, <c>summary.md</c>, and <c>*.hlog</c>.</summary>
/// <param name="folder">The parent folder. Created when the load of the first run begins.</param>
public sealed class FilesSink(string folder) : IRunSink
{
    // The leader stores the report while the sink's loop may still be writing.
    private readonly Lock _creating = new();
    private readonly List<RunInterval> _unwritten = [];
    private (string RunId, string Folder)? _created;
    private HdrLogs? _logs;
    private UnfinishedReport? _unfinished;
    private RunReport? _stored;

    /// <summary>Gets the parent folder of the runs' folders.</summary>
    public string Folder { get; } = Path.GetFullPath(folder);

    /// <inheritdoc/>
    public string Name => "files";

    /// <inheritdoc/>
    public ValueTask<Problem?> CheckAsync(CancellationToken ct) => new(ReportFiles.Check(Folder));

    /// <inheritdoc/>
    public ValueTask BeginAsync(RunStarted started, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(started);
        var runFolder = GetOrCreateFolder(started.RunId, started.Plan.Name, started.StartTime);
        _logs = new(runFolder, started.Plan.Scenarios.Select(scenario => scenario.Name), started.StartTime);
        _unfinished = new(runFolder);
        _unwritten.Clear();
        return default;
    }

    /// <inheritdoc/>
    public async ValueTask IntervalAsync(RunInterval interval, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(interval);
        if (_logs is { } logs)
        {
            await logs.AppendAsync(interval, ct);
            _unwritten.Add(interval with { Detail = null });
            try
            {
                await _unfinished!.AddAsync(interval, ct);
                await IntervalsFile.AppendAsync(_unwritten, Path.Combine(_created!.Value.Folder, ReportFiles.IntervalsName), ct);
                _unwritten.Clear();
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // On Windows, a program such as Excel locks the file that it shows. The next interval tries again.
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask EndAsync(RunReport report, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(report);
        var stored = _stored;
        if (stored?.RunId != report.RunId && !(await StoreAsync(report, ct)).TryGet(out stored, out var problems))
        {
            throw new IOException(problems[0].ToString());
        }

        await ReportFiles.RenderAsync(report, stored!.Folder!, ct);
        if (report.StartTime is { } start)
        {
            var logs = _logs ?? new(stored.Folder!, report.Scenarios.Select(scenario => scenario.Name), start);
            await logs.CompleteAsync(report, ct);
        }

        _unfinished?.Delete();
        if (_unwritten.Count > 0 && report.Intervals.Any(interval => interval.Merged > 0))
        {
            await IntervalsFile.AppendAsync(_unwritten, Path.Combine(stored.Folder!, ReportFiles.IntervalsName), ct);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<Outcome<RunReport>> StoreAsync(RunReport report, CancellationToken ct)
    {
        ArgumentNullException.ThrowIfNull(report);
        var outcome = await ReportFiles.WriteAsync(report, Folder, () => GetOrCreateFolder(report.RunId, report.Name, report.StartTime ?? report.EndTime), ct);
        if (outcome.TryGet(out var stored, out _))
        {
            _stored = stored;
        }

        return outcome;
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
