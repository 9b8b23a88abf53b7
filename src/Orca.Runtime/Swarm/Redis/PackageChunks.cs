using System.Buffers.Binary;
using StackExchange.Redis;

namespace Orca.Swarm.Redis;

/// <summary>Keeps package files in Redis, in chunks that are too small to delay the heartbeats of any run.</summary>
/// <remarks>
/// On a narrow link, a chunk travels in pieces. Its key only ever has all of it, so a drone on a fast link reads it at once.
/// </remarks>
internal sealed class PackageChunks(RedisConnection connection)
{
    /// <summary>The size of a chunk. It's just below a size that Redis rounds its allocations up to.</summary>
    public const int Size = 260_000;

    /// <summary>The size of a chunk in Redis, where it begins with the length of its file.</summary>
    public const int StoredSize = sizeof(long) + Size;

    /// <summary>The most bytes that the package files of a run may have together.</summary>
    public const long MostBytes = 256 << 20;

    /// <summary>How often the leader looks for requests, and a drone for its next chunk.</summary>
    public static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    // Keys: the chunk, and its pieces so far. Arguments: their length, the next piece, whether that's the last, and seconds to expiry.
    // APPEND would make Redis reserve twice the memory.
    private const string AddPiece = """
        -- orca: add piece
        local head = ARGV[1] ~= '0' and redis.call('GET', KEYS[2]) or ''
        if #head ~= tonumber(ARGV[1]) then return 0 end
        redis.call('SET', ARGV[3] == '1' and KEYS[1] or KEYS[2], head .. ARGV[2], 'EX', ARGV[4])
        if ARGV[3] == '1' then redis.call('DEL', KEYS[2]) end
        return 1
        """;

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

    /// <summary>Reads a part of a stored chunk. It's empty if Redis doesn't have the chunk.</summary>
    public ValueTask<Outcome<Piece>> ReadAsync(string key, int offset, int count, CancellationToken ct) => connection.CallAsync(
        "return a package",
        async db =>
        {
            var (length, bytes) = (db.StringLengthAsync(key), db.StringGetRangeAsync(key, offset, offset + count - 1));
            await Task.WhenAll(length, bytes);
            var piece = await length == 0 ? [] : (byte[]?)await bytes ?? [];
            return new Piece(offset, piece, IsLast: offset + piece.Length >= await length);
        },
        ct);

    /// <summary>Whether Redis is known to lack a chunk.</summary>
    public async Task<bool> LacksAsync(string key, CancellationToken ct) =>
        (await connection.CallAsync<object>("find a package", async db => await db.KeyExistsAsync(key), ct)).TryGet(out var exists, out _) && exists is false;

    /// <summary>Writes the next part of a chunk, and returns why that failed, or null.</summary>
    public async Task<Problem?> WriteAsync(string key, Piece piece, CancellationToken ct)
    {
        var written = await connection.CallAsync<object>(
            "store a package",
            async db => piece is { Offset: 0, IsLast: true }
                ? await db.StringSetAsync(key, piece.Bytes, Expiry, When.Always)
                : (long)await db.ScriptEvaluateAsync(
                    AddPiece,
                    [key, PiecesOf(key)],
                    [piece.Offset, piece.Bytes, piece.IsLast ? 1 : 0, (long)Expiry.TotalSeconds],
                    CommandFlags.NoScriptCache) == 1,
            ct);
        if (!written.TryGet(out var isStored, out var problems))
        {
            return problems[0];
        }

        return isStored is true ? null : new("Redis has lost a part of a package, so the leader sends it again.");
    }

    /// <summary>Removes chunks of one swarm. If Redis is away, they expire.</summary>
    public async Task RemoveAsync(IEnumerable<string> keys, CancellationToken ct) =>
        await connection.CallAsync("remove a package", db => Task.WhenAll(keys.Select(key => db.KeyDeleteAsync([key, PiecesOf(key)]))), ct);

    /// <summary>Returns how many more bytes the server of a key may use, or null if it names no limit.</summary>
    public async Task<long?> GetFreeMemoryAsync(string key, CancellationToken ct) =>
        (await connection.CallAsync("report its memory", async db => (long[]?)await db.ScriptEvaluateAsync(FreeMemory, [key], [], CommandFlags.NoScriptCache) ?? [], ct))
            .TryGet(out var free, out _) && free is [var bytes] ? Math.Max(0, bytes) : null;

    private static string PiecesOf(string key) => key + ":pieces";
}

/// <summary>A part of a package file, with the length of the whole file.</summary>
internal sealed record Chunk(long FileLength, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>Reads the form that Redis has. A damaged one fails the check of the file's hash later.</summary>
    public static Chunk FromStored(byte[] value) =>
        BinaryPrimitives.TryReadInt64LittleEndian(value, out var length) ? new(length, value.AsMemory(sizeof(long))) : new(0, value);

    public byte[] ToStored()
    {
        var value = new byte[sizeof(long) + Bytes.Length];
        BinaryPrimitives.WriteInt64LittleEndian(value, FileLength);
        Bytes.CopyTo(value.AsMemory(sizeof(long)));
        return value;
    }
}

/// <summary>The part of a stored chunk that one call carries.</summary>
internal sealed record Piece(int Offset, ReadOnlyMemory<byte> Bytes, bool IsLast);
