using System.Reflection;
using System.Text.Json.Nodes;

namespace Orca.TestKit;

/// <summary>The frozen records of Orca 2 in <c>tests/Released</c>. The default release is 2.0.</summary>
public static class ReleasedRecord
{
    /// <summary>Lists the paths of all files, relative to the record.</summary>
    public static IEnumerable<string> ListFiles(string release) => Directory
        .EnumerateFiles(PathOf(".", release), "*", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(PathOf(".", release), file).Replace('\\', '/'))
        .Where(file => !Path.GetFileName(file).StartsWith('.')).Order(StringComparer.Ordinal);

    /// <summary>Gets the full path of a file of the record.</summary>
    public static string PathOf(string file, string release = "2.0") => Repository.PathOf("tests", "Released", release, file);

    /// <summary>Reads a text file of the record.</summary>
    public static string Read(string file, string release = "2.0") => File.ReadAllText(PathOf(file, release));

    /// <summary>Copies the record, for a test that writes. NuGet finds no feeds from the copy.</summary>
    public static TempFolder Copy(string release = "2.0")
    {
        var folder = new TempFolder();
        folder.Write("nuget.config", "<configuration><packageSources><clear /></packageSources></configuration>");
        foreach (var file in ListFiles(release))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(folder.At(file))!);
            File.Copy(PathOf(file, release), folder.At(file));
        }

        return folder;
    }

    /// <summary>Finds the changes of a library that break programs of a release.</summary>
    public static IEnumerable<string> FindBreaks(string library, string release) =>
        ApiRecord.FindBreaks(File.ReadAllLines(PathOf($"api/{library}.txt", release)), ApiRecord.Of(Assembly.Load(library)));

    /// <summary>Finds the values of a stored document that are missing or different in another one, which may have more fields.</summary>
    public static IEnumerable<string> FindLosses(JsonNode? stored, JsonNode? current) => (stored, current) switch
    {
        (null, _) => [],
        (JsonObject fields, JsonObject others) => fields.SelectMany(field => FindLosses(field.Value, others[field.Key])),
        (JsonArray items, JsonArray others) when items.Count == others.Count => items.SelectMany((item, i) => FindLosses(item, others[i])),
        _ => JsonNode.DeepEquals(stored, current) ? [] : [$"{stored.GetPath()} was {stored.ToJsonString()}, and is {current?.ToJsonString() ?? "missing"}"],
    };
}
