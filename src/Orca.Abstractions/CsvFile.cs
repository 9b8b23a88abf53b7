namespace Orca;

/// <summary>Finds the header and the separator of a CSV file, and reads its rows.</summary>
/// <param name="name">The file's name.</param>
/// <param name="open">Opens the file, each time at its start.</param>
/// <param name="culture">The culture that the test named.</param>
/// <param name="columns">The column names that the test gave to a file without a header.</param>
internal sealed class CsvFile(string name, Func<TextReader> open, Notation? culture, string[]? columns = null)
{
    private const int MaxTitleLines = 20;

    // Of those that the header has and that fit the rows equally well, the first is the separator.
    private const string Separators = ",\t;|";

    public DataRows<T> Read<T>(Func<CsvRow, T> map)
    {
        var starts = FindStarts();
        var rows = new DataRows<T>(name);
        if (starts.Count == 0)
        {
            return columns is null ? throw Empty() : rows;
        }

        if (columns is not null && !starts.Take(columns.Length == 1 ? 1 : starts.Count).Any(start => IsHeader(start, columns)))
        {
            ReadWithoutHeader(starts[0], columns, map, rows);
            return rows;
        }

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
            if (wider.Any(start => TryRead(start, map, rows)))
            {
                return rows;
            }

            if (starts[0].Names == 1)
            {
                // This throws for a malformed record, which explains more than a column that seems to be missing.
                _ = Records(starts[0]).Count();
            }

            throw;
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
        Start[] splits = start.Separators.Length == 1 ? [start] : [.. start.Splits.OrderBy(split => CountMisfits(split, width: null))];
        try
        {
            var (line, names) = Records(splits[0]).FirstOrDefault();
            var records = Records(splits[0]).Skip(1);
            var separator = splits[0].Separator;
            var header = new CsvHeader(name, line, names ?? throw Empty(), separator)
            {
                FindNotations = () => FindNotations(records, names, separator),
            };
            Map(header, records, map, rows);
        }
        catch (DataFileException e) when (rows.Count == 0 && !e.IsAboutValue)
        {
            // Under 'city;size, km', both separators fit 'Bonn;141,1'. Only one gives the columns that the test asks for.
            if (!splits.Skip(1).Any(split => TryRead(split, map, rows)))
            {
                throw;
            }
        }
    }

    private void ReadWithoutHeader<T>(Start start, string[] names, Func<CsvRow, T> map, List<T> rows)
    {
        start = ChooseSeparator(start, names.Length);
        var records = Records(start).Select(record => (record.Line, Fields: WithoutEmptyEnd(record.Fields, names.Length)));

        // Without a header, nothing shows where the table begins, and a spreadsheet pads a title with separators.
        var isBare = records.Select(record => HasOnlyFirstField(record.Fields)).ToList();
        if (isBare is [true, .., false] && isBare.LastIndexOf(true) < isBare.IndexOf(false))
        {
            throw new DataFileException(name, start.Line, "The row looks like a title. Remove it. If it is data, add a header above it.");
        }

        // As a padded header would, a space after every separator shows that it isn't part of the values.
        var isPadded = names.Length > 1 && records.All(record => record.Fields.Skip(1).All(field => field is "" or [' ', ..]));
        var header = new CsvHeader(name, line: null, names, start.Separator)
        {
            FindNotations = () => FindNotations(records, names, start.Separator),
            IsPadded = isPadded,
        };
        Map(header, records, map, rows);
    }

    // No names can settle it, so the separator must be the only one that gives each row its fields.
    private Start ChooseSeparator(Start start, int width)
    {
        if (width == 1)
        {
            return start.IsDeclared ? start : start with { Separators = "," };
        }

        var best = start.Splits.GroupBy(split => CountMisfits(split, width)).MinBy(splits => splits.Key)!;
        var tied = best.Where(split => split.Separator != ',' || culture?.DecimalComma != Evidence.Yes || best.Count() == 1).ToList();
        if (tied.Find(split => split.Separator == '\t') is { Line: > 0 } tabs)
        {
            return tabs;
        }

        if (best.Key == 0 && tied is [var one, var other, ..])
        {
            var what = $"Both '{one.Separator}' and '{other.Separator}' can be the separator.";
            throw new DataFileException(name, start.Line, $"{what} Name it in a first line, such as 'sep={other.Separator}'.");
        }

        return tied[0];
    }

    /// <summary>Counts the records that don't have a number of fields. Default: that of the first one.</summary>
    private int CountMisfits(Start start, int? width)
    {
        try
        {
            width ??= Records(start).FirstOrDefault().Fields?.Length ?? 0;
            return Records(start).Count(record => WithoutEmptyEnd(record.Fields, width.Value).Length != width);
        }
        catch (DataFileException)
        {
            return int.MaxValue;
        }
    }

    // A header that somebody has added to the file would otherwise become a row.
    private bool IsHeader(Start start, string[] names) => start.Splits.Any(split =>
    {
        try
        {
            var found = Records(split).FirstOrDefault().Fields ?? [];
            return !names.Where(column => column.Length > 0).Select(DataText.Fold).Except(found.Select(DataText.Fold)).Any();
        }
        catch (DataFileException)
        {
            return false;
        }
    });

    private static bool HasOnlyFirstField(string[] fields) => fields.Skip(1).All(string.IsNullOrWhiteSpace);

    private static string[] WithoutEmptyEnd(string[] fields, int width) =>
        fields.Length > width && fields.Skip(width).All(string.IsNullOrWhiteSpace) ? fields[..width] : fields;

    private void Map<T>(CsvHeader header, IEnumerable<(int Line, string[] Fields)> records, Func<CsvRow, T> map, List<T> rows)
    {
        // The test can keep a row, and parse it when the file is gone.
        var notation = new FileNotation(culture, header.Separator);
        foreach (var (line, fields) in records)
        {
            if (header.Notations is null)
            {
                notation.Add(header.Names, fields);
            }

            try
            {
                rows.Add(map(new CsvRow(header, line, fields)));
            }
            catch (Exception e) when (e is not DataFileException)
            {
                throw new DataFileException(name, line, $"The row can't be converted: {e.Message}", e) { IsAboutValue = true };
            }
        }

        header.Notations ??= notation.Of(header.Names);
    }

    private Notation[] FindNotations(IEnumerable<(int Line, string[] Fields)> records, string[] names, char separator)
    {
        var notation = new FileNotation(culture, separator);
        foreach (var (_, fields) in records)
        {
            notation.Add(names, fields);
        }

        return notation.Of(names);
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
            var separators = declared?.ToString() ?? string.Concat(Separators.Where(bare.Contains).DefaultIfEmpty(','));
            if (bare.Split(separators[0]).Count(field => !string.IsNullOrWhiteSpace(field)) is > 0 and var count)
            {
                starts.Add(new(first, separators, count, declared is not null));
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

    /// <summary>A line that can be the first of the table, and the separators that it can have.</summary>
    private readonly record struct Start(int Line, string Separators, int Names, bool IsDeclared)
    {
        public char Separator => Separators[0];

        /// <summary>Gets this line once for each of its separators.</summary>
        public Start[] Splits
        {
            get
            {
                var start = this;
                return [.. Separators.Select(separator => start with { Separators = separator.ToString() })];
            }
        }
    }
}
