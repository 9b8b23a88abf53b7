using Orca.Packages;
using Orca.Swarm;
using Orca.Swarm.Redis;

namespace Orca.Runs.Transfer;

/// <summary>Reads the package files of a run from Redis, and asks the leader for each chunk that is missing.</summary>
internal sealed class PackageReceiver(DroneOptions drone, PackageChunks chunks, string run)
{
    private const int TriesPerRequest = 10;

    // About 15 s: time for another leader to take over.
    private const int MostRequestsWithoutLeader = 15;

    private readonly ChunkNames _names = new(drone.Names, run);
    private long _bytes;

    /// <summary>Writes a package file to a stream, without checking its contents. Thread-safe.</summary>
    public async Task<Problem?> ReceiveAsync(LockedPackage package, Stream file, CancellationToken ct)
    {
        for (var index = 0; ; index++)
        {
            if (!(await AwaitChunkAsync(package, index, ct)).TryGet(out var chunk, out var problems))
            {
                return problems[0];
            }

            if (Interlocked.Add(ref _bytes, chunk.Bytes.Length) > PackageSender.MostBytes)
            {
                return new($"The packages from the leader have more than {PackageSender.MostBytes >> 20} MiB.") { Advice = "Put the test on a feed." };
            }

            await file.WriteAsync(chunk.Bytes, ct);
            if (file.Position >= chunk.FileLength || chunk.Bytes.Length != PackageChunks.Size)
            {
                return null;
            }
        }
    }

    private async Task<Outcome<Chunk>> AwaitChunkAsync(LockedPackage package, int index, CancellationToken ct)
    {
        var key = _names.Key(package, index);
        var (heartbeat, unanswered) = (0L, 0);
        for (var tries = 0; ; tries++)
        {
            if (await chunks.ReadAsync(key, ct) is { } chunk)
            {
                return chunk;
            }

            if (tries % TriesPerRequest == 0)
            {
                await drone.Store.PutAsync(_names.Requests, [new(key, 1, "1"u8.ToArray())], [], null, ct);
                if (tries > 0 && (await drone.Store.ReadAsync(drone.Names.Run(run), ["run", "leader"], ct)).TryGet(out var registers, out _))
                {
                    var latest = registers.GetValueOrDefault("leader").Version;
                    (heartbeat, unanswered) = (latest, latest == heartbeat ? unanswered + 1 : 0);
                    if (unanswered >= MostRequestsWithoutLeader || IsClosed(registers))
                    {
                        return new Problem($"The run {(IsClosed(registers) ? "stopped waiting for drones" : "lost its leader")} before {package.Id} {package.Version} had arrived.");
                    }
                }
            }

            await Task.Delay(PackageSender.Period, drone.Clock, ct);
        }
    }

    private static bool IsClosed(Dictionary<string, Register> registers) =>
        registers.TryGetValue("run", out var register) && SwarmJson.ReadRun(register).TryGet(out var document, out _) && document.Phase != RunPhase.Announcing;
}
