using Orca.Pages.Html;

namespace Orca.Pages.Loading;

/// <summary>What a private cache knows of a response, by RFC 9111, without its body.</summary>
internal sealed record CachedAsset(Uri? Location, TimeSpan Lifetime, DateTimeOffset FreshUntil, string? ETag, string? LastModified)
{
    private static readonly TimeSpan Forever = TimeSpan.FromDays(365);

    /// <summary>Gets the major version that the code of htmx names, if the asset is that.</summary>
    public int? HtmxVersion { get; init; }

    public bool IsUseful => Lifetime > TimeSpan.Zero || ETag is not null || LastModified is not null;

    public static CachedAsset Of(Uri address, HttpResponseMessage response, CachedAsset? stale, DateTimeOffset now)
    {
        var (status, headers) = ((int)response.StatusCode, response.Headers);
        var location = status is 301 or 302 or 303 or 307 or 308 && headers.Text("Location") is { } to
            ? Addresses.Resolve(address, to)
            : null;
        if (headers.CacheControl is { NoStore: true } || status >= 500)
        {
            return new(location, default, default, null, null);
        }

        var confirmed = status == 304 ? stale : null;
        var (tag, modified) = status is 200 or 304 ? (headers.Text("ETag"), response.Content.Headers.Text("Last-Modified")) : default;
        var lifetime = StatedLifetime(response, now) ?? confirmed?.Lifetime ?? status switch
        {
            301 or 308 or 410 => Forever,
            200 when headers.CacheControl is not { MustRevalidate: true } && response.Content.Headers.LastModified is { } changed =>
                ((headers.Date ?? now) - changed) / 10,
            _ => TimeSpan.Zero,
        };
        var left = TimeSpan.FromTicks(Math.Clamp((lifetime - (headers.Age ?? default)).Ticks, 0, Forever.Ticks));
        return new(location, lifetime, now + left, tag ?? confirmed?.ETag, modified ?? confirmed?.LastModified);
    }

    private static TimeSpan? StatedLifetime(HttpResponseMessage response, DateTimeOffset now)
    {
        var headers = response.Headers;
        return headers.CacheControl is { NoCache: true } || headers.Text("Pragma") == "no-cache" || headers.Text("Vary") == "*"
            ? TimeSpan.Zero
            : headers.CacheControl?.MaxAge ?? (response.Content.Headers.Expires - (headers.Date ?? now));
    }
}
