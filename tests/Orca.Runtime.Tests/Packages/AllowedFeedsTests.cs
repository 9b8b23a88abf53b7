using Orca.Packages;
using Orca.TestKit;

namespace Orca.Tests.Packages;

public sealed class AllowedFeedsTests : IDisposable
{
    private readonly Workshop _shop = new();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Install_TestInAnotherFeedAndInTheCache_NeedsItInTheNamedFeed()
    {
        var test = TestPackage.WithTest("Acme.Tests").Depends("Library", "1.0.0");
        var pinned = await _shop.Add(test, TestPackage.Library("Library")).ResolveAsync("Acme.Tests");
        var company = Directory.CreateDirectory(Path.Combine(_shop.Folder, "company")).FullName;
        var options = new AllowedFeeds([company], ["acme.*"]).Apply(_shop.Options);

        var refused = Workshop.OnlyProblem(await _shop.TryInstallAsync(pinned, options));
        test.WriteTo(company);
        var installed = await _shop.InstallAsync(pinned, options);

        Assert.Contains("--allow-from excludes the others", refused.What);
        Assert.Equal(["Acme.Tests", "Library"], installed.Assets.Select(asset => asset.Package.Id));
    }
}
