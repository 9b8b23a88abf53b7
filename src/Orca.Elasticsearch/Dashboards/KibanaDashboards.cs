using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Orca.Results;

namespace Orca.Elasticsearch.Dashboards;

/// <summary>Imports the dashboards into Kibana or OpenSearch Dashboards, and links to them.</summary>
internal sealed class KibanaDashboards(ElasticsearchOptions options, TimeProvider clock) : IDisposable
{
    private const string Boundary = "orca-dashboards";
    private const string NeitherServer = "it is neither Kibana nor OpenSearch Dashboards";

    // An ID is unique across spaces, so Kibana gives the objects other IDs in a second space.
    private readonly ConcurrentDictionary<string, string> _ids = new(StringComparer.Ordinal);

    private readonly StoreClient _client = new(options.KibanaAddress, options, clock);
    private DashboardServer? _server;

    /// <summary>Gets the name of the server's product, as far as an import has found it out.</summary>
    public string Product => _server switch
    {
        DashboardServer.Kibana => "Kibana",
        DashboardServer.OpenSearchDashboards => "OpenSearch Dashboards",
        _ => "the server",
    };

    public string GetLink(string dashboard) => $"{ElasticsearchOptions.Split(options.KibanaAddress)[0].TrimEnd('/')}/app/dashboards#/view/{Uri.EscapeDataString(_ids.GetValueOrDefault(dashboard, dashboard))}";

    /// <summary>Returns the address of the dashboard for one run, over the time of that run.</summary>
    public string GetLink(RunReport report)
    {
        // The events begin when drones join. A long wait for them would make the charts' buckets wide.
        var start = report.StartTime ?? report.EndTime;
        var first = report.Events.Select(happened => happened.Time).Where(time => time > start.AddMinutes(-1)).Append(start).Min();
        var (from, to) = (first.AddSeconds(-5).UtcDateTime, report.EndTime.AddSeconds(5).UtcDateTime);
        return GetLink(Panels.RunDashboard)
            + $"?_g=(time:(from:'{from:s}Z',to:'{to:s}Z'))&_a=(query:(language:kuery,query:'orca.run.id:%22{Uri.EscapeDataString(report.RunId)}%22'))";
    }

    /// <summary>Imports the data views, panels, and dashboards. Returns the problem, or null.</summary>
    /// <param name="update">Whether to replace existing ones.</param>
    /// <param name="ct">Cancels the import.</param>
    public async Task<Problem?> ImportAsync(bool update, CancellationToken ct)
    {
        var status = await _client.GetAsync("api/status", ct);
        if (status.Body is not JsonObject about || about["status"] is not JsonObject)
        {
            return Refuse(status, status.IsSuccess || status.Status == 404 ? NeitherServer : status.Reason);
        }

        // The fork began again at version 1. Kibana tells its version only to some users.
        var number = $"{(about["version"] as JsonObject)?["number"]}";
        var isFork = Version.TryParse(number.Split('-')[0], out var version) && version.Major < 7;
        _server = isFork ? DashboardServer.OpenSearchDashboards : DashboardServer.Kibana;
        var objects = new SavedObjects(_server.Value).Write().ToArray();
        var response = await PostAsync(objects, update, ct);

        // If one object exists, Kibana creates none, although it lists the others as successes.
        var existing = GetList(response, "errors").Where(Exists).Select(error => $"{error["id"]}").ToList();
        if (existing.Count > 0 && existing.Count < objects.Length)
        {
            response = await PostAsync(objects.Where(line => !existing.Contains($"{JsonNode.Parse(line)!["id"]}")), update, ct);
        }

        var errors = GetList(response, "errors").Where(error => !Exists(error))
            .Select(error => $"{error["type"]} {error["id"]}: {error["error"]?["message"] ?? error["error"]?["type"]}").ToList();
        if (errors.Count > 0)
        {
            return Refuse(response, string.Join("; ", errors));
        }

        return response.IsSuccess && response.Body?["success"] is not null
            ? null
            : Refuse(response, response.IsSuccess ? NeitherServer : response.Reason);
    }

    /// <inheritdoc cref="StoreClient.HurryUp"/>
    public void HurryUp() => _client.HurryUp();

    public void Dispose() => _client.Dispose();

    private Problem Refuse(StoreResponse response, string reason) =>
        new($"Can't import the dashboards into {Product} at {_client.Address}: {reason}.")
        {
            Advice = response.Status switch
            {
                401 or 403 => "Use credentials that may manage saved objects.",
                422 => "The dashboards need Kibana 8.11 or later.",
                413 => "Let the proxy in front of it accept a body of 1 MB.",
                _ when _server is null => $"Check the address in --kibana or {ElasticsearchOptions.Section}:Kibana. It ends before /app.",
                _ => null,
            },
        };

    private async Task<StoreResponse> PostAsync(IEnumerable<string> objects, bool update, CancellationToken ct)
    {
        var form = $"--{Boundary}\r\nContent-Disposition: form-data; name=\"file\"; filename=\"orca.ndjson\"\r\nContent-Type: application/ndjson\r\n\r\n{string.Join('\n', objects)}\n\r\n--{Boundary}--\r\n";
        var response = await _client.PostAsync($"api/saved_objects/_import?overwrite={(update ? "true" : "false")}", Encoding.UTF8.GetBytes(form), ct, $"multipart/form-data; boundary={Boundary}");
        foreach (var saved in GetList(response, "successResults").Concat(GetList(response, "errors").Where(Exists)))
        {
            _ids[$"{saved["id"]}"] = $"{(saved["error"] ?? saved)["destinationId"] ?? saved["id"]}";
        }

        return response;
    }

    private static IEnumerable<JsonObject> GetList(StoreResponse response, string name) => (response.Body?[name] as JsonArray ?? []).OfType<JsonObject>();

    private static bool Exists(JsonObject error) => error["error"]?["type"]?.ToString() == "conflict";
}
