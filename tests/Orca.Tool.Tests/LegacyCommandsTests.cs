using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>The commands and keys for Elasticsearch of Orca 1.0 work.</summary>
public sealed class LegacyCommandsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Orca:Elasticsearch:SpoolLimit", "2097152")]
    [InlineData("Orca:Elasticsearch:SetUp", "false")]
    [InlineData("Orca:Elasticsearch:Pasword", "secret")]
    [Trait("Duration", "Slow")]
    public async Task Key_WithoutEffect_WarnsOnce(string key, string value)
    {
        Environment.SetEnvironmentVariable(key, value);
        try
        {
            // The folder has no documents, so the replay connects to nothing.
            var line = "elastic replay --spool . --most 60 --elastic http://127.0.0.1:1";
            var ended = await OrcaProcess.RunAsync(_folder.Path, line.Split(' '));

            Assert.Equal((0, 1), (ended.ExitCode, ended.Error.AsSpan().Count($"{key} has no effect")));
        }
        finally
        {
            Environment.SetEnvironmentVariable(key, null);
        }
    }

    [Fact]
    public async Task Dashboards_WithoutKibana_WritesTheFile()
    {
        Assert.Equal(0, (await OrcaHere.RunAsync(_folder.Path, "elastic", "dashboards")).ExitCode);

        Assert.Contains("orca-run", File.ReadAllText(_folder.At("orca.ndjson")));
    }
}
