using System.Text.RegularExpressions;

namespace Orca.Tool.Recordings.Words;

/// <summary>Judges names and values by how they look.</summary>
internal static partial class Shapes
{
    public const RegexOptions AnyCase = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    /// <summary>Returns the words of a name such as <c>X-CSRFToken</c> or <c>post_ID</c>, in lower case.</summary>
    public static List<string> WordsOf(string name) => [.. Word().Matches(name).Select(word => word.Value.ToLowerInvariant())];

    /// <summary>Returns whether two words differ only in a short ending, as <c>shelf</c> and <c>shelves</c> do.</summary>
    public static bool HaveOneStem(string word, string other)
    {
        var (common, shorter) = (word.AsSpan().CommonPrefixLength(other), Math.Min(word.Length, other.Length));
        return Math.Abs(word.Length - other.Length) <= 3 && common >= 3 && common >= (common > 3 ? shorter - 1 : shorter);
    }

    /// <summary>Returns an English word without its plural ending, for the name of a variable.</summary>
    public static string Singular(string word) => word switch
    {
        [.. var stem, 'i', 'e', 's'] => stem + "y",
        [.. var stem, 'l', 'v', 'e', 's'] => stem + "lf",
        [.., 's', 's', 'e', 's'] or [.., 'c' or 's', 'h', 'e', 's'] or [.., 'x', 'e', 's'] => word[..^2],
        [.., not ('s' or 'u'), 's'] => word[..^1],
        _ => word,
    };

    /// <summary>Returns the word that a path is about, such as <c>orders</c> for <c>/orders/7</c> and <c>/orders/save</c>.</summary>
    public static string TopicOf(IEnumerable<string> segments)
    {
        var last = segments.Where(segment => segment is not ("" or "api")).Reverse().SkipWhile(MayVary)
            .TakeWhile(segment => !MayVary(segment)).Take(2).ToList();
        return last.Find(segment => segment.EndsWith('s')) ?? last.FirstOrDefault("");
    }

    /// <summary>Returns a text in lower case, with one space in place of all that isn't a letter or a digit.</summary>
    public static string LettersOf(string text) => Separators().Replace(text, " ").Trim().ToLowerInvariant();

    /// <summary>Returns whether a text looks as if a program has drawn it.</summary>
    public static bool IsRandom(string text) => text.Length >= 8 && TokenCharacters().IsMatch(text)
        && (Hexadecimal().IsMatch(text) || ChangeOfKind().Count(text) >= Math.Max(3, text.Length / 7));

    /// <summary>Returns whether a part of an address may differ for another user or iteration.</summary>
    public static bool MayVary(string text) =>
        (text.Any(char.IsAsciiDigit) && text is not ['v', _] and not ['v', _, '.', _]) || IsRandom(text);

    /// <summary>Returns whether a field has a credential, or a token against forgery.</summary>
    public static bool IsToken(string name, string value) => value.Length >= 6 && !value.All(char.IsAsciiLetterLower)
        && (Credentials.IsName(name) || TokenName().IsMatch(name) || WebToken().IsMatch(value));

    /// <summary>Returns where a text has a word that isn't a part of a longer one, or -1.</summary>
    public static int IndexOfWord(this string text, string word, int from = 0)
    {
        for (var at = from; word.Length > 0 && (at = text.IndexOf(word, at, StringComparison.Ordinal)) >= 0; at++)
        {
            if (!IsInWord(at - 1) && !IsInWord(at + word.Length))
            {
                return at;
            }
        }

        return -1;

        bool IsInWord(int at) => at >= 0 && at < text.Length && char.IsLetterOrDigit(text[at]);
    }

    public static bool HasWord(this string text, string word) => text.IndexOfWord(word) >= 0;

    [GeneratedRegex(@"(pass(wor[dt]|wd|phrase)|pwd|(?<![a-z])(pass|pw))\d?\]?$", AnyCase)]
    public static partial Regex PasswordName();

    [GeneratedRegex("user|login|e-?mail|account|identi|owner|author|^log$|^name$|by$", AnyCase)]
    public static partial Regex UserName();

    [GeneratedRegex("[A-Z]+(?![a-z])|[A-Z]?[a-z]+")]
    private static partial Regex Word();

    [GeneratedRegex(@"[\W_]+")]
    private static partial Regex Separators();

    [GeneratedRegex(@"^(?!\d{4}-\d\d-\d\d)[\w+/=.~:|$-]+$")]
    private static partial Regex TokenCharacters();

    [GeneratedRegex("^(?=.*[0-9])[0-9a-fA-F-]+$")]
    private static partial Regex Hexadecimal();

    [GeneratedRegex("[a-z](?=[A-Z](?![a-z]{3}))|[A-Za-z](?=[0-9])|[0-9](?=[A-Za-z])")]
    private static partial Regex ChangeOfKind();

    [GeneratedRegex(@"[cx]srf|nonce|session$|^sid$|ticket$|^__(VIEWSTATE|EVENTVALIDATION)$", AnyCase)]
    private static partial Regex TokenName();

    [GeneratedRegex(@"^eyJ[\w-]+\.[\w-]*\.")]
    private static partial Regex WebToken();
}
