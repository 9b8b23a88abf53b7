using System.Diagnostics;
using Depot;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Identity;
using Microsoft.AspNetCore.RateLimiting;
using MongoDB.Bson;
using MongoDB.Driver;

var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;
builder.Logging.SetMinimumLevel(LogLevel.Error);

if (settings["initiate"] is { } replicaSet)
{
    using var mongo = new MongoClient(replicaSet);
    await mongo.GetDatabase("admin").RunCommandAsync<BsonDocument>("{ replSetInitiate: {} }");
    return;
}

// With --tds, this process is what the depot calls: a SQL Server, and a partner that fails every third time.
if (settings.GetValue<int?>("tds") is { } tds)
{
    builder.WebHost.ConfigureKestrel(kestrel =>
    {
        kestrel.ListenLocalhost(tds, listen => listen.UseConnectionHandler<TdsServer>());
        kestrel.ListenLocalhost(settings.GetValue<int>("partner"));
    });
    var (partner, calls) = (builder.Build(), 0);
    partner.MapGet("/rates", () => Results.StatusCode(Interlocked.Increment(ref calls) % 3 == 0 ? 503 : 200));
    partner.MapGet("/quotes", async () => await Task.Delay(700));
    await partner.RunAsync();
    return;
}

// Each line of this log takes one lock, which only an overloaded depot has to wait for.
if (settings.GetValue<bool>("verbose"))
{
    Trace.AutoFlush = true;
    builder.Logging.ClearProviders().SetMinimumLevel(LogLevel.Trace)
        .AddTraceSource(new SourceSwitch("depot", "All"), new TextWriterTraceListener("/dev/null"));
}

builder.Services.AddDbContext<Store>();
builder.Services.AddSingleton<IMongoClient>(_ => new MongoClient(settings["database"]));
builder.Services.AddSingleton(_ => Enumerable.Range(0, 3_000_000).Select(number => (object)number).ToList());
builder.Services.AddHttpClient("partner").AddStandardResilienceHandler(options => options.Retry.Delay = TimeSpan.FromSeconds(0.5));
builder.Services.AddRateLimiter(options =>
    options.AddConcurrencyLimiter("printing", limiter => (limiter.PermitLimit, limiter.QueueLimit) = (1, 10_000)));

var app = builder.Build();
app.UseRateLimiter();
app.MapGet("/shelves/{name}", (Store store) => store.RunAsync(Store.From("shelves")));
app.MapGet("/news", async () => await Task.Delay(10));
app.MapGet("/twenty", (Store store) => store.RunAsync(Store.From("parts"), times: 20));
app.MapGet("/repeated", (Store store) => store.RunAsync(Store.From("parts"), times: 400));
app.MapGet("/slow", (Store store) => store.RunAsync(store.Slow));
app.MapGet("/scan", (Store store) => store.RunAsync(Store.Scan));
app.MapGet("/rows", (Store store) => store.RunAsync(Store.Rows(100_000)));
app.MapGet("/table", Faults.ListAsync);
app.MapGet("/costly", Faults.Validate);
app.MapGet("/huge", (Store store) => store.RunAsync(store.Huge));
app.MapGet("/trickle", (Store store) =>
    store.RunAsync("""SELECT 1 AS "Value", repeat({0}, 3000), pg_sleep(0.03) FROM generate_series(1, 10) invoices"""));
app.MapGet("/loop", Faults.MailAsync);
app.MapGet("/busyloop", Faults.SignAsync);
app.MapGet("/iterator", Faults.CountPagesAsync);
app.MapGet("/unpooled", (Store store) => store.RunAsync(Store.From("parts"), times: 4));
app.MapGet("/pool", Faults.HoldAsync);
app.MapGet("/transaction", Faults.TransactAsync);
app.MapGet("/commit", (Store store) => store.BookAsync());
app.MapGet("/login", Faults.LogIn);
app.MapGet("/register", Faults.Register);
app.MapGet("/semaphore", Faults.QueueAsync);
app.MapGet("/delay", Faults.PrintAsync);
app.MapGet("/limiter", Faults.PrintAsync).RequireRateLimiting("printing");
app.MapGet("/blocked", Faults.Block);
app.MapGet("/synchronous", Faults.Query);
app.MapGet("/native", Faults.CallDriver);
app.MapGet("/brief", Faults.CallDriverBriefly);
app.MapGet("/unclosed", Faults.ForgetAsync);
app.MapGet("/regex", Faults.Filter);
app.MapGet("/result", (Store store, IHttpClientFactory clients) =>
    Faults.QuoteAsync(store, clients.CreateClient(), $"http://127.0.0.1:{settings["partner"]}/quotes"));
app.MapGet("/timed", Timed.ServeAsync);
app.MapGet("/times", Timed.Take);
app.MapGet("/collect", Faults.Collect);
app.MapGet("/retry", (IHttpClientFactory clients) =>
    Faults.GetRatesAsync(clients.CreateClient("partner"), $"http://127.0.0.1:{settings["partner"]}/rates"));

// No method of the depot is on this stack.
// As an argument, a method without source crashes the analyzer of routes.
Delegate[] hashers = [new PasswordHasher<string>().HashPassword];
app.MapGet("/hash/{user=ann}/{password=open}", hashers[0]);
await Task.WhenAll(app.RunAsync(), Faults.SweepAsync(app.Lifetime.ApplicationStopping));
