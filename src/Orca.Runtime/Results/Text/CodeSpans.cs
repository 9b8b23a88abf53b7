using System.Text.RegularExpressions;

namespace Orca.Results.Text;

/// <summary>Finds the SQL, the options, and the methods in a sentence, so that pages and Markdown can set them as code.</summary>
internal static partial class CodeSpans
{
    // A query can have quotes itself.
    private const string QuotedQuery = """(?<=").{1,250}?(?="\.(?: [A-Z]|$))""";
    private const string Query = @"(?:SELECT|INSERT|UPDATE|DELETE FROM|WITH) .{1,250}?(?=,? (?:once|[\d,.]+ times)\b|\.(?: [A-Z]|$))";
    private const string Option = """--[a-z][a-z-]+(?: "[^"]{1,250}"| \d+\w*| [\w.]+=\w+)?""";
    private const string Method = @"[A-Z]\w*(?:\.\.?[A-Za-z]\w*)+(?: \([\w.]+(?::\d+)?\))?";

    /// <summary>Writes a sentence, with one function for its words and one for its code.</summary>
    public static string Write(string text, Func<string, string> writeWords, Func<string, string> writeCode) =>
        string.Concat(Code().Split(text).Select((part, index) => index % 2 == 0 ? writeWords(part) : writeCode(part)));

    public static Trusted ToHtml(string text) => new(Write(text, Markup.Escape, code => $"<code>{Markup.Escape(code)}</code>"));

    // Splitting at a group puts what it matched at the odd places.
    [GeneratedRegex($"""(?<=(?:^|\s)"?)({QuotedQuery}|{Query}|{Option}(?: {Option})*|{Method})""")]
    private static partial Regex Code();
}
