using Orca.Isolation;
using Orca.Packages;
using Orca.Plans;
using Xunit;

namespace Orca.TestKit;

/// <summary>A temporary folder with a package feed, a cache, and a nuget.config without other feeds.</summary>
internal sealed class Workshop : IDisposable
{
    public Workshop()
    {
        Folder = Directory.CreateTempSubdirectory("orca-packages-").FullName;
        Feed = Path.Combine(Folder, "feed");
        Cache = Path.Combine(Folder, "cache");
        Directory.CreateDirectory(Feed);
        Configure();
    }

    public string Folder { get; }

    public string Feed { get; }

    public string Cache { get; }

    /// <summary>Whether to use the feeds of this machine too.</summary>
    public bool UsesMachineFeeds { get; init; }

    public PackageOptions Options => new() { ConfigurationRoot = UsesMachineFeeds ? Repository.Root : Folder, ExtraFeeds = [Feed], CacheFolder = Cache, Retries = new() { Delay = TimeSpan.FromMilliseconds(1) } };

    /// <summary>What installations have left in the staging folder of a cache.</summary>
    public static string[] GetStaged(string cache) =>
        Path.Combine(cache, StagingFolder.Parent) is var staging && Directory.Exists(staging) ? Directory.GetFileSystemEntries(staging) : [];

    /// <summary>The folders of runs in a cache.</summary>
    public static string[] GetRunFolders(string cache) =>
        Path.Combine(cache, PackageCache.Runs) is var runs && Directory.Exists(runs) ? Directory.GetDirectories(runs) : [];

    /// <summary>Lays a package out and loads it, as a drone does in its own process.</summary>
    public static Outcome<LoadedTestPackage> Load(InstalledPackage package) =>
        TestPackageContents.Read(package).TryGet(out var contents, out var problems)
        && ApplicationFolder.Create(package, contents, "run").TryGet(out var run, out problems)
            ? LoadedTestPackage.Load(package, contents, run.Folder)
            : problems;

    public void Configure(string sources = "", string rest = "") =>
        File.WriteAllText(Path.Combine(Folder, "nuget.config"), $"<configuration><packageSources><clear />{sources}</packageSources>{rest}</configuration>");

    public Workshop Add(params ReadOnlySpan<TestPackage> packages)
    {
        foreach (var package in packages)
        {
            package.WriteTo(Feed);
        }

        return this;
    }

    public Task<Outcome<PackageLock>> TryResolveAsync(string id, string? range = null, PackageOptions? options = null) =>
        new PackageResolver(options ?? Options, TimeProvider.System).ResolveAsync(new PackageRequest(id, range), TestContext.Current.CancellationToken);

    public async Task<PackageLock> ResolveAsync(string id, string? range = null, PackageOptions? options = null) =>
        Good(await TryResolveAsync(id, range, options));

    public async Task<Problem> ProblemOfResolvingAsync(string id, string? range = null, PackageOptions? options = null) =>
        OnlyProblem(await TryResolveAsync(id, range, options));

    public Task<Outcome<InstalledPackage>> TryInstallAsync(PackageLock pinned, PackageOptions? options = null) =>
        new PackageInstaller(options ?? Options).InstallAsync(pinned, TestContext.Current.CancellationToken);

    public async Task<InstalledPackage> InstallAsync(PackageLock pinned, PackageOptions? options = null) => Good(await TryInstallAsync(pinned, options));

    public async Task<InstalledPackage> InstallAsync(params TestPackage[] packages)
    {
        Add(packages);
        return await InstallAsync(await ResolveAsync(packages[0].Id));
    }

    /// <summary>Gets the options of a drone: a separate cache, and the same feed by default.</summary>
    public PackageOptions Drone(string name, string? feed = null) =>
        Options with { CacheFolder = Path.Combine(Folder, name), ExtraFeeds = [feed ?? Feed] };

    public static T Good<T>(Outcome<T> outcome)
        where T : class
    {
        Assert.True(outcome.TryGet(out var value, out var problems), string.Join("\n", problems));
        return value!;
    }

    public static Problem OnlyProblem<T>(Outcome<T> outcome)
        where T : class
    {
        Assert.False(outcome.TryGet(out _, out var problems), "A problem was expected.");
        return Assert.Single(problems);
    }

    public void Dispose() => TempFolder.Delete(Folder);
}
