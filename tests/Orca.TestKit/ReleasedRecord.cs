using System.Reflection;
using System.Text.Json.Nodes;

namespace Orca.TestKit;

/// <summary>The frozen record of Orca 2.0 in <c>tests/Released</c>.</summary>
public static class ReleasedRecord
{
    /// <summary>Gets the paths of all files, relative to the record.</summary>
    public static IEnumerable<string> Files => Directory.EnumerateFiles(PathOf("."), "*", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(PathOf("."), file).Replace('\\', '/')).Where(file => !Path.GetFileName(file).StartsWith('.')).Order(StringComparer.Ordinal);

    /// <summary>Gets the full path of a file of the record.</summary>
    public static string PathOf(string file) => Repository.PathOf("tests", "Released", "2.0", file);

    /// <summary>Reads a text file of the record.</summary>
    public static string Read(string file) => File.ReadAllText(PathOf(file));

    /// <summary>Copies the record, for a test that writes. NuGet finds no feeds from the copy.</summary>
    public static TempFolder Copy()
    {
        var folder = new TempFolder();
        folder.Write("nuget.config", "<configuration><packageSources><clear /></packageSources></configuration>");
        foreach (var file in Files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(folder.At(file))!);
            File.Copy(PathOf(file), folder.At(file));
        }

        return folder;
    }

    /// <summary>Finds the changes of a library that break programs of 2.0.</summary>
    public static IEnumerable<string> FindBreaks(string library) =>
        ApiRecord.FindBreaks(File.ReadAllLines(PathOf($"api/{library}.txt")), ApiRecord.Of(Assembly.Load(library)));

    /// <summary>Finds the values of a stored document that are missing or different in another one, which may have more fields.</summary>
    public static IEnumerable<string> FindLosses(JsonNode? stored, JsonNode? current) => (stored, current) switch
    {
        (null, _) => [],
        (JsonObject fields, JsonObject others) => fields.SelectMany(field => FindLosses(field.Value, others[field.Key])),
        (JsonArray items, JsonArray others) when items.Count == others.Count => items.SelectMany((item, i) => FindLosses(item, others[i])),
        _ => JsonNode.DeepEquals(stored, current) ? [] : [$"{stored.GetPath()} was {stored.ToJsonString()}, and is {current?.ToJsonString() ?? "missing"}"],
    };
}
