using StackExchange.Redis;

namespace Orca.Swarm.Redis;

/// <summary>Keys with one short-lived message each, for a leader and a watcher. The channel with a key's name tells of a new one.</summary>
/// <remarks>While Redis is away, a write is lost, and a read finds nothing. Both sides repeat what they have to say.</remarks>
internal sealed class Mailboxes(RedisConnection connection)
{
    public async Task WriteAsync(string key, byte[] message, TimeSpan expiry, CancellationToken ct) => await connection.CallAsync<object>(
        "store a message",
        async db =>
        {
            await db.StringSetAsync(key, message, expiry, When.Always);
            return await db.PublishAsync(RedisChannel.Literal(key), "");
        },
        ct);

    /// <summary>Returns the message, which is empty if there is none.</summary>
    public async Task<byte[]> ReadAsync(string key, CancellationToken ct)
    {
        var read = await connection.CallAsync(
            "return a message", async db => (byte[]?)await db.StringGetAsync(key, CommandFlags.DemandMaster) ?? [], ct);
        return read.TryGet(out var message, out _) ? message : [];
    }

    public async Task RemoveAsync(string key, CancellationToken ct) =>
        await connection.CallAsync<object>("remove a message", async db => await db.KeyDeleteAsync(key), ct);
}
