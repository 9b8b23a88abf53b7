using System.Text.RegularExpressions;
using Orca.Execution.Requests;

namespace Orca.Hosting.HttpFiles;

/// <summary>Keeps a value from a data file one value: it is encoded in a path, a query, a form's field, and a JSON string.</summary>
/// <remarks>A value that no encoding makes safe throws a <see cref="FormatException"/>, which names its row: it can be a secret.</remarks>
internal sealed partial class ColumnEncoding(RequestData data)
{
    public RequestTemplate Apply(RequestTemplate request, bool encodesForm)
    {
        var type = RequestList.Find(request.Headers, "Content-Type") ?? "";
        var isForm = encodesForm && type.Contains("urlencoded", StringComparison.OrdinalIgnoreCase);
        var body = type.Contains("json", StringComparison.OrdinalIgnoreCase) ? InJson(request.Body) : InForm(request.Body, isForm);
        return request with { Url = [.. request.Url.Select((_, at) => InUrl(request.Url, at))], Body = [.. body] };
    }

    private RequestPart InUrl(RequestPart[] url, int at)
    {
        var part = url[at];
        if (part is { Kind: not PartKind.Column, Fallback: null })
        {
            return part;
        }

        var before = RequestParts.Show(url[..at]);
        var after = RequestParts.Show(url[(at + 1)..]);
        if (before.Contains('?'))
        {
            return Encode(part, PartEncoding.Percent);
        }

        // The list of requests rejects a column in the server's name.
        if (Server().IsMatch($"{before}/"))
        {
            return part;
        }

        if (part.Encoding == PartEncoding.None && Server().IsMatch(before) && after is [] or ['?' or '#', ..])
        {
            CheckWholePath(part, hasQuery: after.StartsWith('?'));
            return part;
        }

        CheckSegment(url, at);
        return EncodeOnce(part, PartEncoding.Percent);
    }

    private void CheckWholePath(RequestPart part, bool hasQuery)
    {
        var advice = $"If the column has single values, and no paths, write {{{{%{part.Text}}}}}.";
        Refuse(part, value => value.Contains('#'), $"has a '#', which cuts the path short. {advice}");
        Refuse(part, value => hasQuery && value.Contains('?'), $"has a '?', but the address already has a query. {advice}");
        Refuse(part, HasDotSegment, "has '.' or '..' in its path, which leads to another path. Write that path instead.");

        static bool HasDotSegment(string value) =>
            value.Split('?')[0].Split('/', '\\').Any(segment => Uri.UnescapeDataString(segment) is "." or "..");
    }

    // An encoded dot is still a dot.
    private void CheckSegment(RequestPart[] url, int at)
    {
        if (url[at].Kind != PartKind.Column)
        {
            return;
        }

        var start = RequestParts.Show(url[..at]).LastIndexOf('/') + 1;
        var length = $"{RequestParts.Show(url)[start..]}/".AsSpan().IndexOfAny("/?#");
        var pieces = RequestParts.Slice(url, "path", start, length).Select(ListValues).ToList();
        for (var row = 0; row < data.ValuesOf(url[at].Text).Length; row++)
        {
            if (string.Concat(pieces.Select(values => values[row % values.Length])) is "" or "." or "..")
            {
                throw Refusal(url[at], row, "is empty, '.', or '..', which leads to another path. Correct or remove that row.");
            }
        }

        string[] ListValues(RequestPart part) => part.Kind == PartKind.Column ? data.ValuesOf(part.Text) : [RequestParts.Show([part])];
    }

    // With curl's -d, a column can also hold a whole form.
    private IEnumerable<RequestPart> InForm(RequestPart[] body, bool isForm) => body.Select((part, at) => part switch
    {
        { Kind: PartKind.Column, Encoding: PartEncoding.Form } => part with { Encoding = PartEncoding.Field },
        _ when isForm && IsRaw(part) && FieldName().IsMatch(RequestParts.Show(body[..at]).Split('&')[^1]) =>
            EncodeOnce(part, PartEncoding.Field),
        _ => part,
    });

    private RequestPart EncodeOnce(RequestPart part, PartEncoding encoding)
    {
        Refuse(part, Escape().IsMatch, $"seems to be percent-encoded already. Decode it, or write {{{{%{part.Text}}}}} to send its '%'.");
        return Encode(part, encoding);
    }

    private void Refuse(RequestPart part, Predicate<string> isDoubtful, string why)
    {
        if (IsRaw(part) && Array.FindIndex(data.ValuesOf(part.Text), isDoubtful) is >= 0 and var row)
        {
            throw Refusal(part, row, why);
        }
    }

    private static FormatException Refusal(RequestPart part, int row, string why) =>
        new($"The value in row {row + 1} of the column '{part.Text}' {why}");

    private static bool IsRaw(RequestPart part) => part is { Kind: PartKind.Column, Encoding: PartEncoding.None };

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

    private static RequestPart Encode(RequestPart part, PartEncoding encoding) => part switch
    {
        _ when IsRaw(part) => part with { Encoding = encoding },
        { Encoding: PartEncoding.None, Fallback: { } parts } => part with { Fallback = [.. parts.Select(one => Encode(one, encoding))] },
        _ => part,
    };

    // All that stands before a path, without an open value.
    [GeneratedRegex(@"\A([A-Za-z]+://)?[^/?#*]*/\z")]
    private static partial Regex Server();

    [GeneratedRegex("""\A[^=\s{"<]+=""")]
    private static partial Regex FieldName();

    [GeneratedRegex("%[0-9A-Fa-f]{2}")]
    private static partial Regex Escape();
}
