using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Orca.Tool.Recordings.Reading;

/// <summary>A recorded request with its response.</summary>
internal sealed class Exchange
{
    private bool? _isGraphQuery;

    public required DateTimeOffset Began { get; init; }

    public required TimeSpan Took { get; init; }

    public required string Method { get; init; }

    public required Uri Address { get; init; }

    public required List<Field> Headers { get; init; }

    /// <summary>Gets the encoding of the query, and of a form that declares none.</summary>
    public Encoding Charset { get; init; } = Encoding.UTF8;

    public required RequestBody? Body { get; set => (field, _isGraphQuery) = (value, null); }

    public required ExchangeKind Kind { get; init; }

    public required bool IsCached { get; init; }

    public required int Status { get; init; }

    public required List<Field> ResponseHeaders { get; init; }

    public required string ContentType { get; init; }

    /// <summary>Gets the response's text, or null if the file lacks it. It is empty for an asset.</summary>
    public required string? Content { get; set; }

    /// <summary>Gets whether the file has only the beginning of the response. That is kept of a page, but of nothing else.</summary>
    public bool IsCut { get; init; }

    public required Uri? RedirectsTo { get; init; }

    /// <summary>Gets what went through the WebSocket of a Blazor circuit.</summary>
    public List<SocketFrame> Frames { get; init; } = [];

    public DateTimeOffset Ended => Began + Took;

    public bool Writes => Method is not ("GET" or "HEAD" or "OPTIONS" or "PROPFIND" or "REPORT" or "QUERY") && !IsGraphQuery;

    /// <summary>Gets whether it is a query of GraphQL, or a batch of them. Those are posted, but change nothing.</summary>
    public bool IsGraphQuery => _isGraphQuery ??= GraphQl.OnlyReads(Body);

    public bool IsHtml => ContentType.Contains("html");

    public List<Field> Query => field ??= FieldList.OfForm(Address.Query.TrimStart('?'), Charset);

    /// <summary>Gets the path, and the route that some applications pass to a script such as <c>index.php</c>.</summary>
    public string Route =>
        Address.AbsolutePath + (Path.HasExtension(Address.AbsolutePath) && Query is [{ Value: ['/', ..] route }, ..] ? route : "");

    public List<Field> Cookies => field ??= FieldList.OfCookies(Headers.ValuesOf("Cookie").SelectMany(line => line.Split(';')));

    public List<Field> SetCookies => field ??= FieldList.OfCookies(
        ResponseHeaders.ValuesOf("Set-Cookie").SelectMany(lines => lines.Split('\n')).Select(line => line.Split(';')[0]));

    /// <summary>Gets the single values of the query and the body, also those inside JSON and GraphQL.</summary>
    public List<Field> Values => field ??= [.. Query.Concat(Body?.Fields ?? []).SelectMany(Flatten)];

    public bool IsNear(DateTimeOffset moment) => (moment - Began).Duration() < TimeSpan.FromMinutes(5);

    /// <summary>Returns whether a text is about the time of the request, in seconds or milliseconds since 1970.</summary>
    public bool IsItsTimestamp(string text) =>
        text.Length is 10 or 13 && long.TryParse(text.PadRight(13, '0'), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && IsNear(DateTimeOffset.FromUnixTimeMilliseconds(number));

    private static IEnumerable<Field> Flatten(Field field) =>
        LooseJson.Parse(field.Value)?.Leaves().SelectMany(leaf => Flatten(new(leaf.Name, leaf.Value)))
        ?? [.. GraphQl.TextsIn(field.Name, field.Value).Select(text => new Field(text.Name, text.Text)), field];
}

internal sealed record SocketFrame(DateTimeOffset Time, bool IsSent, byte[] Bytes)
{
    private const int Binary = 2;

    public static bool AreKept(string address) => address.Split('?')[0].EndsWith("/_blazor", StringComparison.Ordinal);

    /// <summary>Reads a frame as Chrome exports it.</summary>
    public static SocketFrame Read(JsonElement frame) => new(
        DateTimeOffset.UnixEpoch.AddSeconds(Math.Clamp(frame.Number("time"), 0, uint.MaxValue)),
        frame.Text("type") == "send",
        frame.Text("data") is var data && frame.Number("opcode") == Binary && Base64.IsValid(data)
            ? Convert.FromBase64String(data)
            : Encoding.UTF8.GetBytes(data));
}

internal enum ExchangeKind
{
    Page,
    Call,
    Asset,
    Stream,
}

/// <summary>What a HAR file has. <paramref name="Typed"/> has the typed texts by their type of field, if Orca made it.</summary>
internal sealed record Recording(List<Exchange> Exchanges, List<Field>? Typed);
