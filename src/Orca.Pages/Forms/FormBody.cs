using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Web;
using Orca.Pages.Html;

namespace Orca.Pages.Forms;

/// <summary>A form's entries in one of the three encodings.</summary>
internal sealed record FormBody(string ContentType, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>Gets the options that escape about as little as <c>JSON.stringify</c> does.</summary>
    public static JsonSerializerOptions PlainJson { get; } = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static FormBody Of(List<Entry> entries, string? enctype, Encoding encoding) => enctype?.ToLowerInvariant() switch
    {
        "multipart/form-data" => Multipart(entries, encoding),

        // This follows the button's formmethod, whereas Chromium goes by the form's method.
        "text/plain" => new(
            "text/plain", Charset.Encode(string.Concat(entries.Select(entry => $"{Crlf(entry.Name)}={Crlf(entry.Value)}\r\n")), encoding)),
        _ => OfQuery(Query(entries, encoding)),
    };

    public static FormBody OfQuery(string query, string parameters = "") =>
        new("application/x-www-form-urlencoded" + parameters, Encoding.ASCII.GetBytes(query));

    public static bool IsMultipart(string? enctype) => "multipart/form-data".Equals(enctype, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns entries as a script's <c>URLSearchParams</c> writes them, which leaves line breaks as they are.</summary>
    public static string SearchParams(IEnumerable<Entry> entries) => string.Join('&', entries.Select(
        entry => $"{Percent(entry.Name, Encoding.UTF8)}={Percent(entry.ForScript, Encoding.UTF8)}"));

    /// <summary>Returns entries as a script joins them with <c>encodeURIComponent</c>.</summary>
    public static string Components(IEnumerable<Entry> entries) =>
        string.Join('&', entries.Select(entry => $"{Component(entry.Name)}={Component(entry.ForScript)}"));

    public static string Component(string text, string kept = "")
    {
        var escaped = new StringBuilder(text.Length);
        foreach (var code in Encoding.UTF8.GetBytes(text))
        {
            var isPlain = char.IsAsciiLetterOrDigit((char)code) || "-_.!~*'()".Contains((char)code) || kept.Contains((char)code);
            escaped.AppendByte(code, isEscaped: !isPlain);
        }

        return escaped.ToString();
    }

    public static List<Entry> EntriesOf(Uri address) =>
    [
        .. from pair in address.Query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries)
           let parts = pair.Split('=', 2)
           select new Entry(HttpUtility.UrlDecode(parts[0]), HttpUtility.UrlDecode(parts.ElementAtOrDefault(1) ?? ""), "hidden"),
    ];

    public static string Query(List<Entry> entries, Encoding encoding) =>
        string.Join('&', entries.Select(entry => $"{Escape(entry.Name, encoding)}={Escape(entry.Value, encoding)}"));

    public static string Escape(string text, Encoding encoding) => Percent(Crlf(text), encoding);

    private static string Percent(string text, Encoding encoding)
    {
        var escaped = new StringBuilder(text.Length);
        foreach (var code in Charset.Encode(text, encoding))
        {
            var isPlain = char.IsAsciiLetterOrDigit((char)code) || (char)code is '*' or '-' or '.' or '_' or ' ';
            escaped.AppendByte(code == ' ' ? (byte)'+' : code, isEscaped: !isPlain);
        }

        return escaped.ToString();
    }

    // MultipartFormDataContent quotes and encodes names in other ways than browsers do.
    private static FormBody Multipart(List<Entry> entries, Encoding encoding)
    {
        var boundary = "----WebKitFormBoundary" + RandomNumberGenerator.GetHexString(16);
        var body = new ArrayBufferWriter<byte>(64 + entries.Sum(entry => 256 + (entry.File?.Content.Length ?? entry.Value.Length)));
        foreach (var entry in entries)
        {
            Write($"--{boundary}\r\nContent-Disposition: form-data; name=\"{InHeader(Crlf(entry.Name))}\"");
            if (entry.File is { } file)
            {
                Write(entry.Type == "file" ? $"; filename=\"{InHeader(file.Name)}\"" : "");
                Write($"\r\nContent-Type: {InHeader(file.ContentType)}\r\n\r\n");
                body.Write(file.Content.Span);
                Write("\r\n");
            }
            else
            {
                Write($"\r\n\r\n{Crlf(entry.Value)}\r\n");
            }
        }

        Write($"--{boundary}--\r\n");
        return new($"multipart/form-data; boundary={boundary}", body.WrittenMemory);

        void Write(string text) => body.Write(Charset.Encode(text, encoding));
    }

    private static string InHeader(string text) => text.Replace("\"", "%22").Replace("\r", "%0D").Replace("\n", "%0A");

    // ReplaceLineEndings would also replace form feeds and the separators of Unicode.
    public static string Crlf(string text) => text.Replace("\r\n", "\n").Replace('\r', '\n').Replace("\n", "\r\n");
}
