using System.Diagnostics;
using System.Text.Json.Serialization;

namespace Orca.Diagnostics.Model;

/// <summary>A span as the model keeps it, with a masked name. Times are in ticks.</summary>
internal sealed record TargetSpan(string Service, string Id, string ParentId, SpanKind Kind, string Name, long Start, long End)
{
    /// <summary>The name of the spans in which a driver opens a new connection.</summary>
    public const string Connecting = "opening a connection";

    /// <summary>MySqlConnector's name of the span for getting a connection from the pool. The listeners' spans have it too.</summary>
    public const string Open = "Open";

    /// <summary>The name of a query whose text doesn't fit into an event.</summary>
    public const string TooLong = "(text too long to read)";

    /// <summary>The names of the steps of a transaction, which count as queries.</summary>
    public const string Begin = "BEGIN TRANSACTION", Commit = "COMMIT", Rollback = "ROLLBACK";

    private static readonly string[] StatusKeys = ["http.response.status_code", "http.status_code", "error.type"];
    private static readonly string[] QueryKeys = ["db.query.text", "db.statement"];
    private static readonly string[] SystemKeys = ["db.system.name", "db.system"];
    private static readonly string[] CollectionKeys = ["db.collection.name", "db.mongodb.collection"];
    private static readonly string[] MethodKeys = ["http.request.method", "http.method"];
    private static readonly string[] AddressKeys = ["url.full", "http.url"];

    /// <summary>Gets the attributes that the model reads.</summary>
    public static IReadOnlyList<string> Attributes { get; } =
        [.. QueryKeys, .. SystemKeys, .. CollectionKeys, .. MethodKeys, .. AddressKeys, .. StatusKeys];

    public SpanOrigin Origin { get; init; }

    /// <summary>Gets the kind of database, or empty.</summary>
    public string Database { get; init; } = "";

    /// <summary>Gets the status or the error of a call that failed, or empty.</summary>
    public string Failure { get; init; } = "";

    /// <summary>Gets the last part of a query's time, in which its rows were read. Only EF Core reports it.</summary>
    public long Rows { get; init; }

    /// <summary>Gets how many rows were read in that time, or 0 if that is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int RowCount { get; init; }

    /// <summary>Gets the number of the stack that began it, or 0. Its instance names the methods after the load.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Site { get; init; }

    /// <summary>Gets the number of a query's whole text in its instance's <see cref="StatementTable"/>, or 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Statement { get; init; }

    /// <summary>Gets the rows or the bytes that it stands for, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long? Amount { get; init; }

    public long Length => End - Start;

    public static TargetSpan From(string service, ReceivedSpan span, StatementTable? statements = null)
    {
        var statement = span.Kind != ActivityKind.Server && First(span, QueryKeys) is { } query
            ? TargetText.Statement(query, First(span, SystemKeys), First(span, CollectionKeys))
            : null;
        var (kind, name) = statement is null ? Classify(span) : (SpanKind.Query, TargetText.Shorten(statement));
        var length = Math.Clamp(span.Duration.Ticks, 0, TimeSpan.TicksPerDay);
        var status = kind == SpanKind.Call ? First(span, StatusKeys) : null;
        return new(service, span.Id, span.ParentId, kind, name, span.Start.UtcTicks, span.Start.UtcTicks + length)
        {
            Origin = span.Origin,
            Site = span.Site,
            Statement = statement is null ? 0 : statements?.Add(First(span, SystemKeys) ?? "", statement) ?? 0,
            RowCount = span.RowCount,
            Failure = status is null or [< '4', _, _] ? "" : TargetText.Name(status),
            Database = First(span, SystemKeys) switch
            {
                "microsoft.sql_server" => "mssql",
                "mariadb" => "mysql",
                "oracle.db" => "oracle",
                { Length: < 30 } system => system,
                _ => "",
            },
        };
    }

    private static string? First(ReceivedSpan span, string[] keys) =>
        keys.Select(span.Attributes.GetValueOrDefault).FirstOrDefault(value => !string.IsNullOrEmpty(value));

    private static (SpanKind, string) Classify(ReceivedSpan span)
    {
        string? Read(string[] keys) => First(span, keys);

        if (span.Kind == ActivityKind.Server)
        {
            return (SpanKind.Server, span.Name == "Microsoft.AspNetCore.Hosting.HttpRequestIn" ? "request" : TargetText.Name(span.Name));
        }

        // MySqlConnector adds its attributes only once it has a connection.
        if (span.Name == Open && (span.Kind == ActivityKind.Client || Read(SystemKeys) is not null) && Read(AddressKeys) is null)
        {
            return (SpanKind.Connection, "getting a connection");
        }

        // MySql.Data has a span from opening a connection to closing it.
        if (span is { Kind: ActivityKind.Client, Name: "Connection" or "Connection (pooled)" })
        {
            return (SpanKind.Transaction, "");
        }

        if (Read(SystemKeys) is { } system)
        {
            // The operation comes first, as in "CONNECT shop" and "pg.connect". The rest can be any name.
            return span.Name.Split(' ')[0].Split('.', '-')[^1].ToUpperInvariant() switch
            {
                "CONNECT" => (SpanKind.Query, Connecting),
                "OPEN" or "OPENASYNC" or "CLOSE" or "CLOSEASYNC" => (SpanKind.Connection, "getting a connection"),
                _ when span.Name == "transaction" => (SpanKind.Transaction, ""),
                _ => (SpanKind.Query, TargetText.Query(span.Name, system)),
            };
        }

        if (span.Name.StartsWith("HTTP wait_for_connection", StringComparison.Ordinal))
        {
            return (SpanKind.CallQueue, "");
        }

        if (span.Kind is not (ActivityKind.Client or ActivityKind.Producer))
        {
            return (SpanKind.Internal, TargetText.Name(span.Name));
        }

        return (SpanKind.Call, Read(AddressKeys) is { } url ? TargetText.Call(Read(MethodKeys) ?? "", url) : TargetText.Name(span.Name));
    }
}

/// <summary>What a span stands for.</summary>
internal enum SpanKind
{
    Server,
    Query,

    /// <summary>A call to another service.</summary>
    Call,

    /// <summary>A call's wait for a connection.</summary>
    CallQueue,
    Internal,

    /// <summary>Getting a connection to a database, which includes the wait for the pool.</summary>
    Connection,

    /// <summary>All from the start of a transaction or a connection to its end, which says nothing about where the time went.</summary>
    Transaction,

    /// <summary>An exception, named by its type.</summary>
    Exception,

    /// <summary>The rows of a query. This and the following kinds need Orca's hook, so no watcher sends them.</summary>
    Rows,

    /// <summary>All bytes that a request has allocated.</summary>
    Bytes,

    /// <summary>A sample of those bytes, named by its type.</summary>
    Allocation,

    /// <summary>A wait that blocks its thread.</summary>
    Wait,
}
