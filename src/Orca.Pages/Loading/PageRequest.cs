using System.Buffers;
using System.Net.Http.Headers;
using System.Runtime.InteropServices;
using Orca.Pages.Failures;
using Orca.Pages.Forms;
using Orca.Pages.Html;

namespace Orca.Pages.Loading;

/// <summary>Sends the request of a navigation with a browser's headers, and reads the response.</summary>
internal static class PageRequest
{
    private const int MaxBytes = Limits.Megabytes * Limits.Megabyte;

    public static async Task<Answer> SendAsync(
        VirtualUser user, Navigation navigation, Uri requested, bool mayBeRefused, CancellationToken ct)
    {
        var answer = await SendOnceAsync(user, navigation, requested, mayBeRefused, ct);
        if (!navigation.IsEnhanced)
        {
            return answer;
        }

        // Blazor's script can't read what another origin sends, and merges only its own pages and errors.
        var (headers, from) = (answer.Headers[0], navigation.From!);
        var isMerged = answer.Addresses.TrueForAll(from.Page.HasOriginOf)
            && (answer.Status >= 300 || headers.Text("blazor-enhanced-nav") == "allow");
        if (isMerged && headers.Text("blazor-enhanced-nav-redirect-location") is { } away)
        {
            var to = Addresses.Resolve(answer.Addresses[^1], away) ?? throw new PageException($"{Quotes.Of(away)} isn't an HTTP address.");
            return await SendOnceAsync(user, new(to, from), requested, mayBeRefused, ct);
        }

        return (isMerged && answer.Page is not null) || navigation.Body is not null
            ? answer with { IsEnhanced = isMerged }
            : await SendOnceAsync(user, navigation with { IsEnhanced = false }, requested, mayBeRefused, ct);
    }

    private static async Task<Answer> SendOnceAsync(
        VirtualUser user, Navigation navigation, Uri requested, bool mayBeRefused, CancellationToken ct)
    {
        var began = user.Context.Clock.GetTimestamp();
        List<Uri> addresses = [navigation.Address];
        using var request = Create(navigation with { Address = Sendable(user, navigation.Address) }, mayBeRefused, addresses);
        using var response = await user.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, ct);
        var (status, address, type) = ((int)response.StatusCode, request.RequestUri!, response.Content.Headers.Text("Content-Type"));
        var isPage = status >= 400 || (status is not (204 or 205) && !IsDownload(response.Content.Headers, type));
        var body = await ReadAsync(user, response.Content, isPage ? address : null, began, ct);
        var page = isPage ? new PageSource(address, body, type, response.Headers.Text("Referrer-Policy")) { Requested = requested } : null;
        return new(status, page, [response.Headers, response.Content.Headers], addresses);
    }

    /// <summary>Lets .NET normalize a query for the test's handlers. Some, such as TestServer, throw for one that it has not.</summary>
    public static Uri Sendable(VirtualUser user, Uri address) => user.PageMeter.HasHandlers ? new(address.AbsoluteUri) : address;

    public static string? Text(this HttpHeaders headers, string name) =>
        headers.NonValidated.TryGetValues(name, out var values) ? values.ToString() : null;

    public static void Set(this HttpHeaders headers, string name, string? value)
    {
        headers.Remove(name);
        if (!string.IsNullOrEmpty(value))
        {
            headers.TryAddWithoutValidation(name, value);
        }
    }

    private static bool IsDownload(HttpHeaders headers, string? type) =>
        headers.Text("Content-Disposition")?.StartsWith("attachment", StringComparison.OrdinalIgnoreCase) == true
        || type?.ToLowerInvariant().Split('/', '+', ';').Any(part => part is "text" or "xml" or "json" or "javascript") == false;

    private static FetchMetadata MetadataOf(Navigation navigation) => navigation switch
    {
        { IsEnhanced: true } => new("no-cors", "empty"),
        { IsCall: true } => new("cors", "empty"),
        _ => new("navigate", "document", IsByUser: !navigation.IsAutomatic),
    };

    private static string? AcceptOf(Navigation navigation) => navigation switch
    {
        { IsEnhanced: true } => "text/html; blazor-enhanced-nav=on",
        { IsCall: true } => null,
        _ => "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8",
    };

    private static UserRequest Create(Navigation navigation, bool mayBeRefused, List<Uri> addresses)
    {
        var (from, script) = (navigation.From, navigation.Script);
        var request = new UserRequest(script?.Method ?? (navigation.Body is null ? HttpMethod.Get : HttpMethod.Post), "")
        {
            RequestUri = navigation.Address,
            MayBeRejected = mayBeRefused,
            OnRedirect = next => Redirect(next, navigation, addresses),
        };
        request.Headers.Set("Accept", AcceptOf(navigation));
        request.Headers.Set("Referer", from?.RefererFor(navigation.Address));
        if (navigation.Body is { } body)
        {
            request.Content = new ReadOnlyMemoryContent(body.Bytes);
            request.Content.Headers.Set("Content-Type", body.ContentType);
        }

        var writes = request.Method != HttpMethod.Get && request.Method != HttpMethod.Head;
        if (from is not null && (writes || (navigation.IsCall && !navigation.Address.HasOriginOf(from.Page))))
        {
            request.Headers.Set("Origin", navigation.IsCall ? from.Page.Origin() : from.OriginFor(navigation.Address));
        }

        MetadataOf(navigation).WriteTo(request.Headers, from?.Page, [navigation.Address]);
        foreach (var (name, value) in script?.Headers ?? [])
        {
            // A request's own headers refuse those of a body.
            HttpHeaders? headers = request.Headers.TryAddWithoutValidation(name, value) ? request.Headers : request.Content?.Headers;
            headers?.Set(name, value);
        }

        return request;
    }

    // What one request of a chain has left out, the later ones leave out too.
    private static void Redirect(UserRequest next, Navigation navigation, List<Uri> addresses)
    {
        var (from, to, headers) = (navigation.From, next.RequestUri!, next.Headers);
        var referer = from?.RefererFor(to);
        if (from is not null && (referer?.Length ?? 0) < headers.Text("Referer")?.Length)
        {
            headers.Set("Referer", referer);
        }

        if (next.Content is null || !to.HasOriginOf(addresses[^1]))
        {
            headers.Set("Origin", next.Content is null ? null : "null");
        }

        addresses.Add(to);
        MetadataOf(navigation).WriteTo(headers, from?.Page, CollectionsMarshal.AsSpan(addresses));
    }

    /// <summary>Reads a body to its end, within the client's timeout. It keeps only that of a page.</summary>
    private static async Task<byte[]> ReadAsync(VirtualUser user, HttpContent content, Uri? page, long began, CancellationToken ct)
    {
        var (pool, timeout) = (ArrayPool<byte>.Shared, user.Http.Timeout);
        var stream = await content.ReadAsStreamAsync(ct);
        var (buffer, length) = (pool.Rent(64 * 1024), 0);
        while (await stream.ReadAsync(buffer.AsMemory(length), ct) is > 0 and var read)
        {
            length += page is null ? 0 : read;
            if (page is not null && Math.Max(length, content.Headers.ContentLength ?? 0) > MaxBytes)
            {
                pool.Return(buffer);
                throw Limits.Exceeded(page, Limits.Megabytes, "MB for a page");
            }

            if (timeout > TimeSpan.Zero && user.Context.Clock.GetElapsedTime(began) > timeout)
            {
                throw new TimeoutException(FormattableString.Invariant($"The response wasn't complete within {timeout.TotalSeconds} s."));
            }

            if (length == buffer.Length)
            {
                var larger = pool.Rent(4 * length);
                buffer.CopyTo(larger, 0);
                pool.Return(buffer);
                buffer = larger;
            }
        }

        var body = GC.AllocateUninitializedArray<byte>(length);
        buffer.AsSpan(0, length).CopyTo(body);
        pool.Return(buffer);
        return body;
    }
}

/// <summary>The response to a navigation. After a download or a response without content, it has no page.</summary>
internal sealed record Answer(int Status, PageSource? Page, HttpHeaders[] Headers, List<Uri> Addresses)
{
    /// <summary>Gets whether the browser has kept its document, and with it a circuit of Blazor.</summary>
    public bool IsEnhanced { get; init; }

    public string? Refresh => Headers[0].Text("Refresh");
}
