using Microsoft.Extensions.Logging;
using Orca.Hosting.History;
using Orca.Runs.Leading;
using Orca.Swarm;

namespace Orca.Hosting.Leaders;

/// <summary>The runs that are going on, one for each ID. Follows them through their store, whichever process leads. Thread-safe.</summary>
internal sealed class RunBoard(TimeProvider clock, ILogger<RunBoard> logger, ReportHistory? history = null) : IAsyncDisposable
{
    // Long enough for a tab to fetch the end.
    private static readonly TimeSpan KeepsEnded = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan UnknownAfter = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _runs = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _disposed = new();

    /// <summary>Gets a token that is canceled once the host has stopped its runs, or has left them to others.</summary>
    public CancellationToken Closed => _disposed.Token;

    public IReadOnlyList<OrcaRun> Going
    {
        get
        {
            lock (_lock)
            {
                var going = _runs.Values.Select(entry => entry.Run).Where(run => run.State != OrcaRunState.Ended);
                return [.. going.Where(run => run.Announced.Task.IsCompleted).OrderBy(run => run.Id, StringComparer.Ordinal)];
            }
        }
    }

    public OrcaRun? Find(string id)
    {
        lock (_lock)
        {
            return _runs.GetValueOrDefault(id)?.Run;
        }
    }

    /// <summary>Puts a run on the board, unless one with its ID is there. Returns the one that is there now.</summary>
    public OrcaRun Add(OrcaRun run)
    {
        lock (_lock)
        {
            if (!_runs.TryGetValue(run.Id, out var entry))
            {
                _runs[run.Id] = entry = new(run, Detached.Run(() => KeepAsync(run, _disposed.Token)));
            }

            return entry.Run;
        }
    }

    /// <summary>Begins to read the progress of a run on the board, unless that has begun.</summary>
    public void Follow(OrcaRun run)
    {
        lock (_lock)
        {
            if (_runs.TryGetValue(run.Id, out var entry) && entry.Run == run && run.Source is { } source)
            {
                entry.Following ??= Detached.Run(() => FollowAsync(run, source, _disposed.Token));
            }
        }
    }

    public void Remove(OrcaRun run)
    {
        lock (_lock)
        {
            if (Find(run.Id) == run)
            {
                _runs.Remove(run.Id);
            }
        }
    }

    /// <summary>Stops following. Whoever waits for a run of another process learns that it continues there.</summary>
    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync();
        Task ending;
        lock (_lock)
        {
            ending = Task.WhenAll(_runs.Values.SelectMany(entry => (Task[])[entry.Keeping, entry.Following ?? Task.CompletedTask]));
        }

        await ending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Returns whether a run gets its result from a follower, and not from a leader in this process.</summary>
    public static bool IsOnlyFollowed(OrcaRun run) => run is { IsFollowed: true, IsAdopted: false };

    private static bool HasNews(RunProgress now, RunProgress? shown) => shown is null
        || !ReferenceEquals(now.Report, shown.Report) || !ReferenceEquals(now.Document, shown.Document)
        || (now.HasLeader, now.Outage) != (shown.HasLeader, shown.Outage)
        || (now.Report is null && now.Age - shown.Age > RunTimings.Poll);

    private static void Show(OrcaRun run, RunProgress progress)
    {
        if (run.Plan is null)
        {
            var document = progress.Document;
            run.Describe(PreparedRun.Show(progress.Plan, document.Lock), document.Terms, document.Announced);
        }

        if (HasNews(progress, run.Tracker.News.Progress))
        {
            if (run.IsFollowed)
            {
                run.Tracker.Add(progress.Report?.Intervals ?? [], progress.Events);
            }

            run.Tracker.Show(progress);
        }
    }

    private async Task KeepAsync(OrcaRun run, CancellationToken ct)
    {
        await run.Completion.WaitAsync(ct);
        await Task.Delay(KeepsEnded, clock, ct);
        Remove(run);
    }

    private async Task FollowAsync(OrcaRun run, LeaderOptions source, CancellationToken ct)
    {
        var problem = new Problem($"This host stops, and run {run.Id} continues.") { Advice = "Ask another replica for it." };
        try
        {
            await ReadUntilOverAsync(run, source, ct);
        }
        catch (Exception e)
        {
            if (!ct.IsCancellationRequested)
            {
                HostingLog.NotFollowed(logger, run.Id, e);
                problem = new($"This host can't follow the run: {e.Message}") { Advice = "The run itself isn't affected." };
            }

            if (IsOnlyFollowed(run))
            {
                run.Complete(new(ExitCode.Aborted, null, [problem]) { IsLedElsewhere = true });
            }
        }
    }

    private async Task ReadUntilOverAsync(OrcaRun run, LeaderOptions source, CancellationToken ct)
    {
        await using var follower = new RunFollower(source);
        var began = clock.GetTimestamp();
        while (!run.Completion.IsCompleted)
        {
            await follower.ReadAsync(ct);
            if (follower.Progress is { } progress)
            {
                Show(run, progress);
                await ActAsync(run, follower, new(source.Store, source.Names), ct);
            }
            else if (follower.IsDisconnected)
            {
                began = clock.GetTimestamp();
            }
            else if (IsOnlyFollowed(run) && clock.GetElapsedTime(began) > UnknownAfter)
            {
                var problem = new Problem("The swarm lists this run, but has no data of it that this version of Orca can read.");
                run.Complete(new(ExitCode.Aborted, null, [problem]));
            }

            // A long line would otherwise keep Redis busy.
            await Task.Delay(run.PlaceInLine > 1 ? RunTimings.Poll : follower.Period, clock, ct);
        }
    }

    private async Task ActAsync(OrcaRun run, RunFollower follower, SwarmOverview swarm, CancellationToken ct)
    {
        var progress = follower.Progress!;
        if (!progress.Document.IsOver)
        {
            // The request is repeated until the run has it, because Redis can lose it.
            if (run is { IsFollowed: true, StopRequest: { } stop }
                && !progress.Events.Any(happened => happened.Kind == Results.RunEventKind.StopRequested))
            {
                await swarm.StopAsync(run.Id, stop, ct);
            }
        }
        else if (IsOnlyFollowed(run) && !run.Completion.IsCompleted && await follower.CompleteAsync(ct) is { } report)
        {
            report = history is null ? report : await history.KeepAsync(report, ct);
            run.Complete(new(report.ExitCode, report, []));
        }
    }

    private sealed record Entry(OrcaRun Run, Task Keeping)
    {
        public Task? Following { get; set; }
    }
}

/// <summary>Starts work that outlives a web request, and so must not keep that request's trace, log scope, or user.</summary>
internal static class Detached
{
    public static Task Run(Func<Task> work)
    {
        using var detached = ExecutionContext.SuppressFlow();
        return Task.Run(work);
    }
}
