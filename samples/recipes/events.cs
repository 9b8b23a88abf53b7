#:sdk Microsoft.NET.Sdk.Web
#:project ../../src/Orca.Hosting
using System.Net.ServerSentEvents;

var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Logging.ClearProviders();
await using var shop = builder.Build();
shop.MapGet("/prices", async (HttpResponse response, CancellationToken ct) =>
{
    response.ContentType = "text/event-stream";
    for (var price = 1; !ct.IsCancellationRequested; price++)
    {
        await response.WriteAsync($"data: {price}\n\n", ct);
        await Task.Delay(100, ct);
    }
});
await shop.StartAsync();

await LoadTest.Create(args)
    .Target(shop.Urls.Single())
    .Scenario("prices", Load.Users(50).For(seconds: 5), async (user, ct) =>
    {
        await using var stream = await user.Http.GetStreamAsync("/prices", ct);
        var prices = await SseParser.Create(stream).EnumerateAsync(ct).Take(10).CountAsync(ct);
        user.Check("ten prices", prices == 10);
    })
    .Plan(plan => plan.WarmUp(TimeSpan.FromSeconds(2)))
    .Threshold("prices first.p95 < 500ms")
    .Threshold("prices gap.p99 < 500ms")
    .Threshold("prices checks.'ten prices' > 99%")
    .RunAsync();
