#:sdk Orca.Sdk@3.0.0
#:package Npgsql.EntityFrameworkCore.PostgreSQL@10.0.3
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

var test = LoadTest.Create(args);
var database = test.Parameter("database", "");
var hasFaults = test.Parameter("faults", false);
await test.Services(services => services.AddDbContext<Store>(options => options.UseNpgsql($"{database};Maximum Pool Size=50;Timeout=60")))
    .Scenario("order", Load.Iterations(2_000, users: 50).For(minutes: 10), async (user, ct) =>
    {
        var store = user.Services.GetRequiredService<Store>();
        await store.Database.OpenConnectionAsync(ct);
        if (hasFaults && user.Iteration % 10 == 0)
        {
            store.Database.SetCommandTimeout(1);
            await store.Database.ExecuteSqlRawAsync(user.Iteration % 20 == 0 ? "select 1 / 0" : "select pg_sleep(60)", ct);
        }

        store.Orders.Add(new() { Scope = store.ContextId.InstanceId });
        await store.SaveChangesAsync(ct);
    })
    .RunAsync();
Console.WriteLine($"{Store.Created} scopes, {Store.Disposed} disposed");

internal sealed class Store : DbContext
{
    public static int Created;
    public static int Disposed;

    public Store(DbContextOptions<Store> options)
        : base(options) => Interlocked.Increment(ref Created);

    public DbSet<Order> Orders => Set<Order>();

    public override ValueTask DisposeAsync()
    {
        Interlocked.Increment(ref Disposed);
        return base.DisposeAsync();
    }
}

internal sealed class Order
{
    public int Id { get; set; }

    public Guid Scope { get; set; }
}
