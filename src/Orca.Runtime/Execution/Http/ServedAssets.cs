using System.Collections.Concurrent;

namespace Orca.Execution.Http;

/// <summary>Tells an asset that is missing from one that the target refuses under load. Thread-safe.</summary>
internal sealed class ServedAssets
{
    private const int MostKnown = 20_000;

    private readonly ConcurrentDictionary<(string Host, string Path), bool> _served = [];
    private int _count;

    /// <summary>Takes note of an asset's status, and returns whether it is a refusal.</summary>
    public bool Refuses(Uri address, int status)
    {
        // Without its query, which often has a token or a version.
        var key = (address.Host, address.AbsolutePath);
        if (status is < 300 or 304 && _count < MostKnown && !_served.ContainsKey(key) && _served.TryAdd(key, true))
        {
            Interlocked.Increment(ref _count);
        }

        return status == 429 || (status is 401 or 403 && _served.ContainsKey(key));
    }
}
