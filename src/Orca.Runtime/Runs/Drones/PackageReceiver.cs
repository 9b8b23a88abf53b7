using System.Text;
using Orca.Packages;
using Orca.Swarm;
using Orca.Swarm.Redis;

namespace Orca.Runs.Drones;

/// <summary>Reads the package files of a run from Redis, and asks the leader for each chunk that is missing.</summary>
internal sealed class PackageReceiver(DroneOptions drone, PackageChunks chunks, string run)
{
    private const int TriesPerRequest = 10;

    // About 15 s: time for another leader to take over.
    private const int MostRequestsWithoutLeader = 15;

    private readonly ChunkNames _names = new(drone.Names, run);
    private readonly PieceSize _size = new();
    private long _bytes;
    private long _reportedAt;
    private int _openFiles;

    /// <summary>Writes a package file to a stream, without checking its contents. Thread-safe.</summary>
    public async Task<Problem?> ReceiveAsync(LockedPackage package, Stream file, CancellationToken ct)
    {
        Interlocked.Increment(ref _openFiles);
        var problem = await CopyAsync(package, file, ct);
        if (Interlocked.Decrement(ref _openFiles) == 0 && Interlocked.Exchange(ref _reportedAt, 0) != 0)
        {
            await ReportAsync(Interlocked.Read(ref _bytes) + 1, default, ct);
        }

        return problem;
    }

    private async Task<Problem?> CopyAsync(LockedPackage package, Stream file, CancellationToken ct)
    {
        for (var index = 0; ; index++)
        {
            if (!(await ReadChunkAsync(package, index, ct)).TryGet(out var chunk, out var problems))
            {
                return problems[0];
            }

            await file.WriteAsync(chunk.Bytes, ct);
            if (file.Position >= chunk.FileLength || chunk.Bytes.Length != PackageChunks.Size)
            {
                return null;
            }
        }
    }

    private async Task<Outcome<Chunk>> ReadChunkAsync(LockedPackage package, int index, CancellationToken ct)
    {
        using var stored = new MemoryStream();
        while (true)
        {
            if (!(await AwaitPieceAsync(package, index, (int)stored.Length, ct)).TryGet(out var piece, out var problems))
            {
                return problems;
            }

            var bytes = Interlocked.Add(ref _bytes, Math.Max(0, piece.Bytes.Length - (piece.Offset == 0 ? sizeof(long) : 0)));
            if (bytes > PackageChunks.MostBytes)
            {
                return new Problem($"The packages from the leader have more than {PackageChunks.MostBytes >> 20} MiB.")
                {
                    Advice = "Put the test on a feed.",
                };
            }

            stored.Write(piece.Bytes.Span);
            if (Interlocked.Read(ref _reportedAt) is var last && (last == 0 || drone.Clock.GetElapsedTime(last) >= RunTimings.Poll))
            {
                Interlocked.Exchange(ref _reportedAt, drone.Clock.GetTimestamp());
                await ReportAsync(bytes, Encoding.UTF8.GetBytes(drone.Drone), ct);
            }

            if (piece.IsLast)
            {
                return Chunk.FromStored(stored.ToArray());
            }
        }
    }

    // The leader waits as long as the bytes grow. An empty value says that nothing is on its way any more.
    private async Task ReportAsync(long bytes, ReadOnlyMemory<byte> value, CancellationToken ct) =>
        await drone.Store.PutAsync(_names.Receiving, [new(MemberRecord.NameOf(drone.Drone, drone.Life), bytes, value)], [], null, ct);

    private async Task<Outcome<Piece>> AwaitPieceAsync(LockedPackage package, int index, int offset, CancellationToken ct)
    {
        var key = _names.Key(package, index);
        var (heartbeat, unanswered) = (0L, 0);
        for (var tries = 0; ; tries++)
        {
            var asked = drone.Clock.GetTimestamp();
            if (!(await chunks.ReadAsync(key, offset, _size.Bytes, ct)).TryGet(out var piece, out _))
            {
                _size.Failed();
            }
            else if (!piece.Bytes.IsEmpty)
            {
                _size.Carried(piece.Bytes.Length, drone.Clock.GetElapsedTime(asked));
                return piece;
            }

            if (tries % TriesPerRequest == 0)
            {
                await drone.Store.PutAsync(_names.Requests, [new(key, 1, "1"u8.ToArray())], [], null, ct);
                if (tries > 0 && (await drone.Store.ReadAsync(drone.Names.Run(run), ["run", LeaderHeartbeat.RegisterName], ct)).TryGet(out var registers, out _))
                {
                    var latest = registers.GetValueOrDefault(LeaderHeartbeat.RegisterName).Version;
                    (heartbeat, unanswered) = (latest, latest == heartbeat ? unanswered + 1 : 0);
                    if (unanswered >= MostRequestsWithoutLeader || IsClosed(registers))
                    {
                        return new Problem($"The run {(IsClosed(registers) ? "stopped waiting for drones" : "lost its leader")} before {package.Id} {package.Version} had arrived.");
                    }
                }
            }

            await Task.Delay(PackageChunks.PollPeriod, drone.Clock, ct);
        }
    }

    private static bool IsClosed(Dictionary<string, Register> registers) =>
        registers.TryGetValue("run", out var register) && SwarmJson.ReadRun(register).TryGet(out var document, out _)
        && !document.NeedsDrones;
}
