using System.Net;
using System.Text;
using System.Text.RegularExpressions;

namespace Orca.Plans;

/// <summary>A text without the escapes of URLs, JSON, or HTML, and where each character came from. Encoders differ in what they escape, so a search decodes instead.</summary>
internal sealed partial class UnescapedText(string text, List<int>? origins)
{
    private const int MaxDepth = 3;

    public string Text { get; } = WithSpaces(text);

    /// <summary>Returns the text as it is, and after each round of decoding: an address in JSON is escaped twice.</summary>
    public static IEnumerable<UnescapedText> Levels(string text)
    {
        var level = new UnescapedText(text, null);
        yield return level;
        for (var depth = 0; depth < MaxDepth && Escape().IsMatch(level.Text); depth++)
        {
            yield return level = level.Unescape();
        }
    }

    /// <summary>Makes equal what can stand for each other: forms write a space as a plus, and messages write control characters as spaces.</summary>
    public static string WithSpaces(string text) => PlainText.OneLine(text).Replace('+', ' ');

    public Range InOriginal(int start, int end) => OriginOf(start)..OriginOf(end);

    private int OriginOf(int index) => origins?[index] ?? index;

    private UnescapedText Unescape()
    {
        var (plain, places, done) = (new StringBuilder(), new List<int>(), 0);
        foreach (Match escape in Escape().Matches(Text))
        {
            var decoded = escape.Value[0] switch
            {
                '%' => Uri.UnescapeDataString(escape.Value),
                '&' => WebUtility.HtmlDecode(escape.Value),
                _ => Regex.Unescape(escape.Value),
            };
            plain.Append(Text, done, escape.Index - done).Append(decoded);
            places.AddRange(Enumerable.Range(done, escape.Index - done).Concat(Enumerable.Repeat(escape.Index, decoded.Length)).Select(OriginOf));
            done = escape.Index + escape.Length;
        }

        places.AddRange(Enumerable.Range(done, Text.Length - done + 1).Select(OriginOf));
        return new(plain.Append(Text, done, Text.Length - done).ToString(), places);
    }

    [GeneratedRegex("""%[0-7][0-9A-Fa-f]|%[C-Fc-f][0-9A-Fa-f](%[89ABab][0-9A-Fa-f]){1,3}|\\u[0-9A-Fa-f]{4}|\\["'\\/bfnrt]|&#?\w{2,8};""", RegexOptions.ExplicitCapture)]
    private static partial Regex Escape();
}
