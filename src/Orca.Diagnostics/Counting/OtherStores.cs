using Orca.Diagnostics.Symbols;

namespace Orca.Diagnostics.Counting;

/// <summary>Knows the clients of stores whose commands Orca sees only if they have spans, so that it can name what it misses.</summary>
internal static class OtherStores
{
    /// <summary>Its spans never count. OpenTelemetry creates them every 10 seconds, so a short run gets all, some, or none.</summary>
    public const string Redis = "redis";

    private static readonly Store[] All =
    [
        new("Redis", "StackExchange.Redis.RedisDatabase", Redis),
        new("Cosmos DB", "Microsoft.Azure.Cosmos.Handlers.", "cosmosdb", "azure.cosmosdb"),
        new("SqlBulkCopy", "Microsoft.Data.SqlClient.SqlBulkCopy"),
        new("MongoDB", "MongoDB.Driver.Core.", "mongodb"),
        new("LiteDB", "LiteDB."),
        new("Cassandra", "Cassandra.", "cassandra"),
        new("Neo4j", "Neo4j.", "neo4j"),
    ];

    /// <summary>Names the stores whose clients have run in a process.</summary>
    public static IEnumerable<string> FindUsed(MethodTable methods) =>
        from store in All
        where methods.HasRun(frame => frame.Type.StartsWith(store.Client, StringComparison.Ordinal))
        select store.Name;

    /// <summary>Names the stores that were used, but not counted.</summary>
    /// <param name="used">The stores whose clients have run.</param>
    /// <param name="traced">The kinds of database that spans have named.</param>
    public static IEnumerable<string> FindUncounted(IReadOnlyList<string> used, IReadOnlySet<string> traced) =>
        from store in All
        where traced.Overlaps(store.Systems) ? store.Systems is [Redis] : used.Contains(store.Name)
        select store.Name;

    private sealed record Store(string Name, string Client, params string[] Systems);
}
