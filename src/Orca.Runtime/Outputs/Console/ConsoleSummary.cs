using Orca.Outputs.Views;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Console;

/// <summary>Writes the summary at the end of a run. Only the report's path can exceed the width.</summary>
internal sealed class ConsoleSummary(RunReport report, ConsoleColors ink, int width)
{
    private const int MostBodyLines = 4;

    private readonly List<string> _lines = [];

    public IReadOnlyList<string> Write(bool quiet)
    {
        var failures = WriteRequest();
        if (!quiet && report.StartTime is not null)
        {
            WriteTotals();
            WriteLoad();
            WriteTables();
            failures = failures.Concat(WriteTableApart(ListThresholds(passed: false), ink, width));
        }

        // The result comes after the tables, because a terminal shows the last lines.
        _lines.AddRange(SummaryText.ToLines(ResultSummary.Of(report), failures, ink, width));
        _lines.AddRange(report.Links.Select(link => $" {Column.OneLine(link)}"));
        var warned = report.Sentence.IsWarning ? " with a warning" : "";
        var name = Column.Fit(Column.OneLine(report.Name), width - 11 - warned.Length);
        _lines.Add($" {ink.Verdict(report.Verdict)}{ink.Doubtful(warned)}  {ink.Faint(name)}");
        if (report.Folder is { } folder)
        {
            _lines.Add(ink.Link(Path.Combine(Here(folder), Files.ReportFiles.PageName), Path.Combine(folder, Files.ReportFiles.PageName)));
        }

        return _lines;
    }

    private IEnumerable<string> WriteRequest()
    {
        if (report.Sentence.Request is not { } request || (request.Status is null && ErrorText.Quotes($"{report.Sentence}", request.Body)))
        {
            return [];
        }

        var line = string.Join(' ', Column.Wrap(request.Text.ReplaceLineEndings(" "), int.MaxValue));
        return SummaryText.Wrap(" ", Column.Fit(line, MostBodyLines * (width - 10)), width).Select(ink.Faint);
    }

    private Table ListThresholds(bool passed)
    {
        var table = RunTables.Thresholds(report with { Thresholds = report.Thresholds.RemoveAll(threshold => threshold.Passed != passed) });
        return passed && report.Thresholds.Any(threshold => !threshold.Passed)
            ? table with { Columns = [table.Columns[0] with { Name = "thresholds that passed" }, .. table.Columns[1..]] }
            : table;
    }

    private void WriteTotals()
    {
        var totals = report.Totals;
        var share = totals.Failed == 0 ? "" : $" ({Figures.Percent((double)totals.Failed / totals.Finished)})";
        var warmUp = WorkText.SayWarmUp(report.WarmUp);
        _lines.Add("");
        WriteWrapped(
            $"{Figures.Count(totals.Finished, "iteration")} · {Figures.Rate(totals.Rate, report.TotalsUnit)} · "
            + $"{Figures.Count(totals.Failed)} failed{share} · "
            + $"{Figures.Clock(report.RunTime)} of load{warmUp} on {Figures.Count(report.Places, "drone")}",
            Same);
        WriteWrapped(string.Join(" · ", WorkText.ListUncounted(totals)), ink.Doubtful);
        WriteWrapped(RequestText.Totals(report) ?? "", Same);
    }

    /// <summary>Names the scenarios that lack some of their planned load.</summary>
    private void WriteLoad()
    {
        foreach (var load in report.Completeness.Scenarios)
        {
            var missing = string.Concat(WorkText.ListMissing(report, load).Select(part => $", {part}"));
            if (missing.Length > 0 || load.Delivered < 0.995)
            {
                WriteWrapped($"{Column.OneLine(load.Name)}: {Figures.Percent(load.Delivered)} of the planned load delivered{missing}", ink.Doubtful);
            }
        }
    }

    private void WriteTables()
    {
        HashSet<string?> shown = [];
        foreach (var table in RunTables.List(report).SelectMany(section => section.Tables).Append(ListThresholds(passed: true)))
        {
            _lines.AddRange(WriteTable(table with { ShownNotes = shown }, ink, width));
            shown.UnionWith(table.Select(ShownIn.Console).Notes.Select(note => note.Text));
        }
    }

    /// <summary>Writes a table below an empty line, with the margin of a summary; nothing if it has no rows.</summary>
    public static IEnumerable<string> WriteTable(Table table, ConsoleColors ink, int width) =>
        ConsoleTable.Write(table, ink, width - 1).SelectMany((line, i) => i == 0 ? ["", $" {line}"] : (string[])[$" {line}"]);

    /// <summary>Writes a table between two empty lines; nothing if it has no rows.</summary>
    public static IEnumerable<string> WriteTableApart(Table table, ConsoleColors ink, int width) =>
        table.Rows is [] ? [] : WriteTable(table, ink, width).Append("");

    private void WriteWrapped(string text, Func<string, string> paint) => _lines.AddRange(SummaryText.Wrap(" ", text, width).Select(paint));

    private static string Same(string text) => text;

    // Relative if the folder is below the current one.
    public static string Here(string folder)
    {
        var relative = Path.GetRelativePath(Environment.CurrentDirectory, folder);
        return relative.StartsWith("..", StringComparison.Ordinal) ? folder : relative;
    }
}
