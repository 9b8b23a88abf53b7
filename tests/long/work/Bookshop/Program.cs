using System.Diagnostics;
using System.Globalization;
using Bookshop;
using Microsoft.EntityFrameworkCore;
using MongoDB.Bson;
using MongoDB.Driver;

// --driver is sqlite, postgres, or mariadb for EF Core, or else dapper, dapper-sqlite, or mongodb. --more names an endpoint that does more.
var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;
builder.Logging.SetMinimumLevel(LogLevel.Error);
if (settings["initiate"] is { } replicaSet)
{
    using var mongo = new MongoClient(replicaSet);
    await mongo.GetDatabase("admin").RunCommandAsync<BsonDocument>("{ replSetInitiate: {} }");
    return;
}

#if NET10_0_OR_GREATER
using var telemetry = settings.GetValue<bool>("otlp") ? Telemetry.Start() : null;
#endif
builder.Services.AddRazorComponents().AddInteractiveServerComponents();
builder.Services.AddPooledDbContextFactory<Catalog>(options => Catalog.Configure(options, settings));
builder.Services.AddHttpClient().AddSingleton<Chores>();
builder.Services.AddSingleton<IShelf>(services => settings["driver"] switch
{
    "mongodb" => new DocumentShelf(settings["database"]!),
    "dapper" or "dapper-sqlite" => new PlainShelf(settings),
    _ => new Shelf(services.GetRequiredService<IDbContextFactory<Catalog>>(), settings["more"] == "orders"),
});

var app = builder.Build();
var (shelf, chores, thrown) = (app.Services.GetRequiredService<IShelf>(), app.Services.GetRequiredService<Chores>(), 0);
await shelf.CreateAsync();
AppDomain.CurrentDomain.FirstChanceException += (_, first) => Interlocked.Add(ref thrown, first.Exception is FormatException ? 1 : 0);
app.UseAntiforgery();
app.MapRazorComponents<App>().AddInteractiveServerRenderMode();
app.MapGet("/orders", shelf.ListOrdersAsync);
app.MapGet("/parallel", shelf.CountInParallelAsync);
app.MapGet("/split", shelf.SplitAsync);
app.MapGet("/save", shelf.SaveAsync);
app.MapGet("/cached", () => Random.Shared.Next(10) < 3 ? shelf.CountAsync("cached") : Task.CompletedTask);
app.MapGet("/huge", () => shelf.CountAsync(new('x', 40_000)));
app.MapGet("/flood", async (int times, int length = 5) =>
{
    for (var done = 0; done < times; done++)
    {
        await shelf.CountAsync(new('x', length));
    }
});
app.MapGet("/quote", chores.QuoteAsync);
app.MapGet("/parse", chores.ParseAsync);
app.MapGet("/report", chores.Pad);
app.MapGet("/empty", () => "");

// What the process itself says: its allocated bytes, its CPU time in milliseconds, and its exceptions.
app.MapGet("/totals", () => string.Create(
    CultureInfo.InvariantCulture,
    $"{GC.GetTotalAllocatedBytes(precise: true)} {Process.GetCurrentProcess().TotalProcessorTime.TotalMilliseconds:0} {thrown}"));
await Task.WhenAll(app.RunAsync(), settings.GetValue<bool>("job") ? WorkAsync(app.Lifetime.ApplicationStopping) : Task.CompletedTask);

// Its queries and exceptions belong to no request. It also keeps a pooled context in use while nobody listens.
async Task WorkAsync(CancellationToken stopping)
{
    while (!stopping.IsCancellationRequested)
    {
        await Task.WhenAll(shelf.CountAsync("job"), Task.Delay(100, CancellationToken.None));
        Chores.Parse("99999999999");
    }
}
