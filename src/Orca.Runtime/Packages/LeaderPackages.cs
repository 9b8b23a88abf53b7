using System.Collections.Immutable;
using NuGet.Common;
using NuGet.Configuration;
using NuGet.Packaging.Signing;
using NuGet.Versioning;
using ILogger = Microsoft.Extensions.Logging.ILogger;

namespace Orca.Packages;

/// <summary>Adds packages from a leader to their separate cache, after the same checks as for those from a feed.</summary>
internal sealed class LeaderPackages(PackageOptions options, ILogger logger, TimeProvider clock)
{
    // No package ID begins with a dot, so the cache of the feeds never reads this folder.
    private const string Folder = ".from-leader";
    private const int Parallelism = 4;

    private readonly PackageCache _cache = new(options.CacheFolder);
    private readonly PackageCache _fromFeeds = new(Path.GetDirectoryName(options.CacheFolder)!);

    /// <summary>Returns the options for a run: with the separate cache, if its packages come from the leader.</summary>
    public static PackageOptions Configure(PackageOptions options, ReceivePackage? receive) =>
        receive is null ? options : options with { CacheFolder = Path.Combine(options.CacheFolder, Folder), Receive = receive };

    /// <summary>Receives packages, and returns the first problem, if any.</summary>
    public async Task<ImmutableArray<Problem>> FetchAsync(ImmutableArray<LockedPackage> missing, CancellationToken ct)
    {
        ClientPolicyContext signatures;
        try
        {
            signatures = ClientPolicyContext.GetClientPolicy(Settings.LoadDefaultSettings(options.ConfigurationRoot), NullLogger.Instance);
        }
        catch (Exception e) when (PackageFeeds.Unreadable(options.ConfigurationRoot, e) is { } unreadable)
        {
            return [unreadable];
        }

        using var staging = new StagingFolder(_cache.Folder);
        var writer = new CacheWriter(_cache, signatures, staging, logger);
        Problem? first = null;
        await Parallel.ForEachAsync(missing, new ParallelOptions { MaxDegreeOfParallelism = Parallelism, CancellationToken = ct }, async (package, token) =>
        {
            // Of the drones that share a cache, only one receives a package.
            if (Volatile.Read(ref first) is null
                && await ConcurrencyUtilities.ExecuteWithFileLockedAsync(_cache.FolderOf(package) + ".receiving", locked => AddAsync(package, writer, staging, locked), token) is { } problem)
            {
                Interlocked.CompareExchange(ref first, problem, null);
            }
        });
        new CacheEviction(_cache, clock, logger).KeepBelow(options.CacheBytes, staging);
        return first is null ? [] : [first];
    }

    private async Task<Problem?> AddAsync(LockedPackage package, CacheWriter writer, StagingFolder staging, CancellationToken ct)
    {
        foreach (var cache in (PackageCache[])[_cache, _fromFeeds])
        {
            if (cache.FindNupkg(package.Id, NuGetVersion.Parse(package.Version)) is { } kept && Nupkg.Is(kept, package.Sha512, ct))
            {
                return await writer.AddAsync(package, kept, ct);
            }
        }

        var (name, file) = ($"{package.Id} {package.Version}", staging.NewPath(".nupkg"));
        await using (var stream = File.Create(file))
        {
            if (await options.Receive!(package, stream, ct) is { } problem)
            {
                return problem;
            }

            PackagesLog.PackageReceived(logger, package.Id, package.Version, stream.Length);
        }

        return Nupkg.Is(file, package.Sha512, ct)
            ? NupkgValidation.Check(file, name, options.Limits) ?? await writer.AddAsync(package, file, ct)
            : new($"{name} arrived from the leader with other contents than the lock pins.") { Advice = "Run again. If it happens again, check who else writes to this swarm's Redis." };
    }
}

/// <summary>Writes the file of a package to a stream. Returns why it didn't arrive, or null.</summary>
internal delegate Task<Problem?> ReceivePackage(LockedPackage package, Stream file, CancellationToken ct);
