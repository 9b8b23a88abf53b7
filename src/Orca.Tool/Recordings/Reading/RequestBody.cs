using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using System.Web;
using Orca.Pages.Html;

namespace Orca.Tool.Recordings.Reading;

/// <summary>The body of a request: a form, bytes that aren't text, or else a text.</summary>
internal sealed record RequestBody(string ContentType, string Text = "", List<Field>? Form = null, bool IsBinary = false)
{
    public bool IsMultipart => ContentType.StartsWith("multipart/form-data", StringComparison.OrdinalIgnoreCase);

    /// <summary>Gets whether the request had a body that the file lacks, or has only a part of.</summary>
    public bool IsMissing { get; private init; }

    /// <summary>Gets the fields of a form, or else the text as a field without a name.</summary>
    public List<Field> Fields => Form ?? (Text is "" ? [] : [new("", Text)]);

    /// <summary>Returns the body, which is empty if the request has only its type, or null if it has neither.</summary>
    public static RequestBody? Read(JsonElement request, List<Field> headers, Encoding ofForms)
    {
        var data = request.Member("postData");
        var body = new RequestBody(headers.ValuesOf("Content-Type").FirstOrDefault(data.Text("mimeType")));
        var (bytes, declared) = (data.Bytes(), Charset.OfContentType(body.ContentType));
        var text = bytes is null ? data.Text("text") : (declared ?? Encoding.UTF8).GetString(bytes);
        var size = int.TryParse(headers.ValueOf("Content-Length"), out var length) ? length : request.Number("bodySize");
        List<Field> listed = [.. data.Items("params").Select(ReadParameter)];
        if (body.IsMultipart)
        {
            return body.WithParts(text, listed);
        }

        if (HarQuirks.IsCut(text, size, body.ContentType) && !text.Contains('\uFFFD') && LooseJson.Parse(text) is null)
        {
            return body with { IsMissing = true };
        }

        var isListed = text is "";
        text = isListed ? TextOf(listed, size, declared ?? ofForms) : text;
        if (text is "")
        {
            return size > 0 ? body with { IsMissing = true } : Empty(request, headers);
        }

        var hasFields = isListed || (body.ContentType.Contains("urlencoded", StringComparison.OrdinalIgnoreCase) && text.Contains('='));
        if (hasFields && LooseJson.Parse(text) is null)
        {
            return AsForm(text, body.ContentType, declared ?? ofForms);
        }

        var isBinary = bytes is null ? StandsForBytes(text, size, declared) : declared is null && !Utf8.IsValid(bytes);
        return isBinary ? body with { IsBinary = true } : body with { Text = text };
    }

    private static Field ReadParameter(JsonElement field) => field.Text("fileName") is not "" and var file
        ? Field.OfPart(field.Text("name"), field.Text("value"), file, field.Text("contentType"))
        : new Field(field.Text("name"), field.Text("value"));

    // A form without fields has only its closing boundary.
    private RequestBody WithParts(string text, List<Field> listed)
    {
        var parts = FieldList.OfMultipart(text) is [_, ..] found ? found : listed;
        return this with { Form = parts, IsMissing = parts is [] && !text.TrimEnd().EndsWith("--", StringComparison.Ordinal) };
    }

    private static RequestBody? Empty(JsonElement request, List<Field> headers)
    {
        var type = headers.ValueOf("Content-Type");
        if (type is "" || request.Text("method").Trim().Equals("GET", StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        return new(type, Form: type.Contains("urlencoded", StringComparison.OrdinalIgnoreCase) ? [] : null);
    }

    // Some programs write one character for each byte. Others decode any bytes as UTF-8, and replace those that don't fit.
    private static bool StandsForBytes(string text, double size, Encoding? declared)
    {
        if (Ascii.IsValid(text) || LooseJson.Parse(text) is not null)
        {
            return false;
        }

        return text.Contains('\uFFFD') ? size != Encoding.UTF8.GetByteCount(text) : declared is null && size == text.Length;
    }

    private static RequestBody AsForm(string text, string type, Encoding encoding)
    {
        if (encoding is UTF8Encoding && !Utf8.IsValid(HttpUtility.UrlDecodeToBytes(text)))
        {
            return new(type, IsBinary: true);
        }

        var isDeclared = Charset.OfContentType(type) is not null;
        return new(isDeclared ? type : $"{type}; charset={encoding.WebName}", Form: FieldList.OfForm(text, encoding));
    }

    // Some programs list the fields as they were sent, and others decoded.
    private static string TextOf(List<Field> listed, double size, Encoding encoding)
    {
        if (listed is [{ Name: ['{' or '[', ..] json, Value: "" }])
        {
            return json;
        }

        var joined = Join(text => text);
        var isAsSent = size > 0 ? joined.Length == size : Uri.UnescapeDataString(joined) != joined;
        return isAsSent ? joined : Join(text => HttpUtility.UrlEncode(text, encoding));

        string Join(Func<string, string> write) => string.Join('&', listed.Select(field => $"{write(field.Name)}={write(field.Value)}"));
    }
}
