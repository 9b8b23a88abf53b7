using Microsoft.EntityFrameworkCore;

namespace OrderShop;

internal static class Orders
{
    public static async Task<List<OrderSummary>> ListAsync(ShopDatabase db)
    {
        var orders = await db.Orders.OrderBy(order => order.Id).Take(20).ToListAsync();
        var customerIds = orders.ConvertAll(order => order.CustomerId);
        var orderIds = orders.ConvertAll(order => order.Id);
        var customers = await db.Customers.Where(customer => customerIds.Contains(customer.Id)).ToListAsync();
        var allLines = await db.Lines.Where(line => orderIds.Contains(line.OrderId)).ToListAsync();
        List<OrderSummary> summaries = [];
        foreach (var order in orders)
        {
            var customer = customers.Single(customer => customer.Id == order.CustomerId);
            var lines = allLines.FindAll(line => line.OrderId == order.Id);
            summaries.Add(new(order.Id, customer.Name, lines.Sum(line => line.Price)));
        }

        return summaries;
    }

    public static async Task<IResult> FindAsync(int id, ShopDatabase db)
    {
        var order = await db.Orders.FindAsync(id);
        return order is null ? Results.NotFound() : Results.Ok(order);
    }

    public static async Task<IResult> CancelAsync(int id, ShopDatabase db)
    {
        await db.Orders.Where(order => order.Id == id).ExecuteDeleteAsync();
        return Results.NoContent();
    }
}

internal sealed record OrderSummary(int Id, string Customer, int Total);
