using Microsoft.EntityFrameworkCore;

namespace Gallery;

/// <summary>Endpoints that would answer or store something else if the hook ran their queries, or broke their transactions.</summary>
internal static class Hazards
{
    private static int _distinct;

    public static async Task<int> TransactAsync(Museum museum)
    {
        await using var transaction = await museum.Database.BeginTransactionAsync();
        await museum.Database.ExecuteSqlRawAsync("CREATE TEMPORARY TABLE chosen AS SELECT 7 AS id");
        var chosen = await ReadAsync(museum, "SELECT id FROM chosen");
        await museum.Database.ExecuteSqlRawAsync("DROP TABLE chosen");
        museum.Add(new Picture { Year = chosen });
        await museum.SaveChangesAsync();
        if (museum.Database.IsNpgsql())
        {
            await museum.Database.ExecuteSqlRawAsync("""LOCK TABLE "Pictures" """);
        }

        var count = await museum.Pictures.CountAsync();
        await transaction.CommitAsync();
        return count;
    }

    // No rollback undoes this.
    public static Task<int> TakeTicketAsync(Museum museum) =>
        ReadAsync(museum, museum.Database.IsNpgsql() ? "SELECT nextval('tickets')::int" : "SELECT last_insert_rowid()");

    public static Task<int> BatchAsync(Museum museum) =>
        ReadAsync(museum, """SELECT max("Year") FROM "Pictures"; UPDATE "Pictures" SET "Year" = "Year" + 1""");

    public static Task<int> ReadAfterSettingAsync(Museum museum)
    {
        var setting = museum.Database.IsNpgsql() ? "SET statement_timeout = 5000; " : "";
        return ReadAsync(museum, $"""{setting}UPDATE "Pictures" SET "Year" = "Year"; SELECT "Id" FROM "Pictures" WHERE "Id" <= 40""");
    }

    public static async Task<string> DumpAsync(Museum museum) => $"{AppContext.GetData("other hook")} "
        + string.Join(',', await museum.Pictures.OrderBy(picture => picture.Id).Select(picture => picture.Year).ToListAsync());

    public static Task<int> DistinctAsync(Museum museum) => ReadAsync(museum, $"SELECT 1 AS c{Interlocked.Increment(ref _distinct)}");

    public static async Task<int> BypassAsync(Museum museum)
    {
        await museum.Database.OpenConnectionAsync();
        await using var command = museum.Database.GetDbConnection().CreateCommand();
        command.CommandText = "SELECT 1";
        return await command.ExecuteNonQueryAsync();
    }

    private static async Task<int> ReadAsync(Museum museum, string sql) => (await museum.Database.SqlQueryRaw<int>(sql).ToListAsync())[0];
}
