using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Orca;

/// <summary>A file of test data, as UTF-8 text.</summary>
/// <remarks>
/// Put the file into the folder <c>data</c> beside the test, and open it with <see cref="LoadTestContext.Data"/>: the package carries that
/// folder. Read it before the iterations, not in each of them.
/// </remarks>
/// <param name="path">The file's path.</param>
public sealed partial class DataFile(string path)
{
    // Invalid bytes are an error. Otherwise the test would send question marks to the target.
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Gets the file's name.</summary>
    public string Name { get; private init; } = System.IO.Path.GetFileName(path);

    /// <summary>Gets the file's path.</summary>
    public string Path { get; } = path;

    /// <summary>Reads comma-separated values (RFC 4180): a header line with the column names, then one row per record.</summary>
    /// <remarks>
    /// A field in double quotes may contain commas, line breaks, and doubled quotes. Spaces are part of a field. Empty lines are
    /// skipped. Each record must have as many fields as the header.
    /// </remarks>
    /// <param name="map">Converts a row to a value, for example <c>row => new Login(row["user"], row["password"])</c>.</param>
    /// <exception cref="DataFileException">The file is missing or malformed, or <paramref name="map"/> threw.</exception>
    public IReadOnlyList<T> ReadCsv<T>(Func<CsvRow, T> map)
    {
        ArgumentNullException.ThrowIfNull(map);
        return Read(reader => Csv(Name, reader, map));
    }

    /// <summary>Reads JSON lines: one JSON value per line. Empty lines are skipped.</summary>
    /// <param name="type">How to read a value, from a source-generated <c>JsonSerializerContext</c>. Default: by reflection, with names in camel case.</param>
    /// <exception cref="DataFileException">The file is missing or malformed.</exception>
    public IReadOnlyList<T> ReadJsonLines<T>(JsonTypeInfo<T>? type = null) =>
        Read(reader => JsonLines(Name, reader, type ?? (JsonTypeInfo<T>)JsonSerializerOptions.Web.GetTypeInfo(typeof(T))));

    internal static List<T> Csv<T>(string name, TextReader reader, Func<CsvRow, T> map)
    {
        var csv = new CsvReader(name, reader);
        var names = csv.Read() ?? throw new DataFileException(name, null, "The file is empty. Its first line must name the columns.");
        var header = new CsvHeader(name, csv.Line, names);
        List<T> rows = [];
        while (csv.Read() is { } fields)
        {
            var row = new CsvRow(header, csv.Line, fields);
            try
            {
                rows.Add(map(row));
            }
            catch (Exception e) when (e is not DataFileException)
            {
                throw new DataFileException(name, row.Line, $"The row can't be converted: {e.Message}", e);
            }
        }

        return rows;
    }

    internal static List<T> JsonLines<T>(string name, TextReader reader, JsonTypeInfo<T> type)
    {
        List<T> rows = [];
        for (var line = 1; reader.ReadLine() is { } text; line++)
        {
            if (string.IsNullOrWhiteSpace(text))
            {
                continue;
            }

            try
            {
                rows.Add(JsonSerializer.Deserialize(text, type) ?? throw new DataFileException(name, line, $"The line is null, not a {typeof(T).Name}."));
            }
            catch (JsonException e)
            {
                // The rest of the message has line numbers within this line.
                var what = e.Message.Split(" Path: ", 2)[0];
                throw new DataFileException(name, line, e.BytePositionInLine is { } at ? $"The JSON is not a valid {typeof(T).Name}, at byte {at + 1}: {what}" : what, e);
            }
        }

        return rows;
    }

    private List<T> Read<T>(Func<TextReader, List<T>> read)
    {
        try
        {
            using var reader = new StreamReader(Path, Utf8, detectEncodingFromByteOrderMarks: true);
            return read(reader);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new DataFileException(Name, null, $"File not found at {Path}. Put it into the folder 'data' beside the test, and check upper and lower case.", e);
        }
        catch (DecoderFallbackException e)
        {
            throw new DataFileException(Name, null, "The file is not UTF-8 text. Save it as UTF-8.", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DataFileException(Name, null, $"The file can't be read: {e.Message}", e);
        }
    }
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
}
