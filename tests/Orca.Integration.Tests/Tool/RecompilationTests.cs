using System.IO.Compression;
using System.Security.Cryptography;
using Orca.Hosting.Packing;
using Orca.TestKit;

namespace Orca.Tests.Tool;

/// <summary>MSBuild is the witness: a package that is made without it must have the same files.</summary>
public sealed class RecompilationTests : IDisposable
{
    // Each run of MSBuild adds a line. The program writes its plan as one with Orca.Sdk does.
    private const string Targets = """
        <Project>
          <Target Name="Count" BeforeTargets="Build">
            <WriteLinesToFile File="builds.txt" Lines="build" />
          </Target>
          <Target Name="WritePlan" BeforeTargets="_GetPackageFiles">
            <Exec Command="dotnet exec &quot;$(TargetPath)&quot; --write-plan &quot;$(IntermediateOutputPath)orca.json&quot;" />
            <ItemGroup><None Include="$(IntermediateOutputPath)orca.json" Pack="true" PackagePath="/" /></ItemGroup>
          </Target>
          <Target Name="Weave" AfterTargets="CoreCompile" Condition="'$(Weaves)' == 'true'">
            <WriteLinesToFile File="@(IntermediateAssembly)" Lines="woven" />
          </Target>
        </Project>
        """;

    private readonly TempFolder _folder = new();
    private string? _feed;

    public RecompilationTests()
    {
        TestPackage.Library("Library").WriteTo(_folder.At("feed"));
        _folder.Write("nuget.config",
            """<configuration><packageSources><clear /><add key="feed" value="feed" /></packageSources></configuration>""");
        _folder.Write("Directory.Build.targets", Targets);
    }

    private int Builds => File.ReadAllLines(_folder.At("my tests #1/builds.txt")).Length;

    public void Dispose()
    {
        _folder.Dispose();
        if (_feed is not null)
        {
            Directory.Delete(_feed, recursive: true);
        }
    }

    [Fact]
    public async Task Pack_OnlyCodeIsEdited_NeedsNoMSBuildForTheSamePackage()
    {
        var first = await PackAsync("1");
        var edited = await PackAsync("2");
        var builds = Builds;
        var files = ListFiles(edited);

        // A damaged package is made again from the start.
        File.WriteAllText(edited.Package, "damaged");
        var whole = await PackAsync("2");

        Assert.Equal((1, 2), (builds, Builds));
        Assert.Equal(ListFiles(whole), files);
        Assert.Equal(["lib/net10.0/load.dll", "orca.json"], files.Except(ListFiles(first)).Select(file => file.Path));
        Assert.NotEqual(first.Version, edited.Version);

        // Code that needs a further library, and code that doesn't compile, are left to MSBuild.
        await PackAsync("typeof(Library.Told).Name");
        Assert.Equal(3, Builds);
        var broken = ProjectInputs.Find(Write("missing", ""));
        Assert.Contains("error CS0103", Workshop.OnlyProblem(await PackedProject.PackAsync(broken, isRelease: true, Ct)).What);
    }

    [Fact]
    public async Task Pack_BuildChangesTheCompiledAssembly_UsesMSBuild()
    {
        await PackAsync("1", "#:property Weaves=true");
        await PackAsync("2", "#:property Weaves=true");

        Assert.Equal(2, Builds);
    }

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    private async Task<PackedProject> PackAsync(string value, string directive = "")
    {
        var packed = Workshop.Good(await PackedProject.PackAsync(ProjectInputs.Find(Write(value, directive)), isRelease: true, Ct));
        _feed = packed.Feed;
        return packed;
    }

    private string Write(string value, string directive) => _folder.Write("my tests #1/load.cs", $$"""
        #:property PublishAot=false
        #:property PackAsTool=false
        #:property RestorePackagesPath=../restored
        #:package Library@1.0.0
        {{directive}}
        File.WriteAllText(args[1], $"{{{value}}}");
        """);

    // NuGet's own entries have random names.
    private static List<(string Path, string Contents)> ListFiles(PackedProject packed)
    {
        using var zip = ZipFile.OpenRead(packed.Package);
        return [.. zip.Entries.Where(entry => Path.GetExtension(entry.Name) is not (".psmdcp" or ".rels")).Select(Read).Order()];

        (string, string) Read(ZipArchiveEntry entry)
        {
            using var stream = entry.Open();
            using var reader = new StreamReader(stream);
            var isManifest = entry.Name.EndsWith(".nuspec", StringComparison.Ordinal);
            var contents = isManifest ? reader.ReadToEnd().Replace(packed.Version, "") : Convert.ToHexString(SHA256.HashData(stream));
            return (entry.FullName, contents);
        }
    }
}
