using StackExchange.Redis;

namespace Orca.Swarm.Redis;

/// <summary>Finds out whether Redis drops keys when it is full. All of Orca's keys expire, so each such policy applies to them.</summary>
internal static class EvictionPolicy
{
    private const string Script = """
        -- orca: eviction policy
        local known, info = pcall(redis.call, 'INFO', 'memory')
        if not known or tonumber(string.match(info, '\nmaxmemory:(%d+)') or 0) == 0 then return '' end
        return string.match(info, '\nmaxmemory_policy:([%w-]+)') or ''
        """;

    /// <summary>Returns the name of such a policy, or null, also if the server doesn't say.</summary>
    public static async Task<string?> FindAsync(IDatabase db)
    {
        try
        {
            var policy = (string?)await db.ScriptEvaluateAsync(Script, flags: CommandFlags.NoScriptCache);
            return policy is "" or "noeviction" ? null : policy;
        }
        catch (Exception e) when (e is RedisException or TimeoutException or ObjectDisposedException)
        {
            return null;
        }
    }
}
