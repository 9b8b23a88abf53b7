using Orca.Results;

namespace Orca.Outputs.Views;

/// <summary>
/// A table for people. <see cref="ConsoleTable"/>, <see cref="MarkdownTable"/>, and <see cref="HtmlTable"/> write it, with the same
/// text in each cell. The first column names the rows. A table without rows doesn't appear.
/// </summary>
internal sealed record Table(string Title, TableColumn[] Columns, TableRow[] Rows)
{
    public const string UnknownNote = "? The true value could be higher, because work was dropped, missed, or interrupted.";

    public ShownIn For { get; init; } = ShownIn.All;

    /// <summary>Gets the sentences below the table.</summary>
    public TableNote[] Notes { get; init; } = [];

    /// <summary>Gets how many rows the console shows, in each group if there are groups.</summary>
    public int MostRows { get; init; } = 40;

    /// <summary>Gets whether the page shows only the title, until the reader unfolds it.</summary>
    public bool IsFolded { get; init; }

    /// <summary>Gets whether the page doesn't let the reader sort, as for one page of a longer list.</summary>
    public bool KeepsOrder { get; init; }

    /// <summary>Gets the notes of the output's earlier tables, which this one doesn't repeat.</summary>
    public IReadOnlyCollection<string?> ShownNotes { get; init; } = [];

    /// <summary>Creates a table with a row for each item.</summary>
    /// <param name="title">The title.</param>
    /// <param name="items">The items.</param>
    /// <param name="columns">The columns, which read their cells from an item.</param>
    /// <param name="describe">Gives the row of an item its kind, its mark, or its outputs.</param>
    public static Table Of<T>(string title, IEnumerable<T> items, TableColumn<T>[] columns, Func<T, TableRow>? describe = null) => new(
        title,
        [.. columns],
        [.. items.Select(item => (describe?.Invoke(item) ?? new()) with { Cells = [.. columns.Select(column => column.Read(item))] })]);

    /// <summary>Returns what an output shows: its rows, its notes, and its columns except those in which no row has a cell.</summary>
    public Table Select(ShownIn output)
    {
        var rows = Array.FindAll(Rows, row => (For & row.For).HasFlag(output));
        var kept = Enumerable.Range(0, Columns.Length)
            .Where(i => output == ShownIn.Page || Columns[i].Priority != Priority.PageOnly)
            .Where(i => rows.Any(row => row.Cells[i] is not null)).ToList();
        var notes = Notes.Where(note => rows.Length > 0 && note.Text is { Length: > 0 } && note.For.HasFlag(output));
        if (rows.Any(row => kept.Exists(i => row.Cells[i]?.IsUnknown == true)))
        {
            notes = notes.Append(new(UnknownNote));
        }

        return this with
        {
            Columns = [.. kept.Select(i => Columns[i])],
            Rows = [.. rows.Select(row => row with { Cells = [.. kept.Select(i => row.Cells[i])] })],
            Notes = [.. notes.Where(note => !ShownNotes.Contains(note.Text))],
        };
    }

    /// <summary>Whether a column has figures, which stand at its right edge and sort by their value.</summary>
    public bool HasFigures(int column) => column > 0 && Rows.Any(row => row.Cells[column]?.IsFigure == true);
}

internal record TableColumn(string Name, Priority Priority)
{
    /// <summary>Gets the width on a console that has room for it, so that tables line up and a live one stands still; 0 to fit.</summary>
    public int Width { get; init; }
}

/// <summary>A column that reads its cell from an item, or null if the column doesn't apply to that item.</summary>
internal sealed record TableColumn<T>(string Name, Func<T, Cell?> Read, Priority Priority = Priority.Always) : TableColumn(Name, Priority);

internal sealed record TableRow
{
    public Cell?[] Cells { get; init; } = [];

    public RowKind Kind { get; init; }

    /// <summary>Gets what identifies the row on a page that updates itself, so that it keeps the focus when other rows come.</summary>
    public string? Key { get; init; }

    /// <summary>Gets the sign before the row's name: passed, doubtful, failed, or, with any other tone, not known yet.</summary>
    public Tone? Mark { get; init; }

    public ShownIn For { get; init; } = ShownIn.All;
}

/// <summary>A sentence below a table. Without a text, it doesn't appear.</summary>
internal sealed record TableNote(string? Text, ShownIn For = ShownIn.All);

internal enum RowKind
{
    Plain,

    /// <summary>It begins a group, as a scenario does.</summary>
    Group,

    /// <summary>It has other figures of its group as a whole, such as the active times of a scenario.</summary>
    Aspect,

    /// <summary>It is a part of its group, as a step is.</summary>
    Member,
}

/// <summary>How long a column stays as a terminal or a page gets narrower. A phone shows the first one or two.</summary>
internal enum Priority
{
    Always,
    High,
    Low,

    /// <summary>Only the page has it, and hides it first.</summary>
    PageOnly,
}

[Flags]
internal enum ShownIn
{
    Console = 1,
    Markdown = 2,
    Page = 4,
    All = Console | Markdown | Page,
}
