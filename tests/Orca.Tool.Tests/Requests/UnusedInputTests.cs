using Orca.TestKit;

namespace Orca.Tests.Tool;

public sealed class UnusedInputTests
{
    [Theory]
    [InlineData("a.http", "This run ignores orca.json, and any thresholds in it.")]
    [InlineData("a.http -e ci", "This run ignores orca.ci.json")]
    [InlineData("https://api.test/?id={{$guid}}", "A run of a URL sends {{")]
    public async Task Validate_InputThatTheRunLeavesUnused_NamesIt(string arguments, string warning)
    {
        using var folder = new TempFolder();
        folder.Write("a.http", "GET https://api.test/");
        folder.Write("http-client.env.json", """{ "ci": {} }""");
        folder.Write("orca.json", """{ "thresholds": ["p90 < 100ms"] }""");
        folder.Write("orca.ci.json", "{}");

        var ended = await OrcaHere.RunAsync(folder.Path, ["validate", .. arguments.Split(' ')]);

        Assert.Equal(ExitCode.Passed, ended.ExitCode);
        Assert.Contains(warning, ended.Error, StringComparison.Ordinal);
    }
}
