using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;
using Orca.Plans;

namespace Orca.Tool.Apis;

/// <summary>An OpenAPI document of version 2.0, 3.0, or 3.1. References to other files and hosts stay unresolved.</summary>
internal sealed partial class ApiDocument(OpenApiDocument document)
{
    private const string Mend = "Correct the document, or export it again.";

    private static readonly JsonDocumentOptions AsPeopleWrite =
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>Gets the ways to log in that any operation accepts, each with the schemes that it needs together.</summary>
    public IEnumerable<OpenApiSecurityRequirement> Logins => (document.Security ?? []).Concat(
        document.Paths.Values.SelectMany(item => item.Operations?.Values.SelectMany(operation => operation.Security ?? []) ?? []));

    /// <summary>Gets the names of the headers and fields that have a key.</summary>
    public IEnumerable<string?> KeyNames => document.Components?.SecuritySchemes?.Values.Select(scheme => scheme.Name) ?? [];

    public static Outcome<ApiDocument> Parse(string text, string name)
    {
        var start = text.AsSpan().TrimStart();
        if (start.IsEmpty)
        {
            return new Problem($"{name} is empty.") { Advice = "Export the document again." };
        }

        if (start is ['<', ..])
        {
            return new Problem($"{name} is a web page.") { Advice = "Name the document that it shows, such as /swagger/v1/swagger.json." };
        }

        if (!text.Contains("openapi", StringComparison.Ordinal) && !text.Contains("swagger", StringComparison.Ordinal))
        {
            return new Problem($"{name} is no OpenAPI document.")
            {
                Advice = "Name one, a .http file, or a .har file. To load an address itself, add --method GET.",
            };
        }

        var settings = new OpenApiReaderSettings { RuleSet = ValidationRuleSet.GetEmptyRuleSet(), LoadExternalRefs = false };
        settings.AddYamlReader();
        try
        {
            var (document, diagnostic) = start is ['{' or '/', ..]
                ? OpenApiDocument.Parse(JsonSerializer.Serialize(JsonElement.Parse(text, AsPeopleWrite)), "json", settings)
                : OpenApiDocument.Parse(text, "yaml", settings);
            return document?.Paths?.Values.Any(item => item.Operations?.Count > 0) == true ? new ApiDocument(document)
                : diagnostic?.Errors is [var error, ..] ? Broken(error.Message, error.Pointer)
                : new Problem($"{name} has no operations.") { Advice = "If they are in other files, bundle all into one." };
        }
        catch (OpenApiUnsupportedSpecVersionException e)
        {
            return new Problem($"{name} has the version '{Redaction.ForDisplay(e.SpecificationVersion ?? "")}' of OpenAPI.")
            {
                Advice = "Export it as 2.0, 3.0, or 3.1.",
            };
        }
        catch (Exception e) when (e is OpenApiException or JsonException or SharpYaml.YamlException or InvalidOperationException
            or ArgumentException or FormatException or OverflowException)
        {
            return Broken(e.Message, e is JsonException json ? $"line {json.LineNumber + 1}" : (e as OpenApiException)?.Pointer);
        }

        Problem Broken(string why, string? place)
        {
            var at = place is [_, ..] ? $" at {Redaction.ForDisplay(place)}" : "";
            var cause = PlainText.Cut(PlainText.OneLine(PlaceFromZero().Replace(why, "")), 200).TrimEnd('.');
            return new($"{name} isn't a valid OpenAPI document{at}: {cause}.")
            {
                Advice = Mend,
            };
        }
    }

    /// <summary>Lists the operations in their order.</summary>
    /// <param name="basePath">The path before theirs. Default: that of the document's first server, whose host never counts.</param>
    public List<ApiOperation> ListOperations(string? basePath)
    {
        var operations =
            from path in document.Paths
            from operation in path.Value.Operations ?? []
            let server = operation.Value.Servers?.FirstOrDefault() ?? path.Value.Servers?.FirstOrDefault()
            let start = basePath ?? PathOf(server ?? document.Servers?.FirstOrDefault())
            select (Start: start, Path: path, Method: operation.Key.Method.ToUpperInvariant(), Own: operation.Value);
        var created = operations.Select((one, number) =>
            new ApiOperation(number, one.Method, $"{one.Start}/{one.Path.Key.TrimStart('/')}", one.Path.Value, one.Own)
            {
                OwnPath = one.Path.Key,
            });
        return [.. created.Where(operation => RouteTable.IsTemplate(operation.Route))];
    }

    private static string PathOf(OpenApiServer? server)
    {
        var url = (server?.Variables ?? new Dictionary<string, OpenApiServerVariable>())
            .Aggregate(server?.Url ?? "", (text, variable) => text.Replace($"{{{variable.Key}}}", variable.Value.Default));
        var afterScheme = url.IndexOf("//", StringComparison.Ordinal) is >= 0 and var at ? url[(at + 2)..] : null;
        return (afterScheme is null ? url.TrimStart('.') : string.Concat(afterScheme.SkipWhile(c => c != '/'))).TrimEnd('/');
    }

    // The parsers repeat the place, and count from 0 there.
    [GeneratedRegex(@"\(Lin: .*\): | LineNumber: .*")]
    private static partial Regex PlaceFromZero();
}
