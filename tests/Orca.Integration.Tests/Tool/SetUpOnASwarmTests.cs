using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Execution.Http;

namespace Orca.Tests.Tool;

public sealed class SetUpOnASwarmTests
{
    private const string Source = """
        await LoadTest.Create(args)
            .SetUp(async (setUp, ct) =>
            {
                using var http = new HttpClient { BaseAddress = setUp.Target };
                setUp.Share("ticket", await http.GetStringAsync("/login", ct));
            })
            .Scenario("visit", Load.Rate(10).For(seconds: 2), async (user, ct) =>
            {
                var ticket = user.Context.FromSetUp("ticket");
                await user.Http.GetStringAsync($"/{user.Context.Drone.Index}/{ticket}", ct);
                user.Check($"has {ticket}", true);
            })
            .RunAsync();
        """;

    [Fact]
    [Trait("Duration", "Long")]
    public async Task SharedValue_DronesJoinAfterTheLeaderHasChanged_ReachesAllAndIsMasked()
    {
        var ct = TestContext.Current.CancellationToken;
        using var folder = new TempFolder();
        var paths = new ConcurrentQueue<string>();
        await using var redis = await RedisServer.StartAsync();
        await using var target = await HttpRun.KestrelAsync(context =>
        {
            paths.Enqueue(context.Request.Path!);
            return context.Response.Body.WriteAsync("S3cretTicket"u8.ToArray()).AsTask();
        });
        var program = CompiledProgram.Create(folder, Source);
        var feed = Directory.CreateDirectory(folder.At("feed")).FullName;
        folder.Write("nuget.config", "<configuration><packageSources><clear /></packageSources></configuration>");
        new TestPackage("load", "1.0.0").File("lib/net10.0/load.dll", await File.ReadAllBytesAsync(program, ct)).WriteTo(feed);

        // As 'orca run' starts the program once it is packed.
        var options = $"-t {target.Address()} --redis {redis.PatientAddress} -q 2 -f feed --cache cache --quiet {RunOptionsTests.AnySpeed}";
        using var first = Process.Start(new ProcessStartInfo("dotnet", [program, .. options.Split(' ')])
        {
            WorkingDirectory = folder.Path,
            Environment = { ["Orca__Package"] = "load", ["Orca__RunId"] = "shared" },
        })!;
        string listed;
        do
        {
            listed = (await OrcaProcess.RunAsync(folder.Path, "runs", "--redis", redis.PatientAddress, "--json")).Output;
        }
        while (!listed.Contains("shared", StringComparison.Ordinal) && !first.HasExited);
        first.Kill();

        var resuming = OrcaProcess.RunAsync(folder.Path, "resume", "shared", "--redis", redis.PatientAddress);
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddOrcaDrone(drone =>
        {
            (drone.Drones, drone.Cache, drone.NuGetConfigRoot) = (2, folder.At("cache"), folder.Path);
            drone.Feeds.Add(feed);
            drone.AllowedPackages.Add("load");
        }).UseRedis(connection => connection.Endpoints.Add(redis.Endpoint));
        using var drones = builder.Build();
        await drones.StartAsync(ct);
        var second = await resuming;
        await drones.StopAsync(ct);

        Assert.True(second.ExitCode == ExitCode.Passed, second.ToString());
        Assert.Equal(["/0/S3cretTicket", "/1/S3cretTicket", "/login"], paths.Distinct().Order(StringComparer.Ordinal));
        Assert.Single(paths, "/login");
        var files = Directory.GetFiles(folder.At("orca-reports"), "*", SearchOption.AllDirectories).Select(File.ReadAllText).ToList();
        Assert.Contains(files, text => text.Contains("has ***", StringComparison.Ordinal));
        Assert.All([.. files, listed, second.ToString()], text => Assert.DoesNotContain("S3cret", text, StringComparison.Ordinal));
    }
}
