#:sdk Aspire.AppHost.Sdk@13.6.5
#:package Orca.Aspire@3.0.0
#:property NoWarn=NU1603;ASPIRE010

// Runs the project in the folder 'project', on a swarm if the configuration has a connection string for Redis.
var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { Args = args, DisableDashboard = true });
if (builder.Configuration["ConnectionStrings:redis"] is null)
{
    builder.AddOrcaRun<LoadTests>("load");
}
else
{
    builder.AddOrcaRun<LoadTests>("load", builder.AddOrcaSwarm("aspire", builder.AddConnectionString("redis"), drones: 2));
}

await using var app = builder.Build();
await app.StartAsync();
var result = await app.RunOrcaAsync("load");
await app.StopAsync();
return result.ExitCode;

internal sealed class LoadTests : IProjectMetadata
{
    public string ProjectPath => Path.GetFullPath("project/Acme.Project.csproj");
}
