using Microsoft.EntityFrameworkCore;
using Shop;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddDbContext<Store>();
var app = builder.Build();
if (app.Configuration["MIGRATE"] != "no")
{
    await using var store = new Store(app.Configuration);
    await store.Database.MigrateAsync();
}

foreach (var path in new[] { "/profile", "/cart", "/orders", "/invoices", "/wishes" })
{
    app.MapGet(path, (Store store) => store.FindUserAsync());
}

app.MapGet("/users", (Store store) => store.Users.ToListAsync());
app.MapGet("/dapper", (Store store) => store.ListWithDapperAsync());
app.MapPost("/movies", () => new { Id = 7 });
app.MapMethods("/ratings/{id}", ["GET", "PUT"], (Store store) => store.FindUserAsync());
await app.RunAsync();
