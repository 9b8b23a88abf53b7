using Microsoft.EntityFrameworkCore;

namespace OrderShop;

internal sealed class ShopDatabase(DbContextOptions options) : DbContext(options)
{
    public DbSet<Customer> Customers => Set<Customer>();

    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Line> Lines => Set<Line>();

    /// <summary>Creates the same 100 orders at each start, so that two builds can be compared.</summary>
    public async Task ResetAsync()
    {
        await Database.EnsureDeletedAsync();
        await Database.EnsureCreatedAsync();
        for (var id = 1; id <= 100; id++)
        {
            Customers.Add(new(id, $"Customer {id}"));
            Orders.Add(new(id, CustomerId: id, Address: $"{id} Harbor Street", Note: new('x', 200)));
            Lines.AddRange(new Line(2 * id, OrderId: id, Price: 4), new Line((2 * id) + 1, OrderId: id, Price: 7));
        }

        await SaveChangesAsync();
    }
}

internal sealed record Customer(int Id, string Name);

internal sealed record Order(int Id, int CustomerId, string Address, string Note);

[Index(nameof(OrderId))]
internal sealed record Line(int Id, int OrderId, int Price);
