using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Runs;

/// <summary>One of two drones ends a long run, because its test asks for it or has filled its memory.</summary>
[Collection(MachineAlone.Name)]
public sealed class EndedByDroneTests : IDisposable
{
    private const string Plan = $$"""
        {
          "package": "Ending.Tests@1.0.0",
          "quorum": 2,
          "parameters": { "key": { "secret": "KEY" } },
          "scenarios": { "go": { "test": "sample", "load": [ { "users": 2, "for": "5m" } ] } },
          {{PlanText.WideLimits}}
        }
        """;

    private static readonly Dictionary<string, string> Secrets = new() { ["KEY"] = "open-sesame-42" };

    private readonly Workshop _shop = new();

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task StopRun_InAnIteration_EndsTheLoadOfAllDronesWithTheReason(bool inProcess)
    {
        _shop.Add(TestPackage.WithTest("Ending.Tests", body: """
            public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) {
                if (user.Context.Drone.Index == 1 && user.Iteration == 4)
                    user.Context.StopRun($"No orders are left\nfor {user.Context.Parameters["key"]}.");
                await user.ThinkAsync(TimeSpan.FromMilliseconds(10)); }
            """));
        await using var swarm = new TestSwarm(_shop, drones: 2, inProcess, secrets: Secrets);

        var result = await swarm.RunAsync(Plan);

        var report = result.Report!;
        Assert.Equal((ExitCode.Aborted, Verdict.Aborted), (result.ExitCode, report.Verdict));
        Assert.Equal("The run was stopped: No orders are left for *** (scenario 'go').", report.Reasons[0].Text);
        Assert.Equal(5, report.Drones.Single(drone => drone.Rank == 1).Started);
        Assert.All(report.Drones, drone => Assert.True(drone.Finished));
        Assert.InRange(report.RunTime, TimeSpan.Zero, TimeSpan.FromMinutes(1));
        var stored = await File.ReadAllTextAsync(Path.Combine(report.Folder!, "report.json"), TestContext.Current.CancellationToken);
        Assert.DoesNotContain("sesame", stored, StringComparison.Ordinal);
    }

    [Fact]
    public async Task StopRun_InTheSetup_StartsNoIteration()
    {
        _shop.Add(TestPackage.WithTest("Ending.Tests", body: TestCompiler.Run + """
            public ValueTask SetUpAsync(LoadTestContext context, CancellationToken ct) {
                if (context.Drone.Index == 1) context.StopRun("The shop is closed");
                return default; }
            """));
        await using var swarm = new TestSwarm(_shop, drones: 2, inProcess: false, secrets: Secrets);

        var result = await swarm.RunAsync(Plan);

        Assert.Equal((ExitCode.Aborted, 0), (result.ExitCode, result.Report!.Totals.Started));
        Assert.Equal("The run was stopped before it started: The shop is closed (scenario 'go').", result.Report.Reasons[0].Text);
    }

    [Fact]
    public async Task Run_OneDroneReachesItsMemoryLimit_IsInvalidWithTheMeasurementsOfBoth()
    {
        _shop.Add(TestPackage.WithTest("Ending.Tests", body: """
            private readonly System.Collections.Generic.List<byte[]> _kept = new();
            public async ValueTask RunAsync(VirtualUser user, CancellationToken ct) {
                if (user.Context.Drone.Index == 1) _kept.Add(new byte[1 << 20]);
                await user.ThinkAsync(TimeSpan.FromMilliseconds(10)); }
            """));
        await using var swarm = new TestSwarm(_shop, drones: 2, inProcess: false, memoryLimit: 64 << 20, secrets: Secrets);

        var result = await swarm.RunAsync(Plan);

        var report = result.Report!;
        Assert.StartsWith(
            "The load generator ran out of memory, so Orca ended the load", report.Reasons[0].Text, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Invalid, result.ExitCode);
        Assert.Contains(report.Events, happened => happened.Text == "drone-2 ran out of memory");
        Assert.All(report.Drones, drone => Assert.True(drone is { Finished: true, Started: > 0 }));
    }
}
