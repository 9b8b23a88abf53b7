using Dapper;
using Microsoft.EntityFrameworkCore;

namespace Depot;

/// <summary>Runs the same queries on each database. They need no tables. No report may show their literal or their parameter.</summary>
internal sealed class Store(IConfiguration settings) : DbContext
{
    private const string Parameter = "hunter3";

    // The trigger is deferred, so it sleeps in the commit, as a flush of the log or a replica does.
    private const string Ledger = """
        CREATE TABLE IF NOT EXISTS ledger (amount int);
        CREATE OR REPLACE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.4); RETURN NULL; END';
        DROP TRIGGER IF EXISTS audit ON ledger;
        CREATE CONSTRAINT TRIGGER audit AFTER INSERT ON ledger INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION audit();
        """;

    private static int _bookings;

    private readonly string? _driver = settings["driver"];

    public string Slow => _driver switch
    {
        "postgres" => $"{From("invoices")} AND pg_sleep(0.4) IS NOT NULL",
        "mariadb" => $"{From("invoices")} AND SLEEP(0.4) = 0",
        "sqlite" => Scan,
        _ => $"WAITFOR DELAY '00:00:00.4'; {From("invoices")}",
    };

    public string Huge => $"{Slow} AND name <> '{new string('x', 60_000)}'";

    public static string Scan => $"{From("invoices")} AND 0 < ({Numbers(600_000)} SELECT count(*) FROM n)";

    public static string Table => $"{Numbers(20_000)} SELECT hex(zeroblob(600)) AS \"Value\" FROM n invoices";

    public static string Rows(int count) => $"{Numbers(count)} {From("invoices, n")}";

    public static string From(string table) => $$"""SELECT 1 AS "Value" FROM (SELECT 'hunter2' AS name) {{table}} WHERE name <> {0}""";

    public async Task RunAsync(string query, int times = 1)
    {
        for (var done = 0; done < times; done++)
        {
            _ = _driver == "dapper"
                ? await Database.GetDbConnection().QueryAsync<int>(query.Replace("{0}", "@Parameter"), new { Parameter })
                : await Database.SqlQueryRaw<int>(query, Parameter).ToListAsync();
        }
    }

    public async Task BookAsync()
    {
        if (_driver == "dapper")
        {
            await OpenAsync();
            await using var plain = await Database.GetDbConnection().BeginTransactionAsync();
            await plain.CommitAsync();
            return;
        }

        if (_driver == "postgres" && Interlocked.Increment(ref _bookings) == 1)
        {
            await Database.ExecuteSqlRawAsync(Ledger);
        }

        await using var transaction = await Database.BeginTransactionAsync();
        await Database.ExecuteSqlRawAsync("INSERT INTO ledger VALUES (1)");
        await transaction.CommitAsync();
    }

    public IAsyncEnumerable<int> ReadFourAsync() => Database.SqlQueryRaw<int>(Rows(4), Parameter).AsAsyncEnumerable();

    public int Run(string query) => Database.SqlQueryRaw<int>(query, Parameter).AsEnumerable().Sum();

    public Task OpenAsync() => _driver == "dapper" ? Database.GetDbConnection().OpenAsync() : Database.OpenConnectionAsync();

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => _ = _driver switch
    {
        "postgres" => optionsBuilder.UseNpgsql(settings["database"]),
        "mariadb" => optionsBuilder.UseMySql(settings["database"], new MariaDbServerVersion("10.11")),
        "sqlserver" or "dapper" => optionsBuilder.UseSqlServer(settings["database"]),
        _ => optionsBuilder.UseSqlite("Data Source=:memory:"),
    };

    private static string Numbers(int count) => $"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {count})";
}
