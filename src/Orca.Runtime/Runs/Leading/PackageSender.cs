using System.Text;
using NuGet.Versioning;
using Orca.Packages;
using Orca.Results.Text;
using Orca.Swarm;
using Orca.Swarm.Redis;

namespace Orca.Runs.Leading;

/// <summary>Writes the packages that drones request to Redis, while a run needs drones. Then it removes them.</summary>
/// <remarks>A drone repeats its request until it finds the chunk, so a failed write and a Redis that has lost its data need no other handling.</remarks>
internal sealed class PackageSender(PackageChunks chunks, PackageCache cache)
{
    private const string FeedAdvice = "Put the test on a feed that the drones use, with --push FEED.";

    // What must stay free in Redis for the state of all runs.
    private const long Reserve = 16 << 20;

    private readonly HashSet<string> _written = new(StringComparer.Ordinal);
    private readonly PieceSize _size = new();
    private volatile TransferProgress? _progress;

    /// <summary>How far the transfer has come, or null if the leader sends nothing. Thread-safe.</summary>
    public TransferProgress? Progress => _progress;

    /// <summary>Returns a problem if the packages of a lock are too large to send.</summary>
    public Problem? Check(PackageLock pinned) => pinned.Packages.Sum(GetLength) is > PackageChunks.MostBytes and var bytes
        ? new($"{pinned.Root.Id} and its dependencies have {Math.Ceiling(bytes / 1048576.0):0} MiB, and a leader sends at most {PackageChunks.MostBytes >> 20} MiB through Redis. The largest is {pinned.Packages.MaxBy(GetLength)!.Id}.")
        {
            Advice = FeedAdvice,
        }
        : null;

    /// <summary>Answers requests whenever the run needs drones. Calls <paramref name="stop"/> if it can't start without one.</summary>
    public async Task RunAsync(LeaderOptions leader, Func<RunDocument> document, Action<string> stop, CancellationToken ct)
    {
        // A leader that takes over has read the lock from Redis.
        if (!document().LeaderSendsPackages || !LockRules.Check(document().Lock).IsEmpty)
        {
            return;
        }

        var progress = _progress = new(document().Lock.Packages.Sum(GetLength), leader.Clock);
        await using var following = new OwnedLoop(over => FollowDronesAsync(leader, progress, IsAnnounced, over));
        try
        {
            while (document().Phase <= RunPhase.Running)
            {
                if (!IsNeeded())
                {
                    await RemoveAsync();
                }
                else if (await AnswerAsync(leader, document().Lock, IsNeeded, ct) is { } problem && IsNeeded())
                {
                    if (IsAnnounced())
                    {
                        stop(problem.ToString());
                        return;
                    }

                    // The load goes on without the spare.
                    progress.Fail(problem);
                }

                await Task.Delay(PackageChunks.PollPeriod, leader.Clock, ct);
            }
        }
        finally
        {
            await RemoveAsync();
        }

        bool IsAnnounced() => document().Phase == RunPhase.Announcing;

        bool IsNeeded() => document().NeedsDrones;
    }

    private async Task RemoveAsync()
    {
        if (_written.Count > 0)
        {
            await chunks.RemoveAsync(_written, CancellationToken.None);
            _written.Clear();
        }
    }

    private static async Task FollowDronesAsync(
        LeaderOptions leader, TransferProgress progress, Func<bool> isAnnounced, CancellationToken ct)
    {
        var names = new ChunkNames(leader.Names, leader.RunId);
        while (isAnnounced())
        {
            if ((await leader.Store.ReadAsync(names.Receiving, null, ct)).TryGet(out var members, out _))
            {
                progress.SetReceiving([.. members.Values.Select(member => (Encoding.UTF8.GetString(member.Value.Span), member.Version))]);
            }

            await Task.Delay(RunTimings.Poll, leader.Clock, ct);
        }
    }

    private async Task<Problem?> AnswerAsync(LeaderOptions leader, PackageLock pinned, Func<bool> isNeeded, CancellationToken ct)
    {
        var names = new ChunkNames(leader.Names, leader.RunId);
        if (!(await leader.Store.ReadAsync(names.Requests, null, ct)).TryGet(out var requests, out _) || requests.Count == 0)
        {
            return null;
        }

        await leader.Store.PutAsync(names.Requests, [.. requests.Values.Select(request => request with { Version = request.Version + 1, Value = default })], [], null, ct);
        foreach (var (package, key) in pinned.Packages.SelectMany(_ => requests.Keys, (package, key) => (package, key)))
        {
            if (names.FindIndex(package, key) is { } first && await chunks.LacksAsync(key, ct))
            {
                _progress!.Begin();
                LeaderLog.SendsPackage(leader.Logger, leader.RunId, package.Id, package.Version, first);
                if (await SendAsync(package, first, names, leader.Clock, isNeeded, ct) is { } problem)
                {
                    return problem;
                }
            }
        }

        return null;
    }

    private async Task<Problem?> SendAsync(
        LockedPackage package, int first, ChunkNames names, TimeProvider clock, Func<bool> isNeeded, CancellationToken ct)
    {
        try
        {
            await using var file = File.OpenRead(GetPath(package));
            file.Position = Math.Min(file.Length, (long)first * PackageChunks.Size);
            var needed = file.Length - file.Position + Reserve;
            if (await chunks.GetFreeMemoryAsync(names.Requests, ct) is { } free && free < needed)
            {
                return new($"Redis has {Figures.Bytes(free)} free (maxmemory), but sending {package.Id} needs {Figures.Bytes(needed)}.")
                {
                    Advice = "Raise its maxmemory, or put the test on a feed that the drones use, with --push FEED.",
                };
            }

            var buffer = new byte[PackageChunks.Size];
            for (var index = first; file.Position < file.Length && isNeeded(); index++)
            {
                var (key, count) = (names.Key(package, index), await file.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, ct));
                _written.Add(key);
                if (await WriteAsync(key, new(file.Length, buffer.AsMemory(0, count)), clock, ct) is { } failure)
                {
                    _progress!.Fail(failure);
                    return null;
                }
            }

            _progress!.End();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new($"The leader can't send {package.Id} {package.Version} from its cache: {e.Message}") { Advice = FeedAdvice };
        }
    }

    // One piece at a time, because the leader's heartbeats use the same connection.
    private async Task<Problem?> WriteAsync(string key, Chunk chunk, TimeProvider clock, CancellationToken ct)
    {
        var stored = chunk.ToStored();
        for (var offset = 0; offset < stored.Length;)
        {
            var (count, sent) = (Math.Min(_size.Bytes, stored.Length - offset), clock.GetTimestamp());
            var piece = new Piece(offset, stored.AsMemory(offset, count), IsLast: offset + count == stored.Length);
            if (await chunks.WriteAsync(key, piece, ct) is { } failure)
            {
                _size.Failed();
                return failure;
            }

            offset += count;
            _size.Carried(count, clock.GetElapsedTime(sent));
            _progress!.Wrote(key, offset - sizeof(long));
        }

        return null;
    }

    private string GetPath(LockedPackage package) => cache.Paths.GetPackageFilePath(package.Id, NuGetVersion.Parse(package.Version));

    private long GetLength(LockedPackage package) => new FileInfo(GetPath(package)) is { Exists: true } file ? file.Length : 0;
}
