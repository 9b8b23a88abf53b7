using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca.Analysis.Trends;
using Orca.Plans;
using Orca.Results.Text;

namespace Orca.Hosting.History;

/// <summary>The finished runs of the folder and of the store together, without those of series. Thread-safe.</summary>
internal sealed class RunCatalog(ReportHistory folder, TimeProvider clock, IServiceProvider services) : IHostedService, IDisposable
{
    private static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ClocksAgreeWithin = TimeSpan.FromSeconds(10);
    private static readonly ArchivedRuns Pending = new([], new("Orca is still waiting for the runs in Elasticsearch."));

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentQueue<DeletedRun> _deleted = [];
    private Task _listing = Task.CompletedTask;
    private ArchivedRuns? _stored;
    private long? _listedAt;

    // Creating it validates the options, which a runner leaves to its first use.
    private IRunArchive? Archive => services.GetService<IRunArchive>();

    private ArchivedRuns Stored => _stored ?? (Archive is null ? new([]) : Pending);

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _ = RefreshAsync();
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync();
        await _listing.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose() => _stopping.Cancel();

    /// <summary>Lists the runs with what the store last returned, and never waits for it.</summary>
    public Task<FinishedRuns> ListKnownAsync(Func<RunSummary, bool>? isShown, CancellationToken ct)
    {
        _ = RefreshAsync();
        return AddFolderAsync(Stored, isShown, ct);
    }

    /// <summary>Lists the runs with what the store has now.</summary>
    public Task<FinishedRuns> ListAsync(CancellationToken ct) => ListAsync(isShown: null, ct);

    /// <summary>Lists those of them that a filter shows. The others don't affect the names of histories.</summary>
    public async Task<FinishedRuns> ListAsync(Func<RunSummary, bool>? isShown, CancellationToken ct)
    {
        var listing = RefreshAsync();
        await listing.WaitAsync(LongestWait, clock, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await AddFolderAsync(listing.IsCompleted ? Stored : Pending, isShown, ct);
    }

    public async Task<FiguresOfRuns> ReadAsync(IReadOnlyList<FinishedRun> runs, CancellationToken ct)
    {
        List<string> ids = [.. runs.Where(run => run.Report is null).Select(run => run.Summary.Id).Distinct()];
        var read = ids.Count == 0 ? new Dictionary<string, List<FinalFigures>>() : await Archive!.ReadAsync(ids, ct);
        var stored = read.TryGet(out var found, out var problems) ? found : [];
        Dictionary<FinishedRun, List<FinalFigures>> figures = [];
        var missing = 0;
        foreach (var run in runs)
        {
            var ofRun = run.Report is { } report ? await report.ReadFiguresAsync(ct) : stored.GetValueOrDefault(run.Summary.Identity);
            figures[run] = ReportFigures.WithVerdict(ofRun ?? [], run.Summary.Verdict);
            missing += ofRun is null ? 1 : 0;
        }

        var damage = missing == 0 ? null : new Problem($"The metrics of {Figures.Count(missing, "run")} are damaged or were deleted.");
        return new(figures, problems.FirstOrDefault() ?? damage);
    }

    /// <summary>Leaves out a deleted run, which the store can still have.</summary>
    public void Hide(DeletedRun run) => _deleted.Enqueue(run);

    /// <inheritdoc cref="IRunArchive.DeleteAsync"/>
    public async Task<Problem?> DeleteStoredAsync(DeletedRun run, CancellationToken ct) =>
        Archive is { } archive ? await archive.DeleteAsync(run, ct) : null;

    public async Task<HistoryChanges> FindChangesAsync(TestHistory history, CancellationToken ct) =>
        HistoryChanges.Find(history, await ReadAsync(history.Compared, ct));

    // Anyone can choose a plan's name. Runs without a package or a team, as before 2.8, belong to the earliest known one.
    private static List<FinishedRun> SeparateOwners(List<FinishedRun> latestFirst)
    {
        var oldestFirst = latestFirst.Select(run => run.Summary).Reverse().ToList();
        var packages = oldestFirst.Where(run => run.Package is not null).DistinctBy(run => run.Name)
            .ToDictionary(run => run.Name, run => run.Package);
        var teams = oldestFirst.Where(run => run.Team is not null).DistinctBy(run => (run.Name, PackageOf(run)))
            .ToDictionary(run => (run.Name, PackageOf(run)), run => run.Team);
        return latestFirst.ConvertAll(run =>
        {
            var (name, package, team) = (run.Summary.Name, PackageOf(run.Summary), run.Summary.Team);
            string?[] differences =
            [
                package == packages.GetValueOrDefault(name) ? null : package,
                team == teams.GetValueOrDefault((name, package)) ? null : team,
            ];
            return differences is [null, null] ? run : run with { Test = $"{name} ({string.Join(", ", differences.OfType<string>())})" };
        });

        string? PackageOf(RunSummary run) => run.Package ?? packages.GetValueOrDefault(run.Name);
    }

    // Two defaults changed in 3.0, and so did the fingerprint of a plan that leaves them out.
    private static List<FinishedRun> JoinAcrossUpgrade(List<FinishedRun> latestFirst)
    {
        var variants = latestFirst.Where(run => run.Summary.Settings is not null).DistinctBy(run => (run.Test, run.Load, run.IsBefore3))
            .ToLookup(run => run.IsBefore3);
        var loads = variants[true].ToDictionary(old => (old.Test, old.Load), old => variants[false]
            .Where(later => later.Test == old.Test && later.Summary.Target == old.Summary.Target && AreAlike(old.Summary, later.Summary))
            .OrderByDescending(later => later.Load == old.Load).FirstOrDefault()?.Load);
        return latestFirst.ConvertAll(run =>
            run.IsBefore3 && loads.GetValueOrDefault((run.Test, run.Load)) is { } load ? run with { Load = load } : run);

        static bool AreAlike(RunSummary old, RunSummary later)
        {
            var kept = later.Settings!.Where(setting => old.Settings.Contains(setting)
                || !(setting.EndsWith(".tlsResumption=False", StringComparison.Ordinal)
                    || setting.EndsWith(".libraries=True", StringComparison.Ordinal))).ToList();
            return kept.SequenceEqual(later.Settings!.Length < RunSummary.MostSettings ? old.Settings! : old.Settings!.Take(kept.Count));
        }
    }

    // Versions before 2.7 didn't identify the requests. The earliest known ones continue such a history, and others begin a new one.
    private static List<FinishedRun> SeparateRequests(List<FinishedRun> latestFirst)
    {
        var earliest = latestFirst.Where(run => run.Summary.Setup?.Requests is not null).GroupBy(run => (run.Test, run.Load))
            .ToDictionary(same => same.Key, same => same.Last().Summary.Setup!.Requests);
        return latestFirst.ConvertAll(run =>
            run.Summary.Setup?.Requests is { } requests && requests != earliest[(run.Test, run.Load)]
                ? run with { Load = $"{run.Load} {requests}" }
                : run);
    }

    private async Task<FinishedRuns> AddFolderAsync(ArchivedRuns stored, Func<RunSummary, bool>? isShown, CancellationToken ct)
    {
        var reports = (await folder.ListRowsAsync(ct)).OfType<PastRun>().Where(run => !run.IsUnfinished).ToLookup(run => run.IsDamaged);
        var local = reports[false].Select(report => new FinishedRun(report.Summary!, report))
            .DistinctBy(run => Identify(run.Summary)).ToList();
        var known = local.ToLookup(run => run.Summary.Identity, run => run.Summary);
        var deleted = _deleted.ToLookup(run => run.Run);
        var all = stored.Runs.Where(run => !known[run.Identity].Any(own => IsSame(own, run)))
            .Select(run => new FinishedRun(run)).Concat(local)
            .Where(run => !run.Summary.Tags.ContainsKey(FeedPositions.Name))
            .Where(run => !deleted[run.Summary.Id].Any(one => one.Is(run.Summary.Id, run.Summary.Announced, run.Summary.Time)))
            .Where(run => isShown?.Invoke(run.Summary) != false)
            .OrderByDescending(run => run.Summary.Time).ThenByDescending(run => run.Summary.Id, StringComparer.Ordinal);
        return new(SeparateRequests(JoinAcrossUpgrade(SeparateOwners([.. all]))), stored.Problem) { Damaged = [.. reports[true]] };

        // A run ID can be used again.
        static (string Id, long Start) Identify(RunSummary run) => (run.Identity, run.Time.ToUnixTimeSeconds());
    }

    // Each replica has its own clock. For a run without load, the leader takes the time of its end, and a follower that of its start.
    private static bool IsSame(RunSummary local, RunSummary stored) =>
        (local.Time - stored.Time).Duration() < (local.Rate is null && stored.Rate is null ? TimeSpan.FromDays(1) : ClocksAgreeWithin);

    // All requests share the result, so none of them cancels it.
    private Task RefreshAsync()
    {
        lock (_lock)
        {
            if (Archive is { } archive && _listing.IsCompleted && (_listedAt is not { } then || clock.GetElapsedTime(then) > FreshFor))
            {
                _listing = Task.Run(async () =>
                {
                    _stored = await archive.ListAsync(_stopping.Token);
                    _listedAt = clock.GetTimestamp();
                });
            }

            return _listing;
        }
    }
}
