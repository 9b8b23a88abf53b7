using Orca.Hosting;
using Orca.Results;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.ClearProviders();
builder.Services.AddHealthChecks();
builder.AddOrcaRunner().UseRedis().AddSink<CountingSink>();
var app = builder.Build();
app.MapHealthChecks("/health");
app.MapGet("/heap", () => GC.GetTotalMemory(forceFullCollection: true));
app.MapDelete("/runs/{id}", (string id, IOrcaRunner runner) => runner.Find(id)!.Stop("the test says so"));
app.MapPost("/runs", async (OrcaRunRequest request, IOrcaRunner runner, CancellationToken ct) =>
{
    try
    {
        return Results.Text((await runner.StartAsync(request, ct)).Id);
    }
    catch (OrcaStartException e)
    {
        return Results.Text(e.Message, statusCode: e.IsTransient ? 503 : 400);
    }
});
app.MapGet("/runs/{id}", async (string id, IOrcaRunner runner) =>
{
    var run = runner.Find(id)!;
    var read = await run.ReadIntervalsAsync().Select(interval => interval.Total.Ok).SumAsync();
    var (_, report, problems) = await run.Completion;
    return new { Verdict = report?.Verdict.ToString(), report?.Totals.Ok, Read = read, Problems = problems, report?.Sentence.Text };
});
await app.RunAsync();

internal sealed class CountingSink : IRunSink
{
    private static readonly Lock Writing = new();

    private string _paths = "";
    private long _ok;

    public string Name => "counting";

    public ValueTask BeginAsync(RunStarted started, CancellationToken ct)
    {
        _paths += started.Plan.Tags["path"];
        return started.Plan.Tags.ContainsKey("sink") ? throw new IOException("The disk is full.") : default;
    }

    public ValueTask IntervalAsync(RunInterval interval, CancellationToken ct)
    {
        _ok += interval.Total.Ok;
        return default;
    }

    public ValueTask EndAsync(RunReport report, CancellationToken ct)
    {
        lock (Writing)
        {
            File.AppendAllText("sinks.log", $"{report.RunId} {_paths} {_ok}\n");
        }

        return default;
    }
}
