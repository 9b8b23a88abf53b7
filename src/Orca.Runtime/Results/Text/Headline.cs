using System.Text.RegularExpressions;

namespace Orca.Results.Text;

/// <summary>Takes a short headline from the text of a result, which can quote long names and messages, or be of an older release.</summary>
internal static partial class Headline
{
    private const int MostWords = 25, MostCharacters = 180, FewestWords = 4;

    // No sentence or clause ends inside quotes or parentheses.
    private const string Enclosed = """(?<!\w)'[^']{0,300}'(?!\w)|"[^"]{0,300}"|\([^()]{0,300}\)""";

    public static string Of(string text) => Split(text).Headline;

    /// <summary>Returns the first sentence, or as many of its clauses as fit, and what is left of the text.</summary>
    public static (string Headline, string Details) Split(string text)
    {
        var (first, others) = SplitFirstSentence(text);
        if (Fits(first))
        {
            return (first, others);
        }

        var cut = ClauseEnd().Matches(first).Where(match => match.Groups["end"].Success)
            .TakeWhile(match => Fits($"{first[..match.Index]}.")).LastOrDefault();
        if (cut is null || CountWords(first[..cut.Index]) < FewestWords)
        {
            var words = string.Join(' ', first.Split(' ').Take(MostWords));
            return (Column.Fit($"{words}…", MostCharacters), text);
        }

        var moved = CommonFirstWord().Replace(first[(cut.Index + cut.Length)..], word => Phrases.Capitalize(word.Value));
        return ($"{first[..cut.Index]}.", $"{moved} {others}".TrimEnd());
    }

    /// <summary>Splits a text after its first sentence. A threshold's value and its limit count as one.</summary>
    public static (string First, string Others) SplitFirstSentence(string text) =>
        SentenceEnd().Matches(text).FirstOrDefault(match => match.Groups["end"].Success) is { } end
            ? (text[..end.Index], text[(end.Index + end.Length)..])
            : (text, "");

    private static bool Fits(string text) => text.Length <= MostCharacters && CountWords(text) <= MostWords;

    private static int CountWords(string text) => text.AsSpan().Count(' ') + 1;

    [GeneratedRegex(Enclosed + @"|(?<end>(?<=\.)(?<!\be\.g\.|\bi\.e\.)(?>\s+)(?!It must ))")]
    private static partial Regex SentenceEnd();

    [GeneratedRegex(Enclosed + "|(?<end>[.:;] |, (?=so |but ))")]
    private static partial Regex ClauseEnd();

    // Any other word can be a name.
    [GeneratedRegex("^(?:a|all|an|but|it|its|no|one|so|the|their|they)(?= )")]
    private static partial Regex CommonFirstWord();
}
