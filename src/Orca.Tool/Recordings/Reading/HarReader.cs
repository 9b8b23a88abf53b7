using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using AngleSharp.Html.Parser;
using Orca.Pages.Html;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Reading;

/// <summary>The first stage: reads the HAR file of any browser or proxy.</summary>
internal static partial class HarReader
{
    private const string Advice = "Export it again from the browser's network panel, or use 'orca record'.";

    private static readonly JsonDocumentOptions Leniently =
        new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, MaxDepth = 1_000 };

    public static Outcome<Recording> Read(byte[] utf8)
    {
        try
        {
            using var document = JsonDocument.Parse(utf8, Leniently);
            var log = document.RootElement.Member("log");
            if (log.Member("entries").ValueKind != JsonValueKind.Array)
            {
                return new Problem("The file isn't a HAR file: it has no 'log.entries'.") { Advice = Advice };
            }

            List<HarEntry> entries = [];
            var charset = Encoding.UTF8;
            Exchange? page = null;
            foreach (var entry in log.Items("entries"))
            {
                var lastEnd = entries.LastOrDefault()?.Exchange.Ended ?? DateTimeOffset.UnixEpoch;
                if (ReadEntry(entry, lastEnd, action => CharsetOfForm(page, action) ?? charset) is { } exchange)
                {
                    entries.Add(new(entry, exchange));

                    // A form that names no character set is sent in that of its page.
                    if (exchange is { IsHtml: true, Content: [_, ..] html })
                    {
                        page = exchange;
                        charset = CharsetOf(exchange.ContentType, html) ?? charset;
                    }
                }
            }

            entries = [.. entries.OrderBy(entry => entry.Exchange.Began)];
            HarQuirks.RemoveDoubles(entries);
            HarQuirks.RestoreBodies(entries);
            var typed = log.Member("_typed").ValueKind == JsonValueKind.Array ? log.Fields("_typed") : null;
            return new Recording(entries.ConvertAll(entry => entry.Exchange), typed);
        }
        catch (JsonException e)
        {
            return new Problem($"The file isn't a whole HAR file: its JSON breaks in line {e.LineNumber + 1}.") { Advice = Advice };
        }
    }

    private static Encoding? CharsetOf(string type, string text) =>
        Charset.OfContentType(type) ?? (type.Contains("html") ? Charset.Find(MetaCharset().Match(text).Groups[1].Value) : null);

    private static Encoding? CharsetOfForm(Exchange? page, Uri action)
    {
        if (page?.Content is not { } html || !html.Contains("accept-charset", StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        using var document = new HtmlParser().ParseDocument(html);
        return document.Forms
            .Where(form => Uri.TryCreate(page.Address, form.GetAttribute("action") ?? "", out var own)
                && own.LocalPath == action.LocalPath)
            .Select(Charset.OfForm).FirstOrDefault(found => found is not null);
    }

    private static Exchange? ReadEntry(JsonElement entry, DateTimeOffset lastEnd, Func<Uri, Encoding> findCharset)
    {
        var (request, response) = (entry.Member("request"), entry.Member("response"));
        var method = request.Text("method").Trim().ToUpperInvariant();
        if (method is "" or "CONNECT" || !method.All(char.IsAsciiLetter) || Resolve(null, request.Text("url")) is not { } address)
        {
            return null;
        }

        var headers = ReadHeaders(request, address);
        var (responseHeaders, status) = (response.Fields("headers"), (int)response.Number("status"));
        var type = Either(responseHeaders.ValueOf("Content-Type"), response.Member("content").Text("mimeType")).ToLowerInvariant();
        var location = Either(responseHeaders.ValueOf("Location"), response.Text("redirectURL"));
        var redirectsTo = status is >= 300 and < 400 && location is not "" ? Resolve(address, location) : null;
        var isStream = status == 101 || address.Scheme is "ws" or "wss" || type.Contains("event-stream");
        var declared = KindOf(Either(headers.ValueOf("Sec-Fetch-Dest"), entry.Text("_resourceType")), method);
        var kind = isStream ? ExchangeKind.Stream : declared ?? GuessKind(method, address, headers, type, redirectsTo is not null);
        var (content, isCut) = kind is ExchangeKind.Asset || HasNoText() ? ("", false) : ReadContent(response.Member("content"), type);

        // Scripts encode their fields as UTF-8, whatever the page declares.
        var isNavigation = kind is ExchangeKind.Page || headers.ValueOf("Sec-Fetch-Mode") == "navigate";
        var charset = isNavigation ? findCharset(address).AsciiCompatible() : Encoding.UTF8;
        return new()
        {
            Began = ReadTime(entry.Text("startedDateTime")) ?? lastEnd,
            Took = TimeSpan.FromMilliseconds(Math.Clamp(entry.Number("time"), 0, TimeSpan.MillisecondsPerHour)),
            Method = method,
            Address = address,
            Headers = headers,
            Charset = charset,
            Body = RequestBody.Read(request, headers, charset),
            Kind = kind,
            IsCached = HarQuirks.IsCached(entry, method),
            Status = status,
            ResponseHeaders = responseHeaders,
            ContentType = type,
            Content = content,
            IsCut = isCut,
            RedirectsTo = redirectsTo,
            Frames = ReadFrames(entry, address),
        };

        bool HasNoText() => redirectsTo is not null || status == 204 || method == "HEAD"
            || responseHeaders.ValueOf("Content-Length") == "0" || !MediaType.IsText(type);
    }

    private static List<SocketFrame> ReadFrames(JsonElement entry, Uri address) =>
        SocketFrame.AreKept(address.AbsolutePath) ? [.. entry.Items("_webSocketMessages").Select(SocketFrame.Read)] : [];

    private static List<Field> ReadHeaders(JsonElement request, Uri address)
    {
        var headers = request.Fields("headers");
        if (address.UserInfo is not "" && headers.ValueOf("Authorization") is "")
        {
            var account = Encoding.UTF8.GetBytes(Uri.UnescapeDataString(address.UserInfo));
            headers.Add(new("Authorization", $"Basic {Convert.ToBase64String(account)}"));
        }

        return headers;
    }

    private static DateTimeOffset? ReadTime(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) && time.Year < 3000
            ? time
            : null;

    private static ExchangeKind GuessKind(string method, Uri address, List<Field> headers, string type, bool redirects)
    {
        if (headers.ValueOf("X-Requested-With") is not "")
        {
            return ExchangeKind.Call;
        }

        var accept = headers.ValueOf("Accept");
        var wantsImage = accept.StartsWith("image/", StringComparison.Ordinal);
        if (method == "GET" && (wantsImage || AssetType().IsMatch(type) || AssetPath().IsMatch(address.AbsolutePath)))
        {
            return ExchangeKind.Asset;
        }

        var wantsPage = accept is "" ? type.Contains("html") || redirects : accept.Contains("xhtml");
        return wantsPage ? ExchangeKind.Page : ExchangeKind.Call;
    }

    private static ExchangeKind? KindOf(string declared, string method) => declared.ToLowerInvariant() switch
    {
        "" or "other" => null,
        "document" => ExchangeKind.Page,
        "websocket" or "eventsource" => ExchangeKind.Stream,
        "xhr" or "fetch" or "empty" or "iframe" or "frame" or "preflight" => ExchangeKind.Call,
        "ping" or "report" or "cspviolationreport" => ExchangeKind.Asset,
        _ => method == "GET" ? ExchangeKind.Asset : ExchangeKind.Call,
    };

    private static Uri? Resolve(Uri? from, string text) =>
        (from is null ? Uri.TryCreate(text, UriKind.Absolute, out var address) : Uri.TryCreate(from, text, out address))
        && address is { Scheme: "http" or "https" or "ws" or "wss" } && Ascii.IsValid(address.Host)
            ? address
            : null;

    private static (string? Text, bool IsCut) ReadContent(JsonElement content, string type)
    {
        var text = content.Bytes() is { } bytes
            ? (CharsetOf(type, Encoding.Latin1.GetString(bytes, 0, Math.Min(bytes.Length, 4096))) ?? Encoding.UTF8).GetString(bytes)
            : content.Text("text");
        if (HarQuirks.IsCut(text, content.Number("size"), type) && LooseJson.Parse(text) is null)
        {
            return (type.Contains("html") ? text : null, IsCut: true);
        }

        var isEmpty = type is "" || (content.Member("text").ValueKind == JsonValueKind.String && content.Number("size") <= 0);
        return (text is "" && !isEmpty ? null : text.TrimStart('\uFEFF'), IsCut: false);
    }

    private static string Either(string first, string second) => first is "" ? second : first;

    [GeneratedRegex("""<meta[^<>]+charset=["']?([\w-]+)""", Shapes.AnyCase)]
    private static partial Regex MetaCharset();

    [GeneratedRegex("^(image|font|audio|video)/|css|javascript|wasm|font-|manifest|opensearch")]
    private static partial Regex AssetType();

    [GeneratedRegex(@"\.(m?js|ts|css|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|ttf|wasm|dll|dat|webmanifest)$", RegexOptions.IgnoreCase)]
    public static partial Regex AssetPath();
}
