using System.Text.RegularExpressions;

namespace Orca.Tool.Commands;

/// <summary>Recognizes an OpenAPI document by its name or its beginning, so that it isn't taken for a page to load.</summary>
internal static partial class OpenApiDocument
{
    public static Problem? Refuse(string source) => Name().IsMatch(source) || Version().IsMatch(BeginningOf(source))
        ? new("An OpenAPI document lists endpoints, but not what a user does with them.")
        {
            Advice = "Record a visit with 'orca record', or write the requests into a .http file.",
        }
        : null;

    private static string BeginningOf(string source)
    {
        if (Path.GetExtension(source) is not (".json" or ".yaml" or ".yml") || !File.Exists(source))
        {
            return "";
        }

        try
        {
            using var reader = new StreamReader(source);
            var text = new char[1_000];
            return new(text, 0, reader.ReadBlock(text));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    [GeneratedRegex(@"(openapi|swagger)(/[^/]+)?\.(json|ya?ml)$|/api-docs$", RegexOptions.IgnoreCase)]
    private static partial Regex Name();

    [GeneratedRegex("""(openapi|swagger)"?\s*:\s*["']?\d""")]
    private static partial Regex Version();
}
