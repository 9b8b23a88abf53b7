using System.Net;
using System.Text.RegularExpressions;

namespace Orca.Pages.Values;

/// <summary>Reads text through the escapes of JSON, JavaScript, HTML, and addresses.</summary>
internal static partial class Escapes
{
    public static string Decode(string text) =>
        Uri.UnescapeDataString(WebUtility.HtmlDecode(OfScript().Replace(text, escape => Regex.Unescape(escape.Value))));

    public static bool Contains(string content, string text)
    {
        return content.Contains(text, StringComparison.Ordinal)
            || Plain(content).Contains(Plain(text.Replace(@"\", @"\\")), StringComparison.Ordinal);

        static string Plain(string escaped) => Decode(escaped).ReplaceLineEndings("\n");
    }

    /// <summary>Returns the last group of a pattern's first match, decoded, or null.</summary>
    public static string? Match(string content, string pattern) =>
        Regex.Match(content, pattern, RegexOptions.None, TimeSpan.FromSeconds(10)) is { Success: true } match
            ? Decode(match.Groups[^1].Value)
            : null;

    [GeneratedRegex("""\\(u[0-9a-fA-F]{4}|x[0-9a-fA-F]{2}|[nrt/\\"'])""")]
    private static partial Regex OfScript();
}
