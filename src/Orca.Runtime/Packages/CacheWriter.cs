using NuGet.Common;
using NuGet.Packaging;
using NuGet.Packaging.Core;
using NuGet.Packaging.Signing;
using NuGet.Versioning;
using ILogger = Microsoft.Extensions.Logging.ILogger;

namespace Orca.Packages;

/// <summary>Adds packages to a cache and repairs them. A lock file lets one process of a user write a package at a time.</summary>
internal sealed class CacheWriter(PackageCache cache, ClientPolicyContext signatures, StagingFolder staging, ILogger logger)
{
    /// <summary>Extracts a cached package again from its own package file, if that file is undamaged.</summary>
    /// <returns>A problem, or null.</returns>
    public Task<Problem?> RepairAsync(LockedPackage package, CancellationToken ct) =>
        WriteAsync(package, () => cache.FindNupkg(package.Id, NuGetVersion.Parse(package.Version)) is { } kept && Nupkg.Is(kept, package.Sha512, ct) ? kept : null, ct);

    /// <summary>Extracts a package file into the cache, and compares the result with the lock.</summary>
    /// <returns>A problem, or null.</returns>
    public Task<Problem?> AddAsync(LockedPackage package, string nupkg, CancellationToken ct) => WriteAsync(package, () => nupkg, ct);

    private async Task<Problem?> WriteAsync(LockedPackage package, Func<string?> findNupkg, CancellationToken ct)
    {
        try
        {
            return await ConcurrencyUtilities.ExecuteWithFileLockedAsync(
                cache.FolderOf(package),
                async token => cache.IsIntact(package, token) || findNupkg() is not { } nupkg ? null : await WriteAloneAsync(package, nupkg, token),
                ct);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException || FullDisk.Find(e) is not null)
        {
            return CacheProblems.Describe($"Writing {package.Id} {package.Version} into the package cache", cache.Folder, e);
        }
    }

    private async Task<Problem?> WriteAloneAsync(LockedPackage package, string nupkg, CancellationToken ct)
    {
        var identity = new PackageIdentity(package.Id, NuGetVersion.Parse(package.Version));
        var staged = new PackageCache(staging.NewPath());
        try
        {
            await ExtractAsync(identity, nupkg, staged, ct);
        }
        catch (UnsafePackageEntryException)
        {
            return new Problem($"The package file of {package.Id} {package.Version} was rejected: it would write outside its folder.");
        }
        catch (SignatureException e)
        {
            return new Problem($"The signature of {package.Id} {package.Version} was rejected: {string.Join("; ", (e.Results ?? []).SelectMany(r => r.Issues ?? []).Select(i => i.Message).DefaultIfEmpty(e.Message))}");
        }
        catch (Exception e) when (FullDisk.Find(e) is null && FeedProblems.IsCorruption(e))
        {
            return Nupkg.Corrupt(identity, e);
        }

        await FileRetry.RunAsync(() => Publish(staged, package, ct), TimeProvider.System, ct);
        return cache.IsIntact(package, ct)
            ? null
            : new Problem($"The package file of {package.Id} {package.Version} doesn't contain the files that the lock pins.")
            {
                Advice = "Have the leader resolve the package again.",
            };
    }

    private async Task ExtractAsync(PackageIdentity package, string nupkg, PackageCache into, CancellationToken ct)
    {
        var context = new PackageExtractionContext(PackageSaveMode.Defaultv3, XmlDocFileSaveMode.None, signatures, NullLogger.Instance);
        await PackageExtractor.InstallFromSourceAsync(
            source: "",
            package,
            async stream =>
            {
                await using var file = File.OpenRead(nupkg);
                await file.CopyToAsync(stream, ct);
            },
            into.Paths,
            context,
            ct);
    }

    private void Publish(PackageCache staged, LockedPackage package, CancellationToken ct)
    {
        var (from, to) = (staged.FolderOf(package), cache.FolderOf(package));
        Directory.CreateDirectory(Path.GetDirectoryName(to)!);
        var replaced = false;
        while (!TryMove(from, to))
        {
            // Another user or container may have added the same package meanwhile.
            if (cache.IsIntact(package, ct))
            {
                return;
            }

            MoveAside(to);
            replaced = true;
        }

        PackagesLog.PackageInstalled(logger, package.Id, package.Version);
        if (replaced)
        {
            PackagesLog.CacheEntryReplaced(logger, package.Id, package.Version);
        }
    }

    private static bool TryMove(string from, string to)
    {
        if (Directory.Exists(to))
        {
            return false;
        }

        try
        {
            Directory.Move(from, to);
            return true;
        }
        catch (IOException) when (Directory.Exists(to))
        {
            return false;
        }
    }

    private void MoveAside(string folder)
    {
        try
        {
            Directory.Move(folder, staging.NewPath());
        }
        catch (DirectoryNotFoundException)
        {
            // Another process has just removed it.
        }
    }
}
