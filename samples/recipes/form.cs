#:sdk Microsoft.NET.Sdk.Web
#:project ../../src/Orca.Hosting
#:project ../../src/Orca.Pages
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Mvc;

var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Logging.ClearProviders();
builder.Services.AddAntiforgery();
await using var shop = builder.Build();
shop.UseAntiforgery();
shop.MapGet("/profile", (HttpContext context, IAntiforgery antiforgery) =>
{
    var tokens = antiforgery.GetAndStoreTokens(context);
    return Results.Content($"""
        <form method="post">
          <input type="hidden" name="{tokens.FormFieldName}" value="{tokens.RequestToken}">
          <label>City <input name="city"></label> <button>Save</button>
        </form>
        """, "text/html");
});
shop.MapPost("/profile", ([FromForm] string city) => $"Saved {city}");
await shop.StartAsync();

await LoadTest.Create(args)
    .Target(shop.Urls.Single())
    .Scenario("profile", Load.Rate(20).For(seconds: 5), async (user, ct) =>
    {
        var page = await user.OpenPageAsync("/profile", ct);
        await page.Fill("City", "Lisbon").ClickAsync("Save", ct);
        page.EnsureText("Saved Lisbon");
    })
    .RunAsync();
