using Dapper;
using Microsoft.EntityFrameworkCore;

namespace Shop;

/// <summary>The shop's database: PostgreSQL if it has a connection string, and otherwise SQLite.</summary>
internal sealed class Store(IConfiguration configuration) : DbContext
{
    public DbSet<User> Users => Set<User>();

    public async Task<User> FindUserAsync()
    {
        var user = await Users.SingleAsync(one => one.Email == "user7");
        return user;
    }

    public async Task<int> ListWithDapperAsync() =>
        (await Database.GetDbConnection().QueryAsync("""SELECT * FROM "Users" ORDER BY "Id" LIMIT 5""")).Count();

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
        _ = configuration.GetConnectionString("Shop") is { } server
            ? optionsBuilder.UseNpgsql(server)
            : optionsBuilder.UseSqlite("Data Source=shop.db");
}

internal sealed record User(int Id, string Email);
