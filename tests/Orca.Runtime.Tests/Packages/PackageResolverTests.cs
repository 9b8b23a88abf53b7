using Orca.Packages;
using Orca.TestKit;

namespace Orca.Tests.Packages;

public sealed class PackageResolverTests : IDisposable
{
    private readonly Workshop _shop = new();

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData(null, "1.2.0")]
    [InlineData("1.0.0", "1.0.0")]
    [InlineData("1.*", "1.2.0")]
    [InlineData("1.0.*", "1.0.5")]
    [InlineData("2.0.0-*", "2.0.0-beta.2")]
    [InlineData("[1.0.1,2.0)", "1.0.5")]
    public async Task ResolveAsync_Range_TakesTheVersionThatNuGetTakes(string? range, string expected)
    {
        foreach (var version in (string[])["1.0.0", "1.0.5", "1.2.0", "2.0.0-beta.1", "2.0.0-beta.2"])
        {
            _shop.Add(new TestPackage("Acme.Tests", version).File("lib/net10.0/a.txt", version));
        }

        Assert.Equal(new PackageVersion("Acme.Tests", expected), (await _shop.ResolveAsync("Acme.Tests", range)).Root);
    }

    [Theory]
    [InlineData("1.4.*", "1.4.7", true)]
    [InlineData("1.4.*", "1.5.0", false)]
    [InlineData("1.4.*", "2.0.0", false)]
    [InlineData("1.*", "1.9.0", true)]
    [InlineData("1.*", "2.0.0", false)]
    [InlineData("*", "2.0.0", true)]
    [InlineData("1.4.0-*", "1.4.0", true)]
    [InlineData("1.4.*-*", "1.4.2-beta", true)]
    [InlineData("[1.4.*,3.0)", "2.0.0", true)]
    public void Fits_FloatingVersion_AllowsOnlyWhatItMatches(string range, string pinned, bool fits) =>
        Assert.Equal(fits, PackageResolver.Fits(new("Acme.Tests", pinned), new("Acme.Tests", range)));

    [Fact]
    public async Task ResolveAsync_OnlyPrereleases_TakesTheNewest()
    {
        _shop.Add(new TestPackage("Acme.Tests", "0.1.0-a"), new TestPackage("Acme.Tests", "0.1.0-b"));

        Assert.Equal("0.1.0-b", (await _shop.ResolveAsync("Acme.Tests")).Root.Version);
    }

    [Fact]
    public async Task ResolveAsync_TwelveLayersOfFour_IsRefusedWithAdviceThatWorks()
    {
        _shop.Add(
        [
            .. Enumerable.Range(0, 48).Select(i => Needing(new($"Part{i}"), (i / 4 * 4) + 4, i < 44 ? 4 : 0)),
            Needing(new("Acme.Layered"), 0, 1),
            Needing(new("Acme.Flat"), 0, 48),
        ]);

        Assert.Contains("along more than 500,000 paths", Workshop.OnlyProblem(await _shop.TryResolveAsync("Acme.Layered")).What);
        Assert.Equal(49, (await _shop.ResolveAsync("Acme.Flat")).Packages.Length);

        static TestPackage Needing(TestPackage package, int first, int count) =>
            Enumerable.Range(first, count).Aggregate(package, (rest, i) => rest.Depends($"Part{i}", "1.0.0"));
    }

    [Fact]
    public async Task ResolveAsync_Closure_NearestWinsAndOrderIsFixed()
    {
        _shop.Add(
            new TestPackage("Acme.Tests").Depends("Zed", "1.0.0").Depends("Beta", "1.0.0").Depends("Common.Lib", "2.0.0"),
            new TestPackage("Zed").Contract(null).Depends("Common.Lib", "1.0.0"),
            new TestPackage("Beta").Contract(null),
            new TestPackage("Common.Lib", "1.0.0").Contract(null),
            new TestPackage("Common.Lib", "2.0.0").Contract(null),
            new TestPackage("Common.Lib", "3.0.0").Contract(null));

        var pinned = await _shop.ResolveAsync("acme.tests");

        Assert.Equal(["Acme.Tests 1.0.0", "Beta 1.0.0", "Common.Lib 2.0.0", "Zed 1.0.0"], pinned.Packages.Select(package => $"{package.Id} {package.Version}"));
        Assert.Equal(["Beta", "Common.Lib", "Zed"], pinned.Packages[0].Dependencies.AsEnumerable());
        Assert.Equal(pinned.Hash, (await _shop.ResolveAsync("Acme.Tests", "1.0.0")).Hash);
    }

    [Fact]
    public async Task ResolveAsync_FrameworkAndSharedDependencies_AreNotFetched()
    {
        _shop.Add(new TestPackage("Acme.Tests")
            .Depends("System.Text.Json", "8.0.0")
            .Depends("Microsoft.Extensions.Logging.Abstractions", "8.0.0")
            .Depends("Microsoft.Extensions.Primitives", "9.0.0")
            .Depends("Gone", "1.0.0", exclude: "Runtime,Native,ContentFiles"),
            new TestPackage("Gone"));

        Assert.Equal("Acme.Tests", Assert.Single((await _shop.ResolveAsync("Acme.Tests")).Packages).Id);
    }

    [Fact]
    public async Task ResolveAsync_Assets_AreChosenByFrameworkRuntimeAndCulture()
    {
        _shop.Add(new TestPackage("Acme.Tests")
            .File("lib/net8.0/A.dll", "8").File("lib/net10.0/A.dll", "10").File("lib/net10.0/users.csv", "u").File("lib/net10.0/A.xml", "docs")
            .File("lib/net10.0/fr/A.resources.dll", "fr")
            .File($"runtimes/{FrameworkRuntime}/native/libn.so", "n").File("runtimes/alien-mips/native/libn.so", "m")
            .File("contentFiles/any/any/data.json", "d").File("orca.json", "{}").File("orca.ci.json", "{}").File("readme.md", "r"));

        var assets = (await _shop.ResolveAsync("Acme.Tests")).Packages[0].Assets;

        Assert.Equal(
            [
                ("contentFiles/any/any/data.json", AssetKind.Content, null),
                ("lib/net10.0/A.dll", AssetKind.Assembly, null),
                ("lib/net10.0/fr/A.resources.dll", AssetKind.Satellite, "fr"),
                ("lib/net10.0/users.csv", AssetKind.Content, null),
                ("orca.ci.json", AssetKind.Content, null),
                ("orca.json", AssetKind.Content, null),
                ($"runtimes/{FrameworkRuntime}/native/libn.so", AssetKind.Native, (string?)null),
            ],
            assets.Select(asset => (asset.Path, asset.Kind, asset.Culture)));
        Assert.Equal(Convert.ToBase64String(System.Security.Cryptography.SHA512.HashData("10"u8)), assets[1].Sha512);
    }

    [Fact]
    public async Task ResolveAsync_RebuiltUnderTheSameVersion_PinsTheNewBytes()
    {
        _shop.Add(new TestPackage("Acme.Tests").File("lib/net10.0/a.txt", "old"));
        var old = await _shop.ResolveAsync("Acme.Tests", "1.0.0");
        _shop.Add(new TestPackage("Acme.Tests").File("lib/net10.0/a.txt", "new"));

        var renewed = await _shop.ResolveAsync("Acme.Tests", "1.0.0");

        Assert.NotEqual(old.Hash, renewed.Hash);
        await _shop.InstallAsync(renewed);
    }

    [Fact]
    public async Task ResolveAsync_OtherFrameworkOnly_IsRefused()
    {
        _shop.Add(new TestPackage("Acme.Tests").File("lib/net48/A.dll", "x"));

        var problem = await _shop.ProblemOfResolvingAsync("Acme.Tests");

        Assert.Contains("Acme.Tests 1.0.0 supports net48, not net10.0", problem.What);
    }

    [Fact]
    public async Task ResolveAsync_TestForALaterFramework_NamesTheProperty()
    {
        _shop.Add(new TestPackage("Acme.Tests").File("lib/net99.0/A.dll", "x"));

        var problem = await _shop.ProblemOfResolvingAsync("Acme.Tests");

        Assert.Contains("supports net99.0, not net10.0. Add '#:property TargetFramework=net10.0'", problem.ToString());
    }

    [Fact]
    public async Task ResolveAsync_Downgrade_IsAcceptedWithAWarning()
    {
        _shop.Add(
            new TestPackage("Acme.Tests").Depends("Lib", "1.0.0").Depends("Mid", "1.0.0"),
            new TestPackage("Mid").Depends("Lib", "2.0.0"), new TestPackage("Lib", "1.0.0"), new TestPackage("Lib", "2.0.0"));

        var installed = await _shop.InstallAsync(await _shop.ResolveAsync("Acme.Tests"));

        Assert.Equal(["Mid 1.0.0 needs Lib 2.0.0 or later, but the test has chosen 1.0.0 (NU1605)."], RestoreWarnings.Find(installed));
    }

    [Theory]
    [InlineData("lib/net472/Old.dll", "lib/net48/Old.dll", true)]
    [InlineData("lib/Old.dll", "readme.txt", true)]
    [InlineData("lib/netstandard2.0/Old.dll", "lib/net472/Old.dll", false)]
    public async Task ResolveAsync_DependencyForNetFramework_GetsTheFileOfABuildAndAWarning(string chosen, string other, bool warns)
    {
        var installed = await _shop.InstallAsync(
            new TestPackage("Acme.Tests").Depends("Old", "1.0.0"), new TestPackage("Old").File(chosen, "x").File(other, "x"));

        Assert.Equal([chosen], installed.Assets.Select(asset => asset.Asset.Path));
        Assert.Equal(warns
            ? ["Old 1.0.0 was built for .NET Framework, and may not work on .NET (NU1701)."] : [], RestoreWarnings.Find(installed));
    }

    [Fact]
    public async Task ResolveAsync_Cycle_IsToldInNuGetsWords()
    {
        _shop.Add(new TestPackage("Acme.Tests").Depends("Lib", "1.0.0"), new TestPackage("Lib").Depends("Acme.Tests", "1.0.0"));

        Assert.Contains("Cycle detected: Acme.Tests", (await _shop.ProblemOfResolvingAsync("Acme.Tests")).What);
    }

    [Fact]
    public async Task ResolveAsync_Conflict_IsToldInNuGetsWords()
    {
        _shop.Add(
            new TestPackage("Acme.Tests").Depends("A", "1.0.0").Depends("B", "1.0.0"),
            new TestPackage("A").Depends("Lib", "[1.0.0]"), new TestPackage("B").Depends("Lib", "[2.0.0]"), new TestPackage("Lib", "1.0.0"), new TestPackage("Lib", "2.0.0"));

        Assert.Contains("Version conflict detected for Lib", (await _shop.ProblemOfResolvingAsync("Acme.Tests")).What);
    }

    [Fact]
    public async Task ResolveAsync_UnknownId_NamesTheFeedsAsked()
    {
        var problem = await _shop.ProblemOfResolvingAsync("Acme.Tests");

        Assert.Contains($"Package Acme.Tests is on none of the feeds ('{_shop.Feed}')", problem.What);
        Assert.NotNull(problem.Advice);
    }

    [Theory]
    [InlineData("1.5.0", "has no version 1.5.0")]
    [InlineData("1.4.*", "has no version 1.4.*")]
    [InlineData("1.4.0-*", "has no version 1.4.0-*")]
    [InlineData("3.*", "has no version 3.*")]
    public async Task ResolveAsync_UnknownVersion_TellsTheNearest(string range, string expected)
    {
        _shop.Add(new TestPackage("Acme.Tests", "1.0.0"), new TestPackage("Acme.Tests", "2.0.0"));

        var problem = await _shop.ProblemOfResolvingAsync("Acme.Tests", range);

        Assert.Contains(expected, problem.What);
        Assert.Contains("found 2 versions, nearest 2.0.0", problem.What);
    }

    [Fact]
    public async Task ResolveAsync_UnknownDependency_NamesWhoNeedsIt()
    {
        _shop.Add(new TestPackage("Acme.Tests").Depends("Lost", "2.0.0"));

        Assert.Contains("Package Lost, which Acme.Tests 1.0.0 needs, is on none of the feeds", (await _shop.ProblemOfResolvingAsync("Acme.Tests")).What);
    }

    [Theory]
    [InlineData("not an id!", null)]
    [InlineData("../evil", null)]
    [InlineData("Acme.Tests", "5x")]
    public async Task ResolveAsync_MalformedRequest_IsRefused(string id, string? range)
    {
        Assert.NotNull((await _shop.ProblemOfResolvingAsync(id, range)).Advice);
    }

    [Theory]
    [InlineData("3.1.0", "is built against Orca.Abstractions 3.1.0, but this Orca has 3.0.0")]
    [InlineData("4.0.0", "is built against Orca.Abstractions 4.0.0, but this Orca has 3.0.0")]
    [InlineData("0.9.0", "is built against Orca.Abstractions 0.9.0, but this Orca has 3.0.0")]
    public async Task ResolveAsync_OtherContract_IsRefusedNamingBoth(string contract, string expected)
    {
        _shop.Add(TestPackage.WithTest("Acme.Tests").Contract(contract));

        Assert.Contains(expected, (await _shop.ProblemOfResolvingAsync("Acme.Tests")).What);
    }

    [Fact]
    public async Task ResolveAsync_ContractOfOrca1_AsksForANewBuild()
    {
        _shop.Add(TestPackage.WithTest("Acme.Tests").Contract("1.0.0"));

        Assert.Equal("Build the package against Orca.Abstractions 3.0.", (await _shop.ProblemOfResolvingAsync("Acme.Tests")).Advice);
    }

    [Fact]
    public async Task ResolveAsync_NewerMajorOfASharedAssembly_PinsIt()
    {
        _shop.Add(TestPackage.WithTest("Acme.Tests").Depends("Mid", "1.0.0"), new TestPackage("Mid").Depends("Microsoft.Extensions.Primitives", "99.0.0"));
        _shop.Add(new TestPackage("Microsoft.Extensions.Primitives", "99.0.0"));

        Assert.Equal(["Acme.Tests", "Microsoft.Extensions.Primitives", "Mid"], (await _shop.ResolveAsync("Acme.Tests")).Packages.Select(package => package.Id));
    }

    [Fact]
    public async Task ResolveAsync_CorruptPackage_IsToldAndLeavesNothing()
    {
        var file = TestPackage.WithTest("Acme.Tests").WriteTo(_shop.Feed);
        await File.WriteAllBytesAsync(file, (await File.ReadAllBytesAsync(file, TestContext.Current.CancellationToken))[..^60], TestContext.Current.CancellationToken);

        var problem = await _shop.ProblemOfResolvingAsync("Acme.Tests", "1.0.0");

        Assert.Contains("corrupt", problem.What);
        Assert.Contains("Acme.Tests", problem.What);
        Assert.Empty(FilesIn(_shop.Cache));
    }

    [Fact]
    public async Task ResolveAsync_PackageOfAnotherName_IsRefused()
    {
        new TestPackage("Acme.Tests") { NuspecId = "Other.Tests" }.WriteTo(_shop.Feed);

        Assert.False((await _shop.TryResolveAsync("Acme.Tests", "1.0.0")).TryGet(out _, out _));
        Assert.Empty(FilesIn(_shop.Cache));
    }

    [Fact]
    public async Task ResolveAsync_ZipSlip_IsRefusedAndWritesNothingOutside()
    {
        _shop.Add(TestPackage.WithTest("Acme.Tests").File("../../../../../evil.txt", "evil"));

        Assert.Contains("evil.txt' has a path that isn't allowed in packages", (await _shop.ProblemOfResolvingAsync("Acme.Tests")).What);
        Assert.Empty(Directory.GetFiles(_shop.Folder, "evil.txt", SearchOption.AllDirectories));
        Assert.Empty(FilesIn(_shop.Cache));
    }

    [Fact]
    public async Task ResolveAsync_SourceMapping_IsHeeded()
    {
        var other = Path.Combine(_shop.Folder, "other");
        new TestPackage("Acme.Tests", "9.0.0").WriteTo(other);
        _shop.Add(new TestPackage("Acme.Tests"));
        _shop.Configure(
            $"<add key=\"mine\" value=\"{_shop.Feed}\" /><add key=\"other\" value=\"{other}\" />",
            "<packageSourceMapping><packageSource key=\"mine\"><package pattern=\"Acme.*\" /></packageSource></packageSourceMapping>");
        var options = _shop.Options with { ExtraFeeds = [] };

        Assert.Equal("1.0.0", (await _shop.ResolveAsync("Acme.Tests", null, options)).Root.Version);
        Assert.Contains("lets no feed serve it", (await _shop.ProblemOfResolvingAsync("Other.Tests", null, options)).What);
    }

    [Fact]
    public async Task ResolveAsync_RelativeSourceInAParentsConfiguration_IsFound()
    {
        _shop.Add(new TestPackage("Acme.Tests"));
        _shop.Configure("<add key=\"mine\" value=\"feed\" />");
        var below = Directory.CreateDirectory(Path.Combine(_shop.Folder, "a", "b")).FullName;

        Assert.Equal("1.0.0", (await _shop.ResolveAsync("Acme.Tests", null, _shop.Options with { ExtraFeeds = [], ConfigurationRoot = below })).Root.Version);
    }

    [Fact]
    public async Task ResolveAsync_DependencyForThisRuntimeOnly_IsTaken()
    {
        _shop.Add(
            new TestPackage("Acme.Tests").Depends("Nat", "1.0.0"),
            new TestPackage("Nat").File("runtime.json", """{"runtimes":{"THIS":{"Nat":{"Nat.This":"1.0.0"}},"alien-mips":{"Nat":{"Nat.Alien":"1.0.0"}}}}""".Replace("THIS", FrameworkRuntime, StringComparison.Ordinal)),
            new TestPackage("Nat.This"), new TestPackage("Nat.Alien"));

        Assert.Equal(["Acme.Tests", "Nat", "Nat.This"], (await _shop.ResolveAsync("Acme.Tests")).Packages.Select(package => package.Id));
    }

    [Fact]
    public async Task ResolveAsync_Cancelled_Throws()
    {
        _shop.Add(new TestPackage("Acme.Tests"));
        using var cancelled = new CancellationTokenSource();
        await cancelled.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            new PackageResolver(_shop.Options, TimeProvider.System).ResolveAsync(new Orca.Plans.PackageRequest("Acme.Tests", "1.0.0"), cancelled.Token));
    }

    private static string FrameworkRuntime => FrameworkPackages.Runtime;

    private static IEnumerable<string> FilesIn(string folder) =>
        Directory.Exists(folder) ? Directory.GetFiles(folder, "*", SearchOption.AllDirectories) : [];
}
