using System.Collections.Concurrent;

namespace Orca;

/// <summary>One record of a file of comma-separated values.</summary>
public sealed class CsvRow
{
    private readonly CsvHeader _header;
    private readonly string[] _fields;

    internal CsvRow(CsvHeader header, int line, string[] fields)
    {
        (_header, Line, _fields) = (header, line, fields);

        // With another separator, the test may still read the file as one column.
        if (header.Separator == ',')
        {
            header.CheckWidth(fields.Length, line);
        }
    }

    /// <summary>Gets the number of the line where the record starts, from 1.</summary>
    public int Line { get; }

    /// <summary>Gets the field in a column as text, without its quotes.</summary>
    /// <param name="column">The column's name in the header. Case, spaces, underscores, and hyphens don't matter.</param>
    /// <exception cref="DataFileException">The column does not exist.</exception>
    public string this[string column] => Find(column).Text;

    /// <summary>Parses the field in a column, in the notation that the file shows: <c>row.Parse&lt;decimal&gt;("price")</c>.</summary>
    /// <typeparam name="T">A number, a date, a <see cref="Guid"/>, or any other type that can be parsed.</typeparam>
    /// <param name="column">The column's name in the header. Case, spaces, underscores, and hyphens don't matter.</param>
    /// <exception cref="DataFileException">The column does not exist, or its field is not a valid value.</exception>
    public T Parse<T>(string column)
        where T : IParsable<T>
    {
        var (text, index) = Find(column);

        // Only a value with two readings needs the notation, for which the whole file is read once more.
        if (_header.Notations is null && ValueText.TryParse<T>(text, Notation.Unknown, out var plain, out _))
        {
            return plain;
        }

        var notation = index == CsvHeader.WholeLine ? default : (_header.Notations ??= _header.FindNotations())[index];
        return ValueText.TryParse<T>(text, notation, out var value, out var fault)
            ? value
            : throw new DataFileException(_header.File, Line, $"'{DataText.Shorten(text)}' in column '{column}' {fault}") { IsAboutValue = true };
    }

    private (string Text, int Index) Find(string column)
    {
        var (index, isPadded) = _header.Find(column, Line);
        if (index == CsvHeader.WholeLine)
        {
            return (string.Join(_header.Separator, _fields), index);
        }

        _header.CheckWidth(_fields.Length, Line);
        return (isPadded || _header.IsPadded ? _fields[index].Trim() : _fields[index], index);
    }
}

/// <summary>The column names of a file.</summary>
internal sealed class CsvHeader
{
    /// <summary>The index of the only column, if its name contains what looked like a separator.</summary>
    public const int WholeLine = -1;

    private readonly ConcurrentDictionary<string, (int Index, bool IsPadded)> _columns = new(StringComparer.Ordinal);
    private readonly string[] _names;
    private readonly int[] _named;
    private readonly bool _isInFile;

    /// <summary>Creates the header of a line, or without one, that of the names which the test gave.</summary>
    public CsvHeader(string file, int? line, string[] names, char separator)
    {
        (File, _names, Separator, _isInFile) = (file, names, separator, line is not null);
        _named = [.. Enumerable.Range(0, names.Length).Where(i => !string.IsNullOrWhiteSpace(names[i]))];
        foreach (var i in _named)
        {
            if (!_columns.TryAdd(names[i], (i, false)))
            {
                throw new DataFileException(file, line, $"Columns {_columns[names[i]].Index + 1} and {i + 1} have the same name, '{DataText.Shorten(names[i])}'.");
            }
        }

        if (separator != ',')
        {
            _columns.TryAdd(string.Join(separator, names), (WholeLine, false));
        }
    }

    public string File { get; }

    public char Separator { get; }

    public string[] Names => _names;

    /// <summary>Gets or sets the notation of each column. It is known once all rows have been read.</summary>
    public Notation[]? Notations { get; set; }

    /// <summary>Gets what reads the whole file for the notations, if a value needs one sooner.</summary>
    public required Func<Notation[]> FindNotations { get; init; }

    /// <summary>Gets whether the spaces around all values are only padding.</summary>
    public bool IsPadded { get; init; }

    /// <summary>Finds a column. If its name has spaces around it that the test didn't write, its values have them too.</summary>
    public (int Index, bool IsPadded) Find(string column, int line) => _columns.TryGetValue(column, out var found) ? found : _columns[column] = FindSimilar(column, line);

    public void CheckWidth(int fields, int line)
    {
        if (fields > _names.Length || (_named is [.., var last] && fields <= last))
        {
            var advice = fields < _names.Length
                ? "Write the separators of empty fields too, and remove notes and totals."
                : "Put a field that contains the separator in double quotes, or name another separator in a first line, such as 'sep=;'.";
            throw new DataFileException(File, line, _isInFile
                ? $"The row has {Count(fields)}, but the header has {Count(_names.Length)}. {advice}"
                : $"The row has {Count(fields)}, but the test names {_names.Length}. Name each column of the file. {advice}");
        }

        static string Count(int fields) => fields == 1 ? "1 field" : $"{fields} fields";
    }

    private (int Index, bool IsPadded) FindSimilar(string column, int line) => Array.FindAll(_named, i => DataText.Fold(_names[i]) == DataText.Fold(column)) switch
    {
        [var i] => (i, _names[i] != _names[i].Trim()),
        [] => throw new DataFileException(File, line, $"No column '{column}' found. The columns are {List(_named)}. {AdviseOnNames()}"),
        var several => throw new DataFileException(File, line, $"'{column}' fits the columns {List(several)}. Write the exact name."),
    };

    private string AdviseOnNames()
    {
        if (!_isInFile)
        {
            return "Use one of these names.";
        }

        var other = ";|,".FirstOrDefault(mark => mark != Separator && Array.Exists(_names, name => name.Contains(mark)));
        return "If that is a title, remove the lines above the header. " + (other == default
            ? "If it is a row, add a header, or name the columns with WithColumns."
            : $"If the separator is '{other}', write 'sep={other}' in a first line.");
    }

    private string List(int[] columns) => DataText.List([.. columns.Select(i => _names[i])]);
}
