using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Execution;
using Orca.Execution.Scenarios;
using Orca.Isolation;
using Orca.Packages;
using Orca.Plans;
using Orca.TestKit;

namespace Orca.Tests.Isolation;

/// <summary>A package made by <c>dotnet pack</c>, whose closure comes from this machine's feeds.</summary>
[Trait("Duration", "Slow")]
public sealed class PackedPackageTests : IDisposable
{
    private static readonly string Feed = Path.GetFullPath(
        typeof(PackedPackageTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == "TestPackageFeed").Value!);

    private readonly Workshop _shop = new();
    private readonly LogCapture _log = new();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Package_WithARealClosure_IsResolvedInstalledLoadedAndRun()
    {
        File.Delete(Path.Combine(_shop.Folder, "nuget.config"));
        var leader = _shop.Options with { ExtraFeeds = [Feed] };
        var resolved = await _shop.TryResolveAsync("Orca.TestPackages.Appointments", OrcaVersion.Package, leader);
        if (resolved.Problems is [var unreachable, ..] && unreachable.What.Contains("cannot be reached", StringComparison.Ordinal) && Environment.GetEnvironmentVariable("CI") != "true")
        {
            Assert.Skip($"This machine's feed is away: {unreachable}");
        }

        var pinned = Workshop.Good(resolved);
        var installed = await _shop.InstallAsync(Workshop.Good(PackageLockJson.Read(PackageLockJson.Write(pinned))), leader with { CacheFolder = Path.Combine(_shop.Folder, "drone") });
        var contents = Workshop.Good(TestPackageContents.Read(installed));
        await using var package = Workshop.Good(Workshop.Load(installed));
        var scenario = new Scenario { Name = "book", Test = "book", Load = [], MaxUsers = 1 };
        await using var test = Workshop.Good(await package.ConstructAsync(scenario, new([]), TimeProvider.System, _log, TestContext.Current.CancellationToken));
        var options = new LoadEngineOptions
        {
            RunId = "r",
            Plan = new() { Name = "p", Scenarios = [scenario] },
            Tests = [],
            Drone = new(0, 1),
            Recorder = new(3, ["book"]),
            Clock = TimeProvider.System,
            Logger = NullLogger.Instance,
            DataFolder = DataFolder.Beside(package.AssemblyFile),
        };
        await test.Test.SetUpAsync(new ScenarioContext(options, new(scenario, test.Test, test.Parameters, test.Logger)), TestContext.Current.CancellationToken);
        await test.Test.RunAsync(null!, TestContext.Current.CancellationToken);

        Assert.Equal(["Orca.TestPackages.Appointments", "NodaTime", "NodaTime.Serialization.SystemTextJson"], pinned.Packages.Select(p => p.Id));
        Assert.Contains("\"appointments\"", contents.PlanJson);
        Assert.Equal("book", Assert.Single(contents.Tests).Name);
        Assert.Equal("Booked \"2026-01-02T03:04:00Z\" for Lovelace, Ada", Assert.Single(_log.Lines));
    }
}
