using System.Text.Json;
using Orca.Tool;

namespace Orca.Tests.Architecture;

/// <summary>The tool makes load: it runs with the settings that docs/reference/performance.md measures with.</summary>
public sealed class RuntimeSettingsTests
{
    [Fact]
    public async Task RuntimeConfig_OfTheTool_SuitsALoadGenerator()
    {
        var file = Path.ChangeExtension(typeof(Program).Assembly.Location, ".runtimeconfig.json");
        var settings = JsonElement.Parse(await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken)).GetProperty("runtimeOptions").GetProperty("configProperties");

        var ofCollector = Assert.Single(settings.EnumerateObject(), one => one.Name.StartsWith("System.GC.", StringComparison.Ordinal));
        Assert.Equal(("System.GC.LOHThreshold", 1 << 20), (ofCollector.Name, ofCollector.Value.GetInt32()));
        Assert.Equal(1, settings.GetProperty("System.Runtime.TieredCompilation.CallCountingDelayMs").GetInt32());
        Assert.Equal(1000, settings.GetProperty("System.Runtime.TieredCompilation.CallCountThreshold").GetInt32());
        Assert.Equal(0, settings.GetProperty("System.Threading.ThreadPool.UnfairSemaphoreSpinLimit").GetInt32());
        Assert.False(settings.GetProperty("System.Runtime.TieredPGO").GetBoolean());
    }

    [Theory]
    [InlineData("run http://localhost/ --rate 1000 --for 30s", false)]
    [InlineData("run shop.http --rate 3600/h", false)]
    [InlineData("run http://localhost/ --rate=2000", true)]
    [InlineData("run shop.http --users 64", true)]
    [InlineData("run shop.http --rate 120000/min", true)]
    [InlineData("run shop.http --users 2 -n 10", false)]
    [InlineData("run shop.http --users 64 --redis localhost", false)]
    [InlineData("find shop.http", true)]
    [InlineData("run load.cs --users 64", false)]
    [InlineData("drone --redis localhost", false)]
    [InlineData("drone --isolation=inprocess", true)]
    public void Pays_Command_OnlyIfThisProcessCouldSendHeavyLoad(string command, bool pays) =>
        Assert.Equal(pays, ProfiledJit.Pays(command.Split(' ')));
}
