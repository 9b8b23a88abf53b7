using NuGet.Packaging;
using NuGet.Packaging.Core;
using NuGet.Versioning;

namespace Orca.Packages;

/// <summary>The cache: extracted packages in folders by ID and version. Adding and removing a package is one rename, so other processes see all of it or nothing.</summary>
internal sealed class PackageCache(string folder)
{
    /// <summary>The subfolder with a folder for each run, and the file in that folder which the run holds open.</summary>
    public const string Runs = ".runs", RunMarker = ".orca-run";

    /// <summary>Lists all that is below a folder. A test can make links, which could lead out of its folder.</summary>
    public static readonly EnumerationOptions WithoutLinks =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    public string Folder { get; } = Path.GetFullPath(folder);

    public VersionFolderPathResolver Paths { get; } = new(Path.GetFullPath(folder));

    public string FolderOf(LockedPackage package) => Paths.GetInstallPath(package.Id, NuGetVersion.Parse(package.Version));

    public NuspecReader ReadManifest(LockedPackage package) =>
        new(Paths.GetManifestFilePath(package.Id, NuGetVersion.Parse(package.Version)));

    /// <summary>The package file of a cached package, or null.</summary>
    public string? FindNupkg(string id, NuGetVersion version) =>
        Paths.GetPackageFilePath(id, version) is var file && File.Exists(file) && ContentHash(id, version) is not null ? file : null;

    /// <summary>The package file of a cached package if it's undamaged, or null.</summary>
    public string? FindWholeNupkg(string id, NuGetVersion version, CancellationToken ct) =>
        FindNupkg(id, version) is { } file && ContentHash(id, version) is { } hash && Nupkg.Is(file, hash, ct) ? file : null;

    /// <summary>Whether a package is cached, and each of its files is the pinned one.</summary>
    public bool IsIntact(LockedPackage package, CancellationToken ct)
    {
        if (ContentHash(package.Id, NuGetVersion.Parse(package.Version)) != package.Sha512)
        {
            return false;
        }

        var folder = FolderOf(package);
        foreach (var asset in package.Assets)
        {
            ct.ThrowIfCancellationRequested();
            if (FileHash.TryOf(Path.Combine(folder, asset.Path), package.Sha512) != asset.Sha512)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The file of a cached package that's written last.</summary>
    public string MarkerOf(LockedPackage package) => Paths.GetNupkgMetadataPath(package.Id, NuGetVersion.Parse(package.Version));

    /// <summary>Marks a package as used, so that it's evicted later.</summary>
    public void Touch(LockedPackage package, DateTimeOffset now)
    {
        try
        {
            File.SetLastWriteTimeUtc(MarkerOf(package), now.UtcDateTime);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Nothing is evicted from a read-only cache.
        }
    }

    /// <summary>All complete packages, and the folders of runs.</summary>
    public IEnumerable<CacheEntry> Entries()
    {
        if (!Directory.Exists(Folder))
        {
            yield break;
        }

        var twoDown = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            MaxRecursionDepth = 2,
            AttributesToSkip = FileAttributes.ReparsePoint,
        };
        string[] markers = [PackagingCoreConstants.NupkgMetadataFileExtension, RunMarker];
        foreach (var marker in markers.SelectMany(name => Directory.EnumerateFiles(Folder, name, twoDown)))
        {
            var folder = Path.GetDirectoryName(marker)!;
            if (!folder.StartsWith(Path.Combine(Folder, StagingFolder.Parent), StringComparison.Ordinal) && TryGetBytes(folder) is { } bytes)
            {
                yield return new CacheEntry(folder, marker, bytes, File.GetLastWriteTimeUtc(marker));
            }
        }
    }

    // Returns null if another process is removing the package.
    private static long? TryGetBytes(string folder)
    {
        try
        {
            return new DirectoryInfo(folder).EnumerateFiles("*", WithoutLinks).Sum(file => file.Length);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private string? ContentHash(string id, NuGetVersion version)
    {
        try
        {
            var file = Paths.GetNupkgMetadataPath(id, version);
            return File.Exists(file) ? NupkgMetadataFileFormat.Read(file).ContentHash : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or Newtonsoft.Json.JsonException)
        {
            return null;
        }
    }
}

/// <summary>An extracted package in the cache, or the folder of a run.</summary>
/// <param name="Folder">Its folder.</param>
/// <param name="Marker">The file that is written last, and held while a run uses the package.</param>
/// <param name="Bytes">The size of its files.</param>
/// <param name="Used">When it was last used.</param>
internal sealed record CacheEntry(string Folder, string Marker, long Bytes, DateTimeOffset Used);

/// <summary>Describes failures of the cache's disk.</summary>
internal static class CacheProblems
{
    public static Problem Describe(string action, string folder, Exception exception) => FullDisk.Find(exception) is { } full
        ? new($"{action} '{folder}' failed, because its disk is full: {full.Message}")
        {
            Where = folder,
            Advice = "Free space on that disk, or set another folder (Orca:Cache, --cache). Cached packages are unchanged.",
        }
        : new($"{action} '{folder}' failed: {FeedProblems.Corruption(exception)}.")
        {
            Where = folder,
            Advice = "Make that folder writable, or set another one (Orca:Cache, --cache).",
        };
}
