using System.Collections.Immutable;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orca.Diagnostics.Processes;
using Orca.Hosting.Watchers;
using Orca.Swarm;

namespace Orca.Diagnostics.Watching;

/// <summary>Runs beside a service, and watches it for one leader after another. Between runs, it doesn't touch the service.</summary>
/// <param name="channel">Its swarm.</param>
/// <param name="name">Its name.</param>
/// <param name="processes">The only processes that it watches.</param>
/// <param name="logger">The log.</param>
internal sealed class Watcher(WatchChannel channel, string name, ImmutableArray<string> processes, ILogger logger)
{
    private static readonly TimeSpan Farewell = TimeSpan.FromSeconds(2);

    private readonly string _id = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));
    private readonly AsyncSignal _signal = new(channel.Clock);
    private volatile bool _isWatching;

    /// <summary>Gets what to call after each run.</summary>
    public Action? AfterRun { get; init; }

    /// <summary>Gets whether a leader may have it force garbage collections and take snapshots.</summary>
    public bool AllowsLeakTests { get; init; }

    /// <summary>Returns when the token is canceled.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        WatcherLog.Waiting(logger, name, string.Join(", ", processes), channel.Names.Swarm);
        foreach (var process in processes.Where(process => !ProcessSearch.IsAddress(process)))
        {
            if (!(await ProcessSearch.ByIdOrNameAsync(process, channel.Clock, ct).ConfigureAwait(false)).TryGet(out _, out var problems))
            {
                WatcherLog.NotFound(logger, problems[0]);
            }
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        var announcing = AnnounceAsync(ending.Token);
        try
        {
            await ServeAsync(ct).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            // The host stops.
        }
        finally
        {
            await ending.CancelAsync().ConfigureAwait(false);
            await announcing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            using var brief = new CancellationTokenSource(Farewell, channel.Clock);
            await Task.WhenAll(
                channel.Watchers.RemoveAsync(_id, brief.Token), channel.Mail.RemoveAsync(channel.Names.Batch(_id), brief.Token))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task AnnounceAsync(CancellationToken ct)
    {
        // An entry with the time of a clock that is ahead would outlive its watcher.
        while (await channel.Watchers.ReadClockAsync(ct).ConfigureAwait(false) is not null)
        {
            await Task.Delay(WatcherList.Heartbeat, channel.Clock, ct).ConfigureAwait(false);
        }

        while (true)
        {
            var entry = new ListedWatcher(
                _id, name, Environment.MachineName, OrcaVersion.Number, WatchMessages.Format, processes, _isWatching)
            {
                AllowsLeakTests = AllowsLeakTests,
            };
            await channel.Watchers.AnnounceAsync(entry, ct).ConfigureAwait(false);
            await Task.Delay(WatcherList.Heartbeat, channel.Clock, ct).ConfigureAwait(false);
        }
    }

    private async Task ServeAsync(CancellationToken ct)
    {
        var listening = await channel.Store.ListenAsync(channel.Names.Order(_id), _signal, ct).ConfigureAwait(false);
        await using var _ = listening.ConfigureAwait(false);
        string? last = null;
        while (true)
        {
            var order = WatchMessages.ReadOrder(await channel.Mail.ReadAsync(channel.Names.Order(_id), ct).ConfigureAwait(false));
            if (order is not { Phase: WatchPhase.Watching } || order.Session == last || (order.Heap is not null && !AllowsLeakTests))
            {
                await _signal.WaitAsync(WatcherList.Heartbeat, ct).ConfigureAwait(false);
                continue;
            }

            (last, _isWatching) = (order.Session, true);
            WatcherLog.Began(logger, name);
            var ending = order.Heap is null
                ? await new WatchSession(channel, _id, order, _signal).RunAsync(processes, ct).ConfigureAwait(false)
                : await new HeapSession(channel, _id, order, _signal).RunAsync(processes, ct).ConfigureAwait(false);
            WatcherLog.Ended(logger, name, ending);
            await channel.Mail.RemoveAsync(channel.Names.Batch(_id), ct).ConfigureAwait(false);
            _isWatching = false;
            AfterRun?.Invoke();
        }
    }
}
