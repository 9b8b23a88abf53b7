using System.Text;
using System.Text.RegularExpressions;
using System.Web;

namespace Orca.Tool.Recordings.Reading;

/// <summary>A header, a cookie, or a field of a query or a form. For an upload, the value is its name.</summary>
internal sealed record Field(string Name, string Value, string? PartType = null)
{
    public string? FileName { get; private init; }

    /// <summary>Gets whether it is a file that the person chose, and not a text that a script sends as one.</summary>
    public bool IsUpload { get; private init; }

    public static Field OfPart(string name, string content, string? file, string type)
    {
        var isUpload = file is not (null or "") && (file != "blob" || content is "" || content.AsSpan().ContainsAny('\0', '\uFFFD'));
        return new(name, isUpload ? file! : content, file is null && type is "" ? null : type) { FileName = file, IsUpload = isUpload };
    }
}

/// <summary>Reads lists of fields.</summary>
internal static partial class FieldList
{
    public static string ValueOf(this IEnumerable<Field> fields, string name) => fields.ValuesOf(name).FirstOrDefault("");

    public static IEnumerable<string> ValuesOf(this IEnumerable<Field> fields, string name) =>
        fields.Where(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Select(field => field.Value);

    public static List<Field> OfQuery(string query) => OfForm(query.TrimStart('?', '#'), Encoding.UTF8);

    public static List<Field> OfForm(string body, Encoding charset) =>
        Split(body.Split('&'), text => HttpUtility.UrlDecode(text, charset));

    public static List<Field> OfCookies(IEnumerable<string> pairs) => Split(pairs, text => Uri.UnescapeDataString(text.Trim()));

    public static List<Field> OfMultipart(string body)
    {
        var boundary = body.TrimStart().Split("\r\n", 2)[0];
        var parts = from part in ("\r\n" + body).Split("\r\n" + boundary)
                    let halves = part.Split("\r\n\r\n", 2)
                    let names = PartNames().Match(halves[0])
                    where names.Success
                    let file = names.Groups["file"].Captures.FirstOrDefault()?.Value
                    let type = PartType().Match(halves[0]).Groups[1].Value
                    select Field.OfPart(names.Groups["name"].Value, halves.ElementAtOrDefault(1) ?? "", file, type);
        return [.. parts];
    }

    private static List<Field> Split(IEnumerable<string> pairs, Func<string, string> decode) =>
    [
        .. pairs.Where(pair => pair.Length > 0).Select(pair => pair.Split('=', 2))
            .Select(pair => new Field(decode(pair[0]), decode(pair.ElementAtOrDefault(1) ?? ""))),
    ];

    [GeneratedRegex("""; *name="?(?<name>[^"\r;]*)"?(; *filename="?(?<file>[^"\r]*))?""", RegexOptions.IgnoreCase)]
    private static partial Regex PartNames();

    [GeneratedRegex(@"Content-Type: *([^\r]+)", RegexOptions.IgnoreCase)]
    private static partial Regex PartType();
}
