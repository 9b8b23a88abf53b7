using System.ComponentModel.DataAnnotations.Schema;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Bookshop;

internal sealed class Catalog(DbContextOptions<Catalog> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Customer> Customers => Set<Customer>();

    public DbSet<Line> Lines => Set<Line>();

    public DbSet<Note> Notes => Set<Note>();

    public static void Configure(DbContextOptionsBuilder options, IConfiguration settings) => _ = settings["driver"] switch
    {
        "postgres" => options.UseNpgsql(settings["database"]),
        "mariadb" => options.UseMySql(settings["database"], new MariaDbServerVersion("10.11")),
        _ => options.UseSqlite(settings["database"]).AddInterceptors(settings["log"] is { } log ? [new SqliteLog(log)] : []),
    };

    /// <summary>SQLite has no log, but calls back with each statement that it runs.</summary>
    private sealed class SqliteLog(string path) : DbConnectionInterceptor
    {
        private readonly TextWriter _log = TextWriter.Synchronized(new StreamWriter(path, append: true) { AutoFlush = true });

        public override Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default)
        {
            SQLitePCL.raw.sqlite3_trace(((SqliteConnection)connection).Handle, (object _, string text) => _log.WriteLine(text), null);
            return Task.CompletedTask;
        }
    }
}

internal sealed class Order
{
    public int Id { get; set; }

    public int CustomerId { get; set; }

    public Customer? Customer { get; set; }

    public List<Line> Lines { get; set; } = [];

    public List<Parcel> Parcels { get; set; } = [];
}

internal sealed class Customer
{
    public int Id { get; set; }

    public string Name { get; set; } = "Ada";
}

internal sealed class Line
{
    public int Id { get; set; }

    public int OrderId { get; set; }
}

internal sealed class Parcel
{
    public int Id { get; set; }
}

[Table("of_save")]
internal sealed class Note
{
    public int Id { get; set; }

    public string Text { get; set; } = "hunter2";

    public List<Reply> Replies { get; set; } = [];
}

[Table("of_save_replies")]
internal sealed class Reply
{
    public int Id { get; set; }
}
