using System.Diagnostics;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using Orca.Results;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests;

/// <summary>Runs the load test of the sample app host on a swarm. Everything comes from packages, as for a user.</summary>
public sealed class OrcaSwarmTests : IDisposable
{
    private static readonly TempFolder Folder = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => Folder.Dispose();

    [Fact]
    [Trait("Duration", "Long")]
    public async Task RunOrcaAsync_OnSwarm_RunsOnAllDrones()
    {
        await MachineFeed.RequireAsync();
        await using var redis = await RedisServer.StartAsync("--requirepass", "secret");
        await WriteProjectAsync();
        var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.AppHost>(Ct);
        builder.Configuration["ConnectionStrings:redis"] = $"127.0.0.1:1,{redis.Endpoint},password=secret";

        // A separate package folder, because the machine's may have other packages of the same version.
        var packages = Folder.At("packages");
        var swarm = builder.AddOrcaSwarm("swarm", builder.AddConnectionString("redis"), drones: 3).WithWorkingDirectory(Folder.Path).WithEnvironment("NUGET_PACKAGES", packages);
        builder.AddOrcaRun<LoadTests>("swarm-load", swarm).WithReference(builder.CreateResourceBuilder<ProjectResource>("shop")).WithEnvironment("NUGET_PACKAGES", packages)
            .WithArgs("--set", OrcaRunTests.EasyThresholds, "--set", OrcaRunTests.AnySpeed);
        await using var app = await builder.BuildAsync(Ct);
        await app.StartAsync(Ct);

        var result = await app.RunOrcaAsync("swarm-load", Ct);

        Assert.Equal(Verdict.Passed, result.Report!.Verdict);
        Assert.Equal(3, result.Report.Drones.Count(drone => drone.Ok > 0));
        Assert.True(app.ResourceNotifications.TryGetCurrentState("swarm-load", out var run));
        Assert.Equal("Passed", run.Snapshot.State?.Text);
        using var http = new HttpClient();
        Assert.Contains("browse p99", await http.GetStringAsync(new Uri(Assert.Single(run.Snapshot.Urls).Url), Ct));
    }

    private static async Task WriteProjectAsync()
    {
        foreach (var project in (string[])["Orca.Abstractions", "Orca.Runtime", "Orca.Hosting", "Orca.Dashboard", "Orca.Sdk", "Orca.Tool"])
        {
            using var pack = Process.Start("dotnet", ["pack", Repository.PathOf("src", project), "--configuration", "Debug", "--output", Folder.At("feed"), "--verbosity", "quiet"]);
            await pack.WaitForExitAsync(Ct);
            Assert.Equal(0, pack.ExitCode);
        }

        Folder.Write("nuget.config", """<configuration><packageSources><add key="orca" value="feed" /></packageSources></configuration>""");
        Folder.Write("Shop.LoadTests/Program.cs", await File.ReadAllTextAsync(Repository.PathOf("samples", "Aspire", "Shop.LoadTests", "Program.cs"), Ct));
        Folder.Write(
            "Shop.LoadTests/Shop.LoadTests.csproj",
            """
            <Project Sdk="Orca.Sdk/3.0.0">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net10.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
              </PropertyGroup>
            </Project>
            """);
    }

    private sealed class LoadTests : IProjectMetadata
    {
        public string ProjectPath => Folder.At("Shop.LoadTests", "Shop.LoadTests.csproj");
    }
}
