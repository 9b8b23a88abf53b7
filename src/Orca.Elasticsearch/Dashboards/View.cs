using System.Text.Json.Nodes;

namespace Orca.Elasticsearch.Dashboards;

/// <summary>A data view, or index pattern, over the documents of one kind from all swarms.</summary>
internal sealed record View(string Id, string Template = "_component_template/orca")
{
    public static View Intervals { get; } = new("orca-intervals");

    public static View Events { get; } = new("orca-events");

    public static View Runs { get; } = new("orca-runs");

    public static View Results { get; } = new("orca-results", "_index_template/orca-results");

    public string Pattern => $"{Id}-*";

    public IEnumerable<(string Name, string Type)> ListFields() =>
        ListFields(JsonNode.Parse(StoreFiles.Read(StoreFiles.Templates))![Template]!["template"]!["mappings"]!, "");

    private static IEnumerable<(string Name, string Type)> ListFields(JsonNode mapping, string path) =>
        mapping["properties"] is JsonObject fields
            ? fields.SelectMany(field => ListFields(field.Value!, $"{path}.{field.Key}"))
            : [(path.TrimStart('.'), $"{mapping["type"]}")];
}
