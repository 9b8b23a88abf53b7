using System.Text.RegularExpressions;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>Writes a table as GitHub's Markdown, short enough for a comment on a pull request.</summary>
internal static partial class MarkdownTable
{
    private const int LongestCell = 200;

    /// <summary>Writes the paragraphs of a table: the rows that matter most, the others in a fold, and the notes.</summary>
    /// <param name="table">The table.</param>
    /// <param name="isUnfolded">Tells from a row and its index whether it stands above the fold.</param>
    /// <param name="mostCharacters">The length of the rows above the fold, and that of the rows in it.</param>
    public static IEnumerable<string> Write(Table table, Func<TableRow, int, bool> isUnfolded, int mostCharacters)
    {
        table = table.Select(ShownIn.Markdown);
        var hasMarks = table.Rows.Any(row => row.Mark is not null);
        var rows = table.Rows.Zip(WriteRows(table, hasMarks)).Index()
            .ToLookup(row => isUnfolded(row.Item.First, row.Index), row => row.Item.Second);
        if (rows.Contains(true))
        {
            yield return WritePart(rows[true]);
        }

        if (rows.Contains(false))
        {
            var count = Figures.Count(rows[false].Count(), rows.Contains(true) ? "more row" : "row");
            yield return Fold($"{table.Title}: {count}", WritePart(rows[false]));
        }

        foreach (var note in table.Notes)
        {
            yield return WriteSentence(note.Text!);
        }

        string WritePart(IEnumerable<string> all)
        {
            var length = 0;
            var shown = all.TakeWhile(row => (length += row.Length + 1) <= mostCharacters).ToList();
            var rest = all.Count() - shown.Count;
            var head = (hasMarks ? "| " : "") + Join(table.Columns.Select(column => Escape(column.Name)));
            var rule = (hasMarks ? "|---|" : "|") + string.Concat(table.Columns.Select((_, i) => table.HasFigures(i) ? "---:|" : "---|"));
            return string.Join('\n', [head, rule, .. shown]) + (rest > 0 ? $"\n\nAnd {Figures.Count(rest)} more in the report." : "");
        }
    }

    // Markdown can't indent a row, and a fold parts it from its group, so its name begins with that of the group.
    private static IEnumerable<string> WriteRows(Table table, bool hasMarks)
    {
        var group = "";
        var fit = Column.FitApart(table.Rows.SelectMany(row => row.Cells).Select(cell => cell?.Text ?? ""), LongestCell, Column.Fit);
        foreach (var row in table.Rows)
        {
            string[] cells = [.. row.Cells.Select(cell => Escape(fit(cell?.Text ?? "")))];
            group = row.Kind == RowKind.Group ? cells[0] : group;
            cells[0] = row.Kind switch
            {
                RowKind.Group => $"**{group}**",
                RowKind.Aspect => $"{group} {cells[0]}",
                RowKind.Member => $"{group} / {cells[0]}",
                _ => cells[0],
            };
            yield return Join(hasMarks ? cells.Prepend(row.Mark is { } mark ? GetIcon(mark) : "") : cells);
        }
    }

    public static string GetIcon(Tone tone) => tone switch { Tone.Good => "✅", Tone.Bad => "❌", Tone.Doubtful => "⚠️", _ => "❔" };

    /// <summary>Hides Markdown below a title, until the reader unfolds it. Writes nothing if there is none.</summary>
    public static string Fold(string title, string markdown) =>
        markdown is [] ? "" : $"<details><summary>{Escape(title)}</summary>\n\n{markdown}\n\n</details>";

    /// <summary>Escapes a sentence, and sets its SQL, options, and methods as code.</summary>
    public static string WriteSentence(string text) => CodeSpans.Write(text.ReplaceLineEndings(" "), Escape, WriteCode);

    public static string WriteCode(string code)
    {
        var line = PlainText.OneLine(code);
        var fence = Fence(line, least: 1);
        return fence.Length == 1 ? $"`{line}`" : $"{fence} {line} {fence}";
    }

    /// <summary>Returns more backticks than any run of them in some code, which then can't end its own block.</summary>
    public static string Fence(string code, int least) =>
        new('`', Backticks().Matches(code).Select(run => run.Length + 1).Append(least).Max());

    // GitHub finds mentions and references to issues also after a backslash, but not across a word joiner.
    public static string Escape(string text) =>
        SpecialCharacters().Replace(PlainText.OneLine(text.ReplaceLineEndings(" ")), static found => found.Value switch
        {
            "<" => "&lt;",
            "@" or "#" => $"\\{found.Value}&#8288;",
            _ => $"\\{found.Value}",
        });

    [GeneratedRegex(@"[\\`*_|\[\]~<&@#$]|(?<=^\s*)[-+>]|(?<=^\s*\d+)[.)](?=\s)")]
    private static partial Regex SpecialCharacters();

    [GeneratedRegex("`+")]
    private static partial Regex Backticks();

    private static string Join(IEnumerable<string> cells) => $"| {string.Join(" | ", cells)} |";
}
