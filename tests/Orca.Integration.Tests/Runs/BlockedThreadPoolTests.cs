using System.Text.Json;
using Orca.TestKit;

namespace Orca.Tests.Runs;

/// <summary>A test that leaves thousands of blocking work items on the thread pool of its process.</summary>
[Collection(MachineAlone.Name)]
[Trait("Duration", "Long")]
public sealed class BlockedThreadPoolTests : IDisposable
{
    private const string Plan = """
        { "package": "Blocking.Tests@1.0.0", "grace": "5s", "scenarios": { "go": { "test": "sample", "load": [ { "rate": 50, "for": "6s" } ] } } }
        """;

    private readonly Workshop _shop = new();

    public BlockedThreadPoolTests() => _shop.Add(TestPackage.WithTest("Blocking.Tests", body: """
        public async ValueTask RunAsync(VirtualUser user, CancellationToken ct)
        {
            for (var i = 0; i < 20; i++) { _ = Task.Run(() => Thread.Sleep(1000)); }
            await Task.Run(() => { });
        }
        """));

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("InProcess")]
    [InlineData("Process")]
    public async Task Run_InTheProcessOfTheCommandOrOfADrone_EndsWithAReport(string isolation)
    {
        _shop.Configure($"<add key=\"feed\" value=\"{_shop.Feed}\" />");
        await File.WriteAllTextAsync(Path.Combine(_shop.Folder, "plan.json"), Plan, TestContext.Current.CancellationToken);
        var began = TimeProvider.System.GetTimestamp();

        var run = await IdleMachine.RunAsync(
            _shop.Folder, ("Orca__Isolation", isolation), "run", "plan.json", "--json", "--cache", _shop.Cache);

        var advice = JsonElement.Parse(run.Output).GetProperty("sentence").GetProperty("advice").GetString();
        var took = TimeProvider.System.GetElapsedTime(began);
        TestContext.Current.TestOutputHelper!.WriteLine($"{took.TotalSeconds:0} s: {advice}");
        Assert.Contains("Check the test for code that blocks a thread", advice, StringComparison.Ordinal);
        Assert.InRange(took, TimeSpan.Zero, TimeSpan.FromSeconds(60));
    }
}
