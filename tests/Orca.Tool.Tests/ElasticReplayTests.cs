using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>The folders have no documents, so these replays connect to nothing.</summary>
[Trait("Duration", "Slow")]
public sealed class ElasticReplayTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Pasword", "Orca:Elasticsearch:Pasword isn't an option. Did you mean 'Password'?")]
    [InlineData("SpoolLimit", "Orca:Elasticsearch:SpoolLimit isn't an option. Use one of: Url, ")]
    public async Task Replay_UnknownKey_IsRefusedInOneLine(string key, string expected)
    {
        var ended = await ReplayAsync(key, "1");

        Assert.Equal(ExitCode.BadInput, ended.ExitCode);
        Assert.Contains(expected, Assert.Single(ended.Error.Trim().Split('\n')));
    }

    [Theory]
    [InlineData("unsent", "Folder 'unsent' doesn't exist.")]
    [InlineData("", "Folder 'orca-reports' doesn't exist.")]
    public async Task Replay_WithoutAFolder_TakesTheOneInWhichRunsLeaveDocuments(string configured, string expected) =>
        Assert.Contains(expected, (await ReplayAsync("Folder", configured)).Error);

    private Task<OrcaProcess> ReplayAsync(string key, string value) =>
        OrcaProcess.RunAsync(_folder.Path, ($"Orca__Elasticsearch__{key}", value), "elastic", "replay", "--elastic", "http://127.0.0.1:1");
}
