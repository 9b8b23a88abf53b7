using System.Collections.Immutable;

namespace Orca.Swarm;

/// <summary>The watchers of a swarm. Each writes its entry again and again, with the store's time as its version.</summary>
internal sealed class WatcherList(ISwarmStore store, SwarmNames names, TimeProvider clock)
{
    public static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LostAfter = Heartbeat * 5, ForgottenAfter = TimeSpan.FromMinutes(10);

    private readonly SwarmClock _time = new(clock);

    /// <summary>Gets how far the store's clock is ahead of this machine's, as of the last call.</summary>
    public TimeSpan StoreAhead => _time.IsKnown ? _time.Now - clock.GetUtcNow() : TimeSpan.Zero;

    public Task<Problem?> AnnounceAsync(ListedWatcher watcher, CancellationToken ct) =>
        PutAsync([new(watcher.Id, _time.Now.ToUnixTimeMilliseconds(), SwarmJson.Write(watcher))], ct);

    public Task RemoveAsync(string id, CancellationToken ct) => PutAsync([Removal(id)], ct);

    /// <summary>Compares the clocks. Returns why the store doesn't answer, or null.</summary>
    public Task<Problem?> ReadClockAsync(CancellationToken ct) => PutAsync([], ct);

    /// <summary>Returns those that are alive, by name, and removes those that were killed long ago.</summary>
    public async Task<Outcome<ListedWatcher[]>> ReadAsync(CancellationToken ct)
    {
        if (await ReadClockAsync(ct) is { } problem)
        {
            return problem;
        }

        if (!(await store.ReadAsync(names.Watchers, null, ct)).TryGet(out var entries, out var problems))
        {
            return problems;
        }

        if (entries.Values.Where(entry => IsOlder(entry, ForgottenAfter)).ToList() is [_, ..] forgotten)
        {
            await PutAsync([.. forgotten.Select(entry => Removal(entry.Name))], ct);
        }

        return entries.Values.Where(entry => !IsOlder(entry, LostAfter)).Select(entry => SwarmJson.Read<ListedWatcher>(entry))
            .OfType<ListedWatcher>().OrderBy(watcher => watcher.Name, StringComparer.Ordinal).ToArray();
    }

    // Lua compares versions as floating-point numbers.
    private static Register Removal(string id) => new(id, 1L << 52, default);

    private bool IsOlder(Register entry, TimeSpan age) => entry.Version < (_time.Now - age).ToUnixTimeMilliseconds();

    private async Task<Problem?> PutAsync(Register[] entries, CancellationToken ct)
    {
        var sent = clock.GetTimestamp();
        if (!(await store.PutAsync(names.Watchers, entries, [], null, ct)).TryGet(out var reply, out var problems))
        {
            return problems[0];
        }

        _time.Add(sent, reply.Time);
        return null;
    }
}

/// <summary>A watcher's entry. Later versions of Orca keep these fields, so that a leader can name a watcher that it can't use.</summary>
/// <param name="Id">Names its mailboxes, and changes with each start.</param>
/// <param name="Name">Its name in reports.</param>
/// <param name="Host">Its machine.</param>
/// <param name="Version">The version of Orca that it runs.</param>
/// <param name="Format">The version of its messages.</param>
/// <param name="Processes">The names or IDs of the processes that it may watch.</param>
/// <param name="IsWatching">Whether a run has it now.</param>
internal sealed record ListedWatcher(
    string Id, string Name, string Host, string Version, int Format, ImmutableArray<string> Processes, bool IsWatching)
{
    /// <summary>Gets whether its options allow leak tests.</summary>
    public bool AllowsLeakTests { get; init; }
}
