using System.Text.RegularExpressions;

namespace Orca;

/// <summary>Recognizes the keys in the paths of addresses, as in a webhook's. The name of an endpoint has <c>{id}</c> for each.</summary>
internal static partial class PathKeys
{
    /// <summary>The characters after which a segment can end in an ID, as <c>order-17</c> and <c>Products(17)</c> do.</summary>
    public const string Separators = "-_(=:";

    private const string Segments = """(/(?<segment>[^/?#\s"'<>\\]*))+""";
    private const RegexOptions Options = RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <summary>Finds the keys in all addresses of a text.</summary>
    public static IEnumerable<Range> Find(string text) => FindAll(Address().Matches(text));

    /// <summary>Finds the keys in a path that begins a text, such as a step's name. In other texts, that is the path of a file.</summary>
    public static IEnumerable<Range> FindAtStart(string text) => text.StartsWith('/') ? FindAll(FirstPath().Matches(text)) : [];

    /// <summary>Returns a segment without its parameters, such as <c>;jsessionid=…</c>, which are like a query.</summary>
    public static ReadOnlySpan<char> WithoutParameters(ReadOnlySpan<char> segment) =>
        segment.IndexOf(';') is >= 0 and var parameters ? segment[..parameters] : segment;

    public static ReadOnlySpan<char> WithoutExtension(ReadOnlySpan<char> segment)
    {
        var dot = segment.LastIndexOf('.');
        return dot > 0 && segment.Length - dot is > 1 and <= 6 && char.IsAsciiLetter(segment[dot + 1]) ? segment[..dot] : segment;
    }

    // Random text has more digits or capitals than words have. Dots are in the names of gRPC services, and in long signed tokens.
    public static bool IsRandom(ReadOnlySpan<char> text)
    {
        if (text.Length < 16 || (text.Length < 64 && text.ContainsAny('.', '%', '(')))
        {
            return false;
        }

        var (digits, upper, lower) = (0, 0, 0);
        foreach (var c in text)
        {
            digits += char.IsAsciiDigit(c) ? 1 : 0;
            upper += char.IsAsciiLetterUpper(c) ? 1 : 0;
            lower += char.IsAsciiLetterLower(c) ? 1 : 0;
        }

        var isMixed = upper > 0 && lower > 0;
        return (digits >= 2 && (isMixed || !text.ContainsAny('-', '_'))) || (isMixed && (upper + digits) * 3 >= text.Length);
    }

    private static IEnumerable<Range> FindAll(MatchCollection addresses) =>
        from address in addresses
        from segment in address.Groups["segment"].Captures
        let key = FindIn(segment.ValueSpan)
        where key.Length > 0
        select new Range(segment.Index + key.Start, segment.Index + key.Start + key.Length);

    private static (int Start, int Length) FindIn(ReadOnlySpan<char> segment)
    {
        const int MostWords = 16;
        var stem = WithoutExtension(WithoutParameters(segment)).TrimEnd(").,:");
        if (Guid.TryParseExact(stem, "D", out _))
        {
            // It is more often the ID of a record than a key. Its first group finds that record, and opens nothing.
            const int Shown = 9;
            return (Shown, stem.Length - Shown);
        }

        var start = 0;
        for (var words = 0; words < MostWords; words++)
        {
            if (IsRandom(stem[start..]) && !Words().IsMatch(stem[start..]))
            {
                return (start, stem.Length - start);
            }

            var separator = stem[start..].IndexOfAny(Separators);
            if (separator < 0)
            {
                break;
            }

            start += separator + 1;
        }

        return default;
    }

    // After a server, a method, or the status or the header of a redirect.
    [GeneratedRegex(
        """(\b(?i:https?|wss?)://[^/\s"'<>]*|\b(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|QUERY) [\w.:-]*|(→ 3\d\d|[Ll]ocation:) )"""
        + Segments,
        Options)]
    private static partial Regex Address();

    // Such as getTop10Products: words with a vowel and with capitals between them, and at most two numbers.
    [GeneratedRegex(
        @"^(?=.*[a-z][\d_-]*[A-Z])(?!(\D*\d+(?!\d)){3})(?>[A-Z]?(?=[a-z]*[aeiouy]|(?<=[AEIOU]))[a-z]{2,}|[Vv]?\d+|[-_])+$", Options)]
    private static partial Regex Words();

    [GeneratedRegex("^" + Segments, Options)]
    private static partial Regex FirstPath();
}
