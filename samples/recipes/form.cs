#:sdk Microsoft.NET.Sdk.Web
#:package AngleSharp@1.11.1
#:project ../../src/Orca.Hosting
using AngleSharp.Html.Parser;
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
    return Results.Content($"""<form method="post"><input type="hidden" name="{tokens.FormFieldName}" value="{tokens.RequestToken}"><input name="city"></form>""", "text/html");
});
shop.MapPost("/profile", ([FromForm] string city) => $"Saved {city}");
await shop.StartAsync();

await LoadTest.Create(args)
    .Target(shop.Urls.Single())
    .Scenario("profile", Load.Rate(20).For(seconds: 5), async (user, ct) =>
    {
        using var page = await new HtmlParser().ParseDocumentAsync(await user.Http.GetStringAsync("/profile", ct), ct);
        var fields = page.QuerySelectorAll("form input[type=hidden]").ToDictionary(input => input.GetAttribute("name")!, input => input.GetAttribute("value"));
        fields["city"] = "Lisbon";

        using var form = new FormUrlEncodedContent(fields);
        using var response = await user.Http.PostAsync("/profile", form, ct);
        user.Check("saved", await response.Content.ReadAsStringAsync(ct) == "Saved Lisbon");
    })
    .Threshold("profile http.errors < 1%")
    .Threshold("profile checks.saved > 99%")
    .RunAsync();
