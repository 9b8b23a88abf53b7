using System.Net;
using System.Net.Http.Headers;
using Orca.Pages.Html;

namespace Orca.Pages.Loading;

/// <summary>The <c>Sec-Fetch-</c> headers, by which a server tells its own pages' requests from forged ones.</summary>
internal readonly record struct FetchMetadata(string Mode, string Destination, bool IsByUser = false)
{
    /// <summary>Sets the headers of a request.</summary>
    /// <param name="headers">The request's headers.</param>
    /// <param name="page">The page that causes it, or null if its address was typed.</param>
    /// <param name="chain">The addresses that have redirected to it, and then its own.</param>
    public void WriteTo(HttpHeaders headers, Uri? page, ReadOnlySpan<Uri> chain)
    {
        var isSent = chain[^1].Scheme == "https" || chain[^1].IsLoopback || chain[^1].Host.EndsWith(".localhost", StringComparison.Ordinal);
        headers.Set("Sec-Fetch-Site", isSent ? SiteOf(page, chain) : null);
        headers.Set("Sec-Fetch-Mode", isSent ? Mode : null);
        headers.Set("Sec-Fetch-User", isSent && IsByUser ? "?1" : null);
        headers.Set("Sec-Fetch-Dest", isSent ? Destination : null);
    }

    private static string SiteOf(Uri? page, ReadOnlySpan<Uri> chain)
    {
        if (page is null)
        {
            return "none";
        }

        var site = "same-origin";
        foreach (var address in chain)
        {
            if (address.HasOriginOf(page))
            {
                continue;
            }

            if (address.Scheme != page.Scheme || DomainOf(address) != DomainOf(page))
            {
                return "cross-site";
            }

            site = "same-site";
        }

        return site;
    }

    // Browsers have a list of public suffixes. This knows those of one label, and the usual ones of two, such as co.uk.
    private static string DomainOf(Uri address) => address.IdnHost.Split('.') switch
    {
        _ when IPAddress.TryParse(address.IdnHost, out _) => address.IdnHost,
        [.., var name, ("ac" or "co" or "com" or "edu" or "gov" or "net" or "org") and var kind, { Length: 2 } country] =>
            $"{name}.{kind}.{country}",
        [.., var name, var suffix] => $"{name}.{suffix}",
        _ => address.IdnHost,
    };
}
