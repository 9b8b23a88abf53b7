using System.Text;
using System.Text.Json;

namespace Orca.Tool.Recordings.Reading;

/// <summary>Undoes what some browsers do to the entries of their HAR files.</summary>
internal static class HarQuirks
{
    // A smaller body with a wrong size was edited, or is in another encoding. Firefox's default limit is 1 MiB.
    private const int SmallestLimit = 10_000;

    /// <summary>Returns whether a text is only the beginning of a body of that many bytes.</summary>
    public static bool IsCut(string text, double size, string type) => text.Length >= SmallestLimit
        && size > Encoding.UTF8.GetByteCount(text) + Encoding.UTF8.Preamble.Length
        && !type.Contains("utf-16", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns whether a cache or a service worker made the response, so that the server never got the request.</summary>
    public static bool IsCached(JsonElement entry, string method)
    {
        var source = entry.Member("response").Text("_serviceWorkerResponseSource");
        return entry.Text("_fromCache") is "disk" or "memory" || entry.Text("_fetchType").Contains("Cache")
            || (IsViaWorker(entry) && (source is "" ? method == "GET" : source != "network"));
    }

    /// <summary>Keeps one entry of a request that a service worker passed on, which is listed for the page and for the worker.</summary>
    public static void RemoveDoubles(List<HarEntry> entries)
    {
        var ofWorkers = entries.Where(entry => !IsViaWorker(entry.Json)).ToLookup(entry => (entry.Exchange.Method, entry.Exchange.Address));
        HashSet<HarEntry> doubles = [];
        HashSet<HarEntry> paired = [];
        foreach (var ofPage in entries.Where(entry => IsViaWorker(entry.Json) && !entry.Exchange.IsCached))
        {
            var asked = ofPage.Exchange;
            var twin = ofWorkers[(asked.Method, asked.Address)].FirstOrDefault(
                entry => entry.Exchange.Began >= asked.Began && entry.Exchange.Began <= asked.Ended && paired.Add(entry));
            if (twin is not null)
            {
                // Only the page's entry says that it is a navigation. Only the worker's has the cookies.
                doubles.Add(asked.Kind == ExchangeKind.Call ? ofPage : twin);
            }
        }

        entries.RemoveAll(doubles.Contains);
    }

    /// <summary>Gives a redirected request its body back, which Safari lists with the last request of the chain.</summary>
    public static void RestoreBodies(List<HarEntry> entries)
    {
        Dictionary<string, HarEntry> redirected = [];
        foreach (var entry in entries)
        {
            var (exchange, request) = (entry.Exchange, entry.Json.Member("request"));
            redirected.Remove(exchange.Address.GetLeftPart(UriPartial.Query), out var first);
            if (request.Member("postData").ValueKind != JsonValueKind.Object)
            {
                if (exchange.RedirectsTo is { } next && (first is not null || exchange.Writes))
                {
                    redirected[next.GetLeftPart(UriPartial.Query)] = first ?? entry;
                }
            }
            else if (first is not null)
            {
                var body = RequestBody.Read(request, first.Exchange.Headers, first.Exchange.Charset);
                first.Exchange.Body = body ?? first.Exchange.Body;
                exchange.Body = exchange.Writes ? exchange.Body : null;
            }
        }
    }

    private static bool IsViaWorker(JsonElement entry) =>
        entry.Member("response").Member("_fetchedViaServiceWorker").ValueKind == JsonValueKind.True
        || entry.Text("_fetchType") == "Service Worker";
}

/// <summary>An entry of a HAR file, as it is written and as it is read.</summary>
internal sealed class HarEntry(JsonElement json, Exchange exchange)
{
    public JsonElement Json => json;

    public Exchange Exchange => exchange;
}
