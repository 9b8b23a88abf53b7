using System.IO.Compression;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orca.TestKit.Servers;

namespace Orca.Tests.Elasticsearch;

/// <summary>What goes wrong with one bulk request.</summary>
internal sealed record BulkFault
{
    /// <summary>The status of the whole response; nothing is stored.</summary>
    public int? Status { get; init; }

    /// <summary>The status of a single document, by its ID.</summary>
    public Func<string, int?> Document { get; init; } = _ => null;

    /// <summary>Whether the connection breaks after the documents are stored.</summary>
    public bool LosesResponse { get; init; }
}

/// <summary>A fake Elasticsearch for failures that a real server can't be told to have. It uses the words of the real ones.</summary>
internal sealed class FakeElasticsearch : IAsyncDisposable
{
    private readonly int _port = Ports.Free();
    private readonly Lock _lock = new();
    private readonly Dictionary<string, List<Dictionary<string, JsonNode>>> _indices = [];
    private readonly HashSet<string> _templates = [];
    private WebApplication? _app;
    private int _requests;

    public X509Certificate2? Certificate { get; init; }

    public string? Authorization { get; set; }

    /// <summary>Gets or sets an index that the credentials may neither read nor create.</summary>
    public string? ForbiddenIndex { get; set; }

    public int MostBytes { get; init; } = 100 << 20;

    /// <summary>Gets or sets what goes wrong with a bulk request, by its number and the IDs of its documents.</summary>
    public Func<int, IReadOnlyList<string>, BulkFault?> Fault { get; set; } = (_, _) => null;

    public string Url => $"{(Certificate is null ? "http" : "https")}://127.0.0.1:{_port}";

    public int BulkRequests => _requests;

    /// <summary>Gets the file that was imported into Kibana, which this server is, too.</summary>
    public string? Imported { get; private set; }

    public FakeKibanaSpace Space { get; } = new();

    /// <summary>Returns all documents by ID. Fails if one is stored twice.</summary>
    public SortedDictionary<string, string> Documents
    {
        get
        {
            lock (_lock)
            {
                return new(_indices.Values.SelectMany(backing => backing).SelectMany(documents => documents).ToDictionary(document => document.Key, document => document.Value.ToJsonString()), StringComparer.Ordinal);
            }
        }
    }

    public static async Task<FakeElasticsearch> StartAsync()
    {
        var server = new FakeElasticsearch();
        await server.StartListeningAsync();
        return server;
    }

    public async Task StartListeningAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseShutdownTimeout(TimeSpan.Zero);
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, _port, listen =>
        {
            if (Certificate is { } certificate)
            {
                listen.UseHttps(certificate);
            }
        }));
        _app = builder.Build();
        _app.Run(HandleAsync);
        await _app.StartAsync();
    }

    /// <summary>Starts a new backing index, in which the server doesn't know the IDs of the earlier ones.</summary>
    public void RollOver(string stream)
    {
        lock (_lock)
        {
            _indices[stream].Add([]);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_app is { } app)
        {
            _app = null;
            await app.DisposeAsync();
        }
    }

    private async Task HandleAsync(HttpContext context)
    {
        if (context.Request.Path == "/s/load/api/status")
        {
            context.Response.ContentType = "application/json";
            await context.Response.WriteAsync(Space.Status, context.RequestAborted);
            return;
        }

        if (context.Request.Path == "/s/load/api/saved_objects/_import" && context.Request.Headers[Space.XsrfHeader] == "true")
        {
            using var file = new StreamReader((await context.Request.ReadFormAsync(context.RequestAborted)).Files["file"]!.OpenReadStream());
            Imported = await file.ReadToEndAsync(context.RequestAborted);
            await context.Response.WriteAsJsonAsync(Space.Import(Imported, context.Request.Query["overwrite"] == "true"), context.RequestAborted);
            return;
        }

        await using var body = context.Request.Headers.ContentEncoding == "gzip" ? new GZipStream(context.Request.Body, CompressionMode.Decompress) : context.Request.Body;
        using var reader = new StreamReader(body);
        var text = await reader.ReadToEndAsync(context.RequestAborted);
        var (status, response) = Authorization is not null && context.Request.Headers.Authorization != Authorization
            ? (401, Error(401, "security_exception", $"missing authentication credentials for REST request [{context.Request.Path}]"))
            : Respond(context, text);
        if (status == 0)
        {
            context.Abort();
            return;
        }

        context.Response.StatusCode = status;
        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync(response.ToJsonString(), context.RequestAborted);
    }

    private (int Status, JsonNode Body) Respond(HttpContext context, string text)
    {
        var path = context.Request.Path.Value!.Trim('/').Split('/');
        lock (_lock)
        {
            switch (context.Request.Method, path)
            {
                case (_, [var name, ..]) when name == ForbiddenIndex:
                    return (403, Error(403, "security_exception", $"action is unauthorized for user [run] on indices [{name}]"));
                case ("GET", [""]):
                    return (200, JsonNode.Parse("""{"name":"one","version":{"number":"9.5.3","build_flavor":"default"},"tagline":"You Know, for Search"}""")!);
                case ("GET", ["_component_template" or "_index_template", var name]):
                    return _templates.Contains(name)
                        ? (200, new JsonObject { [path[0][1..] + "s"] = new JsonArray(new JsonObject { ["name"] = name, [path[0][1..]] = new JsonObject { ["version"] = 2 } }) })
                        : (404, Error(404, "resource_not_found_exception", $"index template matching [{name}] not found"));
                case ("PUT", ["_component_template" or "_index_template", var name]):
                    _templates.Add(name);
                    return (200, new JsonObject { ["acknowledged"] = true });
                case ("PUT", [.., var name]):
                    return _indices.TryAdd(name, [[]]) ? (200, new JsonObject { ["acknowledged"] = true }) : (400, Error(400, "resource_already_exists_exception", $"data_stream [{name}] already exists"));
                case ("GET", [var name, "_field_caps"]):
                    return _indices.ContainsKey(name)
                        ? (200, JsonNode.Parse("""{"fields":{"orca.run.id":{"keyword":{"type":"keyword"}}}}""")!)
                        : (404, Error(404, "index_not_found_exception", $"no such index [{name}]"));
                case ("POST", [var name, "_search"]):
                    var ids = JsonNode.Parse(text)!["query"]!["ids"]!["values"]!.AsArray().Select(id => id!.ToString()).Where(id => _indices[name].Exists(documents => documents.ContainsKey(id)));
                    return (200, new JsonObject { ["hits"] = new JsonObject { ["hits"] = new JsonArray([.. ids.Select(id => (JsonNode)new JsonObject { ["_id"] = id })]) } });
                case ("POST", ["_bulk"]):
                    return Store(text);
                default:
                    return (400, new JsonObject { ["error"] = $"no handler found for uri [/{string.Join('/', path)}] and method [{context.Request.Method}]" });
            }
        }
    }

    private (int Status, JsonNode Body) Store(string text)
    {
        _requests++;
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Chunk(2).Select(pair => (Action: JsonNode.Parse(pair[0])!.AsObject().First(), Source: pair[1])).ToList();
        var fault = Fault(_requests, [.. lines.Select(line => line.Action.Value!["_id"]!.ToString())]);
        if (fault?.Status is { } status)
        {
            return (status, status == 429
                ? Error(429, "es_rejected_execution_exception", "rejected execution of coordinating operation")
                : Error(status, "illegal_argument_exception", "Malformed action/metadata line [1]"));
        }

        if (text.Length > MostBytes)
        {
            return (413, new JsonObject());
        }

        var items = new JsonArray([.. lines.Select(line => (JsonNode)new JsonObject { [line.Action.Key] = Store(line.Action.Value!, line.Source, fault) })]);
        return (fault?.LosesResponse == true ? 0 : 200, new JsonObject { ["errors"] = false, ["items"] = items });
    }

    private JsonObject Store(JsonNode action, string source, BulkFault? fault)
    {
        var id = action["_id"]!.ToString();
        if (fault?.Document(id) is { } status)
        {
            return new()
            {
                ["status"] = status,
                ["error"] = status == 429
                    ? new JsonObject { ["type"] = "cluster_block_exception", ["reason"] = "index [.ds] blocked by: [TOO_MANY_REQUESTS/12/disk usage exceeded flood-stage watermark, index has read-only-allow-delete block];" }
                    : new JsonObject { ["type"] = "document_parsing_exception", ["reason"] = "[1:58] failed to parse field [n] of type [long] in document with id 'd'. Preview of field's value: 'many'" },
            };
        }

        // Only the newest backing index compares IDs. The run's own document has versions, of which the highest stays.
        var documents = _indices[action["_index"]!.ToString()][^1];
        if (action["version"] is null && documents.ContainsKey(id))
        {
            return new() { ["status"] = 409, ["error"] = new JsonObject { ["type"] = "version_conflict_engine_exception", ["reason"] = $"[{id}]: version conflict, document already exists (current version [1])" } };
        }

        documents[id] = JsonNode.Parse(source)!;
        return new() { ["status"] = 201 };
    }

    private static JsonObject Error(int status, string type, string reason) => new() { ["error"] = new JsonObject { ["type"] = type, ["reason"] = reason }, ["status"] = status };
}
