using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>Writes a table as a card of a page. The page's script sorts it, and hides columns if it doesn't fit.</summary>
internal static class HtmlTable
{
    private const int MostColumnsWithWideGaps = 8;
    private const int LongestUnbroken = 16;

    /// <summary>Writes the title as a heading of a level, the table, and the notes.</summary>
    public static void Write(Table table, Markup page, int level = 3)
    {
        table = table.Select(ShownIn.Page);
        if (table.Rows.Length == 0)
        {
            return;
        }

        var id = $"table-{table.Title.ToLowerInvariant().Replace(' ', '-')}";
        if (table.IsFolded)
        {
            page.Add($"<details class=\"fold\" data-key=\"{id}\"><summary id=\"{id}\">{table.Title}</summary>");
        }
        else
        {
            page.Add($"<div class=\"card\" data-key=\"{id}\"><h{level} id=\"{id}\">{table.Title}</h{level}>");
        }

        page.Add($"<button class=\"unfold\" type=\"button\" aria-describedby=\"{id}\" hidden>All columns</button>");
        page.Add($"<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-labelledby=\"{id}\">");
        var wide = Trusted.If(table.Columns.Length > MostColumnsWithWideGaps, " wide");
        page.Add($"<table class=\"sortable{wide}\" aria-labelledby=\"{id}\">");
        WriteRows(table, page);
        page.Add($"</table></div>");
        if (table.Notes.Length > 0)
        {
            page.Add($"<p class=\"note\">{new Trusted(string.Join("<br>", table.Notes.Select(note => Markup.Escape(note.Text!))))}</p>");
        }

        page.AppendMarkup(table.IsFolded ? "</details>\n" : "</div>\n");
    }

    /// <summary>Creates a button that shows a period of the run in the charts.</summary>
    public static Trusted PeriodButton(TimeSpan from, TimeSpan to)
    {
        var text = from == to ? Figures.Clock(from) : $"{Figures.Clock(from)}–{Figures.Clock(to)}";
        var period = FormattableString.Invariant($"data-from=\"{from.TotalSeconds:0.###}\" data-to=\"{to.TotalSeconds:0.###}\"");
        return new($"<button class=\"when\" type=\"button\" {period} title=\"Show in charts\">{text}</button>");
    }

    private static void WriteRows(Table table, Markup page)
    {
        var isFigure = table.Columns.Select((_, i) => table.HasFigures(i)).ToList();
        var priorities = table.Columns.Select(column => column.Priority == Priority.Always ? "" : $"hide{(int)column.Priority}").ToList();
        page.Add($"<thead><tr>");
        foreach (var (i, column) in table.Columns.Index())
        {
            var isDrawing = i > 0 && !isFigure[i] && table.Rows.All(row => row.Cells[i] is null or { Html: not null, IsCode: false });
            var classes = Classes(isFigure[i] ? "n" : "", priorities[i]);
            page.Add($"<th scope=\"col\"{classes}{Trusted.If(isDrawing || table.KeepsOrder, " data-still")}>{column.Name}</th>");
        }

        page.Add($"</tr></thead><tbody>");
        foreach (var (number, row) in table.Rows.Index())
        {
            var kind = row.Kind switch { RowKind.Plain => "", RowKind.Group => "scenario", _ => "step" };
            var key = Trusted.If(row.Key is not null, $" data-key=\"{Markup.Escape(row.Key ?? "")}\"");
            page.Add($"{Trusted.If(number > 0 && row.Kind == RowKind.Group, "</tbody><tbody>")}<tr{Classes(kind)}{key}>");
            var mark = row.Mark is { } tone ? new Trusted($"{Icons.Mark(tone == Tone.Good).Markup} ") : Trusted.None;
            page.Add($"<th scope=\"row\"{GetValue(row.Cells[0])}>{mark}{GetContent(row.Cells[0])}</th>");
            foreach (var (i, cell) in row.Cells.Index().Skip(1))
            {
                var classes = Classes(isFigure[i] ? "n" : GetShape(cell), GetClass(cell?.Tone), priorities[i]);
                page.Add($"<td{classes}{(isFigure[i] ? GetValue(cell ?? Cell.Figure("", null)) : Trusted.None)}>{GetContent(cell)}</td>");
            }

            page.Add($"</tr>");
        }

        page.Add($"</tbody>");
    }

    private static Trusted GetContent(Cell? cell) => cell?.Html ?? new(Markup.Escape(cell?.Text ?? ""));

    private static Trusted GetValue(Cell? cell) =>
        cell is { IsFigure: true } ? new(FormattableString.Invariant($" data-v=\"{cell.Value:R}\"")) : Trusted.None;

    private static string GetShape(Cell? text) => text switch
    {
        { IsCode: true } => "pre",
        { Html: not null, Text.Length: > 0 } or { Text.Length: > LongestUnbroken } => "wrap",
        _ => "",
    };

    private static string GetClass(Tone? tone) =>
        tone switch { Tone.Good => "is-good", Tone.Doubtful => "is-warn", Tone.Bad => "is-bad", Tone.Faint => "zero", _ => "" };

    private static Trusted Classes(params string[] names) =>
        string.Join(' ', names.Where(name => name.Length > 0)) is { Length: > 0 } all ? new($" class=\"{all}\"") : Trusted.None;
}
