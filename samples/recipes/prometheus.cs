#:sdk Microsoft.NET.Sdk.Web
#:package OpenTelemetry.Exporter.Prometheus.AspNetCore@1.17.0-beta.1
#:package OpenTelemetry.Extensions.Hosting@1.17.0
#:project ../../src/Orca.Hosting
using OpenTelemetry.Metrics;

var server = WebApplication.CreateSlimBuilder();
server.WebHost.UseUrls("http://127.0.0.1:0");
server.Logging.ClearProviders();
await using var shop = server.Build();
shop.MapGet("/products", () => "tea, mug");
await shop.StartAsync();

var test = LoadTest.Create(args).Target(shop.Urls.Single());
var builder = WebApplication.CreateSlimBuilder();
builder.WebHost.UseUrls(test.Parameter("metrics", "http://127.0.0.1:9464"));
builder.Logging.ClearProviders();
builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter("Orca").AddPrometheusExporter());
await using var monitor = builder.Build();
monitor.MapPrometheusScrapingEndpoint();

await test
    .SetUp(async ct => await monitor.StartAsync(ct))
    .Scenario("browse", Load.Rate(100).For(seconds: 5), async (user, ct) => await user.Http.GetStringAsync("/products", ct))
    .RunAsync();

// Wait for one more scrape, which gets the final counts.
await Task.Delay(TimeSpan.FromSeconds(3));
