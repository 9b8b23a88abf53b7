using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;
using static Orca.Outputs.Views.MarkdownTable;

namespace Orca.Outputs.Files;

/// <summary>Writes <c>summary.md</c>, a short summary for pull requests.</summary>
internal static class SummaryFile
{
    // GitHub accepts comments of up to 65,536 characters.
    private const int LongestTable = 8_000;
    private const int LongestTables = 48_000;
    private const int MostUnfoldedCounts = 10;

    public static string Write(RunReport report)
    {
        var tables = RunTables.List(report).SelectMany(section => section.Tables)
            .Where(table => table.For.HasFlag(ShownIn.Markdown) && table.Rows.Length > 0).ToList();

        // Two more parts need room: the thresholds, and the scenarios above the fold of their steps.
        var longest = Math.Min(LongestTable, LongestTables / (tables.Count + 2));
        var verdict = report.Sentence.IsWarning ? "⚠️ **Passed with a warning.**" : $"{Icon(report.Verdict)} **{report.Verdict}.**";
        string[] failures =
            [WriteRequest(report.Sentence.Request), .. MarkdownTable.Write(RunTables.Thresholds(report), (_, _) => true, longest)];
        string[] others =
        [
            Escape(Totals(report) + string.Concat(WorkText.ListUncounted(report.Totals).Select(part => $" {part}."))),
            Escape(DescribeRequests(report)),
            .. tables.SelectMany(table => MarkdownTable.Write(table, (row, index) => IsUnfolded(table, row, index), longest)),
        ];
        return SummaryText.ToMarkdown(ResultSummary.Of(report), verdict, failures, others);
    }

    // A comment in a pull request shows the thresholds and the scenarios. Readers can unfold the rest.
    private static bool IsUnfolded(Table table, TableRow row, int index) =>
        row.Kind is RowKind.Group or RowKind.Aspect || (table.Title == CountTables.Title && index < MostUnfoldedCounts);

    private static string WriteRequest(FailedRequest? request)
    {
        if (request is null)
        {
            return "";
        }

        var shown = PlainText.Lines(request.Text.ReplaceLineEndings("\n"));
        var fence = Fence(shown, least: 3);
        return $"{fence}\n{shown}\n{fence}";
    }

    private static string DescribeRequests(RunReport report) => RequestText.Totals(report) is { } requests
        ? $"{requests}. Responses: {RequestText.ListResponses(RequestText.OfSteps(report))}. {RequestText.Slowest(report)}".TrimEnd()
        : "";

    private static string Icon(Verdict verdict) => verdict switch
    {
        Verdict.Passed => "✅",
        Verdict.Invalid => "⚠️",
        Verdict.Aborted => "⛔",
        _ => "❌",
    };

    private static string Totals(RunReport report) => $"{report.Name}: {report.Verdict.ToString().ToLowerInvariant()}. " + (report.StartTime is null
        ? $"Run {report.RunId} never began."
        : $"{Figures.Count(report.Totals.Finished, "iteration")} at {Figures.Rate(report.Totals.Rate, report.TotalsUnit)}, "
            + $"{Figures.Count(report.Totals.Failed)} failed, in {Figures.Clock(report.RunTime)} "
            + $"on {Figures.Count(report.Places, "drone")}."
            + (report.WarmUp > TimeSpan.Zero ? $" The metrics leave out {Figures.Clock(report.WarmUp)} of warm-up." : ""));
}
