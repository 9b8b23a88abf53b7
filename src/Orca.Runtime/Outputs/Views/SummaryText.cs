using Orca.Results;
using Orca.Results.Text;
using static Orca.Outputs.Views.MarkdownTable;

namespace Orca.Outputs.Views;

/// <summary>Writes a <see cref="ResultSummary"/> for the console and as Markdown, around the table of what failed.</summary>
internal static class SummaryText
{
    public static IEnumerable<string> ToLines(ResultSummary summary, IEnumerable<string> failures, ConsoleColors ink, int width) =>
    [
        "",
        .. Wrap(" ", summary.Headline, width).Select(ink.Strong),
        .. summary.Causes.Prepend(summary.Details).SelectMany(text => Wrap(" ", text, width)),
        .. summary.Warnings.SelectMany(warning => Wrap(" ! ", warning.TextWithWindows, width)).Select(ink.Doubtful),
        .. failures,
        .. Wrap(" ", summary.Advice ?? "", width),
        .. summary.Notes.SelectMany(note => Wrap(" · ", note, width)).Select(ink.Faint),
    ];

    /// <summary>Wraps a text, with a mark before its first line.</summary>
    public static IEnumerable<string> Wrap(string mark, string text, int width) =>
        Column.Wrap(text, width - mark.Length).Select((line, index) => (index == 0 ? mark : new string(' ', mark.Length)) + line);

    /// <param name="summary">The texts.</param>
    /// <param name="verdict">The Markdown before the headline.</param>
    /// <param name="failures">The paragraphs that show what failed.</param>
    /// <param name="others">The paragraphs after the advice.</param>
    public static string ToMarkdown(ResultSummary summary, string verdict, IEnumerable<string> failures, IEnumerable<string> others)
    {
        string[] paragraphs =
        [
            $"{verdict} {WriteSentence(summary.Headline)}",
            .. summary.Causes.Prepend(summary.Details).Select(WriteSentence),
            WriteList(summary.Warnings.Select(warning => $"{GetIcon(Tone.Doubtful)} {warning.TextWithWindows}")),
            .. failures,
            WriteSentence(summary.Advice ?? ""),
            .. others,
            Fold(Figures.Count(summary.Notes.Count, "note"), WriteList(summary.Notes)),
        ];
        return string.Join("\n\n", paragraphs.Where(text => text.Length > 0)) + "\n";
    }

    public static string WriteList(IEnumerable<string> items) => string.Join('\n', items.Select(item => $"- {WriteSentence(item)}"));
}
