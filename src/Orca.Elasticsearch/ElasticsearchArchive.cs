using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orca.Analysis.Trends;
using Orca.Elasticsearch.Stored;
using Orca.Results;
using Orca.Results.Text;

namespace Orca.Elasticsearch;

/// <summary>Reads and deletes the stored runs of a swarm. It searches only by fields that the templates of all versions map.</summary>
internal sealed class ElasticsearchArchive(ElasticsearchOptions options, string swarm, TimeProvider clock) : IRunArchive, IDisposable
{
    private const string RunId = "orca.run.id", EndedAt = "orca.run.ended_at";
    private const string Search = "_search?allow_partial_search_results=false"
        + "&filter_path=error,timed_out,aggregations,hits.hits._source,hits.hits.sort";

    private static readonly object IsFinished = new { exists = new { field = EndedAt } };

    private static readonly JsonSerializerOptions Json = new(RunDocuments.Json)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private readonly StoreClient _client = new(options.Url, options, clock);
    private readonly StoreNames _names = new(options.GetStoredName(swarm));
    private ArchivedRuns? _listed;
    private string? _checksum;

    /// <summary>Gets the most documents of one search. By default, servers allow 10,000.</summary>
    public int PageSize { get; init; } = 5_000;

    /// <summary>Gets the folder with this host's unsent documents, or null.</summary>
    public string? Folder { get; init; }

    public async Task<ArchivedRuns> ListAsync(CancellationToken ct)
    {
        // An open page asks every few seconds. The number of runs and the sum of their times tell whether anything has changed.
        var query = new { size = 0, aggs = new { ends = new { stats = new { field = EndedAt } } } };
        if (!(await SearchAsync(_names.Runs, query, ct)).TryGet(out var response, out var problems))
        {
            return new([], problems[0]);
        }

        var checksum = response["aggregations"]?.ToJsonString();
        if (_listed is not null && checksum == _checksum)
        {
            return _listed;
        }

        if (!(await ListAllAsync(ct)).TryGet(out var listed, out problems))
        {
            return new([], problems[0]);
        }

        _checksum = checksum;
        return _listed = listed;
    }

    public async Task<Outcome<Dictionary<string, List<FinalFigures>>>> ReadAsync(IReadOnlyCollection<string> runIds, CancellationToken ct)
    {
        if (!(await FindAsync(_names.Runs, IsFinished, runIds, ct)).TryGet(out var documents, out var problems))
        {
            return problems;
        }

        var oldIds = documents.Where(run => !Has(run, "figures")).Select(GetRunId).ToList();
        if (!(await FindAsync(_names.Intervals, Terms("orca.scope", LegacyRuns.Scopes), oldIds, ct)).TryGet(out var found, out problems))
        {
            return problems;
        }

        var endpoints = found.ToLookup(GetRunId);
        Dictionary<string, List<FinalFigures>> figures = [];
        foreach (var run in documents)
        {
            var id = RunIdentity.Of(GetRunId(run), ReadRunTime(run, "announced"));
            if (!Has(run, "figures"))
            {
                figures[id] = LegacyRuns.ReadFigures(run, endpoints[id]);
            }
            else if (TryRead<List<FinalFigures>>(run, "figures", out var stored) && stored.TrueForAll(subject => subject is not null))
            {
                figures[id] = stored;
            }
        }

        return figures;
    }

    public async Task<Problem?> DeleteAsync(DeletedRun run, CancellationToken ct) =>
        RunDeletion.DeleteFiles(Folder, run) ?? await new RunDeletion(_client, _names) { PageSize = PageSize }.RunAsync(run, ct);

    public void Dispose() => _client.Dispose();

    /// <summary>Reads a time in a document's <c>orca.run</c>. Returns null if the document lacks it.</summary>
    public static DateTimeOffset? ReadRunTime(JsonElement document, string field) =>
        document.Member("orca").Member("run").Member(field) is { ValueKind: JsonValueKind.String } text
        && text.TryGetDateTimeOffset(out var time)
            ? time
            : null;

    private async Task<Outcome<ArchivedRuns>> ListAllAsync(CancellationToken ct)
    {
        string[] fields = ["orca.summary", EndedAt, .. LegacyRuns.SummaryFields], order = [RunId, "@timestamp"];
        Dictionary<string, object> query = new() { ["size"] = PageSize, ["query"] = IsFinished, ["sort"] = order, ["_source"] = fields };
        List<RunSummary?> read = [];
        List<JsonElement> hits;
        do
        {
            if (!(await SearchAsync(_names.Runs, query, ct)).TryGet(out var response, out var problems))
            {
                return problems;
            }

            hits = GetHits(response);
            read.AddRange(hits.Select(hit => ReadSummary(hit.Member("_source"))));
            query["search_after"] = hits.LastOrDefault().Member("sort");
        }
        while (hits.Count == PageSize);

        List<RunSummary> runs = [.. read.OfType<RunSummary>()];
        if (runs.Count < read.Count)
        {
            var damaged = Figures.Count(read.Count - runs.Count, "run");
            return new ArchivedRuns(runs, new($"The history leaves out {damaged} in {_names.Runs} that this version of Orca can't read."));
        }

        var empty = $"Elasticsearch has no finished runs in {_names.Runs}: add --elastic to a run, or name another swarm with --swarm.";
        return new ArchivedRuns(runs, runs.Count == 0 ? new(empty) : null);
    }

    /// <summary>Finds all documents of some runs. Those of endpoints have no unique field to page by, so it divides the runs.</summary>
    private async Task<Outcome<List<JsonElement>>> FindAsync(
        string index, object condition, IReadOnlyCollection<string> runIds, CancellationToken ct)
    {
        List<JsonElement> documents = [];
        Stack<string[]> left = new(runIds.Chunk(PageSize));
        while (left.TryPop(out var ids))
        {
            var query = new { size = PageSize, query = new { @bool = new { filter = (object[])[condition, Terms(RunId, ids)] } } };
            if (!(await SearchAsync(index, query, ct)).TryGet(out var response, out var problems))
            {
                return problems;
            }

            var hits = GetHits(response);
            if (hits.Count < PageSize)
            {
                documents.AddRange(hits.Select(hit => hit.Member("_source")));
                continue;
            }

            if (ids.Length == 1)
            {
                return new Problem($"The history reads fewer than {Figures.Count(PageSize)} endpoints of a run, but {ids[0]} has more.");
            }

            left.Push(ids[..(ids.Length / 2)]);
            left.Push(ids[(ids.Length / 2)..]);
        }

        return documents;
    }

    private async Task<Outcome<JsonObject>> SearchAsync(string index, object query, CancellationToken ct)
    {
        var response = await _client.PostAsync($"{index}/{Search}", JsonSerializer.SerializeToUtf8Bytes(query), ct);
        var body = response.Body as JsonObject;
        if (response.IsSuccess && body?["timed_out"]?.GetValueKind() == JsonValueKind.False)
        {
            return body;
        }

        if ((body?["error"] as JsonObject)?["type"]?.ToString() == "index_not_found_exception")
        {
            return new JsonObject();
        }

        // The server's own reason for a rejection names the user or the key.
        return new Problem(response.Status switch
        {
            0 => $"Orca can't reach Elasticsearch ({response.Reason}), so stored runs are missing until it's back.",
            401 => "Elasticsearch rejects Orca's credentials, so stored runs are missing: set Orca__Elasticsearch__ApiKey.",
            403 => $"Elasticsearch forbids the search, so stored runs are missing: give Orca's key 'read' on {index}.",
            400 => $"Elasticsearch rejects the search of {index}, so stored runs are missing: {response.Reason}.",
            _ => $"Elasticsearch returned status {response.Status} without results, so stored runs are missing: check it and its address.",
        });
    }

    private static object Terms(string field, string[] values) => new { terms = new Dictionary<string, string[]> { [field] = values } };

    private static List<JsonElement> GetHits(JsonObject response) => response["hits"]?["hits"].Deserialize<List<JsonElement>>() ?? [];

    private static string GetRunId(JsonElement document) => document.Member("orca").Member("run").Member("id").ToString();

    private static bool Has(JsonElement run, string field) => run.Member("orca").Member(field).ValueKind != JsonValueKind.Undefined;

    private static RunSummary? ReadSummary(JsonElement run)
    {
        RunSummary? summary;
        if (Has(run, "summary"))
        {
            TryRead(run, "summary", out summary);
        }
        else
        {
            summary = LegacyRuns.ReadSummary(run);
        }

        return summary is null ? null : summary with { EndTime = ReadRunTime(run, "ended_at") };
    }

    private static bool TryRead<T>(JsonElement run, string field, [NotNullWhen(true)] out T? value)
        where T : class
    {
        try
        {
            value = run.Member("orca").Member(field).Deserialize<T>(Json);
        }
        catch (JsonException)
        {
            value = null;
        }

        return value is not null;
    }
}
