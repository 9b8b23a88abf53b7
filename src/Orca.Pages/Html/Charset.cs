using System.Text;
using AngleSharp.Dom;

namespace Orca.Pages.Html;

/// <summary>Finds encodings by their labels on the web, and encodes text as forms do.</summary>
internal static class Charset
{
    /// <summary>Gets the encoding of a page that names none.</summary>
    public static Encoding Default { get; } = Find("windows-1252")!;

    public static Encoding? Find(string? label) => label?.Trim(' ', '"', '\'').ToLowerInvariant() switch
    {
        null or "" => null,
        "utf-8" or "utf8" => Encoding.UTF8,
        "utf-16" or "utf-16le" => Encoding.Unicode,
        "utf-16be" => Encoding.BigEndianUnicode,
        "iso-8859-1" or "iso8859-1" or "latin1" or "us-ascii" or "ascii" or "cp1252" => Find("windows-1252"),
        "iso-8859-9" or "latin5" => Find("windows-1254"),
        var name => CodePagesEncodingProvider.Instance.GetEncoding(name, new EncoderReplacementFallback(""), Encoding.UTF8.DecoderFallback),
    };

    /// <summary>Returns the encoding in which a form asks to be sent, or null.</summary>
    public static Encoding? OfForm(IElement form) =>
        form.GetAttribute("accept-charset")?.Split(' ', ',').Select(Find).FirstOrDefault(found => found is not null);

    /// <summary>Returns the encoding that a <c>Content-Type</c> names, or null.</summary>
    public static Encoding? OfContentType(string? type) =>
        type?.IndexOf("charset=", StringComparison.OrdinalIgnoreCase) is >= 0 and int at ? Find(type[(at + 8)..].Split(';')[0]) : null;

    /// <summary>Returns UTF-8 in place of UTF-16, which neither a tag can name nor a form can use.</summary>
    public static Encoding AsciiCompatible(this Encoding encoding) => encoding is UnicodeEncoding ? Encoding.UTF8 : encoding;

    /// <summary>Returns the name that the Encoding standard gives an encoding.</summary>
    public static string NameOf(Encoding encoding) => encoding.WebName switch
    {
        "shift_jis" => "Shift_JIS",
        "gb2312" => "GBK",
        "big5" => "Big5",
        var name => name.StartsWith("windows", StringComparison.Ordinal) ? name : name.ToUpperInvariant(),
    };

    /// <summary>Encodes a text. A character that the encoding lacks becomes its number, between two marks.</summary>
    public static byte[] Encode(string text, Encoding encoding, string before = "&#", string after = ";")
    {
        if (encoding is UTF8Encoding || Ascii.IsValid(text))
        {
            return Encoding.UTF8.GetBytes(text);
        }

        return encoding.GetBytes(string.Concat(text.EnumerateRunes().Select(
            rune => encoding.GetByteCount(rune.ToString()) > 0 ? rune.ToString() : $"{before}{rune.Value}{after}")));
    }
}
