using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using DotNet.Testcontainers.Builders;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

/// <summary>A real Elasticsearch or OpenSearch: the server in <c>ORCA_ELASTICSEARCH</c>, or one in Docker.</summary>
internal static class StoreServer
{
    private const ushort Port = 9200;

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(60) };
    private static readonly Lazy<Task<string>> Address = new(WarmUpAsync);

    public static Task<string> GetUrlAsync() => Address.Value;

    /// <summary>Sends a request, and fails unless the server succeeds.</summary>
    public static async Task<JsonNode> SendAsync(HttpMethod method, string path, string? body = null)
    {
        using var request = new HttpRequestMessage(method, $"{await GetUrlAsync()}/{path}") { Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json") };
        using var response = await Http.SendAsync(request, TestContext.Current.CancellationToken);
        var text = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.True(response.IsSuccessStatusCode, $"{method} {path}: {text}");
        return JsonNode.Parse(text)!;
    }

    /// <summary>Stores finished runs as one leader would, and makes them searchable.</summary>
    public static async Task StoreAsync(string swarm, params IEnumerable<RunReport> reports)
    {
        await using var leader = new StoreSetting(await GetUrlAsync(), new PatientClock());
        foreach (var report in reports)
        {
            var sink = leader.CreateSink();
            await StoreSetting.EndAsync(sink, report with { Swarm = swarm, Intervals = [] });
            Assert.Empty(sink.Problems);
        }

        await SendAsync(HttpMethod.Post, $"orca-*-{swarm}/_refresh");
    }

    /// <summary>Waits until the first document has created a data stream, which takes a cold server seconds.</summary>
    public static async Task WaitForStreamAsync(string name)
    {
        for (var tries = 0; (await SendAsync(HttpMethod.Get, $"{name}*/_settings")).AsObject().Count == 0; tries++)
        {
            Assert.True(tries < 600, $"The data stream {name} wasn't created.");
            await Task.Delay(100, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Returns all documents of a swarm by ID. Fails if one is stored twice.</summary>
    public static async Task<SortedDictionary<string, string>> GetDocumentsAsync(string swarm)
    {
        var indices = $"orca-intervals-{swarm},orca-events-{swarm},orca-runs-{swarm},orca-results-{swarm}";
        await SendAsync(HttpMethod.Post, $"{indices}/_refresh");
        var hits = (await SendAsync(HttpMethod.Post, $"{indices}/_search", """{"size":10000}"""))["hits"]!["hits"]!.AsArray();
        return new(hits.ToDictionary(hit => hit!["_id"]!.ToString(), hit => hit!["_source"]!.ToJsonString()), StringComparer.Ordinal);
    }

    // At the end of a run, Orca waits 5 s for each response. On a busy machine, a new server takes longer for its first ones.
    private static async Task<string> WarmUpAsync()
    {
        var url = await FindAsync();
        await using var setting = new StoreSetting(url, new PatientClock(), $"test-{Guid.NewGuid():n}");
        setting.Options.Drain = TimeSpan.FromMinutes(5);
        Assert.Empty((await setting.StoreAsync(new(drones: 5, steps: 6, intervals: 30))).Problems);
        return url;
    }

    private static async Task<string> FindAsync()
    {
        if (Environment.GetEnvironmentVariable("ORCA_ELASTICSEARCH") is { Length: > 0 } url)
        {
            return url.TrimEnd('/');
        }

        if (!File.Exists("/var/run/docker.sock") && Environment.GetEnvironmentVariable("DOCKER_HOST") is null)
        {
            Prerequisite.Missing("Set ORCA_ELASTICSEARCH to the address of a server, or start Docker.");
        }

        // Stopped by Testcontainers when the process ends.
        var container = new ContainerBuilder("opensearchproject/opensearch:2.19.1")
            .WithEnvironment(new Dictionary<string, string> { ["discovery.type"] = "single-node", ["DISABLE_SECURITY_PLUGIN"] = "true", ["OPENSEARCH_JAVA_OPTS"] = "-Xms512m -Xmx512m" })
            .WithPortBinding(Port, assignRandomHostPort: true)
            .WithWaitStrategy(Wait.ForUnixContainer().UntilHttpRequestIsSucceeded(request => request.ForPort(Port).ForStatusCode(HttpStatusCode.OK)))
            .Build();
        await container.StartAsync();
        return $"http://{container.Hostname}:{container.GetMappedPublicPort(Port)}";
    }
}
