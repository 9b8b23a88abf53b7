using System.Text.RegularExpressions;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Tracing;

/// <summary>Writes the regular expression that finds a value in a script, a link, or any other text, by what stands before it.</summary>
internal static partial class Patterns
{
    private const int MostOccurrences = 20;
    private const int MostBefore = 100;

    /// <summary>Returns the shortest pattern whose first match is the value, or null.</summary>
    /// <param name="content">The text to search.</param>
    /// <param name="text">The value.</param>
    /// <param name="fits">Says whether an occurrence counts, by the name and the text before it.</param>
    /// <param name="isPersonal">Tells the words that another user or iteration wouldn't see.</param>
    public static Occurrence? Find(string content, string text, Func<string, string, bool> fits, Func<string, bool> isPersonal)
    {
        var patterns = from found in Occurrences(content, text).Take(50 * MostOccurrences)
                       let before = content[Math.Max(0, found.Start - MostBefore)..found.Start]
                       let nearby = before[^Math.Min(30, before.Length)..]
                       let name = NameAtEnd().Match(before).Groups[1].Value
                       where fits(name, nearby)
                       let capture = Capture(content[found.Start..found.End], text, content.ElementAtOrDefault(found.End))
                       let pattern = Contexts(before, found.Start <= MostBefore, isPersonal).Select(context => context + capture)
                           .FirstOrDefault(pattern => Escapes.Match(content, pattern) == text)
                       select pattern is null ? null : new Occurrence(pattern, name, nearby);
        return patterns.Take(MostOccurrences).OfType<Occurrence>().MinBy(found => found.Pattern.Length);
    }

    /// <summary>Returns the longest part of a value that no encoding changes.</summary>
    public static string CoreOf(string text) => Plain().Matches(text).Select(run => run.Value).MaxBy(run => run.Length) ?? "";

    private static IEnumerable<(int Start, int End)> Occurrences(string content, string text)
    {
        var first = Plain().Match(text) is { Success: true, Index: 0 } run ? run.Value : "";
        for (var at = 0; at < content.Length && (at = content.IndexOf(first, at, StringComparison.Ordinal)) >= 0; at++)
        {
            var beginsWord = at == 0 || !char.IsLetterOrDigit(content[at - 1]) || (at >= 3 && content[at - 3] == '%');
            if (beginsWord && EndOf(content, at, text) is { } end && (end == content.Length || !char.IsLetterOrDigit(content[end])))
            {
                yield return (at, end);
            }
        }
    }

    // Each character can stand for itself, or be escaped.
    private static int? EndOf(string content, int at, string text)
    {
        foreach (var character in text)
        {
            var escape = at < content.Length && content[at] is '%' or '&' or '\\' ? Escape().Match(content, at).Value : "";
            if (escape is not "" && Escapes.Decode(escape) == $"{character}")
            {
                at += escape.Length;
            }
            else if (at == content.Length || content[at++] != character)
            {
                return null;
            }
        }

        return at;
    }

    private static string Capture(string written, string text, char next)
    {
        if (text.Length < 8 && text.All(char.IsAsciiDigit))
        {
            return @"(\d+)";
        }

        var ends = string.Concat($"\"'<{next}".Distinct().Where(end => end > ' ' && !written.Contains(end))
            .Select(end => end is '\\' or ']' or '[' or '-' ? $@"\{end}" : $"{end}"));
        return next is '"' or '\'' ? $"([^{next}]+)" : $"([^{ends}{(written.Contains(' ') ? @"\n" : @"\s")}]+)";
    }

    /// <summary>Returns ever longer patterns for the text before a value. Each begins with a word.</summary>
    private static IEnumerable<string> Contexts(string before, bool isAtStart, Func<string, bool> isPersonal)
    {
        var context = "";
        foreach (var piece in Piece().Matches(before).Skip(isAtStart ? 0 : 1).Select(piece => piece.Value).Reverse())
        {
            var varies = piece[0] != '%' && (Shapes.MayVary(piece) || isPersonal(piece));
            context = piece switch
            {
                _ when varies => @"[\w-]+",
                _ when char.IsWhiteSpace(piece[0]) => @"\s*",
                _ => Regex.Escape(piece),
            } + context;
            if (!varies && piece.Any(char.IsLetter) && piece is not ("value" or "content" or "quot" or ['%', ..]))
            {
                yield return context;
            }
        }

        if (isAtStart)
        {
            yield return "^" + context;
        }
    }

    [GeneratedRegex("[A-Za-z0-9]+")]
    private static partial Regex Plain();

    [GeneratedRegex(@"\G(%[0-9a-fA-F]{2}|&#?\w{1,6};|\\(u\w{4}|x\w\w|.))")]
    private static partial Regex Escape();

    [GeneratedRegex(@"%[0-9A-F]{2}|[\w-]+|\s+|.")]
    private static partial Regex Piece();

    [GeneratedRegex("""([\w-]+)["'\\\s]*[=:/(>]["'\\\s]*$""", RegexOptions.RightToLeft)]
    private static partial Regex NameAtEnd();
}

internal sealed record Occurrence(string Pattern, string Name, string Nearby);
