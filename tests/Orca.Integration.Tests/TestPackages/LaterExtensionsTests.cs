using Orca.TestKit;
using Orca.Tests.Runs;

namespace Orca.Tests.TestPackages;

/// <summary>A test that needs a later major version of an assembly that it shares with Orca, from the machine's own feed.</summary>
[Collection(MachineAlone.Name)]
public sealed class LaterExtensionsTests
{
    private const string Body = """
        public SampleLoadTest(ILogger<SampleLoadTest> fromOrca) { }
        public ValueTask RunAsync(VirtualUser user, CancellationToken ct) { user.Check($"logging {typeof(ILogger).Assembly.GetName().Version.Major}", true); return default; }
        """;

    [Fact]
    public async Task Run_LoggingEleven_WorksInASeparateProcess() =>
        Assert.Equal("logging 11", Assert.Single((await RunAsync(inProcess: false)).Report!.Scenarios[0].Measured.Checks).Name);

    [Fact]
    public async Task Run_LoggingElevenInTheDronesProcess_NamesTheOption() =>
        Assert.Contains("11, which the drone's own process doesn't have. Set Orca:Isolation", (await RunAsync(inProcess: true)).Problems[0].What);

    private static async Task<Orca.Runs.Leading.RunResult> RunAsync(bool inProcess)
    {
        await MachineFeed.RequireAsync();
        using var shop = new Workshop { UsesMachineFeeds = true };
        shop.Add(TestPackage.WithTest("Acme.Tests", body: Body).Depends("Microsoft.Extensions.Logging.Abstractions", "11.0.0"));
        await using var swarm = new TestSwarm(shop, drones: 1, inProcess: inProcess);
        return await swarm.RunAsync(PlanText.Of("Acme.Tests", quorum: "1"));
    }
}
