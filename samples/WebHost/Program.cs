using Orca.Hosting;

var builder = WebApplication.CreateBuilder(args);
builder.WebHost.UseUrls(builder.Configuration["urls"] ?? "http://localhost:5080");
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);

// The sample's package keeps its version when you edit the test, so it must not stay in a cache.
var cache = Directory.CreateTempSubdirectory("orca-sample-");
builder.AddOrcaRunner(orca =>
{
    orca.NuGetConfigRoot = Path.Combine(builder.Environment.ContentRootPath, "feeds");
    orca.Cache = cache.FullName;
    orca.MaxRuns = 3;
});

var app = builder.Build();
app.UseFileServer();

// The system under load.
app.MapGet("/hello", () => "Hello");

app.MapPost("/runs", async (IOrcaRunner runner, CancellationToken ct) =>
{
    try
    {
        var run = await runner.StartAsync(new OrcaRunRequest("Hello.LoadTests") { Target = new(app.Urls.First()) }, ct);
        return Results.Accepted($"/runs/{run.Id}", new { run.Id });
    }
    catch (OrcaStartException e)
    {
        return Results.Problem(e.Message, statusCode: e.IsTransient ? 503 : 400);
    }
});

app.MapGet("/runs/{id}/intervals", (string id, IOrcaRunner runner, CancellationToken ct) => runner.Find(id) is { } run
    ? Results.ServerSentEvents(run.ReadIntervalsAsync(ct).Select(one => new { one.To.TotalSeconds, one.Total.Ok, one.Total.Failed }))
    : Results.NotFound());

app.MapGet("/runs/{id}", async (string id, IOrcaRunner runner, CancellationToken ct) =>
{
    if (runner.Find(id) is not { } run)
    {
        return Results.NotFound();
    }

    var result = await run.Completion.WaitAsync(ct);
    return Results.Ok(new { Verdict = result.Report?.Verdict.ToString(), result.Report?.Sentence.Text, result.Folder });
});

app.MapDelete("/runs/{id}", (string id, IOrcaRunner runner) =>
{
    var run = runner.Find(id);
    run?.Stop("a visitor pressed Stop");
    return run is null ? Results.NotFound() : Results.Accepted();
});

await app.RunAsync();
cache.Delete(recursive: true);
