using System.Net.Http.Headers;
using System.Text.RegularExpressions;
using Orca.Measurement;
using Orca.Plans;

namespace Orca.Execution.Http;

/// <summary>Writes requests and responses for the transcript and the report. The recorder masks their secrets.</summary>
internal static partial class RequestText
{
    private const int MaxBodyBytes = 2048;

    /// <summary>Returns the start of a body with as many of its next bytes as are shown, and one more to show that it continues.</summary>
    public static byte[] Extend(byte[] start, ReadOnlySpan<byte> next) =>
        start.Length > MaxBodyBytes || next.IsEmpty ? start : [.. start, .. next[..Math.Min(next.Length, MaxBodyBytes + 1 - start.Length)]];

    /// <summary>Returns the method and the address, without the query and credentials, which may be secret.</summary>
    public static string Name(HttpRequestMessage request) =>
        $"{request.Method} {request.RequestUri!.Scheme}://{request.RequestUri.Authority}{request.RequestUri.AbsolutePath}";

    /// <summary>Returns an address with its query, and with its origin unless that is the target's.</summary>
    public static string Address(Uri address, Uri target) =>
        Origins.AreSame(address, target)
            ? address.PathAndQuery
            : $"{address.Scheme}://{address.Authority}{address.PathAndQuery}";

    /// <summary>Returns a line such as <c>GET http://shop.test/cart → 302 /login</c>.</summary>
    public static string Line(HttpRequestMessage request, HttpResponseMessage? response, string outcome) =>
        $"{Name(request)}{request.RequestUri!.Query} → {outcome}"
        + (response is not null && response.Headers.NonValidated.TryGetValues("Location", out var location) ? $" {PlainText.OneLine(location.ToString())}" : "");

    /// <summary>Returns the headers and the start of both bodies. Lines of the request begin with <c>&gt;</c>, those of the response with <c>&lt;</c>.</summary>
    public static string Exchange(HttpRequestMessage request, HttpResponseMessage? response, string responseBody, HttpContent? sent = null)
    {
        var version = response?.Version ?? request.Version;
        var protocol = $"HTTP/{version.ToString(version.Major > 1 ? 1 : 2)}";
        var lines = Message('>', $"{Name(request)}{request.RequestUri!.Query} {protocol}", Body(request.Content, StartOf(sent ?? request.Content)), request.Headers, request.Content?.Headers);
        return string.Join('\n', response is null
            ? lines
            : lines.Concat(Message('<', $"{protocol} {(int)response.StatusCode} {response.ReasonPhrase}", responseBody, response.Headers, response.Content.Headers, response.TrailingHeaders)));
    }

    /// <summary>Returns a request of a start or a setup, with the body of its response or, without a response, its error.</summary>
    public static SeenRequest Show(HttpRequestMessage request, HttpResponseMessage? response, string text, SecretMask mask, bool withDetail)
    {
        // A login that succeeds answers with a credential, under any name.
        var status = (int?)response?.StatusCode;
        text = status < 400 ? LongToken().Replace(text, Credentials.Hidden) : text;
        var detail = withDetail ? Clean(Exchange(request, response, text), ErrorSamples.MaxExample) : null;
        return new(Clean(Name(request), ErrorSamples.MaxCharacters), status, Clean(text, ErrorSamples.MaxCharacters), detail);

        string Clean(string plain, int most) => NameTable.Shorten(mask.Hide(plain), most);
    }

    /// <summary>Returns the start of a body as text, or its length if it isn't text.</summary>
    public static string Body(HttpContent? content, byte[]? start)
    {
        if (content is null || start is [])
        {
            return "";
        }

        var text = start is null ? null : Charsets.Of(content).GetString(start);
        if (text is null || text.Contains('\0', StringComparison.Ordinal))
        {
            return content.Headers.NonValidated.TryGetValues("Content-Length", out var length) ? $"({length} bytes)" : "(not shown)";
        }

        return start!.Length <= MaxBodyBytes ? text : text.TrimEnd('\uFFFD') + "…";
    }

    /// <summary>Returns the start of a request's body, or nothing if that can't be read again.</summary>
    public static string SentText(HttpRequestMessage request) =>
        StartOf(request.Content) is { } start ? Charsets.Of(request.Content!).GetString(start) : "";

    /// <summary>Returns the start of a body that is in memory, or null if the test has disposed it.</summary>
    public static byte[]? StartOfLoaded(HttpContent content)
    {
        try
        {
            var copy = new CountingContent(content);
            copy.CopyTo(Stream.Null, null, CancellationToken.None);
            return copy.Start;
        }
        catch (Exception e) when (e is ObjectDisposedException or HttpRequestException)
        {
            return null;
        }
    }

    // Long names in JSON stay, because the test may have looked for another.
    [GeneratedRegex(@"(?>[\w+/.~-]{16,}=*)(?!""\s*:)")]
    private static partial Regex LongToken();

    private static byte[]? StartOf(HttpContent? sent) => sent switch
    {
        CountingContent counting => counting.Start,
        ByteArrayContent or ReadOnlyMemoryContent => StartOfLoaded(sent),
        _ => null,
    };

    private static IEnumerable<string> Message(char mark, string first, string body, params HttpHeaders?[] headers)
    {
        var fields = headers.OfType<HttpHeaders>().SelectMany(group => group.NonValidated).SelectMany(field =>
            field.Key == "Set-Cookie" ? field.Value.Select(cookie => $"{field.Key}: {cookie}") : [$"{field.Key}: {field.Value}"]);
        string[] bodyLines = body.Length == 0 ? [] : ["", .. body.TrimEnd().ReplaceLineEndings("\n").Split('\n')];
        return fields.Prepend(first).Concat(bodyLines).Select(line => $"{mark} {PlainText.OneLine(line)}".TrimEnd());
    }
}
