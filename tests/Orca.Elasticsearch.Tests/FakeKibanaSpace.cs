using System.Text.Json.Nodes;

namespace Orca.Tests.Elasticsearch;

/// <summary>The saved objects of one space. It imports as Kibana 8 does: all objects or none, and under new IDs if another space has theirs.</summary>
internal sealed class FakeKibanaSpace
{
    private int _lastId;

    public bool IsSecond { get; set; }

    public string Status { get; set; } = """{"version":{"number":"8.11.0"},"status":{"overall":{"level":"available"}}}""";

    public string XsrfHeader { get; set; } = "kbn-xsrf";

    /// <summary>Gets the objects by the ID that they had in the imported file.</summary>
    public Dictionary<string, (string Id, string Json)> Objects { get; } = [];

    public object Import(string file, bool overwrite)
    {
        var all = (from json in file.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                   let id = JsonNode.Parse(json)!["id"]!.ToString()
                   let destinationId = IsSecond ? Objects.GetValueOrDefault(id).Id ?? $"new-{++_lastId}" : null
                   select (id, destinationId, json, conflicts: !overwrite && Objects.ContainsKey(id))).ToList();
        var success = all.TrueForAll(saved => !saved.conflicts);
        if (success)
        {
            all.ForEach(saved => Objects[saved.id] = (saved.destinationId ?? saved.id, saved.json));
        }

        return new
        {
            success,
            successResults = all.Where(saved => !saved.conflicts).Select(saved => new { saved.id, saved.destinationId }),
            errors = all.Where(saved => saved.conflicts).Select(saved => new { saved.id, error = new { type = "conflict", saved.destinationId } }),
        };
    }
}
