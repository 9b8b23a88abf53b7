#:sdk Microsoft.NET.Sdk.Web
#:project ../src/Orca.Hosting

// The system under load: a small web application in the same process. To test your own service, delete these lines, and write its address into Target.
var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls("http://127.0.0.1:0");
builder.Logging.ClearProviders();
await using var shop = builder.Build();
shop.MapGet("/", () => "Hello");
await shop.StartAsync();

// A new application compiles code for its first request, which can take a second on a busy machine.
using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
await client.GetStringAsync(shop.Urls.Single());

await LoadTest.Create(args)
    .Target(shop.Urls.Single())
    .Scenario("browse", Load.Rate(100).For(seconds: 10), async (user, ct) => await user.Http.GetStringAsync("/", ct))
    .Threshold("browse p99 < 250ms")
    .Threshold("browse errors < 1%")
    .RunAsync();
