using System.Runtime.InteropServices;

namespace Orca;

/// <summary>Finds out from all values of a data file how each column writes numbers and dates.</summary>
/// <param name="culture">The culture that the test named. It decides without any values.</param>
/// <param name="separator">The separator of the file's fields.</param>
internal sealed class FileNotation(Notation? culture, char separator)
{
    private const int MaxValueLength = 64;

    private readonly Dictionary<string, (Notation Shown, bool HasText)> _columns = [];

    public void Add(string[] columns, string[] fields)
    {
        for (var i = 0; i < Math.Min(fields.Length, columns.Length); i++)
        {
            Add(columns[i], fields[i]);
        }
    }

    public void Add(string column, string text)
    {
        ref var seen = ref CollectionsMarshal.GetValueRefOrAddDefault(_columns, column, out _);
        text = text.Trim();
        if (!text.AsSpan().ContainsAnyExceptInRange('0', '9'))
        {
            return;
        }

        // The letters are those of the units of a duration, such as 1,5 s.
        var shown = text.Length > MaxValueLength || char.IsLetter(text[0]) ? (Notation?)null
            : NumberText.Examine(text.AsSpan().TrimEnd(" dhminsecuµ")) is { } mark ? new(mark)
            : DateText.Examine(text);
        seen = (seen.Shown | (shown ?? default), seen.HasText || shown is null);
    }

    public Notation[] Of(string[] columns)
    {
        var byColumn = ByColumn();
        return [.. columns.Select(column => byColumn.GetValueOrDefault(column))];
    }

    public Dictionary<string, Notation> ByColumn()
    {
        var file = _columns.Values.Where(column => !column.HasText).Aggregate(default(Notation), (all, column) => all | column.Shown);

        var mark = (file.DecimalComma, separator) switch
        {
            // Spreadsheets write semicolons where the comma is the decimal mark, but other programs write them anywhere.
            (Evidence.None, ';') => Evidence.Unclear,

            // Tabs and bars are often chosen because fields hold lists, such as 1,2.
            (Evidence.Yes, not (';' or ',')) => Evidence.Unclear,
            _ => file.DecimalComma,
        };
        return _columns.ToDictionary(column => column.Key, column => culture
            ?? new Notation(Decide(column.Value.Shown.DecimalComma, mark), Decide(column.Value.Shown.DayFirst, file.DayFirst), column.Value.Shown.DottedMonthFirst));
    }

    // With commas between the fields, "1,2" in another column can as well be a list. So it only raises a doubt, and only if nothing contradicts it.
    private Evidence Decide(Evidence column, Evidence file) =>
        column != Evidence.None ? column
        : separator != ',' ? file
        : file == Evidence.Yes ? Evidence.Unclear
        : file & Evidence.No;
}
