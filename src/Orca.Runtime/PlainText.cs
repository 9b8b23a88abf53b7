using System.Globalization;
using System.Text.RegularExpressions;

namespace Orca;

/// <summary>Removes control characters from texts of tests and packages, which could otherwise change what a terminal shows.</summary>
internal static partial class PlainText
{
    /// <summary>Replaces control characters, including line breaks, with spaces.</summary>
    public static string OneLine(string text) => Replace(text, static c => char.IsControl(c));

    /// <summary>Replaces control characters with spaces, but keeps line breaks and tabs.</summary>
    public static string Lines(string text) => Replace(text, static c => char.IsControl(c) && c is not ('\n' or '\t'));

    /// <summary>Breaks up what GitHub Actions, Azure Pipelines, or TeamCity would take for a command in a log, such as <c>::error::</c>.</summary>
    public static string WithoutCommands(string text) => CommandStart().Replace(text, "$0 ");

    /// <summary>Returns as much of a text as fits into a length, without splitting an emoji, or a letter and its accent.</summary>
    public static ReadOnlySpan<char> Head(ReadOnlySpan<char> text, int most)
    {
        if (text.Length <= most || most <= 0)
        {
            return most <= 0 ? [] : text;
        }

        var end = 0;
        for (int next; (next = end + StringInfo.GetNextTextElementLength(text[end..])) <= most;)
        {
            end = next;
        }

        return text[..end];
    }

    /// <summary>Cuts a text that is longer than a length, and marks the cut.</summary>
    public static string Cut(string text, int most) => text.Length <= most ? text : $"{Head(text, most)}…";

    [GeneratedRegex(@"^[^\S\n]*:(?=:)|#(?=#(vso|teamcity)?\[)", RegexOptions.Multiline | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex CommandStart();

    private static string Replace(string text, Func<char, bool> isReplaced) =>
        HasControl(text) ? string.Concat(text.Select(c => isReplaced(c) ? ' ' : c)) : text;

    private static bool HasControl(ReadOnlySpan<char> text) =>
        text.ContainsAnyInRange('\0', '\x1F') || text.ContainsAnyInRange('\x7F', '\x9F');
}
