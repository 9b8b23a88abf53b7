using Orca.TestKit;

namespace Orca.Tests.Tool;

public sealed class FailedBuildTests
{
    [Theory]
    [InlineData("return missing;", 2)]
    [InlineData("return 1;", 1)]
    [InlineData("""File.WriteAllText("load.cs", "edited during the run"); return 1;""", 1)]
    public async Task Run_DotnetRunExitsWithOne_IsBadInputOnlyIfTheBuildFailed(string code, int exitCode)
    {
        using var folder = new TempFolder();
        folder.Write("load.cs", $"#:property PublishAot=false\n{code}");

        var ended = await OrcaProcess.RunAsync(folder.Path, "run", "load.cs");

        Assert.True(ended.ExitCode == exitCode, ended.ToString());
        Assert.Equal(exitCode == 2, ended.Error.Contains("load.cs doesn't build.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_ProjectDoesNotBuild_IsBadInputWithTheError()
    {
        using var folder = new TempFolder();
        folder.Write("nuget.config", "<configuration><packageSources><clear /></packageSources></configuration>");
        folder.Write("Load.csproj", """<Project Sdk="Orca.Sdk/0.0.1" />""");

        var ended = await OrcaProcess.RunAsync(folder.Path, "run", "Load.csproj");

        Assert.Equal(2, ended.ExitCode);
        Assert.Matches("(?s)^Building .*Load.csproj failed: .*Orca.Sdk", ended.Error);
    }
}
