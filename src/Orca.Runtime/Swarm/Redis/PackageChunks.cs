using System.Buffers.Binary;
using StackExchange.Redis;

namespace Orca.Swarm.Redis;

/// <summary>Keeps package files in Redis, in chunks that are too small to delay the heartbeats of any run.</summary>
internal sealed class PackageChunks(RedisConnection connection)
{
    /// <summary>The size of a chunk. It's just below a size that Redis rounds its allocations up to.</summary>
    public const int Size = 260_000;

    // A script runs on the node that has the key. A server that hides its memory counts as unlimited.
    private const string FreeMemory = """
        -- orca: free memory
        local known, info = pcall(redis.call, 'INFO', 'memory')
        if not known then return {} end
        local limit = tonumber(string.match(info, '\nmaxmemory:(%d+)') or 0)
        if limit == 0 then return {} end
        return {limit - tonumber(string.match(info, '\nused_memory:(%d+)') or 0)}
        """;

    // For a leader that is killed before it removes its chunks.
    private static readonly TimeSpan Expiry = TimeSpan.FromMinutes(10);

    /// <summary>Reads a chunk; null if Redis doesn't have it or doesn't answer.</summary>
    public async Task<Chunk?> ReadAsync(string key, CancellationToken ct) =>
        (await connection.CallAsync("return a package", async db => (byte[]?)await db.StringGetAsync(key) ?? [], ct)).TryGet(out var value, out _) && value.Length > 0
            ? BinaryPrimitives.TryReadInt64LittleEndian(value, out var length) ? new(length, value.AsMemory(sizeof(long))) : new(0, value)
            : null;

    /// <summary>Whether Redis is known to lack a chunk.</summary>
    public async Task<bool> LacksAsync(string key, CancellationToken ct) =>
        (await connection.CallAsync<object>("find a package", async db => await db.KeyExistsAsync(key), ct)).TryGet(out var exists, out _) && exists is false;

    /// <summary>Writes a chunk, and returns why that failed, or null.</summary>
    public async Task<Problem?> WriteAsync(string key, Chunk chunk, CancellationToken ct)
    {
        var value = new byte[sizeof(long) + chunk.Bytes.Length];
        BinaryPrimitives.WriteInt64LittleEndian(value, chunk.FileLength);
        chunk.Bytes.CopyTo(value.AsMemory(sizeof(long)));
        return (await connection.CallAsync<object>("store a package", async db => await db.StringSetAsync(key, value, Expiry, When.Always), ct)).Problems.FirstOrDefault();
    }

    /// <summary>Removes chunks of one swarm. If Redis is away, they expire.</summary>
    public async Task RemoveAsync(IEnumerable<string> keys, CancellationToken ct) =>
        await connection.CallAsync("remove a package", db => Task.WhenAll(keys.Select(key => db.KeyDeleteAsync(key))), ct);

    /// <summary>Returns how many more bytes the server of a key may use, or null if it names no limit.</summary>
    public async Task<long?> GetFreeMemoryAsync(string key, CancellationToken ct) =>
        (await connection.CallAsync("report its memory", async db => (long[]?)await db.ScriptEvaluateAsync(FreeMemory, [key], [], CommandFlags.NoScriptCache) ?? [], ct))
            .TryGet(out var free, out _) && free is [var bytes] ? Math.Max(0, bytes) : null;
}

/// <summary>A part of a package file, with the length of the whole file.</summary>
internal sealed record Chunk(long FileLength, ReadOnlyMemory<byte> Bytes);
