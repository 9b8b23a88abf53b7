using System.Collections.Concurrent;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Keeps a run's events and intervals in the store, for followers and for a leader that takes over.</summary>
/// <remarks>
/// In a long run, a checkpoint replaces the older intervals, so the log stops growing. It is written only when the next one is due,
/// because the sinks of a lost leader may not have stored its latest intervals yet:
/// <code>
/// |------------ checkpoint ------------|-- intervals --|-- intervals --
///                                                      ^ the checkpoint that waits ends here
/// </code>
/// If Redis loses the log, a leader that takes over shows the time before as one long interval.
/// </remarks>
internal sealed class RunLog(LeaderOptions options, long bytesPerCheckpoint = 16 << 20) : IAsyncDisposable
{
    private const int PageSize = 200;
    private const string CheckpointEntry = "checkpoint", FirstInterval = "interval/0";

    private readonly string _hash = options.Names.Log(options.RunId);
    private readonly ConcurrentQueue<(Func<CancellationToken, Task> Write, Action? Then)> _unsaved = new();
    private readonly AsyncSignal _more = new(options.Clock);
    private OwnedLoop? _saving;
    private (int Intervals, byte[] Bytes)? _waiting;
    private long _version;
    private long _bytesSinceCheckpoint;
    private long _bytes;
    private int _checkpoints;
    private int _removed;

    public bool NeedsCheckpoint => _bytesSinceCheckpoint >= bytesPerCheckpoint;

    /// <summary>Gets whether the log is worth shrinking after the run.</summary>
    public bool IsLarge => _bytes >= bytesPerCheckpoint / 16;

    /// <summary>Begins to save, with the first version of this leader.</summary>
    public void Open(long version)
    {
        _version = version;

        // If all drones are in this process, no other leader can take over.
        _saving ??= options.LocalDrones is null ? new OwnedLoop(SaveAsync) : null;
    }

    public void Add(int number, RunEvent happened)
    {
        if (_saving is not null)
        {
            Enqueue($"event/{number}", StoredResults.Encode(happened), null);
        }
    }

    /// <summary>Saves an interval, and calls an action once the store has it.</summary>
    public void Add(RunInterval interval, Action then)
    {
        if (_saving is null)
        {
            then();
            return;
        }

        var bytes = StoredResults.Encode(interval);
        _bytesSinceCheckpoint += bytes.Length;
        _bytes += bytes.Length;
        Enqueue($"interval/{interval.Number}", bytes, then);
    }

    /// <summary>Takes the checkpoint of all intervals so far.</summary>
    public void Add(Checkpoint checkpoint)
    {
        _bytesSinceCheckpoint = 0;
        _unsaved.Enqueue((ct => CompactAsync(checkpoint, ct), null));
        _more.Set();
    }

    /// <summary>Gives up on what isn't saved yet, and calls its actions.</summary>
    public void SkipUnsaved()
    {
        while (_unsaved.TryDequeue(out var left))
        {
            left.Then?.Invoke();
        }
    }

    /// <summary>Replaces all intervals with their checkpoint once the report is stored, because the log stays for a day.</summary>
    public async Task ShrinkAsync(Checkpoint last, CancellationToken ct)
    {
        await DisposeAsync();

        // The intervals have the first count. Removing comes first, because a full Redis takes nothing else.
        var version = RunVersion.Count(_version, _checkpoints + 2);
        foreach (var numbers in Enumerable.Range(_removed, last.Count - _removed).Chunk(PageSize))
        {
            Register[] removals = [.. numbers.Select(number => new Register($"interval/{number}", version, default))];
            Register[] checkpoint = numbers[0] == _removed ? [new(CheckpointEntry, version, StoredResults.Encode(last))] : [];
            if (!await TryPutAsync([.. removals, .. checkpoint], ct))
            {
                return;
            }
        }
    }

    public Task<List<ReadOnlyMemory<byte>>> ReadEventsAsync(CancellationToken ct) => ReadListAsync("event", first: 0, term: 0, ct);

    /// <summary>Reads the checkpoint, if there is one, and the intervals after it.</summary>
    public async Task<(Checkpoint? Checkpoint, List<ReadOnlyMemory<byte>> Intervals)> ReadIntervalsAsync(CancellationToken ct)
    {
        while (true)
        {
            var found = await ReadAsync([CheckpointEntry, FirstInterval], ct);
            var read = await ReadIntervalsAsync(found, ct);
            if (found.Count == 0 || read.Intervals.Count % PageSize > 0)
            {
                return read;
            }

            // A checkpoint that came meanwhile removes intervals, in the same pages in which they are read.
            var later = await options.Store.ReadLaterAsync(_hash, CheckpointEntry, found.GetValueOrDefault(CheckpointEntry).Version, ct);
            if (!later.TryGet(out var registers, out _) || registers is [])
            {
                return read;
            }
        }
    }

    private async Task<(Checkpoint? Checkpoint, List<ReadOnlyMemory<byte>> Intervals)> ReadIntervalsAsync(
        Dictionary<string, Register> found, CancellationToken ct)
    {
        // A leader that couldn't read the checkpoint has begun again with the first interval.
        if (found.TryGetValue(CheckpointEntry, out var entry) && entry.Version >= found.GetValueOrDefault(FirstInterval).Version
            && StoredResults.DecodeCheckpoint(entry.Value).TryGet(out var checkpoint, out _))
        {
            return (checkpoint, await ReadListAsync("interval", checkpoint.Count, RunVersion.GetTerm(entry.Version), ct));
        }

        return (null, await ReadListAsync("interval", first: 0, term: 0, ct));
    }

    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _saving, null)?.DisposeAsync() ?? default;

    private void Enqueue(string name, byte[] bytes, Action? then)
    {
        Register entry = new(name, RunVersion.Count(_version, 1), bytes);
        _unsaved.Enqueue((ct => PutAsync([entry], ct), then));
        _more.Set();
    }

    private async Task SaveAsync(CancellationToken ct)
    {
        while (true)
        {
            while (_unsaved.TryPeek(out var next))
            {
                await next.Write(ct);
                if (_unsaved.TryDequeue(out var saved))
                {
                    saved.Then?.Invoke();
                }
            }

            await _more.WaitAsync(RunTimings.Poll, ct);
        }
    }

    private async Task CompactAsync(Checkpoint latest, CancellationToken ct)
    {
        // One try is enough, because the next checkpoint contains this one. On a slow link, more would hold up the intervals.
        var version = RunVersion.Count(_version, ++_checkpoints);
        if (_waiting is var (intervals, bytes) && await TryPutAsync([new(CheckpointEntry, version, bytes)], ct))
        {
            foreach (var numbers in Enumerable.Range(_removed, intervals - _removed).Chunk(PageSize))
            {
                await PutAsync([.. numbers.Select(number => new Register($"interval/{number}", version, default))], ct);
            }

            _removed = intervals;
        }

        _waiting = (latest.Count, StoredResults.Encode(latest));
    }

    private async Task PutAsync(Register[] entries, CancellationToken ct)
    {
        while (!await TryPutAsync(entries, ct))
        {
            await Task.Delay(RunTimings.HeartbeatPeriod, options.Clock, ct);
        }
    }

    private async Task<bool> TryPutAsync(Register[] entries, CancellationToken ct) =>
        (await options.Store.PutAsync(_hash, entries, [], null, ct)).TryGet(out _, out _);

    private async Task<List<ReadOnlyMemory<byte>>> ReadListAsync(string kind, int first, long term, CancellationToken ct)
    {
        List<ReadOnlyMemory<byte>> entries = [];
        while (true)
        {
            string[] names = [.. Enumerable.Range(entries.Count, PageSize).Select(number => $"{kind}/{first + number}")];
            var page = await ReadAsync(names, ct);
            foreach (var name in names)
            {
                // After the entries of the last leader, there can be older ones of a leader that it replaced.
                if (!page.TryGetValue(name, out var entry) || RunVersion.GetTerm(entry.Version) < term)
                {
                    return entries;
                }

                term = RunVersion.GetTerm(entry.Version);
                entries.Add(entry.Value);
            }
        }
    }

    private async Task<Dictionary<string, Register>> ReadAsync(string[] names, CancellationToken ct)
    {
        while (true)
        {
            if ((await options.Store.ReadAsync(_hash, names, ct)).TryGet(out var found, out _))
            {
                return found;
            }

            await Task.Delay(RunTimings.HeartbeatPeriod, options.Clock, ct);
        }
    }
}
