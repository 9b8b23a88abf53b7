using System.Text.RegularExpressions;
using Xunit;

namespace Orca.TestKit;

/// <summary>A page of the manual whose marked parts come from the code. The text between them is written by hand.</summary>
/// <remarks>A page is named by its path in <c>docs</c>, such as <c>reference/plan</c>.</remarks>
public static partial class GeneratedPage
{
    private const string UpdateVariable = "ORCA_UPDATE_DOCS";

    public static string Read(string page) => File.ReadAllText(PathOf(page)).ReplaceLineEndings("\n");

    /// <summary>Fails unless the page has exactly these parts. With <c>ORCA_UPDATE_DOCS=1</c>, it writes them.</summary>
    public static void Check(string page, params (string Name, string Text)[] parts)
    {
        var (committed, texts) = (Read(page), parts.ToDictionary());
        var marked = Part().Matches(committed).Select(part => part.Groups["name"].Value).ToList();
        Faults.None(
        [
            .. texts.Keys.Except(marked).Select(name => $"Add the lines <!-- generated: {name} --> and <!-- end --> to {PathOf(page)}"),
            .. marked.Except(texts.Keys).Select(name => $"Remove the part '{name}' from {PathOf(page)}"),
        ]);

        var current = Part().Replace(committed, part => $"{part.Groups["start"]}\n\n{texts[part.Groups["name"].Value]}\n\n<!-- end -->");
        if (Environment.GetEnvironmentVariable(UpdateVariable) == "1")
        {
            File.WriteAllText(PathOf(page), current);
            return;
        }

        var project = $"tests/{AppDomain.CurrentDomain.FriendlyName}";
        Assert.True(
            current == committed,
            $"docs/{page}.md differs from the code. To update it, run:\n"
            + $"{UpdateVariable}=1 dotnet test --project {project} --filter-namespace Orca.Tests.Reference");
    }

    public static string Table(string[] columns, IEnumerable<string[]> rows) =>
        string.Join('\n', [Row(columns), $"|{string.Concat(columns.Select(_ => "---|"))}", .. rows.Select(Row)]);

    /// <summary>Turns plain text into Markdown. Options, addresses, and words that Markdown would misread become code.</summary>
    public static string FromText(string text) => CodeWord().Replace(text, word => $"`{word.Value.Trim('\'')}`");

    /// <summary>Returns the part of a description that the manual shows. Editors and <c>--help</c> show the rest.</summary>
    public static string FirstSentence(string text) => text.Split(". ")[0].TrimEnd('.') + ".";

    /// <summary>Returns the first sentence of a description, and the default with which the description ends.</summary>
    public static string[] Summarize(string text) =>
        [FirstSentence(text), text.Split(" Default: ") is [_, var value] ? value.TrimEnd('.') : ""];

    private static string PathOf(string page) => Repository.PathOf("docs", $"{page}.md");

    private static string Row(string[] cells) => $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", "\\|")))} |";

    [GeneratedRegex("(?<start><!-- generated: (?<name>[^>]+) -->).*?<!-- end -->", RegexOptions.Singleline)]
    private static partial Regex Part();

    [GeneratedRegex("""
        "[^"]+"|'orca [^']+'|(?<=: )orca .*|(?<=^|[ (])(--\w|[^ (]*([*@_~\[]|<\w|://))\S*?(?=[.,;:]?( |$))
        """)]
    private static partial Regex CodeWord();
}
