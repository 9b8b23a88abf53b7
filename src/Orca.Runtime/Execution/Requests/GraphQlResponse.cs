using System.Text.Json;
using System.Text.RegularExpressions;

namespace Orca.Execution.Requests;

/// <summary>Finds the errors that a GraphQL server reports in a successful response.</summary>
internal static partial class GraphQlResponse
{
    public const string ErrorKind = "GraphQL";

    /// <summary>Returns the first error's message in a response or in a batch of them, or null without an error.</summary>
    public static string? FindError(string body)
    {
        if (!body.Contains("\"errors\"", StringComparison.Ordinal))
        {
            return null;
        }

        // Server-sent events and multipart responses have a result on each of some lines.
        return FindInJson(body) ?? body.Split('\n').Where(line => line.Length < body.Length && ResultLine().IsMatch(line))
            .Select(line => FindInJson(line[line.IndexOf('{')..])).OfType<string>().FirstOrDefault();
    }

    [GeneratedRegex(@"^(data: ?)?\{""")]
    private static partial Regex ResultLine();

    private static string? FindInJson(string body)
    {
        try
        {
            using var json = JsonDocument.Parse(body, new() { MaxDepth = 1024 });
            var root = json.RootElement;
            return root.ValueKind == JsonValueKind.Array
                ? root.EnumerateArray().Select(FindError).OfType<string>().FirstOrDefault()
                : FindError(root);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string? FindError(JsonElement response)
    {
        // The parts of a query with @defer.
        if (response.ValueKind == JsonValueKind.Object && response.TryGetProperty("incremental", out var parts))
        {
            return parts.EnumerateArray().Select(FindError).OfType<string>().FirstOrDefault();
        }

        if (response.ValueKind != JsonValueKind.Object || !response.TryGetProperty("errors", out var errors)
            || errors.ValueKind != JsonValueKind.Array || errors.GetArrayLength() == 0)
        {
            return null;
        }

        var first = errors[0];
        return first.ValueKind == JsonValueKind.Object && first.TryGetProperty("message", out var text) ? $"{text}" : first.GetRawText();
    }
}
