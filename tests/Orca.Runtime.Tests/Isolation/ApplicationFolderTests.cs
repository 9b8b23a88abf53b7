using System.Text.Json.Nodes;
using Orca.Isolation;
using Orca.Packages;
using Orca.TestKit;

namespace Orca.Tests.Isolation;

public sealed class ApplicationFolderTests : IDisposable
{
    private const string Copies = $"lib/net10.0/{PackedLists.Copies}";

    private readonly Workshop _shop = new();

    private static TestPackage Test => TestPackage.WithTest("Acme.Tests").Depends("Lib", "1.0.0");

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Create_PackageWithEachKindOfFile_PutsThemWhereABuildWould()
    {
        var native = $"runtimes/{FrameworkPackages.Runtime}/native/libfast.so";
        var library = TestPackage.Library("Lib").File(native, "x").File("runtimes/freebsd-x64/native/libfast.so", "x")
            .File("lib/net10.0/fr/Lib.resources.dll", "x").File("lib/net8.0/Lib.dll", "x").File("contentFiles/any/any/a.json", "x")
            .File("contentFiles/any/any/uncopied.json", "x").File("build/Lib.targets", "x").File("driver/any/run", "x");

        var folder = await CreateAsync(
            Test.File("lib/net10.0/data/users.csv", "x").File(Copies, "lib|contentFiles/any/any/a.json|forms/a.json"), library);

        Assert.Equal(
            ["Acme.Tests.deps.json", "Acme.Tests.dll", "Lib.dll", "data/users.csv", "driver/any/run", "forms/a.json",
                "fr/Lib.resources.dll", PackedLists.Copies, native],
            List(folder));
        var libraries = JsonNode.Parse(File.ReadAllText(Path.Combine(folder.Folder, "Acme.Tests.deps.json")))!["targets"]!.AsObject().Single().Value!.AsObject();
        Assert.Equal(["Acme.Tests/1.0.0", "Lib/1.0.0"], libraries.Select(one => one.Key));
        Assert.Equal("1.0.0", (string?)libraries[0]!["dependencies"]!["Lib"]);
    }

    [Theory]
    [InlineData("lib|../../acme.tests/1.0.0/acme.tests.nuspec|stolen")]
    [InlineData("lib|lib.nuspec|../outside")]
    [InlineData("lib|lib.nuspec|{folder}/outside")]
    [InlineData("lib|lib.nuspec|Lib.dll")]
    [InlineData("lib|lib.nuspec|Acme.Tests.deps.json")]
    [InlineData("stranger|lib.nuspec|a")]
    [InlineData("lib|missing|a\n\n|")]
    public async Task Create_CopyThatLeavesItsFolderOrReplacesAFile_IsLeftOut(string line)
    {
        var folder = await CreateAsync(Test.File(Copies, line.Replace("{folder}", _shop.Folder)), TestPackage.Library("Lib"));

        Assert.Equal(["Acme.Tests.deps.json", "Acme.Tests.dll", "Lib.dll", PackedLists.Copies], List(folder));
        Assert.Empty(Directory.GetFiles(_shop.Folder, "outside", SearchOption.AllDirectories));
        Assert.All(List(folder).Take(3), file => Assert.DoesNotContain("<package ", File.ReadAllText(Path.Combine(folder.Folder, file))));
    }

    [Fact]
    public async Task Load_TwoPackagesHaveOneAssembly_TakesTheLater()
    {
        var installed = await _shop.InstallAsync(
            Test.File("lib/net10.0/Lib.dll", TestPackage.LibraryImage("Lib", "0.9.0")), TestPackage.Library("Lib"));
        var package = Workshop.Good(Workshop.Load(installed));
        var file = Path.Combine(Path.GetDirectoryName(package.AssemblyFile)!, "Lib.dll");
        var version = System.Reflection.AssemblyName.GetAssemblyName(file).Version;

        Assert.Null(await package.UnloadAsync(TimeProvider.System, TestContext.Current.CancellationToken));

        Assert.Equal(new(1, 0, 0, 0), version);
    }

    [Fact]
    public async Task Create_TestChangesEachKindOfFile_LeavesTheCacheAndOtherRunsAlone()
    {
        var native = $"runtimes/{FrameworkPackages.Runtime}/native/settings.ini";
        string[] changed = ["data/users.csv", "driver/run", "state.txt", native];
        var installed = await _shop.InstallAsync(
            Test.File("lib/net10.0/data/users.csv", "0").File(Copies, "lib|build/state.txt|state.txt"),
            TestPackage.Library("Lib").File("build/state.txt", "0").File("driver/run", "0").File(native, "0"));
        var first = Create(installed);

        Array.ForEach(changed, file => File.AppendAllText(Path.Combine(first.Folder, file), "x"));
        var second = Create(installed);

        Assert.All(changed, file => Assert.Equal("0", File.ReadAllText(Path.Combine(second.Folder, file))));
        Assert.Equal(first.Folder, first.Close());
        Assert.Equal(changed.Order(StringComparer.Ordinal), List(first));
        Assert.Null(second.Close());
        Assert.Single(Workshop.GetRunFolders(_shop.Cache));
    }

    [Fact]
    public async Task Create_BuildExcludesOneOfTwoNamesakes_HasTheOther()
    {
        var native = $"runtimes/{FrameworkPackages.Runtime}/native/libfast.so";
        var test = Test.Depends("Wanted", "1.0.0").File($"lib/net10.0/{PackedLists.Exclusions}", "lib|native\nlib|runtime\n");

        var folder = await CreateAsync(
            test, TestPackage.Library("Lib").File(native, "excluded"), TestPackage.Library("Wanted").File(native, "wanted"));

        Assert.Equal("wanted", File.ReadAllText(Path.Combine(folder.Folder, native)));
        Assert.DoesNotContain("Lib.dll", List(folder));
    }

    [Theory]
    [InlineData("true")]
    [InlineData("false")]
    public async Task Create_NativeFileOfThisDistribution_IsThereOnlyWithTheGraph(string usesGraph)
    {
        Assert.SkipUnless(File.Exists("/etc/debian_version") && FrameworkPackages.Runtime == "linux-x64", "It needs Debian or Ubuntu.");
        var settings = $$"""{ "runtimeOptions": { "configProperties": { "System.Runtime.Loader.UseRidGraph": "{{usesGraph}}" } } }""";
        var version = File.ReadLines("/etc/os-release").ToLookup(line => line.Split('=')[0], line => line.Split('=')[^1].Trim('"'));
        var own = $"runtimes/{version["ID"].Single()}.{version["VERSION_ID"].Single()}-x64/native/libfast.so";

        var folder = await CreateAsync(
            Test.File("lib/net10.0/Acme.Tests.runtimeconfig.json", settings),
            TestPackage.Library("Lib").File(own, "x").File("runtimes/rhel-x64/native/libother.so", "x"));

        Assert.Equal(usesGraph == "true" ? ["libfast.so"] : [],
            List(folder).Where(file => file.EndsWith(".so", StringComparison.Ordinal)));
    }

    private static RunFolder Create(InstalledPackage installed) =>
        Workshop.Good(ApplicationFolder.Create(installed, Workshop.Good(TestPackageContents.Read(installed)), "run"));

    private static List<string> List(RunFolder folder) =>
    [
        .. Directory.GetFiles(folder.Folder, "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(folder.Folder, file).Replace('\\', '/')).Order(StringComparer.Ordinal),
    ];

    private async Task<RunFolder> CreateAsync(params TestPackage[] packages) => Create(await _shop.InstallAsync(packages));
}
