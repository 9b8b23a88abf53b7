using Microsoft.EntityFrameworkCore;

namespace TeaShop;

public sealed class Sales(IDbContextFactory<ShopContext> contexts)
{
    public async Task CreateAsync()
    {
        await using var shop = await contexts.CreateDbContextAsync();
        if (await shop.Database.EnsureCreatedAsync())
        {
            await shop.Database.ExecuteSqlRawAsync("""
                with recursive old(id) as (select 1 union all select id + 1 from old where id < 2000000)
                insert into Orders (Customer) select 'Customer ' || (id % 5000) from old
                """);
        }
    }

    /// <summary>Saves an order, and returns how many the customer now has.</summary>
    public async Task<int> OrderAsync(string customer)
    {
        await using var shop = await contexts.CreateDbContextAsync();
        shop.Orders.Add(new() { Customer = customer });
        await shop.SaveChangesAsync();

        // The first fault: no index has the customer, so this reads all orders.
        return await shop.Orders.CountAsync(order => order.Customer == customer);
    }
}

public sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();
}

public sealed class Order
{
    public int Id { get; init; }

    public required string Customer { get; init; }
}
