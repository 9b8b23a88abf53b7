using System.Text.Json;

namespace Orca.Execution.Requests;

/// <summary>Finds the errors that a GraphQL server reports in a successful response.</summary>
internal static class GraphQlResponse
{
    public const string ErrorKind = "GraphQL";

    /// <summary>Returns the first error's message in a response or in a batch of them, or null without an error.</summary>
    public static string? FindError(string body)
    {
        if (!body.Contains("\"errors\"", StringComparison.Ordinal))
        {
            return null;
        }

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
        if (response.ValueKind != JsonValueKind.Object || !response.TryGetProperty("errors", out var errors)
            || errors.ValueKind != JsonValueKind.Array || errors.GetArrayLength() == 0)
        {
            return null;
        }

        var first = errors[0];
        return first.ValueKind == JsonValueKind.Object && first.TryGetProperty("message", out var text) ? $"{text}" : first.GetRawText();
    }
}
