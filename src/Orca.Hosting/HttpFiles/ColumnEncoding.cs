using Orca.Execution.Requests;

namespace Orca.Hosting.HttpFiles;

/// <summary>Keeps a value from a data file one value: it is encoded in a query, a form's field, and a JSON string.</summary>
internal static class ColumnEncoding
{
    public static RequestTemplate Apply(RequestTemplate request)
    {
        var isJson = RequestList.Find(request.Headers, "Content-Type")?.Contains("json", StringComparison.OrdinalIgnoreCase) == true;
        return request with { Url = [.. InQuery(request.Url)], Body = [.. isJson ? InJson(request.Body) : request.Body.Select(InForm)] };
    }

    private static IEnumerable<RequestPart> InQuery(RequestPart[] url)
    {
        var isInQuery = false;
        foreach (var part in url)
        {
            isInQuery |= part.Kind == PartKind.Text && part.Text.Contains('?');
            yield return isInQuery ? Encode(part, PartEncoding.Percent) : part;
        }
    }

    private static RequestPart InForm(RequestPart part) =>
        part is { Kind: PartKind.Column, Encoding: PartEncoding.Form } ? part with { Encoding = PartEncoding.Field } : part;

    private static IEnumerable<RequestPart> InJson(RequestPart[] body)
    {
        var isInString = false;
        var isEscaped = false;
        foreach (var part in body)
        {
            yield return isInString ? Encode(part, PartEncoding.Json) : part;
            foreach (var character in part.Kind == PartKind.Text ? part.Text : "")
            {
                isInString ^= character == '"' && !isEscaped;
                isEscaped = character == '\\' && !isEscaped;
            }
        }
    }

    private static RequestPart Encode(RequestPart part, PartEncoding encoding) =>
        part is { Kind: PartKind.Column, Encoding: PartEncoding.None } ? part with { Encoding = encoding } : part;
}
