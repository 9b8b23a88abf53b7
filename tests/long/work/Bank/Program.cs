using System.Threading.Channels;
using Bank;
using Depot;
using Microsoft.AspNetCore.Connections;
using OpenTelemetry;
using OpenTelemetry.Trace;
using StackExchange.Redis;

var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;
builder.Logging.SetMinimumLevel(LogLevel.Error);

// With --tds, this process is what the bank calls: a SQL Server that counts its statements, and a partner.
if (settings.GetValue<int?>("tds") is { } tds)
{
    builder.WebHost.ConfigureKestrel(kestrel =>
    {
        kestrel.ListenLocalhost(tds, listen => listen.UseConnectionHandler<TdsServer>());
        kestrel.ListenLocalhost(settings.GetValue<int>("partner"));
    });
    var partner = builder.Build();
    partner.MapGet("/statements", () => TdsServer.Statements);
    await partner.RunAsync();
    return;
}

using var telemetry = settings.GetValue<bool>("telemetry")
    ? Sdk.CreateTracerProviderBuilder().AddSource("Microsoft.AspNetCore", "System.Net.Http").AddSqlClientInstrumentation().Build()
    : null;
builder.Services.AddServiceDiscovery();
builder.Services.ConfigureHttpClientDefaults(http => http.AddStandardResilienceHandler());
builder.Services.AddHttpClient<Teller>(client => client.BaseAddress = new($"http://127.0.0.1:{settings["partner"]}")).AddServiceDiscovery();

var app = builder.Build();
var teller = app.Services.GetRequiredService<Teller>();
var jobs = Channel.CreateUnbounded<TaskCompletionSource>();
await using var redis = await ConnectionMultiplexer.ConnectAsync(settings["redis"]!);
app.MapGet("/loop", teller.LoopAsync);
app.MapGet("/list", teller.InsertListAsync);
app.MapGet("/cache", async () => await redis.GetDatabase().StringIncrementAsync("visits"));
app.MapGet("/later", () => { _ = QueryLaterAsync(); });
app.MapGet("/queue", async () =>
{
    var job = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    await jobs.Writer.WriteAsync(job);
    await job.Task;
});
await Task.WhenAny(app.RunAsync(), WorkAsync());

async Task QueryLaterAsync()
{
    await Task.Delay(TimeSpan.FromHours(1));
    await teller.InsertListAsync();
}

async Task WorkAsync()
{
    await foreach (var job in jobs.Reader.ReadAllAsync())
    {
        await teller.InsertListAsync();
        job.SetResult();
    }
}
