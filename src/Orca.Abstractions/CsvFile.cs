namespace Orca;

/// <summary>Finds the header and the separator of a CSV file, and reads its rows.</summary>
internal sealed class CsvFile(string name, Func<TextReader> open, Notation? culture)
{
    private const int MaxTitleLines = 20;

    // The first of these that the header has is the separator.
    private const string Separators = ",\t;|";

    public DataRows<T> Read<T>(Func<CsvRow, T> map)
    {
        var starts = FindStarts();
        if (starts.Count == 0)
        {
            throw Empty();
        }

        var rows = new DataRows<T>(name);
        if (starts[0].Names == 1 && starts.Find(start => start.Names > 1) is { Line: > 0 } table && RepeatsTitle(starts[0], table) && TryRead(table, map, rows))
        {
            return rows;
        }

        try
        {
            Read(starts[0], map, rows);
        }
        catch (DataFileException) when (rows.Count == 0)
        {
            // Only the columns that the test asks for can tell a title from a header.
            var wider = starts.Where((start, i) => i > 0 && start.Names > starts.Take(i).Max(above => above.Names));
            if (!wider.Any(start => TryRead(start, map, rows)))
            {
                throw;
            }
        }

        return rows;
    }

    // A title that is also the name of a column would pass for the header of a file with one column.
    private bool RepeatsTitle(Start title, Start table)
    {
        try
        {
            var text = Letters(string.Concat(Records(title).FirstOrDefault().Fields ?? []));
            return Records(table).FirstOrDefault().Fields is { } names && names.Select(Letters).Contains(text, StringComparer.OrdinalIgnoreCase)
                && Records(table).All(record => record.Fields.Length > 1);
        }
        catch (DataFileException)
        {
            return false;
        }

        static string Letters(string text) => string.Concat(text.Where(c => c is not (' ' or '_' or '-')));
    }

    private bool TryRead<T>(Start start, Func<CsvRow, T> map, List<T> rows)
    {
        try
        {
            Read(start, map, rows);
        }
        catch (DataFileException e) when (rows.Count == 0 && !e.IsAboutValue)
        {
            return false;
        }

        return rows.Count > 0;
    }

    private void Read<T>(Start start, Func<CsvRow, T> map, List<T> rows)
    {
        var (headerLine, names) = Records(start).FirstOrDefault();
        var header = new CsvHeader(name, headerLine, names ?? throw Empty(), start.Separator) { Notations = FindNotations(start, names) };
        foreach (var (line, fields) in Records(start).Skip(1))
        {
            try
            {
                rows.Add(map(new CsvRow(header, line, fields)));
            }
            catch (Exception e) when (e is not DataFileException)
            {
                throw new DataFileException(name, line, $"The row can't be converted: {e.Message}", e) { IsAboutValue = true };
            }
        }
    }

    private Notation[] FindNotations(Start start, string[] names)
    {
        var notation = new FileNotation(culture, start.Separator);
        foreach (var (_, fields) in Records(start).Skip(1))
        {
            for (var i = 0; i < Math.Min(fields.Length, names.Length); i++)
            {
                notation.Add(names[i], fields[i]);
            }
        }

        var columns = notation.ByColumn();
        return [.. names.Select(column => columns.GetValueOrDefault(column))];
    }

    private IEnumerable<(int Line, string[] Fields)> Records(Start start)
    {
        using var reader = open();
        for (var line = 1; line < start.Line; line++)
        {
            reader.ReadLine();
        }

        var csv = new CsvReader(name, reader, start.Separator, start.Line);
        while (csv.Read() is { } fields)
        {
            // In a file of one column, "" is the only way to write an empty value.
            if (!Array.TrueForAll(fields, string.IsNullOrWhiteSpace) || (fields.Length == 1 && csv.WasQuoted))
            {
                yield return (csv.Line, fields);
            }
        }
    }

    /// <summary>Lists the first lines that can be the header.</summary>
    private List<Start> FindStarts()
    {
        using var reader = open();
        List<Start> starts = [];
        char? declared = null;
        for (var line = 1; starts.Count <= MaxTitleLines && reader.ReadLine() is { } text; line++)
        {
            if (starts.Count == 0 && text.Replace("\"", "", StringComparison.Ordinal).ToLowerInvariant() is ['s', 'e', 'p', '=', var named, .. var rest]
                && !char.IsLetterOrDigit(named) && rest.Trim(named, ' ').Length == 0)
            {
                declared = named;
                continue;
            }

            var first = line;
            var bare = WithoutQuotedText(text, reader, ref line);
            var separator = declared ?? Separators.FirstOrDefault(bare.Contains, ',');
            if (bare.Split(separator).Count(field => !string.IsNullOrWhiteSpace(field)) is > 0 and var count)
            {
                starts.Add(new(first, separator, count));
            }
        }

        return starts;
    }

    /// <summary>Replaces each quoted field of a record with one letter. Reads more lines if a field contains line breaks.</summary>
    private static string WithoutQuotedText(string text, TextReader reader, ref int line)
    {
        List<char> bare = [];
        var (isQuoted, canOpen) = (false, true);
        while (true)
        {
            foreach (var c in text)
            {
                if (c == '"' && canOpen)
                {
                    isQuoted = !isQuoted;
                }
                else if (!isQuoted)
                {
                    bare.Add(c);
                    canOpen = Separators.Contains(c) || (canOpen && c == ' ');
                }
                else if (bare is not [.., 'x'])
                {
                    bare.Add('x');
                }
            }

            if (!isQuoted || reader.ReadLine() is not { } next)
            {
                return new([.. bare]);
            }

            (text, line) = (next, line + 1);
        }
    }

    private DataFileException Empty() => new(name, null, "The file is empty. Its first line must name the columns.");

    private readonly record struct Start(int Line, char Separator, int Names);
}
