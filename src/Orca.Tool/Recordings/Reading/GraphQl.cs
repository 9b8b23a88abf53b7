using System.Text.Json;
using System.Text.RegularExpressions;

namespace Orca.Tool.Recordings.Reading;

/// <summary>Tells the queries of GraphQL from its mutations.</summary>
internal static partial class GraphQl
{
    /// <summary>Returns whether a body has only queries. One that names its document by a hash could be either.</summary>
    public static bool OnlyReads(RequestBody? body)
    {
        if (body is null)
        {
            return false;
        }

        if (LooseJson.Parse(body.Text) is not { } json)
        {
            return body.ContentType.Contains("graphql", StringComparison.OrdinalIgnoreCase) && IsQuery(body.Text);
        }

        List<JsonElement> batch = json.ValueKind == JsonValueKind.Array ? [.. json.EnumerateArray()] : [json];
        return batch is not [] && batch.TrueForAll(IsRequestForQuery);
    }

    // A saved search can have a member 'query' too, but then it has others.
    private static bool IsRequestForQuery(JsonElement request) => IsQuery(request.Text("query"))
        && request.EnumerateObject().All(member => member.Name is "query" or "variables" or "operationName" or "extensions" or "id");

    private static bool IsQuery(string document) => Query().IsMatch(document) && !Mutation().IsMatch(document);

    [GeneratedRegex(@"^(\s|#[^\n]*\n)*((query|fragment)\b[^{]*)?\{\s*[\w.#]")]
    private static partial Regex Query();

    [GeneratedRegex(@"(^|\})\s*mutation\b", RegexOptions.Multiline)]
    private static partial Regex Mutation();
}
