using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Orca.Pages.Failures;
using Orca.Pages.Html;

namespace Orca.Pages.Loading;

/// <summary>Loads the style sheets, scripts, and images of one page, unless the visitor's cache has them.</summary>
internal sealed partial class AssetLoader(VirtualUser user, PageSource page, PageSource? kept)
{
    private const int AtOnce = 6;
    private const int MostCached = 2 * Limits.Assets;

    private readonly PageMeter _meter = user.PageMeter;
    private readonly Lock _lock = new();
    private int _taken = -1;
    private int _requested;
    private volatile bool _hasFailed;

    private ImmutableDictionary<string, CachedAsset> Cache => _meter.Cache as ImmutableDictionary<string, CachedAsset> ?? [];

    /// <summary>Loads a page's assets. If a script has made the page out of a kept one, it leaves out those of that page.</summary>
    public static Task LoadAsync(VirtualUser user, PageSource page, PageSource? kept, CancellationToken ct) =>
        page.Outline.Assets.Count > 0 && user.PageMeter.LoadsAssets
            ? new AssetLoader(user, page, kept).LoadAllAsync(ct)
            : Task.CompletedTask;

    private async Task LoadAllAsync(CancellationToken ct)
    {
        if (page.Outline.Assets.Count > Limits.Assets)
        {
            throw Limits.Exceeded(page.Address, Limits.Assets, "assets", "Set http.assets to false.");
        }

        page.HtmxVersion ??= kept?.HtmxVersion;
        var known = kept?.Outline.Assets.Keys.Select(text => kept.Resolve(text)?.AbsoluteUri).ToHashSet() ?? [];
        List<(Uri, AssetKind)> assets = [];
        foreach (var (text, kind) in page.Outline.Assets)
        {
            if (page.Resolve(text) is { } address && IsOfTarget(address) && known.Add(address.AbsoluteUri))
            {
                assets.Add((address, kind with { IsHtmx = text == page.Outline.HtmxScript }));
            }
        }

        await Task.WhenAll(Enumerable.Range(0, AtOnce).Select(_ => LoadInTurnAsync(assets, ct)));
        _meter.Transcribe(() => $"assets: {_requested} of {assets.Count} requested");
    }

    // The target may redirect to another port or scheme of its host.
    private bool IsOfTarget(Uri asset)
    {
        var target = user.Context.Target ?? page.Address;
        return asset.HasOriginOf(target) || (asset.HasOriginOf(page.Address) && asset.IdnHost == target.IdnHost);
    }

    private async Task LoadInTurnAsync(List<(Uri, AssetKind)> assets, CancellationToken ct)
    {
        while (!_hasFailed && Interlocked.Increment(ref _taken) is var index && index < assets.Count)
        {
            // Redirects are followed here, because each has its place in the cache, and none may lead to another host.
            (Uri? address, var kind) = assets[index];
            var isRequested = false;
            for (var redirects = 0; address is not null && IsOfTarget(address) && redirects <= Limits.Forwards; redirects++)
            {
                var cached = Cache.GetValueOrDefault(address.AbsoluteUri);
                var isFresh = cached?.FreshUntil > user.Context.Clock.GetUtcNow();
                isRequested |= !isFresh;
                var asset = isFresh ? cached! : await RequestAsync(address, kind, cached, ct);
                address = asset.Location;
                if (asset.HtmxVersion is { } version)
                {
                    page.HtmxVersion = version;
                }
            }

            Interlocked.Add(ref _requested, isRequested ? 1 : 0);
        }
    }

    private async Task<CachedAsset> RequestAsync(Uri address, AssetKind kind, CachedAsset? stale, CancellationToken ct)
    {
        using var request = new UserRequest(HttpMethod.Get, "")
        {
            RequestUri = PageRequest.Sendable(user, address),
            IsAsset = true,
            MayBeRejected = true,
            NeedsBody = kind.IsHtmx,
            FollowsRedirects = false,
        };
        request.Headers.Set("Referer", page.Referrer.RefererFor(address));
        new FetchMetadata(kind.IsCors ? "cors" : "no-cors", kind.Destination).WriteTo(request.Headers, page.Address, [address]);
        request.Headers.Set("If-None-Match", stale?.ETag);
        request.Headers.Set("If-Modified-Since", stale?.LastModified);
        try
        {
            using var response = await user.Http.SendAsync(request, ct);
            var asset = CachedAsset.Of(address, response, stale, user.Context.Clock.GetUtcNow());
            if (kind.IsHtmx)
            {
                var named = VersionInCode().Match(await response.Content.ReadAsStringAsync(ct));
                asset = asset with { HtmxVersion = named.Success ? named.Value[^1] - '0' : stale?.HtmxVersion };
            }

            lock (_lock)
            {
                var cache = Cache.Count < MostCached ? Cache : Cache.Remove(Cache.Keys.First());
                _meter.Cache = asset.IsUseful ? cache.SetItem(address.AbsoluteUri, asset) : cache.Remove(address.AbsoluteUri);
            }

            return asset;
        }
        catch
        {
            _hasFailed = true;
            throw;
        }
    }

    [GeneratedRegex("""version\s*[:=]\s*["'][124](?=\.[0-9]+\.)""")]
    private static partial Regex VersionInCode();
}
