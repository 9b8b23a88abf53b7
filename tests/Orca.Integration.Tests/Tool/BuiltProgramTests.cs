using Orca.Tool.Packing;

namespace Orca.Tests;

public sealed class BuiltProgramTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("orca-built-").FullName;
    private readonly string _project;
    private readonly string _assembly;

    public BuiltProgramTests()
    {
        // Not a valid project, so a build fails.
        _project = Write("Load.csproj");
        Write("Program.cs");
        Write("Extra.cs");
        Write("bin/Debug/net10.0/Load.runtimeconfig.json");
        _assembly = Write("bin/Debug/net10.0/Load.dll");
        File.SetLastWriteTimeUtc(_assembly, DateTime.UtcNow.AddSeconds(5));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Get_FolderHasNewReports_DoesNotBuild()
    {
        Assert.Equal(_assembly, await BuiltProgram.GetAsync(_project, TestContext.Current.CancellationToken));
        Directory.CreateDirectory(Path.Combine(_folder, "orca-reports"));
        Directory.SetLastWriteTimeUtc(_folder, DateTime.UtcNow.AddSeconds(10));

        Assert.Equal(_assembly, await BuiltProgram.GetAsync(_project, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Get_FileWasDeleted_Builds()
    {
        Assert.Equal(_assembly, await BuiltProgram.GetAsync(_project, TestContext.Current.CancellationToken));
        File.Delete(Path.Combine(_folder, "Extra.cs"));
        Directory.SetLastWriteTimeUtc(_folder, DateTime.UtcNow.AddSeconds(10));

        Assert.Null(await BuiltProgram.GetAsync(_project, TestContext.Current.CancellationToken));
    }

    private string Write(string file)
    {
        var path = Path.Combine(_folder, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "");
        return path;
    }
}
