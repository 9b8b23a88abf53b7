using System.Text.Json.Nodes;

namespace Orca.TestKit;

/// <summary>The files that each release stored, in <c>tests/Stored</c>.</summary>
public static class StoredRecord
{
    /// <summary>Gets the full path of a file of a release.</summary>
    public static string PathOf(string file, string release) => Repository.PathOf("tests", "Stored", release, file);

    /// <summary>Reads a text file of a release.</summary>
    public static string Read(string file, string release) => File.ReadAllText(PathOf(file, release));

    /// <inheritdoc cref="FrozenFolder.Copy"/>
    public static TempFolder Copy(string release) => FrozenFolder.Copy(PathOf(".", release));

    /// <summary>Finds the values of a stored document that are missing or different in another one, which may have more fields.</summary>
    public static IEnumerable<string> FindLosses(JsonNode? stored, JsonNode? current) => (stored, current) switch
    {
        (null, _) => [],
        (JsonObject fields, JsonObject others) => fields.SelectMany(field => FindLosses(field.Value, FindField(others, field.Key))),
        (JsonArray items, JsonArray others) when items.Count == others.Count =>
            items.SelectMany((item, i) => FindLosses(item, others[i])),
        _ => JsonNode.DeepEquals(stored, current)
            ? []
            : [$"{stored.GetPath()} was {stored.ToJsonString()}, and is {current?.ToJsonString() ?? "missing"}"],
    };

    // Reports before 3.0 have four names of 1.0.
    private static JsonNode? FindField(JsonObject fields, string name) => fields[name] ?? name switch
    {
        "incarnation" => fields["life"],
        "bytesSent" or "bytesReceived" => fields["http"]?[name] ?? 0,
        "documentsNotStored" => 0,
        _ => null,
    };
}
