using System.Data.Common;
using System.Diagnostics;

namespace Orca.Diagnostics.Hooking;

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

    private readonly HashSet<int> _explained = [];
    private int _session;

    public void ExplainOnce(DbCommand command)
    {
        if (command.Connection?.GetType().FullName is not (Sqlite or Npgsql) || !CanExplain(command) || !IsNew(command.CommandText))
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
        return string.Join('\n', steps.Cast<DbDataRecord>().Select(step => $"{step["parent"]} {step["detail"]}"));
    }

    // An error would end the service's transaction, and its pool may be full. So this takes a connection of its own.
    private static string ExplainOnPostgreSql(DbCommand command)
    {
        var settings = $"{command.Connection!.ConnectionString};Pooling=false;Timeout=5";
        using var connection = (DbConnection)command.Connection.GetType().GetMethod("CloneWith")!.Invoke(command.Connection, [settings])!;
        connection.Open();
        using var transaction = connection.BeginTransaction();
        return $"[{ExplainWith(SearchIndexes)},{ExplainWith(AvoidSorting)}]";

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
            return string.Concat($"{explain.ExecuteScalar()}".Split('\n', StringSplitOptions.TrimEntries));
        }
    }

    private bool IsNew(string sql)
    {
        lock (_explained)
        {
            if (_session != events.Session)
            {
                _session = events.Session;
                _explained.Clear();
            }

            return _explained.Count < MaxQueries && _explained.Add(sql.GetHashCode(StringComparison.Ordinal));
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
