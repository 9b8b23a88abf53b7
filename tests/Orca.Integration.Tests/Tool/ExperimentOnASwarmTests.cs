using System.Text.Json.Nodes;
using Microsoft.Extensions.Hosting;
using Orca.Hosting;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Tool;

public sealed class ExperimentOnASwarmTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task AgainstAndFind_OnTwoDrones_SendWhatTheirReportsSay()
    {
        using var folder = new TempFolder();
        await using var redis = await RedisServer.StartAsync();
        await using var nginx = await NginxServer.StartAsync("location /old { return 200; } location /new { return 500; }");
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddOrcaDrone(drone =>
        {
            (drone.Drones, drone.Cache) = (2, folder.At("cache"));
            drone.AllowedPackages.Add("Orca.Http");
            drone.AllowedTargets.Add("127.0.0.1");
        }).UseRedis(options => options.Endpoints.Add(redis.Endpoint));
        using var drones = builder.Build();
        await drones.StartAsync(TestContext.Current.CancellationToken);
        var url = $"http://127.0.0.1:{nginx.Port}";
        var swarm = $$"""--redis {{redis.PatientAddress}} --quorum 2 --set limits={"lateness":"30s","notStarted":1,"delivered":0}""";

        var compared = await OrcaProcess.RunAsync(folder.Path, $"run {url}/new --against {url}/old --rounds 1 --rate 20 --for 1s {swarm}".Split(' '));
        var found = await OrcaProcess.RunAsync(folder.Path, $"find {url}/old --max 15 --for 200ms --until p99<1m {swarm}".Split(' '));
        await drones.StopAsync(TestContext.Current.CancellationToken);

        Assert.True(compared.ExitCode == ExitCode.Failed && compared.Output.Contains("from 0% to 100%"), compared.ToString());
        Assert.True(found.ExitCode == ExitCode.Passed && found.Output.Contains("at least 15/s"), found.ToString());
        var shares = Directory.GetFiles(folder.At("orca-reports"), "report.json", SearchOption.AllDirectories).SelectMany(file => JsonNode.Parse(File.ReadAllText(file))!["drones"]!.AsArray());
        Assert.Equal((await nginx.StopAsync()).Length, shares.Sum(drone => (int)drone!["started"]!));
    }
}
