using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Orca.Execution.Connections;

/// <summary>Looks up the addresses of hosts for new connections. Thread-safe.</summary>
/// <remarks>
/// .NET looks up a name for each connection, one after another. Connections then wait for the lookups of others, and a single slow one
/// delays them all. Here they share a lookup, and only the first ones wait for it: later ones use the last answer.
/// </remarks>
internal sealed class HostAddresses(TimeProvider time, Func<string, Task<IPAddress[]>> lookUp)
{
    private static readonly TimeSpan _valid = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Host> _hosts = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the addresses of a host, in the order in which to try them. Each call begins with another one.</summary>
    public async ValueTask<IPAddress[]> GetAsync(string name, CancellationToken ct)
    {
        var host = _hosts.GetOrAdd(name, static _ => new());
        Task<IPAddress[]> lookup;
        int turn;
        lock (host)
        {
            if (host.Lookup is null || (host.Lookup.IsCompleted && (host.Addresses is null || time.GetElapsedTime(host.Began) > _valid)))
            {
                (host.Began, host.Lookup) = (time.GetTimestamp(), LookUpAsync(name, host));
            }

            (lookup, turn) = (host.Lookup, host.Turn++);
        }

        var addresses = host.Addresses ?? await lookup.WaitAsync(ct);

        // The system puts the family first that should work best.
        var family = Array.Exists(addresses, address => address.AddressFamily == host.Family) ? host.Family : addresses[0].AddressFamily;
        var first = Array.FindAll(addresses, address => address.AddressFamily == family);
        var start = (int)((uint)turn % Math.Max(1, first.Length));
        return [.. first[start..], .. first[..start], .. addresses.Where(address => address.AddressFamily != family)];
    }

    public bool HasConnected(string name) => _hosts[name].Family != AddressFamily.Unspecified;

    /// <summary>Makes later connections try a family first.</summary>
    public void Connected(string name, AddressFamily family) => _hosts[name].Family = family;

    private async Task<IPAddress[]> LookUpAsync(string name, Host host)
    {
        try
        {
            return host.Addresses = await lookUp(name);
        }
        catch (SocketException) when (host.Addresses is not null)
        {
            return host.Addresses;
        }
    }

    private sealed class Host
    {
        public volatile IPAddress[]? Addresses;

        public Task<IPAddress[]>? Lookup;

        public volatile AddressFamily Family;

        public long Began;

        public int Turn;
    }
}
