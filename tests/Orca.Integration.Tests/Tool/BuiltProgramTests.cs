using Orca.Hosting.Packing;
using Orca.TestKit;
using Orca.Tool.Packing;

namespace Orca.Tests;

public sealed class BuiltProgramTests : IDisposable
{
    // Its build notes whether the compiler would be forced to run.
    private const string Project = """
        <Project DefaultTargets="Build">
          <Target Name="Restore" />
          <Target Name="Build">
            <WriteLinesToFile File="obj/builds.txt" Lines="usual" Condition="'$(NonExistentFile)' == ''" />
            <WriteLinesToFile File="obj/builds.txt" Lines="forced" Condition="'$(NonExistentFile)' != ''" />
          </Target>
        </Project>
        """;

    private readonly TempFolder _folder = new();

    public BuiltProgramTests()
    {
        _folder.Write("Load.csproj", Project);
        _folder.Write("Program.cs", "1");
        _folder.Write("Extra.cs", "");
        _folder.Write("bin/Debug/net10.0/Load.runtimeconfig.json", "");
        File.SetLastWriteTimeUtc(_folder.Write("bin/Debug/net10.0/Load.dll", ""), DateTime.UtcNow.AddDays(-1));
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Get_FolderHasNewReports_DoesNotBuild()
    {
        await GetAsync();
        _folder.Write("orca-reports/report.json", "{}");

        Assert.Equal(["usual"], await GetAsync());
    }

    [Fact]
    public async Task Get_UserHasBuiltSinceTheChange_DoesNotBuild()
    {
        await GetAsync();
        _folder.Write("Program.cs", "2");
        File.SetLastWriteTimeUtc(_folder.At("bin/Debug/net10.0/Load.dll"), DateTime.UtcNow.AddSeconds(5));

        Assert.Equal(["usual"], await GetAsync());
    }

    [Fact]
    public async Task Get_FileWasDeleted_Builds()
    {
        await GetAsync();
        File.Delete(_folder.At("Extra.cs"));

        Assert.Equal(2, (await GetAsync()).Length);
    }

    [Theory]
    [InlineData(0, "forced")]
    [InlineData(-60, "forced")]
    [InlineData(60, "usual")]
    public async Task Get_FileHasChanged_ForcesTheCompilerUnlessItIsNewer(int minutes, string build)
    {
        await GetAsync();
        var time = File.GetLastWriteTimeUtc(_folder.At("Program.cs"));
        File.SetLastWriteTimeUtc(_folder.Write("Program.cs", "2"), time.AddMinutes(minutes));

        Assert.Equal(["usual", build], await GetAsync());
    }

    private async Task<string[]> GetAsync()
    {
        var inputs = ProjectInputs.Find(_folder.At("Load.csproj"));
        Assert.True((await BuiltProgram.GetCommandAsync(inputs, TestContext.Current.CancellationToken)).TryGet(out var command, out _));
        Assert.Equal([Path.GetFullPath(_folder.At("bin/Debug/net10.0/Load.dll"))], command);
        return File.ReadAllLines(_folder.At("obj/builds.txt"));
    }
}
