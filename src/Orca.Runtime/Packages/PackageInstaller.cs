using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NuGet.Packaging.Core;
using NuGet.Versioning;

namespace Orca.Packages;

/// <summary>Installs exactly the packages of a lock, from its own feeds or the cache, and compares every hash.</summary>
internal sealed class PackageInstaller(PackageOptions options, ILogger? logger = null, TimeProvider? clock = null)
{
    private const int Parallelism = 8;

    private readonly PackageCache _cache = new(options.CacheFolder);
    private readonly ILogger _logger = logger ?? NullLogger.Instance;
    private readonly TimeProvider _clock = clock ?? TimeProvider.System;

    /// <summary>Installs the packages of a lock. Undamaged cached packages need no feed; damaged ones are replaced; a package with another hash is refused.</summary>
    public async Task<Outcome<InstalledPackage>> InstallAsync(PackageLock pinned, CancellationToken ct)
    {
        if (LockRules.Check(pinned) is { IsEmpty: false } faults)
        {
            return faults;
        }

        if (pinned.Packages.Length > options.Limits.Packages)
        {
            return new Problem($"{pinned.Root} and all that it depends on are {pinned.Packages.Length:N0} packages, more than the {options.Limits.Packages:N0} that are taken (limit 'Packages').");
        }

        if (AssetSelection.CheckFramework(pinned) is { } later)
        {
            return later;
        }

        try
        {
            var own = PlatformFiles.Of(pinned);
            var missing = await MissingAsync(own, ct);
            if (missing.IsEmpty)
            {
                StagingFolder.Sweep(_cache.Folder);
            }
            else if (await (options.Receive is null ? FetchAsync(missing, ct) : new LeaderPackages(options, _logger, _clock).FetchAsync(missing, ct)) is { IsEmpty: false } problems)
            {
                return problems;
            }

            if (new LockClosure(_cache, pinned).Check() is { } stranger)
            {
                return stranger;
            }
        }
        catch (Exception e) when (FullDisk.Find(e) is null && FeedProblems.IsCorruption(e))
        {
            return new Problem($"What {pinned.Root} depends on cannot be read: {FeedProblems.Corruption(e)}.") { Advice = "Build the package again." };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException || FullDisk.Find(e) is not null)
        {
            return CacheProblems.Describe("Using the package cache", _cache.Folder, e);
        }

        return Find(pinned);
    }

    /// <summary>Keeps the packages of a lock in the cache until disposed.</summary>
    public PackageLease Hold(PackageLock pinned) => new(PlatformFiles.Of(pinned).Select(_cache.MarkerOf));

    /// <summary>The packages of a lock that another process has installed into this cache. Loading compares each file with the lock.</summary>
    public Outcome<InstalledPackage> Find(PackageLock pinned)
    {
        List<InstalledAsset> assets =
        [
            .. from package in PlatformFiles.Of(pinned)
               let folder = _cache.FolderOf(package)
               from asset in package.Assets
               select new InstalledAsset(new(package.Id, package.Version), package.Sha512, asset, Path.Combine(folder, asset.Path)),
        ];
        var list = assets.Find(asset => asset.Package == pinned.Root && Path.GetFileName(asset.File) == PackedLists.Exclusions)?.File;
        var excluded = new HashSet<string>(File.Exists(list) ? File.ReadLines(list) : [], StringComparer.OrdinalIgnoreCase);
        return new InstalledPackage(pinned, _cache.FolderOf(pinned.Packages[0]), [.. assets.Where(asset => !IsExcluded(asset))]);

        bool IsExcluded(InstalledAsset asset)
        {
            var kind = asset.Asset.Kind == AssetKind.Native ? PackedLists.Native : PackedLists.Runtime;
            return asset.Asset.Kind != AssetKind.Content && excluded.Contains($"{asset.Package.Id}|{kind}");
        }
    }

    private async Task<ImmutableArray<LockedPackage>> MissingAsync(IReadOnlyList<LockedPackage> packages, CancellationToken ct)
    {
        var missing = new ConcurrentBag<LockedPackage>();
        await Parallel.ForEachAsync(packages, Limits(ct), (package, token) =>
        {
            if (_cache.IsIntact(package, token))
            {
                // Do this first: installing the missing packages may evict others.
                _cache.Touch(package, _clock.GetUtcNow());
            }
            else
            {
                missing.Add(package);
            }

            return default;
        });
        return [.. missing.OrderBy(package => package.Id, StringComparer.OrdinalIgnoreCase)];
    }

    private async Task<ImmutableArray<Problem>> FetchAsync(ImmutableArray<LockedPackage> missing, CancellationToken ct)
    {
        if (!PackageFeeds.Open(options, _logger).TryGet(out var feeds, out var problems))
        {
            return problems;
        }

        var found = new ConcurrentBag<(string Id, Problem Problem)>();
        using var staging = new StagingFolder(_cache.Folder);
        var writer = new CacheWriter(_cache, feeds.Signatures, staging, _logger);
        await Parallel.ForEachAsync(missing, Limits(ct), async (package, token) =>
        {
            if (await FetchAsync(package, feeds, writer, staging, token) is { } problem)
            {
                found.Add((package.Id, problem));
            }
        });
        new CacheEviction(_cache, _clock, _logger).KeepBelow(options.CacheBytes, staging);
        return [.. found.OrderBy(entry => entry.Id, StringComparer.OrdinalIgnoreCase).Select(entry => entry.Problem)];
    }

    private async Task<Problem?> FetchAsync(LockedPackage package, PackageFeeds feeds, CacheWriter writer, StagingFolder staging, CancellationToken ct)
    {
        // The cache has the package file too, which can repair the extracted files.
        if (await writer.RepairAsync(package, ct) is { } problem)
        {
            return problem;
        }

        if (_cache.IsIntact(package, ct))
        {
            return null;
        }

        var identity = new PackageIdentity(package.Id, NuGetVersion.Parse(package.Version));
        Problem? refused = null;
        Problem? failed = null;
        foreach (var feed in feeds.For(package.Id))
        {
            try
            {
                var file = await feed.DownloadAsync(identity, options.Limits, staging, direct: false, ct);
                if (file is not null && !feed.IsFolder && !Nupkg.Is(file, package.Sha512, ct))
                {
                    // NuGet's cache of web responses may be outdated.
                    file = await feed.DownloadAsync(identity, options.Limits, staging, direct: true, ct);
                }

                if (file is null)
                {
                    continue;
                }

                if (Nupkg.Is(file, package.Sha512, ct))
                {
                    return await writer.AddAsync(package, file, ct);
                }

                refused ??= new Problem($"Feed {feed} serves {package.Id} {package.Version} with other contents than the lock pins.")
                {
                    Where = feed.Address,
                    Advice = "Let the leader and all drones use the same feed, and give each build a new version. 'orca lock' updates a lock file.",
                };
            }
            catch (PackageFeedException e)
            {
                failed ??= e.Problem;
                PackagesLog.FeedPassedOver(_logger, feed.Address, package.Id, package.Version, e.Problem.What);
            }
        }

        return refused ?? failed ?? new Problem($"{package.Id} {package.Version}, which the lock pins, isn't on any of the feeds here ({feeds.Asked(package.Id)}).")
        {
            Advice = "Push it to one of them, or add the feed that has it to nuget.config.",
            IsTemporary = feeds.For(package.Id).Any(feed => !feed.IsFolder),
        };
    }

    private static ParallelOptions Limits(CancellationToken ct) => new() { MaxDegreeOfParallelism = Parallelism, CancellationToken = ct };
}

/// <summary>Keeps packages in the cache while a run uses them: no process evicts them.</summary>
internal sealed class PackageLease : IDisposable
{
    private readonly List<FileStream> _held = [];

    public PackageLease(IEnumerable<string> markers)
    {
        foreach (var marker in markers)
        {
            try
            {
                _held.Add(new FileStream(marker, FileMode.Open, FileAccess.Read, FileShare.Read));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It's missing or being removed; loading reports that.
            }
        }
    }

    public void Dispose() => _held.ForEach(held => held.Dispose());
}
