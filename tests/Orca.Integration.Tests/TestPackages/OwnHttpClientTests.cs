using Orca.TestKit;
using Orca.TestKit.Servers;
using Orca.Tests.Runs;

namespace Orca.Tests.TestPackages;

/// <summary>A test that brings its own Microsoft.Extensions.Http, from the machine's feed.</summary>
[Collection(MachineAlone.Name)]
[Trait("Duration", "Long")]
public sealed class OwnHttpClientTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_FactoryClientAndHandlersOnDrones_CountsAsTheServer(bool inProcess)
    {
        await MachineFeed.RequireAsync();
        await using var nginx = await NginxServer.StartAsync("return 200 $http_x_via;");
        using var shop = new Workshop { UsesMachineFeeds = true };
        await new Trait("OwnHttpClient") { Against = ("Microsoft.Extensions.Http", "10.0.14") }.AddToAsync(shop);
        await using var swarm = new TestSwarm(shop, drones: 2, inProcess);

        var result = await swarm.RunAsync(PlanText.Of("Trait.OwnHttpClient", more: $""" "target": "http://127.0.0.1:{nginx.Port}/", """));

        Assert.Empty(result.Problems);
        var measured = result.Report!.Scenarios[0].Measured;
        Assert.Empty(measured.Errors);
        Assert.Equal(0, Assert.Single(measured.Checks).Failed);
        Assert.Equal((await nginx.StopAsync()).Length, Assert.Single(measured.Steps, step => step.Name == "get").Http!.Statuses.Single().Count);
        Assert.Equal(2, result.Report.Drones.Count(drone => drone is { Finished: true, Started: > 0 }));
    }
}
