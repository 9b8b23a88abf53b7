using Orca.Diagnostics.Model;
using Orca.Swarm;

namespace Orca.Diagnostics.Watching;

/// <summary>The leader's side of one watcher in one run: writes its orders, and takes its batches.</summary>
/// <remarks>
/// A watcher that counts is held to the end. Any other is only tried, as long as a <see cref="WatcherRetry"/> lasts. Meanwhile, the orders
/// show the traces that it sees. A run that finds its own among them, or that names the process, takes the watcher over.
/// </remarks>
internal sealed class WatcherLink(WatchChannel channel, ListedWatcher watcher, TimeSpan timeout, WatcherFeed feed, TargetModel model)
{
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(1), LostAfter = Lease.Expiry;

    private readonly AsyncSignal _signal = new(channel.Clock);
    private readonly Lease _lease = new(channel, channel.Names.Order(watcher.Id), watcher.IsWatching);
    private readonly WatcherRetry _retry = new();
    private readonly Budget _budget = new();
    private readonly DateTimeOffset _start = channel.Clock.GetUtcNow();
    private volatile WatchOrder _order = new(WatchMessages.Format, "", feed.Label, timeout) { Phase = WatchPhase.Watching };
    private volatile WatchPhase _phase;
    private string? _session;
    private long _heard = channel.Clock.GetTimestamp();
    private long _taken;
    private long _beats;
    private bool _hasWatched;
    private bool _isLate;

    public ListedWatcher Watcher => watcher;

    public WatcherFeed Feed => feed;

    /// <summary>Gets whether it has answered, and has no process to watch.</summary>
    public bool FoundNothing => _hasWatched && !feed.HasInstances;

    /// <summary>Gets whether another run has it, and keeps it.</summary>
    private bool IsBusy => _lease.Rival is { } rival && !(rival.IsTentative && feed.Counts);

    private TimeSpan Silence => channel.Clock.GetElapsedTime(Interlocked.Read(ref _heard));

    /// <summary>Returns whether it is worth waiting for it to reach a phase.</summary>
    public bool IsOnItsWayTo(WatchPhase phase) =>
        _phase < phase && Silence < LostAfter * model.Patience && (_order.Phase == WatchPhase.Finishing ? _lease.IsHeld : !IsBusy);

    public void Finish(bool needsDetails)
    {
        _order = _order with { Phase = WatchPhase.Finishing, NeedsDetails = needsDetails };
        _signal.Set();
    }

    /// <summary>Returns why some of its observations are missing, or null.</summary>
    public Observation.Gap? FindGap()
    {
        if (_phase == WatchPhase.Ended || (_hasWatched && !feed.Counts && !_lease.IsHeld))
        {
            return null;
        }

        if (_taken == 0)
        {
            var why = _lease.Rival is not null || _lease.IsInDoubt ? "was busy with another run" : "didn't respond";
            return new($"Watcher {feed.Label} {why}.", null, IsLoss: true);
        }

        var lastHeard = ObservationSink.Seconds(channel.Clock.GetUtcNow() - Silence);
        return new(
            $"Watcher {feed.Label} stopped responding, so its later observations and its stacks are missing.", lastHeard, IsLoss: true);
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
                await OrderAsync(ct).ConfigureAwait(false);
                await _signal.WaitAsync(Heartbeat, ct).ConfigureAwait(false);
                await (_lease.IsHeld ? TakeAsync(ct) : Task.CompletedTask).ConfigureAwait(false);
            }
        }
        finally
        {
            await EndAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task OrderAsync(CancellationToken ct)
    {
        if (!await _lease.ReadAsync(ct).ConfigureAwait(false))
        {
            return;
        }

        if (_session is not null && _session != _lease.Session)
        {
            EndSession();
        }

        feed.Recognize(_lease.Rival?.SeenTraces?.Split(' ') ?? []);
        if (model.HasLoad)
        {
            var isSettled = model.HasServed && !(_lease.IsHeld && _phase == WatchPhase.Starting);
            _retry.Update((channel.Clock.GetUtcNow() - _start).TotalSeconds, model.Leads, _lease.IsHeld, isSettled);
        }

        var order = _order;
        var isWanted = feed.Counts || _retry.IsOn;
        if (_lease.IsHeld)
        {
            await (isWanted || order.Phase == WatchPhase.Finishing ? WriteAsync(order, ct) : ReleaseAsync(ct)).ConfigureAwait(false);
            return;
        }

        Interlocked.Exchange(ref _heard, channel.Clock.GetTimestamp());
        _isLate |= model.HasLoad && (!isWanted || IsBusy);
        if (isWanted && !IsBusy && !_lease.IsInDoubt && order.Phase == WatchPhase.Watching)
        {
            await WriteAsync(order, ct).ConfigureAwait(false);
        }
    }

    private Task WriteAsync(WatchOrder order, CancellationToken ct) => _lease.WriteAsync(
        order with
        {
            Beat = ++_beats,
            Taken = _taken,
            SlowFrom = model.SlowFrom,
            Goal = model.Goal,
            Signs = feed.Counts ? model.Signs : default,
            Thinning = feed.Counts ? model.Thin(_budget.Thinning) : _budget.Thinning,
            SeenTraces = feed.Counts ? null : string.Join(' ', feed.LatestTraces),
        },
        ct);

    private async Task ReleaseAsync(CancellationToken ct)
    {
        await channel.Mail.RemoveAsync(channel.Names.Batch(watcher.Id), ct).ConfigureAwait(false);
        await WriteAsync(_order with { Phase = WatchPhase.Ended }, ct).ConfigureAwait(false);
    }

    private async Task EndAsync()
    {
        using var brief = new CancellationTokenSource(Heartbeat * 3, channel.Clock);
        if (await _lease.ReadAsync(brief.Token).ConfigureAwait(false) && _lease.IsHeld)
        {
            await ReleaseAsync(brief.Token).ConfigureAwait(false);
        }
    }

    private void EndSession()
    {
        feed.Detach(channel.Clock.GetUtcNow());
        (_session, _taken, _phase) = (null, 0, WatchPhase.Starting);
    }

    private async Task TakeAsync(CancellationToken ct)
    {
        var key = channel.Names.Batch(watcher.Id);
        var message = await channel.Mail.ReadAsync(key, ct).ConfigureAwait(false);
        if (WatchMessages.ReadBatch(message) is not { } batch || batch.Session != _lease.Session)
        {
            return;
        }

        await channel.Mail.RemoveAsync(key, ct).ConfigureAwait(false);
        Interlocked.Exchange(ref _heard, channel.Clock.GetTimestamp());
        if (batch.Number > _taken)
        {
            Take(_budget.Admit(batch, message));
        }
        else if (batch.Number < _taken)
        {
            // It has served another run between two reads, and counts from 1 again.
            await _lease.ReadAsync(ct).ConfigureAwait(false);
            await (_lease.IsHeld ? ReleaseAsync(ct) : Task.CompletedTask).ConfigureAwait(false);
        }
    }

    private void Take(WatchBatch batch)
    {
        var (now, ahead) = (channel.Clock.GetUtcNow(), channel.Watchers.StoreAhead.TotalSeconds);
        feed.Add(new Bounds(_start, now).Keep(batch.Observations.Select(observation => observation.Shift(-ahead))));
        (_session, _taken, _phase) = (batch.Session, batch.Number, batch.Phase);
        if (_phase == WatchPhase.Starting)
        {
            return;
        }

        if (_isLate)
        {
            feed.Add([new Observation.Gap("It joined late, so earlier observations are missing.", ObservationSink.Seconds(now), true)]);
        }

        (_hasWatched, _isLate) = (true, false);
    }
}
