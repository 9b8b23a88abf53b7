using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Elasticsearch.Dashboards;
using Orca.TestKit;
using Orca.TestKit.Servers;

namespace Orca.Tests.Elasticsearch;

/// <summary>Shows a panel as its server would: a real store answers its search, and Vega's library draws the response.</summary>
/// <remarks>It starts the store from <c>ORCA_TEST_SERVERS</c>, as <c>tests/long/stores/run</c> does.</remarks>
public abstract class PanelViewer(string store, params string[] libraries) : IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromMinutes(2) };
    private Process? _process;
    private Task<string>? _started;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private DashboardServer Server => store == "opensearch" ? DashboardServer.OpenSearchDashboards : DashboardServer.Kibana;

    public Task<string> GetUrlAsync() => _started ??= StartAsync();

    public async Task RefreshAsync() => await PostAsync("orca-*/_refresh", null);

    public async Task<Dictionary<string, Picture>> DrawAsync(Selection selection, params IEnumerable<string> charts)
    {
        JsonObject specs = [];
        foreach (var id in charts)
        {
            var spec = JsonNode.Parse($"{JsonNode.Parse($"{FindSaved(id)["attributes"]!["visState"]}")!["params"]!["spec"]}")!;
            var data = (spec["data"] is JsonArray all ? all[0] : spec["data"])!.AsObject();
            data["values"] = await PostAsync($"{data["url"]!["index"]}/_search", JsonNode.Parse(Fill(data["url"]!["body"]!, selection)));
            data.Remove("url");
            specs[id] = spec;
        }

        var output = await NodePackages.RunAsync(_folder, "import('./draw.mjs');", _folder.Write("specs.json", specs.ToJsonString()));
        return JsonSerializer.Deserialize<Dictionary<string, Picture>>(output, JsonSerializerOptions.Web)!;
    }

    /// <summary>Returns the rows of a table, each with the columns that its document has.</summary>
    public async Task<List<Dictionary<string, string>>> ListAsync(string id, Selection selection)
    {
        var saved = FindSaved(id);
        var source = JsonNode.Parse($"{saved["attributes"]!["kibanaSavedObjectMeta"]!["searchSourceJSON"]}")!;
        var query = $"({source["query"]!["query"]}) AND {selection.Query}";
        var fields = saved["attributes"]!["columns"];
        var body = new { size = 500, _source = false, fields, query = new { query_string = new { query } } };
        var response = await PostAsync($"{saved["references"]![0]!["id"]}-*/_search", JsonSerializer.SerializeToNode(body));
        var rows = response["hits"]!["hits"]!.AsArray().Select(hit => hit!["fields"]!.AsObject());
        return [.. rows.Select(row => row.ToDictionary(cell => cell.Key, cell => $"{cell.Value![0]}"))];
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            Signals.Send(_process.Id, Signals.Terminate);
            await _process.WaitForExitAsync();
        }

        _process?.Dispose();
        _http.Dispose();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    // The stores here lack the field type 'histogram', so percentiles get a number of each interval, for a response of the same shape.
    private static string Fill(JsonNode body, Selection selection)
    {
        var (from, to) = (selection.From.ToUnixTimeMilliseconds(), selection.To.ToUnixTimeMilliseconds());
        return body.ToJsonString()
            .Replace("\"interval\":{\"%autointerval%\":60}", $"\"fixed_interval\":\"{selection.Bucket}\"", StringComparison.Ordinal)
            .Replace("{\"%timefilter%\":true}", $"{{\"gte\":{from},\"lte\":{to}}}", StringComparison.Ordinal)
            .Replace("{\"%timefilter%\":\"min\"}", $"{from}", StringComparison.Ordinal)
            .Replace("{\"%timefilter%\":\"max\"}", $"{to}", StringComparison.Ordinal)
            .Replace("\"%dashboard_context-must_clause%\"", "", StringComparison.Ordinal)
            .Replace("\"%dashboard_context-must_not_clause%\"", "", StringComparison.Ordinal)
            .Replace(
                "\"%dashboard_context-filter_clause%\"",
                JsonSerializer.Serialize(new { query_string = new { query = selection.Query } }),
                StringComparison.Ordinal)
            .Replace(".histogram\"", ".p95_ms\"", StringComparison.Ordinal);
    }

    private JsonNode FindSaved(string id) =>
        new SavedObjects(Server).Write().Select(line => JsonNode.Parse(line)!).Single(saved => $"{saved["id"]}" == $"orca-panel-{id}");

    private async Task<JsonNode> PostAsync(string path, JsonNode? body)
    {
        using var content = body is null ? null : JsonContent.Create(body);
        await (content?.LoadIntoBufferAsync(Token) ?? Task.CompletedTask);
        using var response = await _http.PostAsync($"{await GetUrlAsync()}/{path}", content, Token);
        var text = await response.Content.ReadAsStringAsync(Token);
        Assert.True(response.IsSuccessStatusCode, $"{path}: {text}");
        var answer = JsonNode.Parse(text)!;
        Assert.True((int)answer["_shards"]!["failed"]! == 0, $"{path}: {text}");
        return answer;
    }

    private async Task<string> StartAsync()
    {
        var servers = Environment.GetEnvironmentVariable("ORCA_TEST_SERVERS");
        Assert.SkipWhen(string.IsNullOrEmpty(servers), "Set ORCA_TEST_SERVERS, as for the long part 'stores'.");
        var port = Ports.Free();
        _process = Process.Start(new ProcessStartInfo(Path.Combine(servers, store, "start"), $"{port}") { RedirectStandardOutput = true })!;

        await NodePackages.InstallAsync(_folder, libraries);
        File.Copy(Repository.PathOf("tests/Orca.Integration.Tests/Elasticsearch/draw.mjs"), Path.Combine(_folder.Path, "draw.mjs"));
        Assert.StartsWith("ready", await _process.StandardOutput.ReadLineAsync(Token));
        return $"http://127.0.0.1:{port}";
    }
}

/// <summary>With the libraries of Kibana 9.0.</summary>
public sealed class KibanaViewer() : PanelViewer("elasticsearch", "vega@5.33.0", "vega-lite@5.5.0", "vega-interpreter@1.2.1");

/// <summary>With the major versions that OpenSearch Dashboards 3.8 and the latest Kibana have.</summary>
public sealed class OpenSearchViewer() : PanelViewer("opensearch", "vega@6.5.1", "vega-lite@6.4.2", "vega-interpreter@2.3.7");

/// <summary>The query and the time range of a dashboard, and the width of the buckets that follows from it.</summary>
public sealed record Selection(string Query, DateTimeOffset From, DateTimeOffset To, string Bucket = "100ms");

public sealed record Picture(string[] Warnings, string[] Texts, Point[] Points);

public sealed record Point(string Label, double Value);
