using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orca.Hosting.Configuration;
using Orca.Hosting.History;
using Orca.Swarm;

namespace Orca.Hosting.Leaders;

/// <summary>Removes deleted runs from this host, Redis, and Elasticsearch, whichever replica has deleted them. Thread-safe.</summary>
internal sealed class RunRemover(
    IOptions<OrcaOptions> options,
    OptionsCheck check,
    SwarmWatch swarm,
    RunBoard board,
    LedRuns led,
    ReportHistory history,
    RunCatalog catalog,
    TimeProvider clock,
    ILogger<RunRemover> logger) : BackgroundService
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(5);

    // Drones, sinks, and followers still write a run that has just ended. A host that has just started sends its unsent documents.
    private static readonly TimeSpan SettledAfter = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<DeletedRun, Removal> _known = [];
    private readonly TaskCompletionSource _caughtUp = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsOn => check.Problems.Count == 0 && options.Value.AllowDelete;

    private DeletedRuns Shared => new(swarm.Store, swarm.Names);

    public bool WasDeleted(string id) => _known.Keys.Any(deleted => deleted.Run == id);

    public static bool IsOf(DeletedRun deleted, OrcaRun run) =>
        run.Summary is var summary && deleted.Is(run.Id, summary.Announced, summary.Time);

    /// <summary>Deletes a run that has ended. Returns why some of it is left, or null.</summary>
    public async Task<Problem?> DeleteAsync(OrcaRun run, string user, CancellationToken ct)
    {
        // A full Redis takes the note of the deletion only after the run has made room for it.
        var deleted = Describe(run.Summary, (await run.Completion).Report);
        var unlisted = await Shared.AddAsync(deleted, clock.GetUtcNow(), ct);
        if (unlisted is { Code: not ProblemCode.FullStore })
        {
            return unlisted;
        }

        HostingLog.Deleted(logger, run.Id, user);
        var removal = Learn(deleted, isListed: unlisted is null);
        var shared = await RemoveSharedAsync(deleted, removal, CancellationToken.None);
        var here = await RemoveHereAsync(deleted, CancellationToken.None);
        return (shared ?? here) is { } left ? new($"Some of run {run.Id} is left, and Orca keeps trying. {left.What}") : null;
    }

    // A replica that was away must not show a deleted run with its first response.
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (IsOn)
        {
            await base.StartAsync(cancellationToken);
            await _caughtUp.Task.WaitAsync(FirstWait, clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Elasticsearch can be slow, so it has a separate loop.
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(KeepRemovingHereAsync(stoppingToken), KeepRemovingSharedAsync(stoppingToken));

    // Without a report, the run's first event is unknown. It can have waited for a day.
    private static DeletedRun Describe(OrcaRunSummary run, Results.RunReport? report)
    {
        var events = report?.Events.Select(happened => happened.Time) ?? [run.Time.AddDays(-1)];
        DateTimeOffset[] times = [.. events, run.Time, run.EndTime ?? run.Time];
        return DeletedRun.Of(run.Id, run.Announced, times.Min(), times.Max());
    }

    private async Task KeepRemovingHereAsync(CancellationToken ct)
    {
        while (true)
        {
            if ((await Shared.ListAsync(ct)).TryGet(out var listed, out _))
            {
                Array.ForEach(listed, deleted => Learn(deleted, isListed: true));
            }

            foreach (var (deleted, removal) in _known.Where(known => !known.Value.IsDoneHere))
            {
                removal.IsDoneHere = IsDone(deleted, removal, await RemoveHereAsync(deleted, ct));
            }

            _caughtUp.TrySetResult();
            await Task.Delay(RunTimings.Poll, clock, ct);
        }
    }

    private async Task KeepRemovingSharedAsync(CancellationToken ct)
    {
        await _caughtUp.Task.WaitAsync(ct);
        while (true)
        {
            foreach (var (deleted, removal) in _known.Where(known => !known.Value.IsDoneShared))
            {
                removal.IsDoneShared = IsDone(deleted, removal, await RemoveSharedAsync(deleted, removal, ct));
            }

            await Task.Delay(RetryAfter, clock, ct);
        }
    }

    private Removal Learn(DeletedRun deleted, bool isListed)
    {
        if (_known.TryAdd(deleted, new(clock.GetTimestamp()) { IsListed = isListed }))
        {
            catalog.Hide(deleted);
        }

        return _known[deleted];
    }

    private bool IsDone(DeletedRun deleted, Removal removal, Problem? problem)
    {
        var isSettled = clock.GetElapsedTime(removal.LearnedAt) > SettledAfter;
        if (isSettled && problem is not null && !removal.WasLogged)
        {
            removal.WasLogged = true;
            HostingLog.NotRemoved(logger, deleted.Run, problem);
        }

        return isSettled && problem is null;
    }

    private async Task<Problem?> RemoveSharedAsync(DeletedRun deleted, Removal removal, CancellationToken ct)
    {
        var inRedis = await Shared.EraseAsync(deleted, ct);
        if (inRedis is null && !removal.IsListed)
        {
            inRedis = await Shared.AddAsync(deleted, clock.GetUtcNow(), ct);
            removal.IsListed = inRedis is null;
        }

        var inStore = await catalog.DeleteStoredAsync(deleted, ct);
        return inRedis ?? inStore;
    }

    private async Task<Problem?> RemoveHereAsync(DeletedRun deleted, CancellationToken ct)
    {
        if (board.Find(deleted.Run) is { } run && IsOf(deleted, run))
        {
            if (!run.Completion.IsCompleted && !RunBoard.IsOnlyFollowed(run))
            {
                return new("Its leader is still writing its report.");
            }

            // A follower that has missed the end would take the run for one that Redis has lost, and restore it.
            board.Remove(run);
            if (!run.Completion.IsCompleted)
            {
                run.Complete(new(ExitCode.Aborted, null, [new($"Run {run.Id} was deleted.")]));
            }
        }

        led.Forget(deleted);
        var reports = await history.ListAllAsync(ct);
        return history.Remove(reports.Where(report => deleted.Is(report.Head?.RunId, report.Head?.Announced, report.Time)));
    }

    private sealed class Removal(long learnedAt)
    {
        public long LearnedAt => learnedAt;

        /// <summary>Gets or sets whether the swarm's list has the deletion, from which other replicas learn of it.</summary>
        public bool IsListed { get; set; }

        public bool IsDoneHere { get; set; }

        public bool IsDoneShared { get; set; }

        public bool WasLogged { get; set; }
    }
}
