using System.Text;
using AngleSharp.Text;

namespace Orca.Pages.Html;

/// <summary>Finds encodings by their labels on the web, and encodes text as forms do.</summary>
internal static class Charset
{
    private static readonly EncoderReplacementFallback Nothing = new("");

    // AngleSharp does this too, but only when it first parses. If its table is read before that, each code page in it is UTF-8.
    static Charset() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    /// <summary>Gets the encoding of a page that names none.</summary>
    public static Encoding Default => field ??= Find("windows-1252")!;

    /// <summary>Returns the encoding that a browser takes for a label, or null. It writes nothing for a character that it lacks.</summary>
    public static Encoding? Find(string? label)
    {
        var name = label?.Trim(' ', '"', '\'') ?? "";
        if (!TextEncoding.IsSupported(name))
        {
            return null;
        }

        var found = TextEncoding.Resolve(name);
        return found is UTF8Encoding ? Encoding.UTF8 : Encoding.GetEncoding(found.CodePage, Nothing, Encoding.UTF8.DecoderFallback);
    }

    /// <summary>Returns the encoding that a <c>Content-Type</c> names, or null.</summary>
    public static Encoding? OfContentType(string? type) =>
        type?.IndexOf("charset=", StringComparison.OrdinalIgnoreCase) is >= 0 and int at ? Find(type[(at + 8)..].Split(';')[0]) : null;

    /// <summary>Returns UTF-8 in place of UTF-16, which neither a tag can name nor a form can use.</summary>
    public static Encoding AsciiCompatible(this Encoding encoding) => encoding is UnicodeEncoding ? Encoding.UTF8 : encoding;

    /// <summary>Returns the name that the Encoding standard gives an encoding.</summary>
    public static string NameOf(Encoding encoding) => encoding.WebName switch
    {
        "shift_jis" => "Shift_JIS",
        "gb18030" => "GBK",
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
