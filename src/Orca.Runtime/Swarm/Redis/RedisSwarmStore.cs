using StackExchange.Redis;

namespace Orca.Swarm.Redis;

/// <summary>Keeps the state of a swarm in Redis.</summary>
/// <remarks>Next to each register <c>x</c>, the field <c>x#</c> has its version.</remarks>
internal sealed class RedisSwarmStore(RedisConnection connection) : ISwarmStore
{
    // Keys: the hash, and one that exists only while the script runs.
    // Arguments: channel, number of guards, name and version of each guard, then name, version, and value of each register.
    // A key of another type belongs to another program. A version that isn't a number counts as 0.
    // After a script's first write, even a DEL of nothing, Redis no longer checks its memory limit.
    // Some hosted servers and ACLs deny TIME to scripts. The time that a key has left until the year 2200 shows the same clock,
    // in whole milliseconds. A separate TIME could reach another node of a cluster, which has another clock.
    private const string Put = """
        -- orca: put
        local kind = redis.call('TYPE', KEYS[1])
        kind = kind.ok or kind
        if kind ~= 'hash' and kind ~= 'none' then redis.call('DEL', KEYS[1]) end
        local function version(name) return tonumber(redis.call('HGET', KEYS[1], name .. '#') or '') or 0 end
        local first = 3 + 2 * tonumber(ARGV[2])
        local holds = true
        for i = 3, first - 1, 2 do holds = holds and version(ARGV[i]) == tonumber(ARGV[i + 1]) end
        if holds then
          for i = first, #ARGV, 3 do
            if version(ARGV[i]) < tonumber(ARGV[i + 1]) then
              if ARGV[i + 2] == '' then redis.call('HDEL', KEYS[1], ARGV[i], ARGV[i] .. '#')
              else redis.call('HSET', KEYS[1], ARGV[i], ARGV[i + 2], ARGV[i] .. '#', ARGV[i + 1]) end
            end
          end
          redis.call('PEXPIRE', KEYS[1], 86400000)
        end
        if ARGV[1] ~= '' then redis.call('PUBLISH', ARGV[1], '') end
        local allowed, time = pcall(redis.call, 'TIME')
        if not allowed then
          redis.call('SET', KEYS[2], '')
          redis.call('PEXPIREAT', KEYS[2], '7258118400000')
          local now = 7258118400000 - redis.call('PTTL', KEYS[2])
          redis.call('DEL', KEYS[2])
          time = {math.floor(now / 1000), now % 1000 * 1000 + 500}
        end
        return {version('run'), version('leader'), tonumber(time[1]), tonumber(time[2])}
        """;

    // Arguments: the name and version of a register. It returns what HGETALL does, but without that one's value if it has that version.
    private const string ReadAgain = """
        -- orca: read again
        local known, all = redis.call('HGET', KEYS[1], ARGV[1] .. '#') == ARGV[2], {}
        for i, name in ipairs(redis.call('HKEYS', KEYS[1])) do
          all[2 * i - 1], all[2 * i] = name, not (known and name == ARGV[1]) and redis.call('HGET', KEYS[1], name)
        end
        return all
        """;

    public ValueTask<Outcome<StoreReply>> PutAsync(string hash, Register[] registers, (string Name, long Version)[] guards, string? channel, CancellationToken ct)
    {
        RedisValue[] arguments =
        [
            channel ?? "", guards.Length,
            .. guards.SelectMany(guard => (RedisValue[])[guard.Name, guard.Version]),
            .. registers.SelectMany(register => (RedisValue[])[register.Name, register.Version, register.Value]),
        ];
        return connection.CallAsync(
            "store the state of the swarm",
            async db =>
            {
                // Sends the text each time, so that nothing depends on the scripts that the server remembers.
                var answer = (long[])(await db.ScriptEvaluateAsync(Put, [hash, hash + ":clock"], arguments, CommandFlags.NoScriptCache))!;
                return new StoreReply(answer[0], answer[1], DateTimeOffset.UnixEpoch.AddSeconds(answer[2]).AddMicroseconds(answer[3]));
            },
            ct);
    }

    public ValueTask<Outcome<Dictionary<string, Register>>> ReadAsync(string hash, string[]? names, CancellationToken ct) =>
        connection.CallAsync("return the state of the swarm", db => names is null ? ReadAllAsync(db, hash) : ReadNamedAsync(db, hash, names), ct);

    public ValueTask<Outcome<Dictionary<string, Register>>> ReadAgainAsync(string hash, Register known, CancellationToken ct) =>
        connection.CallAsync("return the state of the swarm", db => ReadAgainAsync(db, hash, known), ct);

    public ValueTask<Outcome<Register[]>> ReadLaterAsync(string hash, string name, long version, CancellationToken ct) =>
        connection.CallAsync("return the state of the swarm", db => ReadIfLaterAsync(db, hash, name, version), ct);

    public ValueTask<IAsyncDisposable> ListenAsync(string channel, AsyncSignal signal, CancellationToken ct) => connection.ListenAsync(channel, signal, ct);

    private static async Task<Dictionary<string, Register>> ReadAllAsync(IDatabase db, string hash) =>
        ToRegisters(await db.HashGetAllAsync(hash, CommandFlags.DemandMaster));

    private static async Task<Dictionary<string, Register>> ReadAgainAsync(IDatabase db, string hash, Register known)
    {
        const CommandFlags Flags = CommandFlags.NoScriptCache | CommandFlags.DemandMaster;
        var answer = (RedisValue[])(await db.ScriptEvaluateAsync(ReadAgain, [hash], [known.Name, known.Version], Flags))!;
        return ToRegisters([.. answer.Chunk(2).Select(field => new HashEntry(field[0], field[1].IsNull ? known.Value : field[1]))]);
    }

    private static Dictionary<string, Register> ToRegisters(HashEntry[] fields)
    {
        var versions = fields.Where(field => IsVersion(field.Name!)).ToDictionary(field => (string)field.Name!, field => ToVersion(field.Value), StringComparer.Ordinal);
        return fields.Where(field => !IsVersion(field.Name!)).Select(field => (Name: (string)field.Name!, field.Value))
            .ToDictionary(field => field.Name, field => new Register(field.Name, versions.GetValueOrDefault(field.Name + "#"), field.Value), StringComparer.Ordinal);
    }

    private static async Task<Dictionary<string, Register>> ReadNamedAsync(IDatabase db, string hash, string[] names)
    {
        var values = await db.HashGetAsync(hash, [.. names.SelectMany(name => (RedisValue[])[name, name + "#"])], CommandFlags.DemandMaster);
        return names.Select((name, i) => (Name: name, Value: values[2 * i], Version: values[(2 * i) + 1])).Where(field => !field.Value.IsNull)
            .ToDictionary(field => field.Name, field => new Register(field.Name, ToVersion(field.Version), field.Value), StringComparer.Ordinal);
    }

    private static async Task<Register[]> ReadIfLaterAsync(IDatabase db, string hash, string name, long version)
    {
        var stored = ToVersion(await db.HashGetAsync(hash, name + "#", CommandFlags.DemandMaster));
        return stored > version ? [.. (await ReadNamedAsync(db, hash, [name])).Values.Where(one => one.Version > version)] : [];
    }

    private static bool IsVersion(string field) => field.EndsWith('#');

    private static long ToVersion(RedisValue value) => value.TryParse(out long version) ? version : 0;
}
