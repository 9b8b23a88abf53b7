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

    /// <summary>Warns of columns that are sent as they are, although a value would cut a path short, or split a form's field.</summary>
    public static IEnumerable<string> ListWarnings(RequestList list) => (
        from request in list.Requests
        from use in ListRawUses(request)
        from character in use.Separators.Where(one => list.Columns![use.Column].Values.Any(value => value.Contains(one))).Take(1)
        select $"A value of the column '{use.Column}' has a '{character}', which changes the {use.Place}. "
            + $"To encode it, write {{{{%{use.Column}}}}}.").Distinct();

    // A column can hold the whole rest of an address, or a whole form.
    private static IEnumerable<(string Column, string Separators, string Place)> ListRawUses(RequestTemplate request)
    {
        foreach (var (at, part) in request.Url.Index().Where(entry => IsRaw(entry.Item)))
        {
            yield return (part.Text, at == request.Url.Length - 1 ? "#" : "#?", "address");
        }

        var isForm = RequestList.Find(request.Headers, "Content-Type")?.Contains("urlencoded", StringComparison.OrdinalIgnoreCase) == true;
        foreach (var (at, part) in request.Body.Index().Where(entry => isForm && IsRaw(entry.Item)))
        {
            var isValue = RequestParts.Show(request.Body[..at]).Split('&')[^1].Contains('=');
            yield return (part.Text, isValue ? "&+" : "", "form");
        }
    }

    private static bool IsRaw(RequestPart part) => part is { Kind: PartKind.Column, Encoding: PartEncoding.None };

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

    private static RequestPart Encode(RequestPart part, PartEncoding encoding) => IsRaw(part) ? part with { Encoding = encoding } : part;
}
