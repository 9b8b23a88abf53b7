using System.Text.Json;
using System.Text.RegularExpressions;

namespace Orca.Execution.Http;

/// <summary>Finds the errors that a GraphQL server reports in a successful response.</summary>
internal static partial class GraphQlResponse
{
    // Where @defer and subscriptions nest further results.
    private static readonly string[] Parts = ["incremental", "completed", "payload"];

    /// <summary>Returns whether a request is one of GraphQL, by its path with the query, and by the start of its body.</summary>
    public static bool IsAskedFor(string address, string body)
    {
        var path = address.Split('?')[0];
        var all = $"{address} {body}";
        var mentionsQuery = all.Contains("query", StringComparison.OrdinalIgnoreCase);
        return path.TrimEnd('/').EndsWith("/graphql", StringComparison.OrdinalIgnoreCase) || Query().IsMatch(body)
            || all.Contains("persistedQuery", StringComparison.Ordinal)
            || (mentionsQuery && path.Contains("/graphql/", StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Describes a response to a query that is no result at all, such as a sign-in page. Returns null for a result.</summary>
    public static string? FindOtherContent(string body, string? type)
    {
        var content = body.AsSpan().Trim() switch
        {
            _ when type is "text/event-stream" or "multipart/mixed" => null,
            ['{', .., '}'] or ['[', .., ']'] => null,
            ['{' or '[', ..] => "cut-off JSON",
            [] => type?.EndsWith("json", StringComparison.Ordinal) == true ? "empty" : null,
            _ => type ?? "text",
        };
        return content is null ? null : $"The response is {content} instead of a GraphQL result";
    }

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

    [GeneratedRegex(
        """ "query" \s* : \s* " (\s|\\[nrt])* ((query|mutation|subscription|fragment)\b [^"{]*)? \{ (\s|\\[nrt])* \w+ [\s\\({}] """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Query();

    [GeneratedRegex(@"^(data: ?)?\{""")]
    private static partial Regex ResultLine();

    private static string? FindInJson(string body)
    {
        try
        {
            using var json = JsonDocument.Parse(body, new() { MaxDepth = 1024 });
            return FindError(json.RootElement);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string? FindFirst(IEnumerable<JsonElement> results) => results.Select(FindError).OfType<string>().FirstOrDefault();

    private static string? FindError(JsonElement response)
    {
        if (response.ValueKind != JsonValueKind.Object)
        {
            return response.ValueKind == JsonValueKind.Array ? FindFirst(response.EnumerateArray()) : null;
        }

        if (!response.TryGetProperty("errors", out var errors) || errors.ValueKind != JsonValueKind.Array || errors.GetArrayLength() == 0)
        {
            return FindFirst(response.EnumerateObject().Where(member => Parts.Contains(member.Name)).Select(member => member.Value));
        }

        var first = errors[0];
        return first.ValueKind == JsonValueKind.Object && first.TryGetProperty("message", out var text) ? $"{text}" : first.GetRawText();
    }
}
