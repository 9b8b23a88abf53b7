using System.Text.Json.Serialization;

namespace Orca.Compare;

/// <summary>One result: the median of all rounds, and its ratio to a yardstick measured in the same rounds.</summary>
internal sealed record Figure(
    [property: JsonPropertyName("name")] string Name,
    [property: JsonPropertyName("figure")] double Value,
    [property: JsonPropertyName("unit")] string Unit,
    [property: JsonPropertyName("yardstick")] string? Yardstick = null,
    [property: JsonPropertyName("ratio")] double? Ratio = null)
{
    [JsonIgnore]
    public string Goal { get; init; } = "";

    /// <summary>Gets the ratio above which the comparison fails.</summary>
    [JsonIgnore]
    public double? MostRatio { get; init; }
}
