using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Orca;

/// <summary>A file of test data, as Unicode text.</summary>
/// <remarks>
/// Put the file into the folder <c>data</c> beside the test, and open it with <see cref="LoadTestContext.Data"/>: the package carries that
/// folder. Read it before the iterations, not in each of them.
/// </remarks>
/// <param name="path">The file's path.</param>
public sealed class DataFile(string path)
{
    private Notation? _culture;
    private string[]? _columns;

    /// <summary>Gets the file's name.</summary>
    public string Name { get; } = System.IO.Path.GetFileName(path);

    /// <summary>Gets the file's path.</summary>
    public string Path { get; } = path;

    /// <summary>Returns this file with the culture of its numbers and dates. Default: what the values of the file show.</summary>
    /// <param name="culture">The culture's name, such as <c>de-DE</c>.</param>
    /// <exception cref="DataFileException">Orca doesn't know the culture.</exception>
    public DataFile WithCulture(string culture)
    {
        ArgumentNullException.ThrowIfNull(culture);
        var file = (DataFile)MemberwiseClone();
        file._culture = DataCultures.Find(culture)
            ?? throw new DataFileException(Name, null, $"Orca doesn't know the culture '{culture}'. Use en-US (1.5, month first), en-GB (1.5, day first), or de-DE (1,5, day first).");
        return file;
    }

    /// <summary>Returns this file with names for its columns, for a CSV file without a header. Default: the names in its header.</summary>
    /// <remarks>If the file does have a header with these names, that header is used, and isn't a row.</remarks>
    /// <param name="names">A name for each column, from left to right. An empty name skips its column.</param>
    /// <exception cref="DataFileException">No column has a name, or two have the same.</exception>
    public DataFile WithColumns(params string[] names)
    {
        ArgumentNullException.ThrowIfNull(names);
        var file = (DataFile)MemberwiseClone();
        file._columns = [.. names.Select(name => name?.Trim() ?? "")];
        var named = file._columns.Where(name => name.Length > 0).ToList();
        return named.Count > 0 && named.Distinct(StringComparer.Ordinal).Count() == named.Count
            ? file
            : throw new DataFileException(Name, null, "Give the columns different names, such as WithColumns(\"user\", \"password\").");
    }

    /// <summary>Reads values separated by commas, semicolons, tabs, or bars: a header line with the column names, then one row per record.</summary>
    /// <remarks>
    /// A field in double quotes may contain separators, line breaks, and doubled quotes. Spaces around a value are trimmed only if the
    /// column's name has them too. Empty rows are skipped. Each record must have a field for each named column. For a file without a
    /// header, call <see cref="WithColumns"/> first. In a file with one column, write an empty value as <c>""</c>.
    /// </remarks>
    /// <param name="map">Converts a row to a value, for example <c>row => new Login(row["user"], row["password"])</c>.</param>
    /// <exception cref="DataFileException">The file is missing or malformed, or <paramref name="map"/> threw.</exception>
    public IReadOnlyList<T> ReadCsv<T>(Func<CsvRow, T> map)
    {
        ArgumentNullException.ThrowIfNull(map);
        return Read(() => new CsvFile(Name, () => UnicodeFile.Open(Path), _culture, _columns).Read(map));
    }

    /// <summary>Reads JSON lines: one JSON value per line, or one array of them. Empty lines are skipped.</summary>
    /// <remarks>To catch a misspelled key, it throws if no row fills a required constructor parameter, and a key is unused.</remarks>
    /// <param name="type">How to read a value, from a source-generated <c>JsonSerializerContext</c>. Default: by reflection, with names in camel case.</param>
    /// <exception cref="DataFileException">The file is missing or malformed.</exception>
    public IReadOnlyList<T> ReadJsonLines<T>(JsonTypeInfo<T>? type = null) =>
        Read(() =>
        {
            using var reader = UnicodeFile.Open(Path);
            return new JsonRows<T>(Name, reader, type ?? (JsonTypeInfo<T>)JsonSerializerOptions.Web.GetTypeInfo(typeof(T)), _culture).Read();
        });

    private DataRows<T> Read<T>(Func<DataRows<T>> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new DataFileException(Name, null, $"File not found at {Path}. Put it into the folder 'data' beside the test, and check upper and lower case.", e);
        }
        catch (DecoderFallbackException e)
        {
            const string Advice = "Save it as UTF-8, or a workbook as CSV in UTF-8.";
            throw new DataFileException(Name, null, $"The file is not UTF-8 text, or has NUL characters. {Advice}", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DataFileException(Name, null, $"The file can't be read: {e.Message}", e);
        }
    }
}

/// <summary>The rows of a file. A feed names the file if it has none.</summary>
internal sealed class DataRows<T>(string file) : List<T>
{
    public string File => file;
}

/// <summary>Thrown when a data file is missing or malformed. The message names the file and the line.</summary>
public sealed class DataFileException : Exception
{
    internal DataFileException(string file, int? line, string what, Exception? inner = null)
        : base(line is null ? $"{file}: {what}" : $"{file}, line {line}: {what}", inner) =>
        (File, Line) = (file, line);

    /// <summary>Gets the file's name as given by the test.</summary>
    public string File { get; }

    /// <summary>Gets the line, from 1, or <see langword="null"/> if the problem concerns the whole file.</summary>
    public int? Line { get; }

    /// <summary>Whether the row and its column were found.</summary>
    internal bool IsAboutValue { get; init; }
}

/// <summary>How cultures write numbers and dates.</summary>
/// <remarks>Drones may run without .NET's culture data, and must read a file as the author's machine does.</remarks>
internal static class DataCultures
{
    // A language alone stands for its first entry.
    public static readonly (string Name, Notation Notation)[] All =
    [
        .. Group(
            new(DecimalComma: Evidence.Yes, DayFirst: Evidence.Yes),
            "bg-BG ca-ES cs-CZ da-DK de-DE de-AT el-GR es-ES es-AR es-CL es-CO et-EE fi-FI fr-FR fr-BE fr-CA hr-HR hu-HU id-ID is-IS it-IT lt-LT lv-LV "
            + "nb-NO nl-NL nl-BE pl-PL pt-BR pt-PT ro-RO ru-RU sk-SK sl-SI sv-SE tr-TR uk-UA vi-VN"),
        .. Group(new(DecimalComma: Evidence.No, DayFirst: Evidence.No, DottedMonthFirst: Evidence.Yes), "en-US en-PH ja-JP ko-KR zh-CN zh-TW"),
        .. Group(new(DecimalComma: Evidence.No, DayFirst: Evidence.Yes), "de-CH en-GB en-AU en-IE en-IN en-NZ en-SG es-MX he-IL hi-IN it-CH ms-MY"),
    ];

    public static Notation? Find(string name) => All
        .Where(culture => $"{culture.Name}-".StartsWith($"{name.Replace('_', '-')}-", StringComparison.OrdinalIgnoreCase))
        .Select(culture => (Notation?)culture.Notation)
        .FirstOrDefault();

    private static IEnumerable<(string, Notation)> Group(Notation notation, string names) => names.Split(' ').Select(name => (name, notation));
}
