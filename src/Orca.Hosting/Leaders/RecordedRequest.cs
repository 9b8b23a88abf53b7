using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Orca.Plans;
using Orca.Runs.Leading;

namespace Orca.Hosting.Leaders;

/// <summary>Chooses what a run stores of its request: nothing that the report's plan masks.</summary>
internal static class RecordedRequest
{
    // A shorter text is part of harmless values by chance. Its setting's name still leaves it out.
    private const int ShortestSought = 6;

    public static StartRequest Of(IEnumerable<(string Field, string? Value)> fields, PreparedRun run)
    {
        var whole = ListTexts(JsonNode.Parse(PlanFile.Write(run.Plan))).ToList();
        var masked = whole.Except(ListTexts(JsonNode.Parse(PlanFile.WriteRedacted(run.Plan)))).ToList();
        var maskedNames = masked.Select(entry => LastName(entry.Path)).ToHashSet(StringComparer.OrdinalIgnoreCase);
        masked.AddRange(run.Spec.Requests?.Secrets.Select(secret => ("", secret)) ?? []);
        var byIsKept = fields.Where(given => given.Value != "").ToLookup(given => given.Value is { } value && CanKeep(value));
        ImmutableArray<string> missing = [.. byIsKept[false].Where(given => given.Field == "parameters")
            .Select(given => given.Value?.Split('=')[0]).OfType<string>().Where(CanKeep).Distinct()];
        return new()
        {
            Fields = byIsKept[true].GroupBy(given => given.Field, given => given.Value!)
                .ToImmutableSortedDictionary(field => field.Key, field => field.ToImmutableArray(), StringComparer.Ordinal),
            Incomplete = [.. byIsKept[false].Select(given => given.Field).Distinct()],
            MissingParameters = missing.IsEmpty ? null : missing,
        };

        // The form has one value on each line.
        bool CanKeep(string value) => !value.Contains('\n') && Credentials.Hide(value) == value && !SetsSecret(value) && !HasMasked(value);

        // A later setting may have replaced its value, which the plan then lacks.
        bool SetsSecret(string value) =>
            value.Split('=', 2) is [var key, _] && (maskedNames.Contains(LastName(key)) || Credentials.IsName(LastName(key)));

        // JSON can spell a masked text in other ways.
        bool HasMasked(string value) => masked.Exists(entry => value.Contains('\\')
            || (value.Contains(entry.Text, StringComparison.Ordinal) && (entry.Text.Length >= ShortestSought || value.Contains('{'))));
    }

    private static string LastName(string path) => path.TrimEnd(' ', ']', '\'', '"').Split('.', '[', '\'', '"')[^1];

    private static IEnumerable<(string Path, string Text)> ListTexts(JsonNode? node) => node switch
    {
        JsonObject keys => keys.SelectMany(key => ListTexts(key.Value)),
        JsonArray items => items.SelectMany(ListTexts),
        null => [],
        _ => [(node.GetPath(), node.ToString())],
    };
}
