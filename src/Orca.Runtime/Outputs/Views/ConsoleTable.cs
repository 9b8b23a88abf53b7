using Orca.Results;
using Orca.Results.Text;

namespace Orca.Outputs.Views;

/// <summary>Writes a table as lines of text. A narrow terminal shows fewer columns, and no line is wider than it.</summary>
internal sealed class ConsoleTable
{
    /// <summary>The width that a column of text keeps while others can still be left out.</summary>
    public const int LeastText = 12;

    private const int NarrowFigure = 9;
    private const int UsualName = 30;
    private const int Gap = 2;
    private const int MostLinesOfCell = 3;

    private readonly Table _table;
    private readonly int _width;
    private readonly bool[] _isFigure;
    private readonly Dictionary<(int Column, int Width), Func<string, string>> _cuts = [];

    /// <summary>The width of each column with the gap before it, or 0 if it is left out.</summary>
    private readonly int[] _widths;

    private ConsoleTable(Table table, int width)
    {
        (_table, _width) = (table, width);
        _isFigure = [.. table.Columns.Select((_, i) => table.HasFigures(i))];
        _widths = FitColumns();
    }

    /// <summary>Writes the head, the rows, and the notes.</summary>
    public static IEnumerable<string> Write(Table table, ConsoleColors ink, int width) =>
        Layout(table, width).Select(line => string.Concat(line.Select(piece => ink.Paint(piece.Text, piece.Tone))));

    /// <summary>Lays out the lines as pieces of text, for a caller that has its own colors.</summary>
    public static List<List<(string Text, Tone Tone)>> Layout(Table table, int width)
    {
        var all = table.Select(ShownIn.Console);
        var rows = ChooseRows(all);
        if (rows.Length == 0)
        {
            return [];
        }

        TableRow head = new() { Cells = [.. all.Columns.Select(column => new Cell(column.Name, Tone.Faint))] };
        var writer = new ConsoleTable(all with { Rows = [head, .. rows] }, width);
        var rest = all.Rows.Length - rows.Length;
        var notes = all.Notes.Select(note => note.Text!).Prepend(rest > 0 ? $"And {Figures.Count(rest)} more in the report." : "");
        return
        [
            .. writer._table.Rows.SelectMany(writer.LayOutRow),
            .. notes.SelectMany(note => Column.Wrap(note, width)).Select(line => writer.Join([(line, Tone.Plain)])),
        ];
    }

    /// <summary>Takes the rows that fit in each group, in their order. Those with failures get their places first.</summary>
    private static TableRow[] ChooseRows(Table table)
    {
        var groups = 0;
        return
        [
            .. table.Rows.Index().GroupBy(row => row.Item.Kind == RowKind.Group ? ++groups : groups)
                .SelectMany(group => group.OrderByDescending(row => row.Item.Kind == RowKind.Group || HasFailures(row.Item))
                    .Where((_, place) => place - (group.Key > 0 ? 1 : 0) < table.MostRows))
                .OrderBy(row => row.Index).Select(row => row.Item),
        ];

        static bool HasFailures(TableRow row) => row.Mark == Tone.Bad || row.Cells.Any(cell => cell?.Tone == Tone.Bad);
    }

    private static string GetText(TableRow row, int column) => Column.OneLine(row.Cells[column]?.Text ?? "");

    private static string GetPrefix(TableRow row) => row.Mark switch
    {
        null => row.Kind is RowKind.Aspect or RowKind.Member ? "  " : "",
        Tone.Good => "✓ ",
        Tone.Doubtful => "! ",
        Tone.Bad => "✗ ",
        _ => "· ",
    };

    private int[] FitColumns()
    {
        // 1. If there is room, each column gets its own width, or that of its content.
        var columns = _table.Columns;
        int[] needed = [.. columns.Select((_, i) => Measure(i))];
        int[] widths = [.. columns.Select((column, i) => Math.Max(column.Width, needed[i]))];
        if (widths.Sum() <= _width)
        {
            return widths;
        }

        // 2. Otherwise, figures move together, and texts shrink.
        for (var i = 0; i < widths.Length; i++)
        {
            var least = _isFigure[i] ? Math.Max(NarrowFigure, needed[i]) : LeastText + (i == 0 ? 0 : Gap);
            widths[i] = Math.Min(widths[i], least);
        }

        // 3. Columns go, by their priority and from the right, until the others fit.
        var optional = columns.Index().Where(column => column.Item.Priority != Priority.Always).OrderBy(column => column.Item.Priority);
        foreach (var (i, _) in optional.Reverse().TakeWhile(_ => widths.Sum() > _width))
        {
            widths[i] = 0;
        }

        // 4. The names get what is left, up to their usual width. Then all texts share the rest equally.
        widths[0] += Math.Max(0, Math.Min(Math.Min(needed[0], UsualName) - widths[0], _width - widths.Sum()));
        while (widths.Sum() < _width && FindNarrowestCut() is { } narrowest)
        {
            widths[narrowest]++;
        }

        return widths;

        int? FindNarrowestCut() => Enumerable.Range(0, widths.Length)
            .Where(i => widths[i] > 0 && widths[i] < Math.Max(needed[i], i == 0 ? columns[0].Width : 0))
            .OrderBy(i => widths[i]).Cast<int?>().FirstOrDefault();
    }

    private int Measure(int column)
    {
        if (column == 0)
        {
            return _table.Rows.Max(row => GetPrefix(row).Length + Column.Measure(GetText(row, 0)));
        }

        var gap = _isFigure[column] && _table.Columns[column].Width > 0 ? 1 : Gap;
        return gap + _table.Rows.Max(row => Column.Measure(GetText(row, column)));
    }

    private IEnumerable<List<(string Text, Tone Tone)>> LayOutRow(TableRow row)
    {
        var (prefix, name) = (GetPrefix(row), GetText(row, 0));
        var nameTone = row.Kind == RowKind.Group ? Tone.Strong : row.Cells[0]?.Tone ?? Tone.Plain;
        List<(string Text, Tone Tone)> line = [(prefix, row.Mark ?? Tone.Plain), (name, nameTone)];
        var padding = _widths[0] - prefix.Length - Column.Measure(name);
        if (padding < 0)
        {
            // Long names often differ at their end, so they get a line above their figures.
            yield return Join([line[0], (FitApart(0, _width - prefix.Length, Column.FitEnds)(name), nameTone)]);
            (line, padding) = ([], _widths[0]);
        }

        line.Add((new(' ', padding), Tone.Plain));
        var last = Array.FindLastIndex(_widths, width => width > 0);
        foreach (var column in Enumerable.Range(1, Math.Max(last, 0)).Where(column => _widths[column] > 0))
        {
            var (text, tone, room) = (GetText(row, column), row.Cells[column]?.Tone ?? Tone.Plain, _widths[column] - Gap);
            if (_isFigure[column])
            {
                line.Add((text.PadLeft(_widths[column]), tone));
                continue;
            }

            // Only the last column continues on further lines.
            var parts = column == last && Column.Measure(text) > room
                ? Wrap(text, room)
                : [Column.Left(FitApart(column, room, Column.Fit)(text), room)];
            foreach (var (i, part) in parts.Index())
            {
                if (i > 0)
                {
                    yield return Join(line);
                    line = [(new(' ', _widths[..column].Sum()), Tone.Plain)];
                }

                line.Add((new string(' ', Gap) + part, tone));
            }
        }

        yield return Join(line);
    }

    private Func<string, string> FitApart(int column, int width, Func<string, int, string> fit) =>
        _cuts.GetValueOrDefault((column, width))
        ?? (_cuts[(column, width)] = Column.FitApart(_table.Rows.Select(row => GetText(row, column)), width, fit));

    private static List<string> Wrap(string text, int width)
    {
        var lines = Column.Wrap(text, width).Take(MostLinesOfCell + 1).ToList();
        return lines.Count <= MostLinesOfCell ? lines : [.. lines[..^2], Column.Fit($"{lines[^2]} {lines[^1]}", width)];
    }

    /// <summary>Makes a line of pieces: without spaces at its end, and cut at the terminal's edge.</summary>
    private List<(string Text, Tone Tone)> Join(List<(string Text, Tone Tone)> pieces)
    {
        var rest = Column.Fit(string.Concat(pieces.Select(piece => piece.Text)).TrimEnd(), _width);
        List<(string Text, Tone Tone)> line = [];
        foreach (var (text, tone) in pieces)
        {
            var length = Math.Min(text.Length, rest.Length);
            line.Add((rest[..length], tone));
            rest = rest[length..];
        }

        return line;
    }
}
