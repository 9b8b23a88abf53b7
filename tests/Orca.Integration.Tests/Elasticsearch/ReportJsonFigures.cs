using System.Text.Json.Nodes;

namespace Orca.Tests.Elasticsearch;

/// <summary>Reads the final figures from the text of <c>report.json</c>, without Orca's types.</summary>
internal sealed class ReportJsonFigures
{
    private static readonly string[] Counts = ["queries", "calls", "exceptions"];

    private readonly SortedDictionary<string, double> _values = [];

    /// <summary>Returns the values by kind, scenario, subject, and name.</summary>
    public static SortedDictionary<string, double> Read(string json)
    {
        var report = JsonNode.Parse(json)!;
        var figures = new ReportJsonFigures();
        figures.AddIterations("run  all scenarios", report["totals"]!);
        figures.Add("run  all scenarios allocated_bytes", (double?)report["work"]?["allocated"]);
        Items(report["thresholds"]).ForEach(threshold => figures.Copy($"threshold  {threshold["text"]}", threshold, "value", "limit"));
        foreach (var scenario in Items(report["scenarios"]))
        {
            var name = $"{scenario["name"]}";
            figures.AddScenario(name, scenario["measured"]!);
            figures.AddWork(name, Items(report["work"]?["endpoints"]).FindAll(endpoint => $"{endpoint["scenario"]}" == name));
        }

        return figures._values;
    }

    private static List<JsonNode> Items(JsonNode? array) => [.. array?.AsArray().OfType<JsonNode>() ?? []];

    private void AddScenario(string name, JsonNode work)
    {
        AddIterations($"scenario {name} {name}", work);
        foreach (var step in Items(work["steps"]).Where(step => step["service"] is not null))
        {
            AddCounts($"step {name} {step["name"]}", step["service"]!["count"], step["failed"], step["rate"]);
            AddTimes($"step {name} {step["name"]} ", step["service"]);
        }

        foreach (var endpoint in Items(work["endpoints"]))
        {
            var http = endpoint["http"]!;
            AddCounts($"endpoint {name} {endpoint["name"]}", http["requests"], http["failed"], endpoint["rate"]);
            AddTimes($"endpoint {name} {endpoint["name"]} ", http["total"]);
            var expected = Items(http["statuses"]).Where(status => (int)status["status"]! >= 400).Sum(status => (double)status["count"]!)
                - Items(http["errors"]).Where(error => int.TryParse($"{error["kind"]}", out _)).Sum(error => (double)error["count"]!);
            Add($"endpoint {name} {endpoint["name"]} expected_errors_share", expected / (double?)http["requests"]);
        }

        foreach (var channel in Items(work["deliveries"]))
        {
            Copy($"channel {name} {channel["name"]}", channel, "sent", "received", "lost", "duplicates", "reordered");
            AddTimes($"channel {name} {channel["name"]} ", channel["delay"]);
        }
    }

    // In these reports, each step sends requests to one endpoint.
    private void AddWork(string scenario, List<JsonNode> endpoints)
    {
        foreach (var endpoint in endpoints)
        {
            Add($"endpoint {scenario} {endpoint["name"]} sent_bytes", (double?)endpoint["sent"]?["mean"]);
            foreach (var step in Items(endpoint["steps"]).Where(step => _values.ContainsKey($"step {scenario} {step["name"]} count")))
            {
                Add($"step {scenario} {step["name"]} sent_bytes", (double?)endpoint["sent"]?["mean"]);
            }
        }

        foreach (var (endpoint, count) in endpoints.SelectMany(_ => Counts, (endpoint, count) => (endpoint, count)))
        {
            Add($"endpoint {scenario} {endpoint["name"]} {count}", (double?)endpoint[count]?["mean"]);
            foreach (var step in Items(endpoint["steps"]).Where(step => _values.ContainsKey($"step {scenario} {step["name"]} count")))
            {
                Add($"step {scenario} {step["name"]} {count}", (double?)step[count] / (double?)step["counted"]);
            }
        }
    }

    private void AddIterations(string subject, JsonNode work)
    {
        AddCounts(subject, work["finished"], work["failed"], work["rate"]);
        var unfinished = (Count("interrupted") + Count("dropped")) / (Count("started") + Count("dropped"));
        Add($"{subject} unfinished_share", Math.Max(Count("stuck"), unfinished));
        AddTimes($"{subject} active_", work["active"]);
        AddTimes($"{subject} response_", work["response"]);

        double Count(string name) => (double?)work[name] ?? 0;
    }

    private void AddCounts(string subject, JsonNode? count, JsonNode? failed, JsonNode? rate)
    {
        Add($"{subject} count", (double?)count);
        Add($"{subject} failed", (double?)failed);
        Add($"{subject} failed_share", (double?)failed / (double?)count);
        Add($"{subject} rate", (double?)rate);
    }

    private void AddTimes(string prefix, JsonNode? times) =>
        Array.ForEach(["p50", "p95", "p99", "max"], name => Add($"{prefix}{name}_ms", (double?)times?[name]));

    private void Copy(string subject, JsonNode source, params string[] names) =>
        Array.ForEach(names, name => Add($"{subject} {name}", (double?)source[name]));

    private void Add(string key, double? value)
    {
        if (value is { } number && !double.IsNaN(number))
        {
            _values.Add(key, number);
        }
    }
}
