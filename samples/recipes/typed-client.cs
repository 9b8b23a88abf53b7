#:sdk Microsoft.NET.Sdk.Web
#:package Refit@17.0.0
#:project ../../src/Orca.Hosting
using System.Text.Json;
using System.Text.Json.Serialization;
using Refit;

var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Logging.ClearProviders();
await using var shop = builder.Build();
shop.MapGet("/products/{id}", (int id) => new Product(id, "tea"));
await shop.StartAsync();

await LoadTest.Create(args)
    .Target(shop.Urls.Single())
    .Scenario("products", Load.Rate(50).For(seconds: 5),
        start: (user, _) => Task.FromResult(RestService.ForGenerated<IShop>(user.Http, ShopJson.Default)),
        run: async (user, client, ct) =>
        {
            var product = await client.GetProductAsync(user.Random.Next(1000), ct);
            user.Check("named", product.Name.Length > 0);
        })
    .Threshold("products checks.named > 99%")
    .RunAsync();

internal interface IShop
{
    [Get("/products/{id}")]
    Task<Product> GetProductAsync(int id, CancellationToken ct);
}

internal sealed record Product(int Id, string Name);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(Product))]
internal sealed partial class ShopJson : JsonSerializerContext;
