using System.Text.Json;
using System.Text.RegularExpressions;
using Orca.Plans;
using Orca.Plans.FileFormat;

namespace Orca.Tests.Plans.FileFormat;

/// <summary>Compares the JSON schema for editors with the reader.</summary>
public sealed class PlanSchemaTests
{
    private static readonly JsonElement Schema = Read();

    public static TheoryData<string, string[]> Parts => new()
    {
        { "", [.. PlanKeys.Root.Names] },
        { "quorum", [.. PlanKeys.Quorum] },
        { "scenario", [.. PlanKeys.Scenario.Names] },
        { "usersStage", [.. PlanKeys.UsersStage] },
        { "rateStage", [.. PlanKeys.RateStage] },
        { "iterationsStage", [.. PlanKeys.IterationsStage] },
        { "pauseStage", [.. PlanKeys.PauseStage] },
        { "threshold", [.. PlanKeys.Threshold] },
        { "limits", [.. PlanKeys.Limits.Names] },
        { "http", [.. PlanKeys.Http.Names] },
        { "auth", [.. PlanKeys.Auth.Names] },
        { "traces", [.. PlanKeys.Traces.Names] },
        { "secret", [.. PlanKeys.Secret] },
    };

    [Theory]
    [MemberData(nameof(Parts))]
    public void Schema_EveryPart_HasSameKeysAsReader(string part, string[] keys)
    {
        var schema = part.Length == 0 ? Schema : Schema.GetProperty("$defs").GetProperty(part);

        Assert.Equal(keys.Order(StringComparer.Ordinal), schema.GetProperty("properties").EnumerateObject().Select(property => property.Name).Order(StringComparer.Ordinal));
        Assert.Equal(JsonValueKind.False, schema.GetProperty("additionalProperties").ValueKind);
    }

    [Fact]
    public void Schema_EveryKey_HasItsKindOfValue()
    {
        var definitions = Schema.GetProperty("$defs");
        (JsonElement Part, IEnumerable<(string Name, string Schema)> Keys)[] parts =
        [
            (Schema, PlanKeys.Root.Schemas),
            (definitions.GetProperty("scenario"), [.. PlanKeys.Scenario.Schemas, ("connections", PlanValue.Word<ConnectionMode>().Schema)]),
            (definitions.GetProperty("rateStage"), [("arrivals", PlanValue.Word<ArrivalPattern>().Schema)]),
            (definitions.GetProperty("limits"), PlanKeys.Limits.Schemas),
            (definitions.GetProperty("http"), PlanKeys.Http.Schemas),
            (definitions.GetProperty("auth"), PlanKeys.Auth.Schemas),
            (definitions.GetProperty("traces"), PlanKeys.Traces.Schemas),
        ];

        Assert.Empty(
            from part in parts
            from key in part.Keys
            from wanted in JsonElement.Parse(key.Schema).EnumerateObject()
            let entry = part.Part.GetProperty("properties").GetProperty(key.Name)
            where !entry.TryGetProperty(wanted.Name, out var found) || !JsonElement.DeepEquals(found, wanted.Value)
            select $"{key.Name} needs {wanted}");
    }

    [Fact]
    public void Schema_Limits_MatchReader()
    {
        var definitions = Schema.GetProperty("$defs");
        Assert.Equal(PlanLimits.MaxDrones, definitions.GetProperty("drones").GetProperty("maximum").GetInt32());
        Assert.Equal(PlanLimits.MaxUsers, definitions.GetProperty("users").GetProperty("maximum").GetInt32());
        Assert.Equal(PlanLimits.MaxRate, definitions.GetProperty("rate").GetProperty("maximum").GetDecimal());
        Assert.Equal(PlanLimits.MaxRateUsers, definitions.GetProperty("scenario").GetProperty("properties").GetProperty("maxUsers").GetProperty("maximum").GetInt32());
        Assert.Equal(PlanLimits.MaxStages, definitions.GetProperty("load").GetProperty("maxItems").GetInt32());
        Assert.Equal(PlanLimits.MaxScenarios, Schema.GetProperty("properties").GetProperty("scenarios").GetProperty("maxProperties").GetInt32());
        Assert.Equal(PlanLimits.MaxThresholds, Schema.GetProperty("properties").GetProperty("thresholds").GetProperty("maxItems").GetInt32());
        Assert.Equal(PlanLimits.MaxNameLength, definitions.GetProperty("name").GetProperty("maxLength").GetInt32());
    }

    [Theory]
    [InlineData("250ms")]
    [InlineData("1m30s")]
    [InlineData("1.5h")]
    [InlineData("01:02:03.5")]
    [InlineData("5 min")]
    [InlineData("1m 30S")]
    [InlineData("1.00:00:00")]
    [InlineData("5x")]
    [InlineData("")]
    [InlineData("1s1m")]
    [InlineData("5")]
    [InlineData("00:60:00")]
    public void Schema_DurationPattern_MatchesReader(string text)
    {
        var pattern = Schema.GetProperty("$defs").GetProperty("duration").GetProperty("anyOf")[0].GetProperty("pattern").GetString()!;

        Assert.Equal(DurationText.TryParse(text, out _), Regex.IsMatch(text, pattern));
    }

    [Fact]
    public void Schema_References_AllExist()
    {
        var definitions = Schema.GetProperty("$defs");
        var references = Regex.Matches(Schema.GetRawText(), "\"\\$ref\": \"#/\\$defs/(\\w+)\"").Select(match => match.Groups[1].Value).Distinct().ToList();

        Assert.NotEmpty(references);
        Assert.All(references, name => Assert.True(definitions.TryGetProperty(name, out _), name));
    }

    private static JsonElement Read()
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (root is not null && !File.Exists(Path.Combine(root.FullName, "Orca.sln")))
        {
            root = root.Parent;
        }

        Assert.NotNull(root);
        using var schema = JsonDocument.Parse(File.ReadAllText(Path.Combine(root.FullName, "src", "Orca.Abstractions", "orca.schema.json")));
        return schema.RootElement.Clone();
    }
}
