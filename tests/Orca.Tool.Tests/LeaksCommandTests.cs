using System.Text.Json.Nodes;
using Orca.TestKit;

namespace Orca.Tests.Tool;

public sealed class LeaksCommandTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Leaks_ServiceInOrcasOwnProcess_CannotTellAndStoresThat()
    {
        var ended = await OrcaHere.RunAsync(
            _folder.Path, $"leaks http://127.0.0.1:1/ --diagnose-process {Environment.ProcessId} --json --out out".Split(' '));

        Assert.True(ended.ExitCode == ExitCode.Invalid, ended.Error);
        Assert.Equal("cannotTell", (string?)JsonNode.Parse(ended.Output)!["result"]);
        Assert.Contains("the test's own process", ended.Output, StringComparison.Ordinal);
        Assert.Equal(
            ["junit.xml", "leaks.json", "report.html", "summary.md"],
            Directory.GetFiles(_folder.At("out"), "*", SearchOption.AllDirectories).Select(Path.GetFileName).Order());
    }

    [Fact]
    public Task Leaks_UnknownProcess_SaysWhyAndLeavesNothing() =>
        Leaks_BadInput_SaysWhyAndLeavesNothing("--diagnose-process 2147483647", "No process has the ID 2147483647");

    [Theory]
    [InlineData("--rate 5", "'orca leaks' has no option '--rate'")]
    [InlineData("-n 0", "isn't a number of iterations")]
    public async Task Leaks_BadInput_SaysWhyAndLeavesNothing(string options, string expected)
    {
        var ended = await OrcaHere.RunAsync(_folder.Path, $"leaks http://127.0.0.1:1/ --out out {options}".Split(' '));

        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
        Assert.Contains(expected, ended.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder.At("out")));
    }
}
