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

    [GeneratedRegex(@"^[^\S\n]*:(?=:)|#(?=#(vso|teamcity)?\[)", RegexOptions.Multiline | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex CommandStart();

    private static string Replace(string text, Func<char, bool> isReplaced) =>
        text.Any(isReplaced) ? string.Concat(text.Select(c => isReplaced(c) ? ' ' : c)) : text;
}
