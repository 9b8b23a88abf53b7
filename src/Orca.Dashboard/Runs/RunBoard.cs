using Microsoft.Extensions.Logging;
using Orca.Dashboard.History;
using Orca.Hosting.Leaders;
using Orca.Runs;

namespace Orca.Dashboard.Runs;

/// <summary>The runs that are going on. Follows each through its store, whichever process leads it. Thread-safe.</summary>
internal sealed class RunBoard(TimeProvider clock, ILogger<RunBoard> logger, ReportHistory? history = null) : IRunWatcher, IAsyncDisposable
{
    // Long enough for a tab to fetch the end.
    private static readonly TimeSpan KeepsEnded = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan UnknownAfter = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (WatchedRun Run, Task Following)> _runs = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _disposed = new();

    public IReadOnlyList<WatchedRun> Going
    {
        get
        {
            lock (_lock)
            {
                return [.. _runs.Values.Select(entry => entry.Run).Where(run => !run.View.IsOver).OrderBy(run => run.Id, StringComparer.Ordinal)];
            }
        }
    }

    public WatchedRun? Find(string id)
    {
        lock (_lock)
        {
            return _runs.GetValueOrDefault(id).Run;
        }
    }

    /// <summary>Puts a run on the board, unless it's there.</summary>
    public WatchedRun Follow(LeaderOptions options)
    {
        lock (_lock)
        {
            if (!_runs.TryGetValue(options.RunId, out var entry))
            {
                var run = new WatchedRun(options.RunId, new(options.Store, options.Names));
                _runs[run.Id] = entry = (run, Task.Run(() => KeepAsync(run, options, _disposed.Token)));
            }

            return entry.Run;
        }
    }

    public async Task<LoadTestResult> WatchAsync(LeaderOptions run, Func<Task<LoadTestResult>> lead)
    {
        var watched = Follow(run);
        watched.IsLedHere = true;
        LoadTestResult? result = null;
        try
        {
            return result = await lead();
        }
        finally
        {
            history?.Expire();
            if (result?.Report is { } report)
            {
                watched.Show(new(report));
            }
            else if (result is null || watched.View.Progress is null or { HasLeader: false, Document.IsOver: false })
            {
                watched.Show(watched.View.EndedBy(result?.Problems.FirstOrDefault() ?? new("The run ended without a report.")));
            }

            watched.IsLedHere = false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync();
        Task following;
        lock (_lock)
        {
            following = Task.WhenAll(_runs.Values.Select(entry => entry.Following));
        }

        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task KeepAsync(WatchedRun run, LeaderOptions options, CancellationToken ct)
    {
        try
        {
            await FollowAsync(run, options, ct);
        }
        catch (Exception e) when (!ct.IsCancellationRequested)
        {
            DashboardLog.NotFollowed(logger, run.Id, e);
            run.Show(run.View.EndedBy(new($"The dashboard can't follow this run: {e.Message}") { Advice = "The run itself isn't affected." }));
        }

        await Task.Delay(KeepsEnded, clock, ct);
        lock (_lock)
        {
            _runs.Remove(run.Id);
        }
    }

    private async Task FollowAsync(WatchedRun run, LeaderOptions options, CancellationToken ct)
    {
        await using var follower = new RunFollower(options);
        var began = clock.GetTimestamp();
        while (!run.View.IsOver)
        {
            await follower.ReadAsync(ct);
            if (follower.Progress is not { } progress)
            {
                if (!run.IsLedHere && !follower.IsDisconnected && clock.GetElapsedTime(began) > UnknownAfter)
                {
                    run.Show(run.View.EndedBy(new("The swarm lists this run, but has no data of it that this version of Orca can read.")));
                }
            }
            else if (progress.Document.IsOver && !run.IsLedHere && !run.View.IsOver && await follower.CompleteAsync(ct) is { } report)
            {
                run.Show(new(history is null ? report : await history.KeepAsync(report, ct)));
            }
            else if (HasNews(progress, run.View.Progress))
            {
                run.Show(RunView.Of(progress));
            }

            await Task.Delay(follower.Period, clock, ct);
        }
    }

    private static bool HasNews(RunProgress now, RunProgress? shown) => shown is null
        || !ReferenceEquals(now.Report, shown.Report) || !ReferenceEquals(now.Document, shown.Document) || (now.HasLeader, now.Outage) != (shown.HasLeader, shown.Outage)
        || (now.Report is null && now.Age - shown.Age > RunTimings.Poll);
}
