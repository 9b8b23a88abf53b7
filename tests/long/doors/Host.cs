using Orca.Hosting;

// Leads a run of the package in --package, in the role of --role.
var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;
var orca = settings["role"] switch
{
    "runner" => builder.AddOrcaRunner(),
    "swarm" => builder.AddOrcaSwarm(options => options.Package = settings["package"]),
    _ => builder.AddOrcaLeader(options => options.Package = settings["package"]),
};
orca.Services.Configure<OrcaOptions>(options => options.Out = settings["out"]!);
if (settings["redis"] is { } address)
{
    orca.UseRedis(redis => redis.Endpoints.Add(address));
}

await using var app = builder.Build();
if (app.Services.GetService<IOrcaRunner>() is not { } runner)
{
    return (await app.RunOrcaAsync()).ExitCode;
}

await app.StartAsync();
var run = await runner.StartAsync(new(settings["package"]!));
return (await run.Completion).ExitCode;
