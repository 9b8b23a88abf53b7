using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Orca.Plans;

namespace Orca.Execution.Connections;

/// <summary>Where a plan wants connections to begin and end: its Unix socket, resolved names, and source addresses. Thread-safe.</summary>
internal sealed class Routes
{
    private readonly string? _socket;
    private readonly Uri? _target;
    private readonly Dictionary<(string Host, int Port), HostAddresses> _resolved = [];
    private readonly ILookup<AddressFamily, IPAddress> _sources;

    // For each destination, because each pair of addresses has its own ports.
    private readonly ConcurrentDictionary<IPEndPoint, int> _turns = new();

    public Routes(HttpSettings settings, Uri? target, TimeProvider time)
    {
        (_socket, _target) = (settings.UnixSocket, target);
        foreach (var host in settings.ResolvedHosts)
        {
            _resolved[(host.Host, host.Port)] = new(time, _ => Task.FromResult(host.Addresses));
        }

        var sources = settings.SourceAddresses.Select(ResolvedHost.ParseAddress).OfType<IPAddress>().Distinct().ToList();
        _sources = sources.Where(IsOwn).ToLookup(address => address.AddressFamily);
        ForeignSources = [.. sources.Except(_sources.SelectMany(family => family))];
    }

    public bool HasSources => _sources.Count > 0;

    /// <summary>Gets the source addresses that this machine doesn't have.</summary>
    public IReadOnlyList<IPAddress> ForeignSources { get; }

    /// <summary>Returns the Unix socket that takes the place of a host and port, or null.</summary>
    public string? SocketFor(string host, int port) => port == _target?.Port && host.Trim('[', ']') == _target.IdnHost ? _socket : null;

    /// <summary>Returns the addresses that the plan has chosen for a host and port, or null.</summary>
    public HostAddresses? AddressesFor(string host, int port) =>
        _resolved.GetValueOrDefault((host, port)) ?? _resolved.GetValueOrDefault((ResolvedHost.AnyHost, port));

    /// <summary>Returns whether the plan says where an address leads, so that neither DNS nor a proxy may decide that.</summary>
    public bool Leads(Uri address) =>
        SocketFor(address.IdnHost, address.Port) is not null || AddressesFor(address.IdnHost, address.Port) is not null;

    /// <summary>Returns the address that the next connection to a destination comes from, or null if the system chooses it.</summary>
    /// <exception cref="SocketException">No source address is of the destination's family.</exception>
    public IPAddress? NextSource(IPEndPoint to)
    {
        if (!HasSources)
        {
            return null;
        }

        var sources = _sources[to.AddressFamily];
        var count = sources.Count();
        return count > 0
            ? sources.ElementAt(_turns.AddOrUpdate(to, 0, (_, turn) => (turn + 1) % count))
            : throw new SocketException((int)SocketError.AddressFamilyNotSupported, $"No source address can reach {to.Address}.");
    }

    /// <summary>Returns a proxy that leaves out the addresses for which the plan has a route. Null stands for .NET's own.</summary>
    public IWebProxy? Around(IWebProxy? proxy) =>
        _socket is null && _resolved.Count == 0 ? proxy : new ProxyBypass(proxy ?? HttpClient.DefaultProxy, Leads);

    private static bool IsOwn(IPAddress address)
    {
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
