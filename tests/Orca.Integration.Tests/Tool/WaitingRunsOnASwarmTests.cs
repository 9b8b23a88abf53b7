using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.Swarm;
using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Execution.Http;

namespace Orca.Tests.Tool;

public sealed class WaitingRunsOnASwarmTests
{
    private const string Limits = """--set limits={"lateness":"30s","notStarted":1,"delivered":0}""";

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Runs_EachHoldsOneOfTwoDrones_GoOneAfterTheOther()
    {
        using var folder = new TempFolder();
        await using var redis = await RedisServer.StartAsync();
        List<string> paths = [];
        await using var target = await HttpRun.KestrelAsync(context =>
        {
            lock (paths)
            {
                paths.Add(context.Request.Path);
            }

            return Task.CompletedTask;
        });

        using var first = await StartDroneAsync("first");
        using var older = new LeaderProcess(folder.Path, $"{target.Address()}older", redis.PatientAddress);
        await older.WaitForAsync("first joined");

        // Drones pass over a run whose leader is silent.
        Signals.Send(older.Id, Signals.Stop);
        await Task.Delay(RunTimings.LeaderLostAfter + RunTimings.Poll, Ct);
        using var second = await StartDroneAsync("second");
        using var newer = new LeaderProcess(folder.Path, $"{target.Address()}newer", redis.PatientAddress);
        await newer.WaitForAsync("second joined");
        Signals.Send(older.Id, Signals.Continue);

        await Task.WhenAll(older.PassAsync(), newer.PassAsync());
        await Task.WhenAll(first.StopAsync(Ct), second.StopAsync(Ct));
        Assert.Equal(["/older", "/newer"], paths.Where((path, i) => i == 0 || path != paths[i - 1]));

        async Task<IHost> StartDroneAsync(string name)
        {
            var builder = Host.CreateEmptyApplicationBuilder(new());
            builder.AddOrcaDrone(drone => (drone.Name, drone.Cache, drone.AcceptFromLeader) = (name, folder.At("cache"), true))
                .UseRedis(options => options.Endpoints.Add(redis.Endpoint));
            var host = builder.Build();
            await host.StartAsync(Ct);
            return host;
        }
    }

    private sealed class LeaderProcess(string folder, string url, string redis) : IDisposable
    {
        private readonly Process _process = Process.Start(
            new ProcessStartInfo(
                "dotnet", [OrcaProcess.Program, .. $"run {url} --rate 10 --for 2s --redis {redis} --quorum 2 {Limits}".Split(' ')])
            {
                WorkingDirectory = folder,
                RedirectStandardOutput = true,
            })!;

        public int Id => _process.Id;

        public async Task WaitForAsync(string text)
        {
            while (await _process.StandardOutput.ReadLineAsync(Ct) is { } line)
            {
                if (line.Contains(text, StringComparison.Ordinal))
                {
                    return;
                }
            }

            Assert.Fail($"The leader ended without '{text}'.");
        }

        public async Task PassAsync()
        {
            var output = await _process.StandardOutput.ReadToEndAsync(Ct);
            await _process.WaitForExitAsync(Ct);
            Assert.True(_process.ExitCode == ExitCode.Passed, output);
        }

        public void Dispose()
        {
            _process.Kill(entireProcessTree: true);
            _process.Dispose();
        }
    }
}
