using System.Buffers.Text;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Orca.Pages.Values;
using Orca.Tool.Recordings.Words;

namespace Orca.Tool.Recordings.Reading;

/// <summary>Reads JSON in which any member can be missing, or have another type. Such a member is empty.</summary>
internal static partial class LooseJson
{
    /// <summary>Returns the object or the array that a text is, or null. Unlike a test, it takes no single value for JSON.</summary>
    public static JsonElement? Parse(string text) =>
        text.AsSpan().TrimStart() is ['{' or '[', ..] ? JsonPath.Parse(HalfCharacter().Replace(text, @"\uFFFD")) : null;

    public static JsonElement Member(this JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var member) ? member : default;

    public static string Text(this JsonElement json, string name) => JsonPath.TextOf(json.Member(name)) ?? "";

    public static double Number(this JsonElement json, string name) =>
        double.TryParse(json.Text(name), CultureInfo.InvariantCulture, out var number) && double.IsFinite(number) ? number : 0;

    /// <summary>Returns the bytes of a body that is written in Base64, or null.</summary>
    public static byte[]? Bytes(this JsonElement body) =>
        body.Text("encoding") == "base64" && body.Text("text") is var text && Base64.IsValid(text) ? Convert.FromBase64String(text) : null;

    public static IEnumerable<JsonElement> Items(this JsonElement json, string name) =>
        json.Member(name) is { ValueKind: JsonValueKind.Array } items ? items.EnumerateArray() : [];

    public static List<Field> Fields(this JsonElement json, string name) =>
        [.. json.Items(name).Select(item => new Field(item.Text("name"), item.Text("value")))];

    /// <summary>Returns each text, number, and switch, with the path that <see cref="WebPage.Json"/> takes.</summary>
    public static List<JsonLeaf> Leaves(this JsonElement json, string? withValue = null)
    {
        List<JsonLeaf> leaves = [];
        List<object> path = [];
        Visit(json, "");
        return leaves;

        void Visit(JsonElement node, string name)
        {
            if (node.ValueKind == JsonValueKind.Object)
            {
                foreach (var member in node.EnumerateObject())
                {
                    Enter(member.Name, member.Value, name);
                }
            }
            else if (node.ValueKind == JsonValueKind.Array)
            {
                foreach (var (index, item) in node.EnumerateArray().Index())
                {
                    Enter(index, item, name);
                }
            }
            else if (JsonPath.TextOf(node) is { } value && value == (withValue ?? value))
            {
                leaves.Add(new(JsonPath.Write(path), name, value));
            }
        }

        void Enter(object key, JsonElement node, string outerName)
        {
            path.Add(key);
            Visit(node, key as string ?? outerName);
            path.RemoveAt(path.Count - 1);
        }
    }

    // JavaScript writes half of a surrogate pair if it cuts a text there, and .NET refuses to read that.
    // After an even number of backslashes, it is only text.
    [GeneratedRegex(@"\\ud(?<=[^\\](\\\\)*\\ud)([89ab]\w\w(?!\\ud[c-f])|(?<!\\ud[89ab]\w\w\\ud)[c-f]\w\w)", Shapes.AnyCase)]
    private static partial Regex HalfCharacter();
}

internal sealed record JsonLeaf(string Path, string Name, string Value);
