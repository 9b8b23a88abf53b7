using Microsoft.Extensions.Logging;

namespace Orca.Packages;

/// <summary>Log events of resolving and installing packages.</summary>
internal static partial class PackagesLog
{
    [LoggerMessage(1300, LogLevel.Information, "Resolved {Package}: {Count} packages, lock {Hash}")]
    public static partial void PackageResolved(ILogger logger, PackageVersion package, int count, string hash);

    [LoggerMessage(1301, LogLevel.Debug, "Installed {Id} {Version}")]
    public static partial void PackageInstalled(ILogger logger, string id, string version);

    [LoggerMessage(1310, LogLevel.Information, "Received {Id} {Version} from the leader ({Bytes} bytes)")]
    public static partial void PackageReceived(ILogger logger, string id, string version, long bytes);

    [LoggerMessage(1320, LogLevel.Warning, "Feed {Feed}, or its credential provider, didn't respond within {Seconds} s")]
    public static partial void FeedSilent(ILogger logger, string feed, double seconds);

    [LoggerMessage(1302, LogLevel.Warning, "Replaced {Id} {Version} in the cache: its files weren't those that the lock pins")]
    public static partial void CacheEntryReplaced(ILogger logger, string id, string version);

    [LoggerMessage(1305, LogLevel.Information, "Removed {Count} packages ({Bytes} bytes) from the cache {Folder}: its limit is {Limit} bytes")]
    public static partial void RoomMade(ILogger logger, string folder, int count, long bytes, long limit);

    [LoggerMessage(1304, LogLevel.Warning, "The lock doesn't support drones on {Runtime}: {Reason}")]
    public static partial void RuntimeLeftOut(ILogger logger, string runtime, string reason);

    [LoggerMessage(1303, LogLevel.Warning, "Skipped feed {Feed} for {Id} {Version}: {Problem}")]
    public static partial void FeedPassedOver(ILogger logger, string feed, string id, string version, string problem);
}
