using System.Text;
using System.Text.RegularExpressions;
using Orca.Results.Text;
using Orca.Results.Views;
using static Orca.Results.Views.MarkdownTable;

namespace Orca.Results.Files;

/// <summary>Writes <c>summary.md</c>, a short summary for pull requests.</summary>
internal static partial class SummaryFile
{
    // GitHub accepts comments of up to 65,536 characters.
    private const int LongestTable = 8_000;
    private const int LongestTables = 48_000;
    private const int MostUnfoldedCounts = 10;

    public static string Write(RunReport report)
    {
        var text = new StringBuilder();
        void Line(string line = "") => text.Append(line).Append('\n');

        var sentence = report.Sentence;
        Line($"{(sentence.IsWarning ? "⚠️" : Icon(report.Verdict))} **{Escape(sentence.Text)}** {Escape($"{sentence.Effect} {sentence.Advice}".Trim())}".TrimEnd());
        foreach (var lead in DiagnosisText.Leads(report.Diagnosis))
        {
            Line($"\n{Escape(lead)}");
        }

        if (sentence.Request is { } request)
        {
            // The fence is longer than any run of backticks that the target has sent.
            var shown = PlainText.Lines(request.Text.ReplaceLineEndings("\n"));
            var fence = new string('`', Backticks().Matches(shown).Select(run => run.Length + 1).Append(3).Max());
            Line($"\n{fence}\n{shown}\n{fence}");
        }

        var others = report.FurtherReasons
            .Select(reason => $"{reason.Text} {reason.Advice}".TrimEnd()
                + (reason.Windows.IsEmpty ? "" : $" ({Figures.Windows(reason.Windows)})"))
            .Concat(report.Notes).Concat(DiagnosisText.Remarks(report)).ToList();
        if (others.Count > 0)
        {
            Line();
            others.ForEach(other => Line($"- {Escape(other)}"));
        }

        Line();
        Line(Escape(Totals(report) + string.Concat(WorkText.ListUncounted(report.Totals).Select(part => $" {part}."))));
        if (RequestText.Totals(report) is { } requests)
        {
            Line();
            Line(Escape($"{requests}. Responses: {RequestText.ListResponses(RequestText.OfSteps(report))}. {RequestText.Slowest(report)}".TrimEnd()));
        }

        foreach (var paragraph in WriteTables(report))
        {
            Line($"\n{paragraph}");
        }

        return text.ToString();
    }

    // A comment in a pull request shows the thresholds and the scenarios. Readers can unfold the rest.
    private static IEnumerable<string> WriteTables(RunReport report)
    {
        var tables = RunTables.List(report).SelectMany(section => section.Tables)
            .Where(table => table.For.HasFlag(Outputs.Markdown) && table.Rows.Length > 0).ToList();

        // Two more parts need room: the thresholds, and the scenarios above the fold of their steps.
        var longest = Math.Min(LongestTable, LongestTables / (tables.Count + 2));
        return MarkdownTable.Write(RunTables.Thresholds(report), (_, _) => true, longest).Concat(
            tables.SelectMany(table => MarkdownTable.Write(table, (row, index) => IsUnfolded(table, row, index), longest)));

        static bool IsUnfolded(Table table, TableRow row, int index) =>
            row.Kind is RowKind.Group or RowKind.Aspect || (table.Title == CountTables.Title && index < MostUnfoldedCounts);
    }

    private static string Icon(Verdict verdict) => verdict switch
    {
        Verdict.Passed => "✅",
        Verdict.Invalid => "⚠️",
        Verdict.Aborted => "⛔",
        _ => "❌",
    };

    private static string Totals(RunReport report) => $"{report.Name}: {report.Verdict.ToString().ToLowerInvariant()}. " + (report.StartTime is null
        ? $"Run {report.RunId} never began."
        : $"{Figures.Count(report.Totals.Finished, "iteration")} at {Figures.Rate(report.Totals.Rate)}, "
            + $"{Figures.Count(report.Totals.Failed)} failed, in {Figures.Clock(report.RunTime)} "
            + $"on {Figures.Count(report.Places, "drone")}."
            + (report.WarmUp > TimeSpan.Zero ? $" The figures leave out {Figures.Clock(report.WarmUp)} of warm-up." : ""));

    [GeneratedRegex("`+")]
    private static partial Regex Backticks();
}
