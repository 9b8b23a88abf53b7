using System.Text.RegularExpressions;
using Orca.Execution.Requests;
using static Orca.Hosting.HttpFiles.RequestParts;

namespace Orca.Hosting.HttpFiles;

/// <summary>Reads the body of a request in a .http file.</summary>
/// <param name="block">The block, which gets the problems.</param>
/// <param name="variables">The variables, prepared for the block.</param>
/// <param name="rest">The lines below the headers.</param>
/// <param name="endOfHeaders">The number of the line above them.</param>
internal sealed partial class BodyReader(HttpBlock block, HttpVariables variables, ArraySegment<HttpLine> rest, int endOfHeaders)
{
    private const int LinesToJoin = 1_000;

    private readonly ArraySegment<HttpLine> _lines = TrimBlankLines(rest);

    public static void RefuseVariable(HttpBlock block, HttpLine variable) => block.Refuse(
        variable.Number,
        $"'@{variable.Text}' can be a variable or a line of the body. "
        + "Put a variable after a line with ###, or send the body with '< ./file'.");

    /// <summary>Reads a body whose Content-Type is given in lowercase.</summary>
    public List<RequestPart> Read(string type)
    {
        var isForm = type.Contains("x-www-form-urlencoded", StringComparison.Ordinal);
        var isMultipart = type.StartsWith("multipart/", StringComparison.Ordinal);
        CheckVariables(type);
        if (FindMisplacedLine(type, isForm, isMultipart) is var (line, problem))
        {
            block.Refuse(line, problem);
            return [];
        }

        // Only these formats end their last line.
        var endsLastLine = isMultipart || type.Contains("ndjson", StringComparison.Ordinal);
        var lineEnd = Text(isMultipart ? "\r\n" : "\n");

        // A part takes far more memory than a short line.
        return [.. _lines.Chunk(LinesToJoin).SelectMany(lines => Join([.. lines.SelectMany(ReadWithEnd)]))];

        List<RequestPart> ReadWithEnd(HttpLine next)
        {
            List<RequestPart> parts = [];
            block.Try(next.Number, () => parts = ReadLine(next, isForm));
            return isForm || (next == _lines[^1] && !endsLastLine) ? parts : [.. parts, lineEnd];
        }
    }

    /// <summary>Reads a query, and the JSON object with its variables below it, as the JSON that a server expects.</summary>
    public List<RequestPart> ReadGraphQl()
    {
        List<RequestPart> parts = [.. Read("application/graphql+json")
            .Select(part => part.Kind is PartKind.Bytes or PartKind.File ? Text(AsText(part).Text.TrimStart('\uFEFF')) : part)];
        var text = Show(parts);
        var start = FindGraphQlVariables(text);
        var query = Encode(Slice(parts, "query", 0, text[..start].TrimEnd().Length), PartEncoding.Json);
        return start == text.Length
            ? [Text("{\"query\":\""), .. query, Text("\"}")]
            : [Text("{\"query\":\""), .. query, Text("\",\"variables\":"), .. Slice(parts, "variables", start), Text("}")];
    }

    // A selection never begins with a quote, and is never empty. Returns the length of the text if it has no variables.
    private static int FindGraphQlVariables(string text)
    {
        var depth = 0;
        foreach (var token in GraphQlToken().Scan(text))
        {
            if (token.Value == "{" && depth == 0 && token.Index > 0 && text.AsSpan(token.Index + 1).TrimStart() is ['"' or '}', ..])
            {
                return token.Index;
            }

            depth += token.Value switch { "{" or "(" => 1, "}" or ")" => -1, _ => 0 };
        }

        return text.Length;
    }

    private List<RequestPart> ReadLine(HttpLine line, bool isForm)
    {
        if (Include().Match(line.Text.Trim()) is { Success: true } include)
        {
            return ReadInclude(include, line.Number);
        }

        if (!isForm)
        {
            return variables.Expand(line == _lines[^1] ? line.Text.TrimEnd() : line.Text, line.Number);
        }

        // Rider formats a form as "name = value &".
        var fields = line.Text.Split('&').Select(field => string.Join('=', field.Split('=', 2, StringSplitOptions.TrimEntries)));
        var parts = variables.Expand(string.Join('&', fields), line.Number);
        return block.Switches.Contains("no-auto-encoding") ? parts : Encode(parts, PartEncoding.Form);
    }

    private List<RequestPart> ReadInclude(Match include, int line)
    {
        var name = include.Groups["file"].Value;
        return include.Groups["expands"].Value.ToLowerInvariant() switch
        {
            "" => [variables.ReadBody(name, line)],
            "@" or "@utf8" or "@utf-8" => variables.Expand(RequestFiles.ReadText(variables.ExpandPath(name, line)), line),
            _ => throw new FormatException("Orca reads text only as Unicode. Save the file as UTF-8, and write '<@ ./file'."),
        };
    }

    private (int Line, string Problem)? FindMisplacedLine(string type, bool isForm, bool isMultipart)
    {
        var above = "&";
        var mayBeHeader = type.Length == 0 || type.Contains("json", StringComparison.Ordinal);
        foreach (var (number, text) in _lines)
        {
            if (!isMultipart && NextRequest().IsMatch(text))
            {
                return (number, "This request would be sent as the body of the one above. Put a line with ### between them.");
            }

            if (number == _lines[0].Number && mayBeHeader && HeaderLine().IsMatch(text))
            {
                return (number, "This header would be sent as a body. Remove the empty line above it, or give the body its Content-Type.");
            }

            if (isForm && text.Trim() is { Length: > 0 } fields)
            {
                if (above[^1] != '&' && fields[0] != '&')
                {
                    return (number, "This line would become part of the form field above. Begin it with &, or join the lines.");
                }

                above = fields;
            }
        }

        return null;
    }

    // Files often define variables below a request. That is clear after JSON, or if a request uses them.
    private void CheckVariables(string type)
    {
        var lastOfBody = _lines is [.., var last] ? last.Number : 0;
        foreach (var variable in block.Variables.Where(variable => variable.Number > endOfHeaders))
        {
            if (variable.Number < lastOfBody)
            {
                RefuseVariable(block, variable);
            }
            else if ((lastOfBody > 0 || type.Length > 0) && !type.Contains("json", StringComparison.Ordinal))
            {
                variables.Doubt(variable);
            }
        }
    }

    private static ArraySegment<HttpLine> TrimBlankLines(ArraySegment<HttpLine> lines)
    {
        while (lines is [var first, ..] && string.IsNullOrWhiteSpace(first.Text))
        {
            lines = lines[1..];
        }

        while (lines is [.., var last] && string.IsNullOrWhiteSpace(last.Text))
        {
            lines = lines[..^1];
        }

        return lines;
    }

    [GeneratedRegex(@"^\s*(" + RequestReader.Methods + @")\s+(https?://|\{\{|/|[\w.-]+:\d)", RegexOptions.IgnoreCase)]
    private static partial Regex NextRequest();

    [GeneratedRegex(@"^\s*[A-Za-z][\w-]*:")]
    private static partial Regex HeaderLine();

    [GeneratedRegex(@"^<((?<expands>@[\w-]*)\s*|\s+|(?=\.))(?<file>\S.*)")]
    private static partial Regex Include();

    // Texts and comments may contain brackets.
    [GeneratedRegex("""("(?>\\.|[^"\\\n]+)*"?|#.*|[{}()])""")]
    private static partial Regex GraphQlToken();
}
