using Orca.Diagnostics.Model;
using Orca.Swarm;

namespace Orca.Diagnostics.Watching;

/// <summary>The leader's side of one watcher in one run: writes its orders, and takes its batches.</summary>
internal sealed class WatcherLink(WatchChannel channel, ListedWatcher watcher, WatchOrder first, WatcherFeed feed, TargetModel model)
{
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(1), LostAfter = TimeSpan.FromSeconds(8);

    private readonly AsyncSignal _signal = new(channel.Clock);
    private readonly Budget _budget = new();
    private volatile WatchOrder? _finishing;
    private volatile WatchPhase _phase;
    private long _heard = channel.Clock.GetTimestamp();
    private long _taken;
    private long _beats;

    public ListedWatcher Watcher => watcher;

    public WatcherFeed Feed => feed;

    /// <summary>Gets whether it has answered, and has no process to watch.</summary>
    public bool FoundNothing => _phase >= WatchPhase.Watching && !feed.HasInstances;

    /// <summary>Gets whether another run has it.</summary>
    public bool IsBusy { get; private set; }

    private TimeSpan Silence => channel.Clock.GetElapsedTime(Interlocked.Read(ref _heard));

    /// <summary>Returns whether it is worth waiting for it to reach a phase.</summary>
    public bool IsOnItsWayTo(WatchPhase phase) => _phase < phase && !IsBusy && Silence < LostAfter;

    public void Finish(bool needsDetails)
    {
        _finishing = first with { Phase = WatchPhase.Finishing, NeedsDetails = needsDetails };
        _signal.Set();
    }

    /// <summary>Returns why some of its observations are missing, or null.</summary>
    public Observation.Gap? FindGap()
    {
        if (_phase == WatchPhase.Ended)
        {
            return null;
        }

        if (_taken == 0)
        {
            return new($"Watcher {first.Label} {(IsBusy ? "was busy with another run" : "didn't respond")}.", null, IsLoss: true);
        }

        var lastHeard = ObservationSink.Seconds(channel.Clock.GetUtcNow() - Silence);
        return new(
            $"Watcher {first.Label} stopped responding, so its later observations and its stacks are missing.", lastHeard, IsLoss: true);
    }

    /// <summary>Runs until the watcher has sent all, or the token is canceled. Then frees it, and removes its batch.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        try
        {
            var listening = await channel.Store.ListenAsync(channel.Names.Batch(watcher.Id), _signal, ct).ConfigureAwait(false);
            await using var _ = listening.ConfigureAwait(false);
            while (_phase != WatchPhase.Ended)
            {
                await OrderAsync(_finishing ?? first, ct).ConfigureAwait(false);
                await _signal.WaitAsync(Heartbeat, ct).ConfigureAwait(false);
                await (IsBusy ? Task.CompletedTask : TakeAsync(ct)).ConfigureAwait(false);
            }
        }
        finally
        {
            await ReleaseAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ReleaseAsync()
    {
        using var brief = new CancellationTokenSource(Heartbeat * 3, channel.Clock);
        await OrderAsync(first with { Phase = WatchPhase.Ended }, brief.Token).ConfigureAwait(false);
        await (IsBusy ? Task.CompletedTask : channel.Mail.RemoveAsync(channel.Names.Batch(watcher.Id), brief.Token)).ConfigureAwait(false);
    }

    // A process has one filter for its spans, so a watcher serves one run at a time.
    private async Task OrderAsync(WatchOrder order, CancellationToken ct)
    {
        var key = channel.Names.Order(watcher.Id);
        var stored = WatchMessages.ReadOrder(await channel.Mail.ReadAsync(key, ct).ConfigureAwait(false));
        IsBusy = stored is { Phase: not WatchPhase.Ended } && stored.Session != first.Session && _taken == 0;
        if (IsBusy)
        {
            return;
        }

        feed.Release();
        order = order with
        {
            Beat = ++_beats,
            Taken = _taken,
            SlowFrom = model.SlowFrom,
            Signs = feed.Counts ? model.Signs : default,
            Thinning = feed.Counts ? model.Thin(_budget.Thinning) : _budget.Thinning,
        };

        // The order of a leader that was killed must not keep the next run out for long.
        await channel.Mail.WriteAsync(key, WatchMessages.Write(order), LostAfter, ct).ConfigureAwait(false);
    }

    private async Task TakeAsync(CancellationToken ct)
    {
        var key = channel.Names.Batch(watcher.Id);
        var message = await channel.Mail.ReadAsync(key, ct).ConfigureAwait(false);
        if (WatchMessages.ReadBatch(message) is not { } batch || batch.Session != first.Session)
        {
            return;
        }

        await channel.Mail.RemoveAsync(key, ct).ConfigureAwait(false);
        Interlocked.Exchange(ref _heard, channel.Clock.GetTimestamp());
        if (batch.Number > _taken)
        {
            var ahead = channel.Watchers.StoreAhead.TotalSeconds;
            feed.Add(batch.Observations.Select(observation => observation.Shift(-ahead)));
            (_taken, _phase) = (batch.Number, batch.Phase);
            _budget.Count(batch, message);
        }
    }
}
