#:sdk Microsoft.NET.Sdk.Web
#:project ../../src/Orca.Hosting

var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Logging.ClearProviders();
await using var shop = builder.Build();
shop.MapGet("/products/{id}", (int id) => $"Product {id}");
shop.MapGet("/search", (string q) => $"3 hits for {q}");
shop.MapPost("/orders", () => Results.Created());
await shop.StartAsync();

await LoadTest.Create(args)
    .Target(shop.Urls.Single())
    .Scenario("shop", Load.Rate(100).For(seconds: 5), async (user, ct) =>
    {
        using var response = user.Random.Next(100) switch
        {
            < 70 => await user.Http.GetAsync($"/products/{user.Random.Next(1000)}", ct),
            < 90 => await user.Http.GetAsync("/search?q=tea", ct),
            _ => await user.Http.PostAsJsonAsync("/orders", new { product = "tea" }, ct),
        };
    })
    .Plan(plan => plan.WarmUp(TimeSpan.FromSeconds(2)))
    .Threshold("shop/'GET /products/{id}' p95 < 200ms")
    .RunAsync();
