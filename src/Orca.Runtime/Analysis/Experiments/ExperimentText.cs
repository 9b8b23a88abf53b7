using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Outputs.Views;
using Orca.Results.Text;

namespace Orca.Analysis.Experiments;

/// <summary>Writes an answer for the console, and as a comment for a pull request.</summary>
internal static class ExperimentText
{
    private const int MostRows = 8, LongestTable = 4_000, MostDiffsInMarkdown = 10, MostDiffsOnConsole = 3;

    public static string ToMarkdown(ExperimentResult answer)
    {
        var (highlights, table, diffs) = (answer.Highlights, answer.Table, answer.Diffs);
        string[] evidence =
        [
            SummaryText.WriteList(answer.Evidence),
            .. diffs.Take(MostDiffsInMarkdown).Select(diff => diff.ToMarkdown()),
            NameMoreDiffs(diffs.Count - MostDiffsInMarkdown),
        ];
        string[] others =
        [
            MarkdownTable.Escape(answer.Scope),
            MarkdownTable.Fold(ExperimentResult.EvidenceTitle, string.Join("\n\n", evidence).Trim()),
            .. table.Rows.Length == highlights.Rows.Length ? [] : MarkdownTable.Write(table, (_, _) => false, LongestTable),
        ];
        var verdict = $"{MarkdownTable.GetIcon(answer.BadgeTone)} **{Phrases.Capitalize(answer.Badge)}.**";
        var failures = MarkdownTable.Write(highlights, (_, index) => index < MostRows, LongestTable);
        return SummaryText.ToMarkdown(answer.Summary, verdict, failures, others);
    }

    /// <summary>Writes the lines for the console. The result comes after the evidence, because a terminal shows the last lines.</summary>
    public static IEnumerable<string> ToLines(ExperimentResult answer, string? folder, bool withTable, ConsoleColors ink, int width)
    {
        // A failure already quotes its new queries.
        var diffs = answer.Diffs.Where(diff => diff.Lines.Length > 1 || answer.Tone != Tone.Bad).Take(MostDiffsOnConsole).ToList();
        string[] evidence =
        [
            .. answer.Evidence.SelectMany(text => SummaryText.Wrap(" · ", text, width)),
            .. diffs.SelectMany(diff => diff.ToLines(ink, width)),
            .. SummaryText.Wrap(" · ", NameMoreDiffs(answer.Diffs.Count - diffs.Count), width),
        ];
        var failures = withTable ? ConsoleSummary.WriteTableApart(answer.Highlights with { MostRows = MostRows }, ink, width) : [];
        var mark = answer.BadgeTone switch { Tone.Good => '✓', Tone.Bad => '✗', _ => '!' };
        return
        [
            .. evidence is [] ? [] : evidence.Prepend(""),
            .. SummaryText.ToLines(answer.Summary, failures, ink, width),
            .. SummaryText.Wrap(" ", answer.Scope, width).Select(ink.Faint),
            $" {ink.Paint($"{mark} {answer.Badge.ToUpperInvariant()}", answer.BadgeTone)}",
            .. folder is null ? [] : (string[])[LinkToPage(folder, ink)],
        ];
    }

    private static string NameMoreDiffs(int count) =>
        count > 0 ? $"{ReportFiles.PageName} shows {Figures.Count(count, "more change")} of SQL." : "";

    private static string LinkToPage(string folder, ConsoleColors ink) =>
        ink.Link(Path.Combine(ConsoleSummary.Here(folder), ReportFiles.PageName), Path.Combine(folder, ReportFiles.PageName));
}
