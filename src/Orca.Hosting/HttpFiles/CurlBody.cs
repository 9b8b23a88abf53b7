using System.Text.RegularExpressions;
using Orca.Execution.Requests;
using static Orca.Hosting.HttpFiles.RequestParts;

namespace Orca.Hosting.HttpFiles;

/// <summary>Collects the body of a curl command from its options.</summary>
internal sealed partial class CurlBody(HttpVariables variables, int line)
{
    private const string Boundary = "------------------------orca7d41b9e2c6a05f38";
    private const string Multipart = $"multipart/form-data; boundary={Boundary}";

    private List<RequestPart>? _parts;
    private bool _isUpload;

    /// <summary>Gets the type that curl gives the body, or null.</summary>
    public string? ContentType { get; private set; }

    /// <summary>Adds the value of an option, by its long name.</summary>
    public void Add(string option, string value)
    {
        var isField = option is "form" or "form-string";
        if (_parts is not null && isField != (ContentType == Multipart))
        {
            throw new FormatException("curl can't send --form together with other data. Use one of them.");
        }

        _isUpload |= option == "upload-file";
        if (_parts is not null && _isUpload)
        {
            throw new FormatException("curl can't send --upload-file together with another file or other data. Use one of them.");
        }

        var separator = _parts is null || isField || option == "json" ? "" : "&";
        (_parts ??= []).AddRange([Text(separator), .. Read(option, value)]);
        ContentType = option switch
        {
            _ when isField => Multipart,
            "json" => "application/json",
            _ => ContentType ?? (option == "upload-file" ? null : "application/x-www-form-urlencoded"),
        };
    }

    /// <summary>Returns the body, or null if the command has none.</summary>
    public List<RequestPart>? Finish() => ContentType == Multipart ? [.. _parts!, Text($"--{Boundary}--\r\n")] : _parts;

    /// <summary>Completes a Content-Type that the command sets for a form.</summary>
    public HeaderTemplate AddBoundary(HeaderTemplate header) =>
        ContentType == Multipart && header.Name.Equals("Content-Type", StringComparison.OrdinalIgnoreCase)
            ? header with { Value = [Text($"{Show(header.Value).Split(';')[0]}; boundary={Boundary}")] }
            : header;

    private List<RequestPart> Read(string option, string value) => (option, value) switch
    {
        ("form" or "form-string", _) => ReadField(value, isLiteral: option == "form-string"),
        ("data-urlencode", _) => ReadEncoded(value),
        ("upload-file", _) => [ReadFile(value)],
        ("data" or "data-ascii", ['@', .. var file]) =>
            [new(PartKind.Bytes) { Bytes = [.. variables.ReadFile(file, line).Where(each => (char)each is not ('\r' or '\n'))] }],
        ("data-binary" or "json", ['@', .. var file]) => [ReadFile(file)],
        _ => variables.Expand(value, line),
    };

    // The forms are text, =text, name=text, @file, and name@file.
    private List<RequestPart> ReadEncoded(string value)
    {
        var at = value.Contains('=') ? value.IndexOf('=') : value.IndexOf('@');
        var content = at >= 0 && value[at] == '@' ? [AsText(ReadFile(value[(at + 1)..]))] : variables.Expand(value[(at + 1)..], line);
        return [.. variables.Expand(at > 0 ? $"{value[..at]}=" : "", line), .. Encode(content, PartEncoding.Field)];
    }

    private List<RequestPart> ReadField(string text, bool isLiteral)
    {
        var pair = text.Split('=', 2);
        var field = Field().Match(isLiteral ? "" : pair[^1]);
        if (pair.Length < 2 || !field.Success)
        {
            throw new FormatException(
                "Orca can't read a field of this form. Write name=text or name=@file, and then ;type= or ;filename=.");
        }

        var (from, value) = (field.Groups["from"].Value, isLiteral ? pair[1] : Unquote(field.Groups["value"].Value));
        var file = field.Groups["name"] is { Success: true } named ? Unquote(named.Value) : null;
        var type = field.Groups["type"] is { Success: true } typed ? typed.Value : null;
        if (from == "@")
        {
            file ??= Path.GetFileName(variables.ExpandPath(value, line));
            type ??= GuessType(file);
        }

        var head = $"--{Boundary}\r\nContent-Disposition: form-data; name={Quote(pair[0])}"
            + (file is null ? "" : $"; filename={Quote(file)}")
            + (type is null ? "" : $"\r\nContent-Type: {type}");
        var content = from.Length > 0 ? [ReadFile(value)] : variables.Expand(value, line);
        return [.. variables.Expand(head, line), Text("\r\n\r\n"), .. content, Text("\r\n")];
    }

    private RequestPart ReadFile(string name) => variables.ReadBody(name, line);

    private static string Unquote(string text) => text is ['"', .. var inner, '"'] ? Escaped().Replace(inner, "$1") : text.Trim();

    private static string Quote(string name) => $"\"{name.Replace("\"", "%22", StringComparison.Ordinal)}\"";

    private static string GuessType(string file) => Path.GetExtension(file).ToLowerInvariant() switch
    {
        ".gif" => "image/gif",
        ".jpg" or ".jpeg" => "image/jpeg",
        ".png" => "image/png",
        ".svg" => "image/svg+xml",
        ".txt" => "text/plain",
        ".htm" or ".html" => "text/html",
        ".pdf" => "application/pdf",
        ".xml" => "application/xml",
        _ => "application/octet-stream",
    };

    [GeneratedRegex("""^(?<from>[@<])?(?<value>"(?>\\.|[^"\\]+)*"|[^;]*)(; *(type=(?<type>[^;\r\n]+)|filename=(?<name>[^;\r\n]+)))*\z""")]
    private static partial Regex Field();

    [GeneratedRegex("""\\(["\\])""")]
    private static partial Regex Escaped();
}
