using System.Text.Json.Nodes;
using Orca.Plans;
using Orca.TestKit;
using static System.FormattableString;
using static Orca.TestKit.GeneratedPage;

namespace Orca.Tests.Reference;

public sealed class PlanPageTests
{
    private static readonly JsonNode Schema =
        JsonNode.Parse(File.ReadAllText(Repository.PathOf("src/Orca.Abstractions/orca.schema.json")))!;

    [Fact]
    public void Keys_OfTheSchema_AreOnThePage()
    {
        var objects = Schema["$defs"]!.AsObject().Where(definition => definition.Value!["properties"] is not null)
            .Select(definition => (definition.Key, List(definition.Value!, FindPath(definition.Key))));
        (string Name, long Most)[] sizes =
        [
            ("Scenarios", PlanLimits.MaxScenarios),
            ("Stages of a scenario", PlanLimits.MaxStages),
            ("Days from the start of the run to the end of a scenario", PlanLimits.MaxScenarioDuration.Days),
            ("Thresholds", PlanLimits.MaxThresholds),
            ("Parameters", PlanLimits.MaxParameters),
            ("Locations", PlanLimits.MaxLocations),
            ("Tags", PlanLimits.MaxTags),
            ("Characters in a name", PlanLimits.MaxNameLength),
            ("Characters in a parameter, a tag, a threshold, or the target", PlanLimits.MaxTextLength),
            ("Characters in the link of a trace", PlanLimits.MaxLinkLength),
            ("Characters in a plan file", PlanLimits.MaxLayerLength),
        ];
        var limits = Table(["What", "At most"], sizes.Select(size => new[] { size.Name, Invariant($"{size.Most:N0}") }));

        Check("reference/plan", [("plan", List(Schema)), .. objects, (nameof(PlanLimits), limits)]);
    }

    // People look for a key as they write it after --set.
    private static string FindPath(string section)
    {
        if (Schema["properties"]![section] is not null)
        {
            return $"{section}.";
        }

        return Schema["$defs"]!["http"]!["properties"]![section] is null ? "" : $"http.{section}.";
    }

    private static string List(JsonNode parent, string path = "") => Table(
        ["Key", "Meaning", "Default"],
        from key in parent["properties"]!.AsObject()
        where key.Value!["deprecated"] is null
        let cells = Summarize(FromText($"{Find(key.Value!, "description")}"))
        let isRequired = parent["required"]?.AsArray().GetValues<string>().Contains(key.Key) == true
        select new[] { $"`{path}{key.Key}`", cells[0] + DescribeValues(key.Value!), isRequired ? "required" : cells[1] });

    private static string DescribeValues(JsonNode key)
    {
        if (Find(key, "enum") is JsonArray words)
        {
            return $" One of {string.Join(", ", words.Select(word => $"`{word}`"))}.";
        }

        if (Find(key, "examples") is JsonArray and [var example, ..])
        {
            return $" Example: `{(example is JsonArray list ? list.ToJsonString() : $"{example}")}`.";
        }

        return "";
    }

    private static JsonNode? Find(JsonNode key, string keyword) =>
        key[keyword] ?? (key["$ref"] is { } path ? Schema["$defs"]![$"{path}".Split('/')[^1]]![keyword] : null);
}
