using System.Globalization;
using Orca.Packages;

namespace Orca.Swarm.Redis;

/// <summary>The names under which the drones of a run request chunks of packages, and find them.</summary>
internal sealed class ChunkNames(SwarmNames swarm, string run)
{
    /// <summary>The hash with a register for each chunk that a drone has missed.</summary>
    public string Requests { get; } = swarm.Run(run) + ":wanted";

    /// <summary>The hash of the members that are receiving. A version is the bytes so far, and a value the drone's name.</summary>
    public string Receiving { get; } = swarm.Run(run) + ":receiving";

    /// <summary>Returns the key of a chunk, which is also the name of its request.</summary>
    public string Key(LockedPackage package, int index) => string.Create(CultureInfo.InvariantCulture, $"{Prefix(package)}{index}");

    /// <summary>Returns the index in a key, or null if the key doesn't belong to the package.</summary>
    public int? FindIndex(LockedPackage package, string key) =>
        Prefix(package) is var prefix && key.StartsWith(prefix, StringComparison.Ordinal) && int.TryParse(key.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            ? index
            : null;

    private string Prefix(LockedPackage package) => $"{swarm.Run(run)}:package:{Convert.ToHexStringLower(Convert.FromBase64String(package.Sha512), 0, 16)}:";
}
