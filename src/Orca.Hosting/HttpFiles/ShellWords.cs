using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace Orca.Hosting.HttpFiles;

/// <summary>Splits a command into the arguments that bash or cmd would pass to it. It runs nothing, and expands nothing.</summary>
/// <remarks>A line break separates arguments even without a continuation mark. A pipe or a redirection ends the command.</remarks>
internal static partial class ShellWords
{
    private const string Unclosed = "A quote of this command isn't closed. Close it.";

    public static List<string> Split(string command) =>
        IsForCmd().IsMatch(command) ? SplitWindows(RemoveCarets(command)) : SplitBash(command);

    private static List<string> SplitBash(string command)
    {
        List<string> words = [];
        StringBuilder? word = null;
        foreach (var token in BashToken().Scan(command + "\n"))
        {
            if (token.Groups["space"].Success || token.Groups["end"].Success)
            {
                words.AddRange(word is null ? [] : [word.ToString()]);
                word = null;
            }
            else if (!token.Groups["skip"].Success)
            {
                (word ??= new()).Append(ReadBashToken(token.Value));
            }

            if (token.Groups["end"].Success)
            {
                break;
            }
        }

        return words;
    }

    private static string ReadBashToken(string token) => token switch
    {
        "'" or "\"" => throw new FormatException(Unclosed),
        ['$', '\'', .. var text, _] => ReadEscapes(text),
        ['\'', .. var text, _] => text,
        ['"', .. var text, _] => InDoubleQuotes().Replace(text, found => ReadBashToken(found.Value)),
        ['\\', '\n'] => "",
        ['\\', .. var character] => character,
        ['$', _, ..] or "`" => throw new FormatException(
            "This command uses a variable or a command of the shell. Write {{$processEnv NAME}}, or put the text in single quotes."),
        _ => token,
    };

    // In $'…', a run of \x or octal escapes spells bytes.
    private static string ReadEscapes(string text) => Escape().Replace(text, found =>
    {
        if (found.Groups["byte"].Captures is { Count: > 0 } escapes)
        {
            byte[] bytes = [.. escapes.Select(escape => escape.Value is ['x', .. var hex]
                ? Convert.ToByte(hex, 16)
                : unchecked((byte)Convert.ToInt32(escape.Value, 8)))];
            return Utf8.IsValid(bytes)
                ? Encoding.UTF8.GetString(bytes)
                : throw new FormatException(
                    "This command has bytes that aren't UTF-8 text. Send them from a file, with --data-binary @file.");
        }

        return found.Value[1..] switch
        {
            ['u', _, ..] code => $"{(char)int.Parse(code.AsSpan(1), NumberStyles.HexNumber, CultureInfo.InvariantCulture)}",
            [var letter] when "abefnrtv".IndexOf(letter) is >= 0 and var i => $"{"\a\b\e\f\n\r\t\v"[i]}",
            "\\" or "'" or "\"" or "?" => found.Value[1..],
            _ => found.Value,
        };
    });

    // cmd removes its carets outside quotes. One at the end of a line escapes the first character of the next.
    private static string RemoveCarets(string command)
    {
        var tokens = CmdToken().Scan(command).TakeWhile(token => !token.Groups["end"].Success);
        return string.Concat(tokens.Select(token => token.Groups["escaped"] is { Success: true } escaped ? escaped.Value : token.Value));
    }

    // By the rules of Microsoft's C runtime, backslashes escape only before a quote.
    private static List<string> SplitWindows(string command)
    {
        List<string> words = [];
        StringBuilder? word = null;
        var (isQuoted, hasJustClosed) = (false, false);
        foreach (var token in WindowsToken().Scan(command + "\n"))
        {
            var (text, followsQuote) = (token.Value, hasJustClosed);
            hasJustClosed = false;
            if (!isQuoted && text is " " or "\t" or "\n")
            {
                words.AddRange(word is null ? [] : [word.ToString()]);
                word = null;
            }
            else if (text[^1] != '"')
            {
                (word ??= new()).Append(text);
            }
            else if (text.Length % 2 == 0)
            {
                (word ??= new()).Append('\\', (text.Length - 1) / 2).Append('"');
            }
            else
            {
                // Two quotes inside quotes are one.
                (word ??= new()).Append('\\', text.Length / 2).Append(followsQuote && text.Length == 1 ? "\"" : "");
                (hasJustClosed, isQuoted) = (isQuoted, !isQuoted);
            }
        }

        return isQuoted ? throw new FormatException(Unclosed) : words;
    }

    [GeneratedRegex("""\A\s*curl\.exe\s[^']*\z|\A[^']*?\s\^("|[ \t]*\n)""", RegexOptions.IgnoreCase)]
    private static partial Regex IsForCmd();

    [GeneratedRegex(
        """
        (?<skip>\\[ \t]*\n) | (?<space>\s | ;(?=\s) | (?<=\s)\#.*) | (?<end>(?<=\s)(\|\s* | 2?>)) | \{\{[^{}\n]*\}\}
        | \$'(?>\\[\s\S]|[^'\\]+)*' | '[^']*' | "(?>\\[\s\S]|[^"\\]+)*" | \\. | \$[A-Za-z_{(] | \w+ | .
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex BashToken();

    [GeneratedRegex("""\{\{[^{}\n"\\]*\}\}|\\[$`"\\\n]|\$[A-Za-z_{(]|`""")]
    private static partial Regex InDoubleQuotes();

    [GeneratedRegex(@"(?>\\(?<byte>x[0-9A-Fa-f]{1,2}|[0-7]{1,3}))+|\\u[0-9A-Fa-f]{1,4}|\\.")]
    private static partial Regex Escape();

    [GeneratedRegex("""\^(\n|(?<=\s\^)[ \t]+\n)?(?<escaped>[\s\S]?)|"[^"\n]*"?|(?<end>(?<=\s)[|>])|[\s\S]""")]
    private static partial Regex CmdToken();

    [GeneratedRegex("""\{\{[^{}\n"]*\}\}|\\+"?|[\s\S]""")]
    private static partial Regex WindowsToken();
}
