using System.Net;

namespace Orca.Execution.Connections;

/// <summary>Adds the forms of <c>NO_PROXY</c> that curl knows and .NET doesn't: <c>*</c>, networks, and IPv6 addresses.</summary>
internal sealed class ProxyBypass(IWebProxy proxy, bool bypassesAll, IPNetwork[] networks) : IWebProxy
{
    public ICredentials? Credentials
    {
        get => proxy.Credentials;
        set => proxy.Credentials = value;
    }

    /// <summary>Returns the machine's proxy, or null if .NET's own choice is right.</summary>
    public static IWebProxy? OfMachine() =>
        Create(HttpClient.DefaultProxy, Environment.GetEnvironmentVariable("no_proxy") ?? Environment.GetEnvironmentVariable("NO_PROXY"));

    public static IWebProxy? Create(IWebProxy proxy, string? noProxy)
    {
        var entries = (noProxy ?? "").Split(',', StringSplitOptions.TrimEntries);
        IPNetwork[] networks = [.. entries.Select(ReadNetwork).OfType<IPNetwork>()];
        return entries.Contains("*") || networks.Length > 0 ? new ProxyBypass(proxy, entries.Contains("*"), networks) : null;
    }

    public Uri? GetProxy(Uri destination) => IsListed(destination) ? null : proxy.GetProxy(destination);

    public bool IsBypassed(Uri host) => IsListed(host) || proxy.IsBypassed(host);

    private static IPNetwork? ReadNetwork(string entry)
    {
        var isIPv6Address = entry.Contains(':', StringComparison.Ordinal) && !entry.Contains('/', StringComparison.Ordinal);
        return IPNetwork.TryParse(isIPv6Address ? $"{entry}/128" : entry, out var network) ? network : null;
    }

    private bool IsListed(Uri destination) => bypassesAll
        || (destination.HostNameType != UriHostNameType.Dns && IPAddress.TryParse(destination.IdnHost, out var address)
            && Array.Exists(networks, network => network.Contains(address)));
}
