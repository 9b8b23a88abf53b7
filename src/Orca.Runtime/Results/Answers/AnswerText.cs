using Orca.Results.Console;
using Orca.Results.Files;
using Orca.Results.Text;
using Orca.Results.Views;

namespace Orca.Results.Answers;

/// <summary>Writes an answer for the console, and as a comment for a pull request.</summary>
internal static class AnswerText
{
    private const int MostUnfoldedRows = 8;
    private const int LongestTable = 4_000;

    public static string ToMarkdown(Answer answer)
    {
        var table = answer.Table;
        var label = Phrases.Capitalize(answer.Label);
        var clear = table.Rows.TakeWhile(row => row.Cells[^1]?.Tone is Tone.Bad or Tone.Good).Count();
        var unfolded = table.Rows.Length <= MostUnfoldedRows ? MostUnfoldedRows : Math.Min(clear, MostUnfoldedRows);
        string[] paragraphs =
        [
            $"{MarkdownTable.GetIcon(answer.Tone)} **{label}.** {MarkdownTable.Escape(answer.Sentence)}",
            .. answer.Diffs.Take(TextDiff.MostUnfolded).Select(diff => diff.ToMarkdown()),
            string.Join('\n', ListNotes(answer).Select(note => $"- {MarkdownTable.Escape(note)}")),
            .. MarkdownTable.Write(table, (_, index) => index < unfolded, LongestTable),
            MarkdownTable.Escape(answer.Scope),
        ];
        return string.Join("\n\n", paragraphs.Where(text => text.Length > 0)) + "\n";
    }

    /// <summary>Writes the lines for the console. The sentence and the path come last, where a small terminal still shows them.</summary>
    public static IEnumerable<string> ToLines(Answer answer, string? folder, bool withTable, ConsoleColors ink, int width) =>
    [
        .. withTable ? ConsoleSummary.WriteTable(answer.Table, ink, width) : [],
        "",
        .. Column.Wrap(answer.Sentence, width - 1).Select(line => $" {ink.Strong(line)}"),
        .. answer.Diffs.Take(TextDiff.MostUnfolded).SelectMany(diff => diff.ToLines(ink, width)),
        .. ListNotes(answer).SelectMany(note => Column.Wrap(note, width - 3).Select((line, i) => (i == 0 ? " · " : "   ") + line)),
        .. Column.Wrap(answer.Scope, width - 1).Select(line => $" {ink.Faint(line)}"),
        "",
        $" {ink.Paint(answer.Label.ToUpperInvariant(), answer.Tone)}",
        .. folder is null ? [] : (string[])[LinkToPage(folder, ink)],
    ];

    private static IEnumerable<string> ListNotes(Answer answer) => answer.Diffs.Count - TextDiff.MostUnfolded is > 0 and var more
        ? answer.Notes.Append($"{ReportFiles.PageName} shows {Figures.Count(more, "more change")} of SQL.")
        : answer.Notes;

    private static string LinkToPage(string folder, ConsoleColors ink) =>
        ink.Link(Path.Combine(ConsoleSummary.Here(folder), ReportFiles.PageName), Path.Combine(folder, ReportFiles.PageName));
}
