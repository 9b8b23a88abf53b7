using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Outputs.Files;
using Orca.Results;

namespace Orca.Hosting.History;

/// <summary>The reports in the folder of <c>--out</c>. A request chooses among those that were found there, and never becomes a path. Thread-safe.</summary>
internal sealed class ReportHistory(IOptions<OrcaOptions> options, TimeProvider clock, ILogger<ReportHistory> logger)
{
    private const int Depth = 3;
    private const int TurnAttempts = 100;

    // The runs of a comparison are in the folders of its sides.
    private const int ExperimentDepth = 2;

    private static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TurnPause = TimeSpan.FromMilliseconds(100);
    private static readonly EnumerationOptions WithoutLinks = new() { AttributesToSkip = FileAttributes.ReparsePoint | FileAttributes.Hidden };

    private readonly SemaphoreSlim _scanning = new(1);
    private Dictionary<string, PastRun> _byPath = [];
    private Dictionary<string, PastExperiment> _experimentsByPath = [];
    private PastRun[] _listed = [];
    private HistoryEntry[] _rows = [];
    private long _scanned;
    private volatile bool _isExpired = true;

    private string Root => Path.GetFullPath(options.Value.Out);

    /// <summary>Makes the next call look at the folder again.</summary>
    public void Expire() => _isExpired = true;

    /// <summary>Lists the reports, also those of experiments, the latest first.</summary>
    public async Task<IReadOnlyList<PastRun>> ListAsync(CancellationToken ct)
    {
        await _scanning.WaitAsync(ct);
        try
        {
            if (_isExpired || clock.GetElapsedTime(_scanned) > FreshFor)
            {
                _isExpired = false;
                await ScanAsync();
                _scanned = clock.GetTimestamp();
            }

            return _listed;
        }
        finally
        {
            _scanning.Release();
        }
    }

    /// <summary>Lists the experiments and all other runs, the latest first.</summary>
    public async Task<IReadOnlyList<HistoryEntry>> ListRowsAsync(CancellationToken ct)
    {
        await ListAsync(ct);
        return _rows;
    }

    public async Task<PastRun?> FindAsync(string folder, CancellationToken ct) => (await ListAsync(ct)).FirstOrDefault(run => run.Folder == folder);

    /// <summary>Finds the report of a run by its identity, or the latest one with an ID. It can be unfinished.</summary>
    public async Task<PastRun?> FindRunAsync(string reference, CancellationToken ct) =>
        (await ListAsync(ct)).FirstOrDefault(run => run.Head is { } head && RunIdentity.Names(reference, head.RunId, head.Announced));

    /// <summary>Reads a whole report. Returns null if it's damaged.</summary>
    public static async Task<RunReport?> ReadAsync(PastRun run, CancellationToken ct) =>
        (await run.ReadAsync(ct)).TryGet(out var report, out _) ? report with { Folder = Path.GetDirectoryName(run.Path) } : null;

    /// <summary>Stores the report of a run that another process has led. If that process has written one to this folder, returns that one instead.</summary>
    public async Task<RunReport> KeepAsync(RunReport report, CancellationToken ct)
    {
        await using var turn = await TakeTurnAsync(ct);
        Expire();
        if (await FindRunAsync(report.Identity, ct) is { IsUnfinished: false } known && await ReadAsync(known, ct) is { } leaders)
        {
            return leaders;
        }

        var files = new FilesSink(Root);
        if (!(await files.StoreAsync(report, ct)).TryGet(out var stored, out var problems))
        {
            var problem = new Problem($"This host can't keep the report: {problems[0]}");
            HostingLog.HadProblem(logger, report.RunId, problem);
            return report with { Notes = report.Notes.Add(problem.What) };
        }

        await files.EndAsync(stored, ct);
        Expire();
        return stored;
    }

    /// <summary>Lists the reports, also the unfinished ones beside a finished one.</summary>
    public async Task<List<PastRun>> ListAllAsync(CancellationToken ct)
    {
        await ListAsync(ct);
        return [.. _byPath.Values];
    }

    /// <summary>Removes the files of some reports. Returns why some are left, or null.</summary>
    public Problem? Remove(IEnumerable<PastRun> reports)
    {
        Problem? problem = null;
        foreach (var run in reports)
        {
            try
            {
                ReportRemoval.Remove(Path.GetDirectoryName(run.Path)!);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                problem = new($"This host can't remove the folder {run.Folder}: {e.Message}");
            }

            Expire();
        }

        return problem;
    }

    // Replicas that share the folder see the end of a run at the same time. Without the lock, a report is at worst there twice.
    private async Task<FileStream?> TakeTurnAsync(CancellationToken ct)
    {
        for (var attempt = 0; attempt < TurnAttempts && ReportFiles.Check(Root) is null; attempt++)
        {
            try
            {
                var path = Path.Combine(Directory.CreateDirectory(Root).FullName, ".keeping");
                return new(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, 1, FileOptions.DeleteOnClose);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                await Task.Delay(TurnPause, clock, ct);
            }
        }

        return null;
    }

    /// <summary>Finds the reports below a folder, and adds the folders of experiments to a list.</summary>
    private static IEnumerable<(FileInfo File, string? Experiment)> FindReports(
        string parent, int depth, string? experiment, List<string> experiments)
    {
        foreach (var folder in ListFolders(parent))
        {
            if (new FileInfo(ReportFolder.FindReport(folder)) is { Exists: true, LinkTarget: null } file)
            {
                yield return (file, experiment);
                continue;
            }

            var isExperiment = experiment is null && PastExperiment.IsIn(folder);
            if (isExperiment)
            {
                experiments.Add(folder);
            }

            var (below, owner) = isExperiment ? (ExperimentDepth, folder) : (depth - 1, experiment);
            foreach (var found in below > 0 ? FindReports(folder, below, owner, experiments) : [])
            {
                yield return found;
            }
        }
    }

    public static string[] ListFolders(string parent)
    {
        try
        {
            return Directory.GetDirectories(parent, "*", WithoutLinks);
        }
        catch (IOException)
        {
            // The folder doesn't exist yet, or was just deleted.
            return [];
        }
    }

    // All requests share the result, so none of them cancels it.
    private async Task ScanAsync()
    {
        var root = Root;
        List<string> experiments = [];
        List<(PastRun Run, string? Experiment)> found = [];
        foreach (var (file, experiment) in FindReports(root, Depth, experiment: null, experiments))
        {
            var run = _byPath.TryGetValue(file.FullName, out var known) && known.IsSameAs(file)
                ? known
                : await PastRun.OpenAsync(GetName(file.DirectoryName!), file, CancellationToken.None);
            found.Add((run, experiment));
        }

        _byPath = found.ToDictionary(entry => entry.Run.Path, entry => entry.Run);

        // A killed leader leaves an unfinished report beside the one of the leader that took over.
        var finished = _byPath.Values.Where(run => run is { IsUnfinished: false, IsDamaged: false })
            .Select(run => run.Head?.Identity).ToHashSet();
        found = [.. found.Where(entry => !entry.Run.IsUnfinished || !finished.Contains(entry.Run.Head?.Identity))
            .OrderByDescending(entry => entry.Run.Time)];
        var runs = found.ToLookup(entry => entry.Experiment, entry => entry.Run);
        _experimentsByPath = experiments.ToDictionary(
            path => path, path => new PastExperiment(GetName(path), path, [.. runs[path]], _experimentsByPath.GetValueOrDefault(path)));
        _listed = [.. found.Select(entry => entry.Run)];
        HashSet<string> taken = [];
        foreach (var run in _listed)
        {
            run.IsFoundByIdentity = run.Head is { } head && taken.Add(head.Identity);
            taken.Add(run.Head?.RunId ?? "");
        }

        _rows = [.. runs[null].Concat<HistoryEntry>(_experimentsByPath.Values).OrderByDescending(row => row.Time)];

        string GetName(string folder) => Path.GetRelativePath(root, folder).Replace(Path.DirectorySeparatorChar, '/');
    }
}
