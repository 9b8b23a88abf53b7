using System.Data.Common;
using System.Text.Json.Nodes;
using Microsoft.Data.Sqlite;
using Npgsql;
using SQLitePCL;

namespace Orca.PlanWitness;

/// <summary>A real database with the shared tables.</summary>
internal sealed class Database : IDisposable
{
    private readonly DbConnection _connection;
    private TableIndex[] _indexes = [];

    private Database(DbConnection connection) => (_connection = connection).Open();

    public static Database OpenSqlite(int rows) =>
        new Database(new SqliteConnection("Data Source=:memory:")).Execute(Schema.Create(rows, hasPartitions: false));

    public static Database OpenPostgreSql(string server, string name, int rows)
    {
        using var admin = new Database(new NpgsqlConnection(server));
        admin.Execute($"CREATE DATABASE {name}");
        return new Database(new NpgsqlConnection($"{server};Database={name}")).Execute(Schema.Create(rows, hasPartitions: true));
    }

    public void Dispose() => _connection.Dispose();

    public DbCommand CreateCommand(string sql)
    {
        var command = _connection.CreateCommand();
        command.CommandText = sql;
        command.CommandTimeout = 300;
        return command;
    }

    public Database Execute(string sql)
    {
        using var command = CreateCommand(sql);
        command.ExecuteNonQuery();
        return this;
    }

    // SQLite chooses among equally good indexes by their age, so all databases create them in one order.
    public Database UseIndexes(TableIndex[] indexes)
    {
        var changes = _indexes.Select(index => index.Drop).Concat(Schema.Indexes.Intersect(indexes).Select(index => index.Create));
        _indexes = indexes;
        return Execute($"BEGIN; {string.Concat(changes)} COMMIT");
    }

    /// <summary>Executes the queries, and returns how much they read. Dropping indexes for a while is faster than creating them.</summary>
    public double MeasureReading(Build build)
    {
        Execute($"BEGIN; {string.Concat(build.PossibleIndexes.Except(build.Indexes).Select(index => index.Drop))}");
        var reading = build.Queries.Sum(query => _connection is SqliteConnection ? CountSteps(query) : CountRowsAndPages(query));
        Execute("ROLLBACK");
        return reading;
    }

    private static double CountRows(JsonNode node)
    {
        var isScan = (node["Relation Name"] ?? node["Index Name"]) is not null;
        var own = isScan ? (Number(node, "Actual Rows") + Number(node, "Rows Removed by Filter")) * Number(node, "Actual Loops") : 0;
        return own + (node["Plans"]?.AsArray().Sum(child => CountRows(child!)) ?? 0);
    }

    private static double Number(JsonNode node, string key) => (double?)node[key] ?? 0;

    // Entries that a scan skips inside an index show only as pages.
    private double CountRowsAndPages(string query)
    {
        using var command = CreateCommand($"EXPLAIN (ANALYZE, BUFFERS, TIMING OFF, FORMAT JSON) {query}");
        var plan = JsonNode.Parse($"{command.ExecuteScalar()}")![0]!["Plan"]!;
        return CountRows(plan) + Number(plan, "Shared Hit Blocks") + Number(plan, "Shared Read Blocks");
    }

    // SQLite counts rows only for full scans. Its virtual machine takes a few steps for each row, however it was found.
    private double CountSteps(string query)
    {
        using var command = CreateCommand(query);
        using var reader = (SqliteDataReader)command.ExecuteReader();
        var statement = reader.Handle;
        while (reader.Read())
        {
            // The steps are taken on demand.
        }

        return raw.sqlite3_stmt_status(statement, raw.SQLITE_STMTSTATUS_VM_STEP, 0);
    }
}
