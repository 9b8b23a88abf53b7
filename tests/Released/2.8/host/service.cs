#:package Orca.Hosting@2.8.0
#:property PublishAot=false
#:property PackAsTool=false
// One replica of a service that leads the package 'load'. Give it --feed, --target, and either --drones 2 or --redis.
// With '--leave true', it shuts down during the load. The next replica sends the same request, and must get the same run.
using System.Security.Claims;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orca;
using Orca.Hosting;

var builder = Host.CreateApplicationBuilder(args);
var settings = builder.Configuration;
var leader = builder.AddOrcaRunner(orca =>
{
    orca.Feeds.Add(settings["feed"]!);
    orca.Drones = settings.GetValue("drones", orca.Drones);
    orca.HandOverRuns = settings["redis"] is not null;
    orca.QueueTimeout = orca.HandOverRuns ? TimeSpan.FromHours(2) : null;
    orca.AllowedPackages.Add("load");
    orca.AllowedTargets.Add("127.0.0.1");
});
leader.Authorize(request =>
{
    request.Team = "shop";
    return (request.Plan.Package?.Id == "load" && request.User.IsInRole("shop")) || request.Refuse("That test is another team's.");
});
leader.ShowRuns((user, run) => run.Team is { } team && user.IsInRole(team));
if (settings["redis"] is { } address)
{
    leader.UseRedis(redis => redis.Endpoints.Add(address));
}

using var host = builder.Build();
await host.StartAsync();
var runner = host.Services.GetRequiredService<IOrcaRunner>();
var request = new OrcaRunRequest("load")
{
    Version = "1.8.0",
    Target = new(settings["target"]!),
    Quorum = 2,
    Load = [Load.Rate(4).For(seconds: 5)],
    Set = { ["limits"] = """{ "lateness": "10s", "notStarted": 0.9, "delivered": 0.1 }""" },
    User = SignIn("ada", "shop"),
    Key = settings["key"] ?? "nightly",
};
try
{
    await runner.StartAsync(request with { User = SignIn("bob", "bank"), Key = null });
    Require(false, "refuses another team");
}
catch (OrcaStartException e)
{
    Require(e.IsForbidden, "says that a start is forbidden");
}

var run = await runner.StartAsync(request);
Require((await runner.StartAsync(request)).Id == run.Id, "starts one run for a key");
if (settings.GetValue("leave", false))
{
    await run.ReadIntervalsAsync().FirstAsync();
    await host.StopAsync();
    Require((await run.Completion).IsLedElsewhere, "hands its run over");
    return 0;
}

var result = await run.Completion;
Require((await runner.ListAsync()).Any(listed => listed.Id == run.Id && listed is { StartedBy: "ada", Team: "shop" }), "lists the team");
await host.StopAsync();
Require(result.Report?.Totals.Ok == 20, "reports each iteration once");
return result.ExitCode;

static ClaimsPrincipal SignIn(string name, string team) =>
    new(new ClaimsIdentity([new(ClaimTypes.Name, name), new(ClaimTypes.Role, team)], "test"));

static void Require(bool holds, string what)
{
    if (!holds)
    {
        throw new InvalidOperationException($"The runner no longer {what}.");
    }
}
