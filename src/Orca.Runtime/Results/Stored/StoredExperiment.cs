using System.Text.Json;
using System.Text.Json.Serialization;

namespace Orca.Results.Stored;

/// <summary>What a history shows of the stored result of a comparison, a search, or a test for leaks.</summary>
internal sealed record StoredExperiment(
    string Schema, string Sentence, int ExitCode, Finding? Finding = null, CapacityLimit? Limit = null, decimal? Rate = null,
    LeakResult? Result = null)
{
    public const string Advice = "For a comparison, a search, or a test for leaks, open the report.html or summary.md in its folder.";

    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter() },
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static bool HasSchema(string? schema) => schema is "orca.comparison/1" or "orca.capacity/1" or "orca.leaks/1";

    /// <summary>Returns null if the file can't be read, or has an unknown schema.</summary>
    public static StoredExperiment? Read(string path)
    {
        try
        {
            var answer = JsonSerializer.Deserialize<StoredExperiment>(File.ReadAllText(path), Options);
            return HasSchema(answer?.Schema) ? answer : null;
        }
        catch (Exception error) when (error is JsonException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
