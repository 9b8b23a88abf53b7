using Orca.Measurement;
using Orca.Plans;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Orca.Hosting.Telemetry;

/// <summary>The labels of one run's series: its ID, the plan's tags, and a limited number of endpoints. Thread-safe.</summary>
internal sealed class RunLabels(string run, RunPlan plan)
{
    // Hosted monitoring commonly rejects a series with over 30 labels.
    private const int MaxTags = 16;
    private const int MaxTagLength = 200;

    private readonly Dictionary<string, HashSet<string>> _endpoints = [];

    /// <summary>Gets what all series have. The prefix keeps a tag from replacing a label of Orca's or of the monitoring.</summary>
    public Tag[] Tags { get; } =
    [
        new("run", run),
        .. Redaction.HideCredentials(plan).Tags
            .Select(tag => new Tag($"tag_{ToLabel(tag.Key)}", NameTable.Shorten(tag.Value, MaxTagLength)))
            .DistinctBy(tag => tag.Key).Take(MaxTags),
    ];

    /// <summary>Returns the label of an endpoint. Each drone limits its own endpoints, but together they can have more.</summary>
    public string OfEndpoint(string scenario, string endpoint)
    {
        lock (_endpoints)
        {
            var known = _endpoints.GetOrAdd(scenario, static () => [NameTable.OtherName]);
            return known.Contains(endpoint) || (known.Count <= EndpointTable.Cap && known.Add(endpoint)) ? endpoint : NameTable.OtherName;
        }
    }

    private static string ToLabel(string name) => string.Concat(name.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_'));
}
