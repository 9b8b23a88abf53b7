using System.Net;

namespace Orca.Execution.Connections;

/// <summary>A proxy that leaves out further addresses.</summary>
internal sealed class ProxyBypass(IWebProxy proxy, Func<Uri, bool> isListed) : IWebProxy
{
    public ICredentials? Credentials
    {
        get => proxy.Credentials;
        set => proxy.Credentials = value;
    }

    /// <summary>Returns the machine's proxy, or null if .NET's own choice is right.</summary>
    public static IWebProxy? OfMachine() =>
        Create(HttpClient.DefaultProxy, Environment.GetEnvironmentVariable("no_proxy") ?? Environment.GetEnvironmentVariable("NO_PROXY"));

    /// <summary>Adds the forms of <c>NO_PROXY</c> that curl knows and .NET doesn't: <c>*</c>, networks, and IPv6 addresses.</summary>
    public static IWebProxy? Create(IWebProxy proxy, string? noProxy)
    {
        var entries = (noProxy ?? "").Split(',', StringSplitOptions.TrimEntries);
        IPNetwork[] networks = [.. entries.Select(ReadNetwork).OfType<IPNetwork>()];
        var bypassesAll = entries.Contains("*");
        return bypassesAll || networks.Length > 0 ? new ProxyBypass(proxy, address => bypassesAll || IsIn(networks, address)) : null;
    }

    public Uri? GetProxy(Uri destination) => isListed(destination) ? null : proxy.GetProxy(destination);

    public bool IsBypassed(Uri host) => isListed(host) || proxy.IsBypassed(host);

    private static IPNetwork? ReadNetwork(string entry)
    {
        var isIPv6Address = entry.Contains(':', StringComparison.Ordinal) && !entry.Contains('/', StringComparison.Ordinal);
        return IPNetwork.TryParse(isIPv6Address ? $"{entry}/128" : entry, out var network) ? network : null;
    }

    private static bool IsIn(IPNetwork[] networks, Uri destination) =>
        destination.HostNameType != UriHostNameType.Dns && IPAddress.TryParse(destination.IdnHost, out var address)
        && Array.Exists(networks, network => network.Contains(address));
}
