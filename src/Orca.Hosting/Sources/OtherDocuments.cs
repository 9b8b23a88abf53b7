using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Orca.Hosting.Sources;

/// <summary>Recognizes well-known JSON and YAML files by their outermost keys, so that they aren't read as plans.</summary>
internal static partial class OtherDocuments
{
    private const int MostCharacters = 1024 * 1024;
    private const string Rewrite = "Record a visit with 'orca record', or write the requests into a .http file.";
    private const string NameATest = "Name a plan such as orca.json, a URL, a .http file, a program (.cs), or a project.";

    // No plan has all the keys of a row.
    private static readonly (string[] Keys, string Kind, string Advice)[] Kinds =
    [
        (["log"], "a recording (HAR)", "Give it the ending .har, and write a test from it with 'orca new --from visit.har'."),
        (["asyncapi"], "an AsyncAPI document", "Write a test in C#, beginning with 'orca new'."),
        (["info", "item"], "a Postman collection", Rewrite),
        (["_postman_variable_scope"], "a Postman environment", "Write its values into http-client.env.json, beside a .http file."),
        (["__export_format"], "an export of Insomnia", Rewrite),
        (["config", "scenarios"], "a script of Artillery", Rewrite),
        (["execution"], "a configuration of Taurus", Rewrite),
        (["testPlan"], "a configuration of Azure Load Testing", Rewrite),
        (["runId", "verdict"], "the report of a run", "Show it with 'orca report', or name the test that it is from."),
        (["apiVersion", "kind"], "a Kubernetes manifest", NameATest),
        (["services"], "a Compose file", NameATest),
        (["jobs"], "a workflow for CI", NameATest),
        (["profiles"], "a file of launch settings", NameATest),
        (["Logging"], "a file of application settings", NameATest),
        (["ConnectionStrings"], "a file of application settings", NameATest),
        (["Orca"], "a file of application settings", NameATest),
        (["sdk"], "a global.json", NameATest),
        (["dependencies"], "a list of packages", NameATest),
        (["devDependencies"], "a list of packages", NameATest),
    ];

    public static Problem OpenApi { get; } = new("An OpenAPI document lists endpoints, and is no test yet.")
    {
        Advice = "Write one from it with 'orca new --from FILE --target URL'.",
    };

    /// <summary>Returns what a file is and what to do with it, or null if it may be a plan.</summary>
    public static Problem? Refuse(string file)
    {
        var keys = ReadKeys(file);

        // A plan with a stray key gets the errors of a plan.
        if (keys.Contains("package") || (keys.Contains("scenarios") && !keys.Overlaps(["config", "execution", "verdict"])))
        {
            return null;
        }

        if (keys.Overlaps(["openapi", "swagger"]))
        {
            return OpenApi;
        }

        if (Path.GetFileName(file) is "http-client.env.json" or "http-client.private.env.json")
        {
            return new($"'{file}' has the environments of .http files.") { Advice = "Name the .http file, and choose one with -e." };
        }

        return Array.Find(Kinds, kind => keys.IsSupersetOf(kind.Keys)) is ({ }, var name, var advice)
            ? new($"'{file}' is {name}, not a plan.") { Advice = advice }
            : null;
    }

    private static HashSet<string> ReadKeys(string file)
    {
        try
        {
            return Path.GetExtension(file).ToLowerInvariant() switch
            {
                ".json" or ".har" => KeysOfJson(BeginningOf(file)),
                ".yaml" or ".yml" => [.. YamlKey().Matches(BeginningOf(file)).Select(key => key.Groups[1].Value)],
                _ => [],
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The reader of plans reports that.
            return [];
        }
    }

    // A pipe has no length, and can be read only once.
    private static string BeginningOf(string file)
    {
        if (new FileInfo(file) is var info && (info.ResolveLinkTarget(returnFinalTarget: true) ?? info) is not FileInfo { Length: > 0 })
        {
            return "";
        }

        using var reader = new StreamReader(file);
        var text = new char[MostCharacters];
        return new(text, 0, reader.ReadBlock(text));
    }

    private static HashSet<string> KeysOfJson(string beginning)
    {
        HashSet<string> keys = [];
        var options = new JsonReaderOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
        var json = new Utf8JsonReader(Encoding.UTF8.GetBytes(beginning), isFinalBlock: false, new(options));
        try
        {
            while (json.Read())
            {
                if (json is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 })
                {
                    keys.Add(Encoding.UTF8.GetString(json.ValueSpan));
                }
            }
        }
        catch (JsonException)
        {
            // The keys before a mistake still tell what the file is.
        }

        return keys;
    }

    [GeneratedRegex("""^["']?(\w+)["']?[ \t]*:""", RegexOptions.Multiline)]
    private static partial Regex YamlKey();
}
