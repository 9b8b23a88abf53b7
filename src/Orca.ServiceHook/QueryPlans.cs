using System.Data.Common;
using System.Diagnostics;

namespace Orca.ServiceHook;

/// <summary>Asks the database for the plan of each distinct query. EXPLAIN doesn't execute it.</summary>
internal sealed class QueryPlans(HookEvents events)
{
    private const string Sqlite = "Microsoft.Data.Sqlite.SqliteConnection", Npgsql = "Npgsql.NpgsqlConnection";

    // The runtime drops an event of more than 64 KB.
    private const int MaxQueries = 500, MaxCharacters = 30_000;

    // With only bitmap scans left, the planner searches an index wherever it can, whatever the size of the table or its statistics.
    private const string SearchIndexes = """
        SET TRANSACTION READ ONLY; SET LOCAL lock_timeout = 200; SET LOCAL jit = off;
        SET LOCAL enable_seqscan = off; SET LOCAL enable_indexscan = off; SET LOCAL enable_indexonlyscan = off
        """;

    // A second plan shows whether an index gives a LIMIT its order.
    private const string AvoidSorting = "SET LOCAL enable_indexscan = on; SET LOCAL enable_sort = off";

    // A plan doesn't show an index's columns, or whether it is partial or unique. It casts a varchar to text.
    private const string IndexesOfPostgreSql = """
        SELECT coalesce(jsonb_agg(DISTINCT jsonb_build_array(i.relname, t.relname, pg_get_expr(indpred, indrelid), indisunique::int, (
            SELECT jsonb_agg(pg_get_indexdef(indexrelid, attnum, false) || CASE atttypid WHEN 'varchar'::regtype THEN '::text' ELSE '' END
                ORDER BY attnum)
            FROM pg_attribute WHERE attrelid = indexrelid AND attnum <= indnkeyatts AND amname = 'btree')))::text, '[]')
        FROM pg_index JOIN pg_class i ON i.oid = indexrelid JOIN pg_class t ON t.oid = indrelid JOIN pg_am ON pg_am.oid = i.relam
        WHERE indisvalid AND strpos($1, '"Relation Name": "' || t.relname || '"') > 0
        """;

    private const string IndexesOfSqlite = """
        SELECT json_group_array(json_array(i.name, m.tbl_name, CASE WHEN i.partial THEN m.sql END, i."unique",
            json((SELECT json_group_array(name) FROM pragma_index_info(i.name)))))
        FROM sqlite_master m JOIN pragma_index_list(m.tbl_name) i ON i.name = m.name WHERE instr($text, 'INDEX ' || m.name) > 0
        """;

    private const string ViewsOfSqlite =
        "SELECT json_group_array(sql) FROM sqlite_master WHERE type = 'view' AND instr(lower($text), lower(name)) > 0";

    private static readonly TimeSpan PoolTimeout = TimeSpan.FromSeconds(2);

    private readonly HashSet<int> _explained = [];
    private int _session;

    public void ExplainOnce(DbCommand command)
    {
        if (command.Connection?.GetType().FullName is not (Sqlite or Npgsql) || !CanExplain(command) || !IsNew(command))
        {
            return;
        }

        // A thread without the request's context keeps this out of its trace, its counts, and its ambient transaction.
        var thread = new Thread(() => Explain(command)) { IsBackground = true };
        thread.UnsafeStart();
        thread.Join();
    }

    // A stream can be read only once.
    private static bool CanExplain(DbCommand command) => HookProtocol.IsSingleSelect(command.CommandText)
        && !command.Parameters.Cast<DbParameter>().Any(parameter => parameter.Value is Stream or TextReader);

    // Another connection wouldn't see a database in memory. This reads only the schema.
    private static string ExplainOnSqlite(DbCommand command)
    {
        using var explain = command.Connection!.CreateCommand();
        explain.CommandText = $"EXPLAIN QUERY PLAN {command.CommandText}";
        explain.CommandTimeout = 1;
        foreach (DbParameter parameter in command.Parameters)
        {
            explain.Parameters.Add(parameter);
        }

        using var steps = explain.ExecuteReader();
        var plan = string.Join('\n', steps.Cast<DbDataRecord>().Select(step => $"{step["parent"]} {step["detail"]}"));
        var indexes = ReadSchema(command.Connection, IndexesOfSqlite, "$text", plan);
        var views = ReadSchema(command.Connection, ViewsOfSqlite, "$text", command.CommandText);
        return $"[{indexes},{views}]\n{plan}";
    }

    private static object? ReadSchema(DbConnection connection, string sql, string parameterName, string text)
    {
        using var query = connection.CreateCommand();
        query.CommandText = sql;
        query.CommandTimeout = 5;
        var parameter = query.CreateParameter();
        parameter.ParameterName = parameterName;
        parameter.Value = text;
        query.Parameters.Add(parameter);
        return query.ExecuteScalar();
    }

    // An error would end the service's transaction, and its pool may be full. So this takes a connection of its own.
    private static string ExplainOnPostgreSql(DbCommand command)
    {
        var original = command.Connection!;
        try
        {
            var settings = $"{original.ConnectionString};Pooling=false;Timeout=5";
            using var own = (DbConnection)original.GetType().GetMethod("CloneWith")!.Invoke(original, [settings])!;
            own.Open();
            return ExplainOn(own, command);
        }
        catch (Exception error) when (error is not DbException { SqlState: not null })
        {
            // Only the service's data source knows its enums, its JSON types, and how to get a password.
            using var pooled = (DbConnection)((ICloneable)original).Clone();
            using var timeout = new CancellationTokenSource(PoolTimeout, TimeProvider.System);
#pragma warning disable RS0030, VSTHRD002 // This thread is the hook's own, and only OpenAsync can stop waiting for the pool.
            pooled.OpenAsync(timeout.Token).GetAwaiter().GetResult();
#pragma warning restore RS0030, VSTHRD002
            return ExplainOn(pooled, command);
        }
    }

    private static string ExplainOn(DbConnection connection, DbCommand command)
    {
        using var transaction = connection.BeginTransaction();
        var searching = ExplainWith(SearchIndexes);
        var unsorted = ExplainWith(AvoidSorting);
        return $"[{searching},{unsorted},{ReadSchema(connection, IndexesOfPostgreSql, parameterName: "", searching)}]";

        string ExplainWith(string options)
        {
            using var set = connection.CreateCommand();
            set.CommandText = options;
            set.ExecuteNonQuery();
            using var explain = (DbCommand)((ICloneable)command).Clone();
            explain.Connection = connection;
            explain.Transaction = transaction;
            explain.CommandTimeout = 5;
            explain.CommandText = $"EXPLAIN (FORMAT JSON, COSTS OFF) {command.CommandText}";
            var lines = $"{explain.ExecuteScalar()}".Split('\n', StringSplitOptions.TrimEntries);

            // Flags that are off would take a fifth of the room.
            return string.Concat(lines.Where(line => !line.EndsWith("\": false,", StringComparison.Ordinal)));
        }
    }

    private bool IsNew(DbCommand command)
    {
        lock (_explained)
        {
            if (_session != events.Session)
            {
                _session = events.Session;
                _explained.Clear();
            }

            return _explained.Count < MaxQueries && _explained.Add(HashCode.Combine(command.GetType(), command.CommandText));
        }
    }

    private void Explain(DbCommand command)
    {
        try
        {
            using var activity = new Activity("EXPLAIN").SetParentId($"00-{HookProtocol.OwnTrace}-0000000000000001-00").Start();
            var type = command.Connection!.GetType().FullName!;
            var plan = type == Sqlite ? ExplainOnSqlite(command) : ExplainOnPostgreSql(command);
            if (command.CommandText.Length + plan.Length <= MaxCharacters)
            {
                events.Plan(type, command.CommandText, plan);
            }
        }
        catch (Exception)
        {
            // A query of a temporary table, for example, has no plan. Orca names each such query.
        }
    }
}
