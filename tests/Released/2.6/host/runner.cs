#:package Orca.Hosting@2.6.0
#:property PublishAot=false
#:property PackAsTool=false
// Leads the package Parcels through a decorated runner. Give it --feed, --target, and either --drones 2 or --redis.
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;

var builder = Host.CreateApplicationBuilder(args);
var settings = builder.Configuration;
var leader = builder.AddOrcaRunner(orca =>
{
    orca.Feeds.Add(settings["feed"]!);
    orca.Drones = settings.GetValue("drones", orca.Drones);
    orca.MaxRuns = 2;
});
if (settings["redis"] is { } address)
{
    leader.UseRedis(redis => redis.Endpoints.Add(address));
}

// This is how libraries such as Scrutor decorate a service.
var inner = builder.Services.Single(service => service.ServiceType == typeof(IOrcaRunner));
builder.Services.Remove(inner);
builder.Services.AddSingleton<IOrcaRunner>(services => new TaggingRunner((IOrcaRunner)(
    inner.ImplementationFactory?.Invoke(services) ?? ActivatorUtilities.CreateInstance(services, inner.ImplementationType!))));

using var host = builder.Build();
await host.StartAsync();
var runner = host.Services.GetRequiredService<IOrcaRunner>();
var request = new OrcaRunRequest("Parcels") { Version = "1.*", Target = new(settings["target"]!), Quorum = 2, Thresholds = ["p99 < 1m"] };
try
{
    await runner.StartAsync(request with { Thresholds = ["no threshold"] });
    Require(false, "rejects a wrong threshold");
}
catch (OrcaStartException e)
{
    Require(!e.IsTransient && e.Problems.Length > 0, "explains a wrong threshold");
}

var run = await runner.StartAsync(request);
Require(runner.Find(run.Id) == run && runner.Runs.Contains(run), "lists the run");
var intervals = await run.ReadIntervalsAsync().ToListAsync();
var result = await run.Completion;
await host.StopAsync();
Require(intervals.Sum(interval => interval.Total.Ok) == 12, "reports each iteration in an interval");
Require(result.Report!.Tags["team"] == "shipping", "takes the decorator's tag");
Require(result.Report.Queues is [{ Delivered: 12, Withdrawn: 12, Lost: 0, Duplicates: 0 }], "counts the queue");
return result.ExitCode;

static void Require(bool holds, string what)
{
    if (!holds)
    {
        throw new InvalidOperationException($"The runner no longer {what}.");
    }
}

internal sealed class TaggingRunner(IOrcaRunner inner) : IOrcaRunner
{
    public IReadOnlyList<OrcaRun> Runs => inner.Runs;

    public OrcaRun? Find(string id) => inner.Find(id);

    public Task<OrcaRun> StartAsync(OrcaRunRequest request, CancellationToken cancellationToken = default) =>
        inner.StartAsync(request with { Tags = new Dictionary<string, string>(request.Tags) { ["team"] = "shipping" } }, cancellationToken);
}
