using System.Collections.Concurrent;
using System.Diagnostics;
using Gallery;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Critical);
builder.Services.AddDbContext<Museum>();
var app = builder.Build();
await using (var museum = new Museum(app.Configuration))
{
    await museum.SeedAsync();
}

// The service's own account of each request: its path, the bytes that the whole process allocated, and its response.
var requests = new ConcurrentQueue<(string? Path, long Bytes, object? Response)>();
app.Use(async (context, next) =>
{
    var before = GC.GetTotalAllocatedBytes(precise: true);
    await next(context);
    requests.Enqueue((context.Request.Path.Value, GC.GetTotalAllocatedBytes(precise: true) - before, context.Items["response"]));
});
var api = app.MapGroup("").AddEndpointFilter(async (context, next) => context.HttpContext.Items["response"] = await next(context));
api.MapGet("/page", Regressions.PageAsync);
api.MapGet("/join", Regressions.JoinAsync);
api.MapGet("/search", Regressions.SearchAsync);
api.MapGet("/newest", Regressions.NewestAsync);
api.MapGet("/empty", Regressions.EmptyAsync);
api.MapGet("/bytes", Regressions.BytesAsync);
api.MapGet("/response", Regressions.Response);
api.MapGet("/block", Regressions.BlockAsync);
api.MapGet("/calls", Regressions.CallsAsync);
api.MapGet("/wait", Regressions.WaitAsync);
api.MapGet("/transact", Hazards.TransactAsync);
api.MapGet("/ticket", Hazards.TakeTicketAsync);
api.MapGet("/batch", Hazards.BatchAsync);
api.MapGet("/set", Hazards.ReadAfterSettingAsync);
api.MapGet("/dump", Hazards.DumpAsync);
api.MapGet("/distinct", Hazards.DistinctAsync);
api.MapGet("/bypass", Hazards.BypassAsync);
app.MapGet("/save", async () =>
{
    while (requests.TryDequeue(out var request))
    {
        await File.AppendAllTextAsync(app.Configuration["WITNESS"]!, $"{request.Path}\t{request.Bytes}\t{request.Response}\n");
    }
});
app.MapGet("/cpu", () => Console.WriteLine($"cpu {(long)Process.GetCurrentProcess().TotalProcessorTime.TotalMilliseconds}"));
await app.RunAsync();

/// <summary>Stands for the startup hook of another tool.</summary>
internal static class StartupHook
{
    public static void Initialize() => AppContext.SetData("other hook", "hooked");
}
