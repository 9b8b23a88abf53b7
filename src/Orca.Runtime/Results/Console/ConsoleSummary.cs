using System.Text.RegularExpressions;
using Orca.Results.Text;
using Orca.Results.Views;

namespace Orca.Results.Console;

/// <summary>Writes the summary at the end of a run. Only the report's path can exceed the width.</summary>
internal sealed partial class ConsoleSummary(RunReport report, ConsoleColors ink, int width)
{
    private const int MostBodyLines = 4;

    private readonly List<string> _lines = [];
    private readonly HashSet<string> _sentences = new(StringComparer.Ordinal);

    public IReadOnlyList<string> Write(bool quiet)
    {
        if (!quiet && report.StartTime is not null)
        {
            WriteTotals();
            WriteLoad();
            WriteTables();
        }

        // Sentence, verdict, and path come last, where a small terminal still shows them.
        _lines.Add("");
        WriteSentence();
        _lines.AddRange(report.Links.Select(link => $" {Column.OneLine(link)}"));
        _lines.Add($" {ink.Verdict(report.Verdict)}  {ink.Faint(Column.Fit(Column.OneLine(report.Name), width - 11))}");
        if (report.Folder is { } folder)
        {
            _lines.Add(ink.Link(Path.Combine(Here(folder), Files.ReportFiles.PageName), Path.Combine(folder, Files.ReportFiles.PageName)));
        }

        return _lines;
    }

    private void WriteSentence()
    {
        // A further reason gets a line with its advice, so the sentence needn't mention it too.
        var effect = report.FurtherReasons.Where(reason => reason.Text.Length > 0)
            .SelectMany(reason => (string[])[$"Also, {reason.Text}", reason.Text])
            .Aggregate(report.Sentence.Effect, (text, told) => text?.Replace(told, "", StringComparison.Ordinal));
        foreach (var line in DiagnosisText.Headlines(report with { Sentence = report.Sentence with { Effect = effect } }))
        {
            WriteWrapped(" ", KeepNew(line), ink.Strong);
        }

        if (report.Sentence.Request is { } request && !(request.Status is null && ErrorText.Quotes($"{report.Sentence}", request.Body)))
        {
            var line = request.Text.ReplaceLineEndings(" ");
            WriteWrapped(" ", Column.Fit(string.Join(' ', Column.Wrap(line, int.MaxValue)), MostBodyLines * (width - 10)), ink.Faint);
        }

        foreach (var reason in report.FurtherReasons)
        {
            var when = reason.Windows.IsEmpty ? "" : $" [{Figures.Windows(reason.Windows)}]";
            var text = KeepNew($"{reason.Text} {reason.Advice}");
            WriteWrapped(" · ", text.Length > 0 ? text + when : "", Same);
        }

        foreach (var note in report.Notes.Concat(DiagnosisText.Remarks(report)))
        {
            WriteWrapped(" · ", KeepNew(note), Same);
        }
    }

    /// <summary>Returns the sentences of a text that the summary doesn't have yet.</summary>
    private string KeepNew(string text) => string.Join(' ', SentenceEnd().Split(text.Trim()).Where(_sentences.Add));

    [GeneratedRegex(@"(?<=\.) +")]
    private static partial Regex SentenceEnd();

    private void WriteTotals()
    {
        var totals = report.Totals;
        var share = totals.Failed == 0 ? "" : $" ({Figures.Percent((double)totals.Failed / totals.Finished)})";
        var warmUp = WorkText.SayWarmUp(report.WarmUp);
        _lines.Add("");
        WriteWrapped(" ", $"{Figures.Count(totals.Finished, "iteration")} · {Figures.Rate(totals.Rate)} · {Figures.Count(totals.Failed)} failed{share} · {Figures.Clock(report.RunTime)} of load{warmUp} on {Figures.Count(report.Places, "drone")}", Same);
        WriteWrapped(" ", string.Join(" · ", WorkText.ListUncounted(totals)), ink.Doubtful);
        WriteWrapped(" ", RequestText.Totals(report) ?? "", Same);
    }

    /// <summary>Names the scenarios that lack some of their planned load.</summary>
    private void WriteLoad()
    {
        foreach (var load in report.Completeness.Scenarios)
        {
            var missing = string.Concat(WorkText.ListMissing(report, load).Select(part => $", {part}"));
            if (missing.Length > 0 || load.Delivered < 0.995)
            {
                WriteWrapped(" ", $"{Column.OneLine(load.Name)}: {Figures.Percent(load.Delivered)} of the planned load delivered{missing}", ink.Doubtful);
            }
        }
    }

    private void WriteTables()
    {
        HashSet<string?> shown = [];
        foreach (var table in RunTables.List(report).SelectMany(section => section.Tables).Append(RunTables.Thresholds(report)))
        {
            _lines.AddRange(WriteTable(table with { ShownNotes = shown }, ink, width));
            shown.UnionWith(table.Select(Outputs.Console).Notes.Select(note => note.Text));
        }
    }

    /// <summary>Writes a table below an empty line, with the margin of a summary; nothing if it has no rows.</summary>
    public static IEnumerable<string> WriteTable(Table table, ConsoleColors ink, int width) =>
        ConsoleTable.Write(table, ink, width - 1).SelectMany((line, i) => i == 0 ? ["", $" {line}"] : (string[])[$" {line}"]);

    private void WriteWrapped(string mark, string text, Func<string, string> paint)
    {
        foreach (var (i, line) in Column.Wrap(text, width - mark.Length).Index())
        {
            _lines.Add((i == 0 ? mark : new string(' ', mark.Length)) + paint(line));
        }
    }

    private static string Same(string text) => text;

    // Relative if the folder is below the current one.
    public static string Here(string folder)
    {
        var relative = Path.GetRelativePath(Environment.CurrentDirectory, folder);
        return relative.StartsWith("..", StringComparison.Ordinal) ? folder : relative;
    }
}
