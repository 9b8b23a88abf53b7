using Microsoft.EntityFrameworkCore;
using OrderShop;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddDbContext<ShopDatabase>(options => options.UseSqlite($"Data Source={AppContext.BaseDirectory}shop.db"));

var app = builder.Build();
await using (var scope = app.Services.CreateAsyncScope())
{
    await scope.ServiceProvider.GetRequiredService<ShopDatabase>().ResetAsync();
}

app.MapGet("/orders", Orders.ListAsync);
app.MapGet("/orders/{id:int}", Orders.FindAsync);
app.MapDelete("/orders/{id:int}", Orders.CancelAsync);
await app.RunAsync();
