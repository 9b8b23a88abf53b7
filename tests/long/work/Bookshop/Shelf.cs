using Microsoft.EntityFrameworkCore;

namespace Bookshop;

/// <summary>Each query has the name of its endpoint in its text and on its line, so that the database's log tells them apart.</summary>
public interface IShelf
{
    Task CreateAsync();

    Task CountAsync(string tag);

    Task ListOrdersAsync();

    Task CountInParallelAsync();

    Task SplitAsync();

    Task SaveAsync();
}

internal sealed class Shelf(IDbContextFactory<Catalog> pool, bool loadsEach) : IShelf
{
    public async Task CreateAsync()
    {
        await using var catalog = await pool.CreateDbContextAsync();
        if (await catalog.Database.EnsureCreatedAsync())
        {
            catalog.AddRange(new int[20].Select(_ => new Order { Customer = new(), Lines = [new(), new()], Parcels = [new()] }));
            await catalog.SaveChangesAsync();
        }
    }

    public async Task CountAsync(string tag)
    {
        await using var catalog = await pool.CreateDbContextAsync();
        await catalog.Customers.TagWith($"of_{tag}").CountAsync(); // cached
    }

    public async Task ListOrdersAsync()
    {
        await using var catalog = await pool.CreateDbContextAsync();
        var orders = await catalog.Orders.TagWith("of_orders").ToListAsync();
        if (!loadsEach)
        {
            await catalog.Customers.TagWith("of_orders").ToListAsync();
            await catalog.Lines.TagWith("of_orders").ToListAsync();
            return;
        }

        foreach (var order in orders)
        {
            await catalog.Customers.TagWith("of_orders").FirstAsync(customer => customer.Id == order.CustomerId);
            await catalog.Lines.TagWith("of_orders").Where(line => line.OrderId == order.Id).ToListAsync();
        }
    }

    public async Task CountInParallelAsync()
    {
        await using Catalog one = await pool.CreateDbContextAsync(), two = await pool.CreateDbContextAsync();
        await using var three = await pool.CreateDbContextAsync();
        var orders = one.Orders.TagWith("of_parallel").CountAsync();
        var customers = two.Customers.TagWith("of_parallel").CountAsync();
        var lines = three.Lines.TagWith("of_parallel").CountAsync();
        await Task.WhenAll(orders, customers, lines);
    }

    public async Task SplitAsync()
    {
        await using var catalog = await pool.CreateDbContextAsync();
        await catalog.Orders.TagWith("of_split").Include(order => order.Lines).Include(order => order.Parcels).AsSplitQuery().ToListAsync();
    }

    // The replies need the key of their note, so they are a second command, and a batch where the driver has batches.
    public async Task SaveAsync()
    {
        await using var catalog = await pool.CreateDbContextAsync();
        catalog.Add(new Note { Replies = [new(), new()] });
        await catalog.SaveChangesAsync(); // save
    }
}
