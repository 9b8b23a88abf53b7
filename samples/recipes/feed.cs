#:sdk Microsoft.NET.Sdk.Web
#:project ../../src/Orca.Hosting

var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Logging.ClearProviders();
await using var shop = builder.Build();
shop.MapGet("/search", (string q) => $"1 hit for {q}");
await shop.StartAsync();

var test = LoadTest.Create(args).Target(shop.Urls.Single());
var baskets = DataFeed.Circular(test.Data("customers.csv").ReadCsv(row => row["basket"]));

await test
    .Scenario("search", Load.Rate(50).For(seconds: 5), async (user, ct) =>
    {
        var basket = baskets.Next(user);
        var hits = await user.Http.GetStringAsync($"/search?q={Uri.EscapeDataString(basket)}", ct);
        user.Check("found", hits.EndsWith(basket, StringComparison.Ordinal));
    })
    .Threshold("search checks.found > 99%")
    .RunAsync();
