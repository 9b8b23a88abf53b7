using System.Diagnostics;
using System.Globalization;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Makes spans from the events of EF Core and SqlClient, which have a DiagnosticListener instead. Not thread-safe.</summary>
/// <remarks>
/// Parameters and connection strings are never asked for, so they don't leave the process. With these two libraries, a commit's time
/// counts as a query's. With Npgsql alone, it counts as an await of the calling method.
/// </remarks>
internal sealed class QueryListeners
{
    public const string EntityFramework = "Microsoft.EntityFrameworkCore", SqlClient = "SqlClientDiagnosticListener";

    private const int MaxPending = 10_000, MaxText = 30_000;

    // The activity's ID has the form of a traceparent.
    private const string Parent = "Parent=*Activity.Id;State=*Activity.TraceStateString", Timed = $"{Parent};Ticks=Duration.Ticks";

    private static readonly string[] SqlClients = ["Microsoft.Data.SqlClient", "System.Data.SqlClient"];

    // The runtime drops an event of more than 64 KB, and can't shorten a text. So each query also has an event with only its length.
    // Other drivers have no such event, so the time of their longest queries counts as the service's own code.
    private static readonly string[] Texts = ["Text=Command.CommandText", "Length=Command.CommandText.Length"];

    private readonly Dictionary<string, Begun> _pending = [];
    private readonly Dictionary<string, Begun> _openings = [];
    private long _lastId = BitConverter.ToInt64(Guid.NewGuid().ToByteArray());

    /// <summary>Gets the events and their fields, one on each line.</summary>
    public static string Filter { get; } = string.Join('\n', (string[])
    [
        .. Texts.SelectMany(text =>
            OfEntityFramework("Command.Command", $"{Timed};Type=Connection;{text}", "Executed", "Error", "Canceled")),
        .. OfEntityFramework("Command.DataReader", $"{Timed};ReadCount", "Disposing"),
        .. OfEntityFramework("Connection.Connection", $"{Timed};Type=Connection", "Opened", "Error"),
        .. OfEntityFramework("Transaction.Transaction", $"{Timed};Type=Transaction;Action", "Started", "Committed", "RolledBack", "Error"),
        .. SqlCommands,
        .. OfSqlClient($"{Parent};OperationId", "ConnectionOpenBefore"),
        .. OfSqlClient($"{Parent};OperationId", "TransactionCommitBefore", "TransactionRollbackBefore"),
        .. OfSqlClient("OperationId", "TransactionCommitAfter", "TransactionCommitError"),
        .. OfSqlClient("OperationId", "TransactionRollbackAfter", "TransactionRollbackError"),
        .. OfSqlClient("OperationId;ConnectionId", "ConnectionOpenAfter"),
        .. OfSqlClient("OperationId", "ConnectionOpenError"),
    ]);

    /// <summary>Gets the events that begin EF Core's work, and so have its caller on their stack.</summary>
    public static IEnumerable<string> Beginnings =>
    [
        .. OfEntityFramework("Command.Command", $"{Parent};CommandId;ConnectionId;Type=Connection;{Texts[0]}", "Executing"),
        .. OfEntityFramework("Connection.Connection", $"{Parent};ConnectionId", "Opening"),
    ];

    public static IEnumerable<string> SqlCommands =>
    [
        .. Texts.SelectMany(text => OfSqlClient($"{Parent};OperationId;ConnectionId;{text}", "CommandBefore")),
        .. OfSqlClient("OperationId", "CommandAfter", "CommandError"),
    ];

    public static bool IsBeginning(string name) =>
        name.EndsWith(".CommandExecuting", StringComparison.Ordinal) || name.EndsWith(".ConnectionOpening", StringComparison.Ordinal);

    public static bool BeginsCommand(string name, IReadOnlyDictionary<string, string> fields) =>
        fields.ContainsKey("Text") && (IsBeginning(name) || name.EndsWith("Before", StringComparison.Ordinal));

    /// <summary>Returns the trace in which an event occurred, sampled or not; or an empty text.</summary>
    public static string ReadTrace(IReadOnlyDictionary<string, string> fields) =>
        fields.GetValueOrDefault("Parent", "").Split('-') is [_, var trace, _, _] ? trace : "";

    /// <summary>Returns the trace and the span in which an event occurred, or null if that isn't sampled.</summary>
    public static (string Trace, string Span)? ReadParent(IReadOnlyDictionary<string, string> fields) =>
        fields.GetValueOrDefault("Parent", "").Split('-') is [_, var trace, var span, "01" or "03"]
            ? (fields.GetValueOrDefault("TraceId", trace), span)
            : null;

    /// <summary>Returns the span that an event ends, or null.</summary>
    public ReceivedSpan? Take(string listener, string name, IReadOnlyDictionary<string, string> fields, DateTimeOffset now, int site = 0)
    {
        string Field(string key) => fields.GetValueOrDefault(key, "");

        if (listener == SqlClient && !name.EndsWith("Before", StringComparison.Ordinal))
        {
            return End(Field("OperationId"), Field("ConnectionId"), now);
        }

        if (ReadParent(fields) is not var (trace, parent) || ReadText(name, fields) is not { } text)
        {
            return null;
        }

        var begun = new Begun(trace, parent, text[..Math.Min(text.Length, TargetText.MaxInput)], now) { Site = site };
        if (listener == SqlClient)
        {
            Begin(Field("OperationId"), Field("ConnectionId"), begun);
            return null;
        }

        if (!long.TryParse(Field("Ticks"), CultureInfo.InvariantCulture, out var ticks) || ticks is < 0 or > TimeSpan.TicksPerDay)
        {
            return null;
        }

        var origin = name.EndsWith("Disposing", StringComparison.Ordinal) ? SpanOrigin.Rows : SpanOrigin.EntityFramework;

        // The last read finds no row.
        var rows = int.TryParse(Field("ReadCount"), CultureInfo.InvariantCulture, out var reads) && reads > 0 ? reads - 1 : 0;
        return ToSpan(begun with { At = now.AddTicks(-ticks) }, now, DatabaseOf(Field("Type")), origin) with { RowCount = rows };
    }

    // Returns null for the one of a query's two events that doesn't count.
    private static string? ReadText(string name, IReadOnlyDictionary<string, string> fields)
    {
        if (name.Contains("Transaction", StringComparison.Ordinal))
        {
            return name.EndsWith("Error", StringComparison.Ordinal) ? NameStep(fields.GetValueOrDefault("Action", "")) : NameStep(name);
        }

        if (int.TryParse(fields.GetValueOrDefault("Length"), CultureInfo.InvariantCulture, out var length))
        {
            return length > MaxText ? TargetSpan.TooLong : null;
        }

        return fields.GetValueOrDefault("Text", "") is { Length: <= MaxText } text ? text : null;
    }

    private static string? NameStep(string text) => text switch
    {
        _ when text.Contains("Started", StringComparison.Ordinal) => TargetSpan.Begin,
        _ when text.Contains("Commit", StringComparison.Ordinal) => TargetSpan.Commit,
        _ when text.Contains("Roll", StringComparison.Ordinal) => TargetSpan.Rollback,
        _ => null,
    };

    private static IEnumerable<string> OfEntityFramework(string prefix, string fields, params string[] names) =>
        names.Select(name => $"{EntityFramework}/{EntityFramework}.Database.{prefix}{name}:-{fields}");

    private static IEnumerable<string> OfSqlClient(string fields, params string[] names) =>
        SqlClients.SelectMany(_ => names, (client, name) => $"{SqlClient}/{client}.Write{name}:-{fields}");

    public static string DatabaseOf(string type) => type.Split('.')[^1] switch
    {
        "NpgsqlConnection" or "NpgsqlTransaction" => "postgresql",
        "MySqlConnection" or "MySqlTransaction" => "mysql",
        "SqliteConnection" or "SqliteTransaction" => "sqlite",
        "SqlConnection" or "SqlTransaction" => "mssql",
        "OracleConnection" or "OracleTransaction" => "oracle",
        _ => DatabaseSpans.Unknown,
    };

    private void Begin(string operation, string connection, Begun begun)
    {
        // Ends get lost while the listeners are off.
        if (_pending.Count >= MaxPending)
        {
            _pending.Clear();
            _openings.Clear();
        }

        if (!_pending.TryAdd(operation, begun))
        {
            return;
        }

        if (begun.Text.Length == 0)
        {
            _openings[begun.Trace] = begun;
        }
        else if (_openings.Remove(begun.Trace, out var opening))
        {
            opening.NextQuery = (connection, begun.At);
        }
    }

    private ReceivedSpan? End(string operation, string connection, DateTimeOffset now)
    {
        if (!_pending.Remove(operation, out var begun))
        {
            return null;
        }

        if (ReferenceEquals(_openings.GetValueOrDefault(begun.Trace), begun))
        {
            _openings.Remove(begun.Trace);
        }

        // SqlClient can report an opening after the connection is already in use, or even closed again.
        var isLate = begun.NextQuery is { } query && (query.Connection == connection || connection == $"{Guid.Empty}");
        return ToSpan(begun, isLate ? begun.NextQuery!.Value.At : now, "mssql", SpanOrigin.SqlClient);
    }

    private ReceivedSpan ToSpan(Begun begun, DateTimeOffset end, string database, SpanOrigin origin)
    {
        Dictionary<string, string> tags = new() { ["db.system.name"] = database, ["db.query.text"] = begun.Text };
        return new(begun.Trace, $"{++_lastId:x16}", begun.Parent, TargetSpan.Open, ActivityKind.Client, begun.At, end - begun.At, tags)
        {
            Origin = origin,
            Site = begun.Site,
        };
    }

    /// <summary>The start of a query or, without a text, of an opening.</summary>
    private sealed record Begun(string Trace, string Parent, string Text, DateTimeOffset At)
    {
        public int Site { get; init; }

        public (string Connection, DateTimeOffset At)? NextQuery { get; set; }
    }
}
