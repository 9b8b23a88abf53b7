using System.Text;
using System.Text.Json;
using Orca.Execution.Requests;

namespace Orca.Hosting.HttpFiles;

/// <summary>The data files of a .http file. Throws a <see cref="FormatException"/> with a sentence for the user.</summary>
/// <remarks>A column is read when a request names it, because only the wanted names tell a CSV file's header from its title.</remarks>
internal sealed class RequestData(IEnumerable<string> paths)
{
    private const int MaxFileSize = 4 << 20;

    // The quotes and the comma of a value in the plan.
    private const int BytesPerValue = 3;

    private readonly DataFile[] _files = [.. paths.Select(RequestFiles.Find).Distinct().Select(Open)];
    private readonly Dictionary<string, Column?> _columns = [];

    /// <summary>Gets the names of the files, or null if there are none.</summary>
    public string? Names => _files.Length == 0 ? null : string.Join(" or ", _files.Select(file => file.Name));

    /// <summary>Gets the first fault of a file, or null. It would be the problem of each variable, so it replaces theirs.</summary>
    public FormatException? Fault { get; private set; }

    public bool Has(string name)
    {
        try
        {
            return _files.Length > 0 && Fault is null && Find(name) is not null;
        }
        catch (FormatException e)
        {
            Fault = e;
            return false;
        }
    }

    public string[] ValuesOf(string column) => Find(column)!.Values;

    /// <summary>Returns the columns that requests use, or null for none.</summary>
    /// <param name="requests">The requests.</param>
    /// <param name="isPartial">Whether some requests were left out, so that a file may be unused.</param>
    public Dictionary<string, DataColumn>? Collect(IReadOnlyList<RequestTemplate> requests, bool isPartial)
    {
        var used = FindUsed(requests);
        if (!isPartial && _files.Except(used.Select(column => column.File)).FirstOrDefault() is { } unused)
        {
            throw new FormatException($"No request uses a column of {unused.Name}. Write a name from its header as {{{{name}}}}.");
        }

        if (used.Find(one => used.Exists(other => other.File == one.File && other.Values.Length != one.Values.Length)) is { } uneven)
        {
            throw new FormatException($"More than one line of {uneven.File.Name} can be its header. Remove the lines above the header.");
        }

        if (used.SelectMany(column => column.Values).Sum(value => Encoding.UTF8.GetByteCount(value) + BytesPerValue) > RequestFiles.MaxSize)
        {
            throw new FormatException("The used columns are larger than the limit of 1 MiB. Remove rows, or read the file in a load.cs.");
        }

        var ofLogin = FindUsed(requests.Where(request => request.IsLogin)).ConvertAll(column => column.File);
        return used.Count == 0
            ? null
            : used.ToDictionary(column => column.Name, column => new DataColumn(column.Values, ofLogin.Contains(column.File)));
    }

    private List<Column> FindUsed(IEnumerable<RequestTemplate> requests) => [.. requests.SelectMany(request => request.GetParts())
        .Where(part => part.Kind == PartKind.Column).Select(part => Find(part.Text)!).Distinct()];

    private Column? Find(string name)
    {
        if (_columns.TryGetValue(name, out var known))
        {
            return known;
        }

        var found = _files.Select(file => Read(file, name)).OfType<Column>().ToList();
        if (found is [var one, var other, ..])
        {
            throw new FormatException($"Both {one.File.Name} and {other.File.Name} have a column '{name}'. Rename one.");
        }

        return _columns[name] = found.FirstOrDefault();
    }

    private static DataFile Open(string path) => new FileInfo(path).Length is > 0 and <= MaxFileSize
        ? new(path)
        : throw new FormatException($"{Path.GetFileName(path)} is empty, or larger than the limit of 4 MiB. A load.cs reads larger files.");

    private static Column? Read(DataFile file, string name)
    {
        try
        {
            var isJson = Path.GetExtension(file.Name).ToLowerInvariant() is ".json" or ".jsonl" or ".ndjson";
            return (isJson ? ReadJson(file, name) : ReadCsv(file, name)) switch
            {
                null => null,
                [] => throw new FormatException($"{file.Name} has no rows. Add at least one."),
                var values => new(file, name, values),
            };
        }
        catch (DataFileException e)
        {
            throw new FormatException(e.Message, e);
        }
    }

    private static string[]? ReadCsv(DataFile file, string name)
    {
        var hasRows = false;
        var hasColumn = false;
        try
        {
            return [.. file.ReadCsv(row =>
            {
                hasRows = true;
                var value = row[name];
                hasColumn = true;
                return value;
            })];
        }
        catch (DataFileException) when (hasRows && !hasColumn)
        {
            return null;
        }
    }

    private static string[]? ReadJson(DataFile file, string name)
    {
        var rows = file.ReadJsonLines<Row>();
        var keys = rows.Select(FindKey).ToList();
        if (!keys.Contains(null))
        {
            return [.. rows.Select((row, index) => ReadValue(row[keys[index]!], index + 1))];
        }

        return keys.TrueForAll(key => key is null)
            ? null
            : throw new FormatException($"Row {keys.IndexOf(null) + 1} of {file.Name} has no '{name}'. Give each row a value.");

        string ReadValue(JsonElement value, int row)
        {
            try
            {
                return RequestValues.ReadText(value) ?? "null";
            }
            catch (InvalidOperationException e)
            {
                throw new FormatException($"Row {row} of {file.Name} has half of a character in '{name}'. Remove its escape.", e);
            }
        }

        string? FindKey(Row row) =>
            row.ContainsKey(name) ? name : row.Keys.FirstOrDefault(key => key.Equals(name, StringComparison.OrdinalIgnoreCase));
    }

    private sealed record Column(DataFile File, string Name, string[] Values);

    // The reader's messages show this name.
    private sealed class Row : Dictionary<string, JsonElement>;
}
