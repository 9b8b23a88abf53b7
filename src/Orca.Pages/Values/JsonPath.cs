using System.Text.Json;
using System.Text.RegularExpressions;

namespace Orca.Pages.Values;

/// <summary>Reads and writes the place of a value in JSON, such as <c>items[0].id</c>, <c>items[*].id</c>, or <c>['a.b']</c>.</summary>
internal static partial class JsonPath
{
    /// <summary>The end of a path at which a list must be.</summary>
    public const string AnyList = "[]";

    public static JsonElement? Parse(string text)
    {
        try
        {
            return JsonElement.Parse(text);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns a text, a number, or a switch as text, and null for anything else.</summary>
    public static string? TextOf(JsonElement json)
    {
        try
        {
            return json.ValueKind switch
            {
                JsonValueKind.String => json.GetString(),
                JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => json.GetRawText(),
                _ => null,
            };
        }
        catch (InvalidOperationException)
        {
            // The text isn't valid Unicode.
            return null;
        }
    }

    public static string Write(IEnumerable<object> keys) => string.Concat(keys.Select(key => key switch
    {
        string name when name.Length == 0 || name.AsSpan().ContainsAny(".[]") => $"['{name}']",
        string name => $".{name}",
        _ => $"[{key}]",
    })).TrimStart('.');

    /// <summary>Returns the first value at a path. <c>[*]</c> stands for the items that contain a text, or for all.</summary>
    public static string? Read(JsonElement json, string path, string? containing = null) =>
        Find(json, path, containing).Select(TextOf).FirstOrDefault(text => text is not null);

    /// <summary>Returns whether anything but null is at a path.</summary>
    public static bool Has(JsonElement json, string path) => Find(json, path, containing: null).Any(node =>
        path.EndsWith(AnyList, StringComparison.Ordinal) ? node.ValueKind == JsonValueKind.Array : node.ValueKind != JsonValueKind.Null);

    private static IEnumerable<JsonElement> Find(JsonElement json, string path, string? containing)
    {
        IEnumerable<JsonElement> found = [json];
        foreach (Match key in Key().Matches(path))
        {
            found = found.SelectMany(node => Follow(node, key, containing));
        }

        return found;
    }

    private static IEnumerable<JsonElement> Follow(JsonElement node, Match key, string? containing)
    {
        if (key.Groups["name"] is { Success: true } name)
        {
            return node.ValueKind == JsonValueKind.Object && node.TryGetProperty(name.Value, out var member) ? [member] : [];
        }

        IEnumerable<JsonElement> items = node.ValueKind == JsonValueKind.Array ? node.EnumerateArray() : [];
        return int.TryParse(key.Groups["index"].Value, out var index)
            ? items.Skip(index).Take(1)
            : items.Where(item => containing is null || Escapes.Contains(item.GetRawText(), containing));
    }

    [GeneratedRegex(@"\['(?<name>.*?)'\]|\[(?<index>[0-9]{1,9}|\*)\]|(?<name>[^.\[\]]+)")]
    private static partial Regex Key();
}
