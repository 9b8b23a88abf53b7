using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Orca.Results;

namespace Orca.Elasticsearch;

/// <summary>Deletes the documents of a run. It searches for them, because some servers lack <c>_delete_by_query</c>.</summary>
internal sealed partial class RunDeletion(StoreClient client, StoreNames names)
{
    private const string Search = "_search?allow_partial_search_results=false"
        + "&filter_path=error,timed_out,hits.hits._index,hits.hits._id,hits.hits._source,hits.hits.sort";

    public required int PageSize { get; init; }

    /// <summary>Deletes the files with the run's unsent and rejected documents. Returns why it can't, or null.</summary>
    public static Problem? DeleteFiles(string? folder, DeletedRun run)
    {
        var endings = $"{Regex.Escape(DocumentFile.Extension)}|{Regex.Escape(DocumentFile.RejectedExtension)}";
        var name = new Regex($@"\A{Regex.Escape(run.Identity)}(-[0-9a-f]{{32}})?({endings})\z");
        try
        {
            var files = Directory.Exists(folder) ? Directory.GetFiles(folder, "*.ndjson") : [];
            foreach (var path in files.Where(path => name.IsMatch(Path.GetFileName(path)) && Has(path, run)))
            {
                // This fails while somebody sends the file.
                File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None, FileOptions.DeleteOnClose).Dispose();
            }

            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new("Its documents are still being sent to Elasticsearch, or their file can't be deleted.");
        }
    }

    /// <summary>Returns why documents are left, or null.</summary>
    /// <remarks>A search of several indexes would skip those that the key may not read.</remarks>
    public async Task<Problem?> RunAsync(DeletedRun run, CancellationToken ct)
    {
        Problem? first = null;
        foreach (var index in (string[])[names.Intervals, names.Events, names.Results, names.Runs])
        {
            var problem = await DeleteInAsync(index, run, ct);
            first ??= problem;
            if (problem is { IsTemporary: true })
            {
                break;
            }
        }

        return first;
    }

    // The announcement has no mapping, so this works with the templates of any version.
    private async Task<Problem?> DeleteInAsync(string index, DeletedRun run, CancellationToken ct)
    {
        var from = 0L;
        while (true)
        {
            var found = await client.PostAsync($"{index}/{Search}", WriteQuery(run.Run, from), ct);
            if (((found.Body as JsonObject)?["error"] as JsonObject)?["type"]?.ToString() == "index_not_found_exception")
            {
                return null;
            }

            if (!HasSucceeded(found, unless: "timed_out"))
            {
                return Explain(found.Status);
            }

            var hits = found.Body!["hits"]?["hits"].Deserialize<List<JsonElement>>() ?? [];
            var own = hits.FindAll(hit => IsOf(run, hit));
            if (own.Count > 0 && await DeleteAsync(own, ct) is { } problem)
            {
                return problem;
            }

            if (hits.Count < PageSize)
            {
                return null;
            }

            // More documents can have the time of the last one. Only a page of other runs' documents stays as it is.
            var last = GetMilliseconds(hits[^1]);
            from = own.Count == 0 && last == from ? last + 1 : last;
        }
    }

    private byte[] WriteQuery(string runId, long from)
    {
        var id = new { term = new Dictionary<string, string> { ["orca.run.id"] = runId } };
        var times = new { range = new Dictionary<string, object> { ["@timestamp"] = new { gte = from, format = "epoch_millis" } } };
        var query = new { @bool = new { filter = (object[])[id, times] } };
        return JsonSerializer.SerializeToUtf8Bytes(new { size = PageSize, _source = "orca.run.announced", sort = "@timestamp", query });
    }

    private async Task<Problem?> DeleteAsync(List<JsonElement> hits, CancellationToken ct)
    {
        var actions = hits.Select(hit => new { delete = new { _index = hit.Member("_index"), _id = hit.Member("_id") } });
        var lines = string.Concat(actions.Select(action => $"{JsonSerializer.Serialize(action)}\n"));
        var deleted = await client.PostAsync("_bulk?refresh=true", Encoding.UTF8.GetBytes(lines), ct, "application/x-ndjson");
        if (HasSucceeded(deleted, unless: "errors"))
        {
            return null;
        }

        var items = (deleted.Body as JsonObject)?["items"] as JsonArray ?? [];
        return Explain(items.Select(item => (int?)item?["delete"]?["status"]).Max() ?? deleted.Status);
    }

    private static bool IsOf(DeletedRun run, JsonElement hit) => run.Is(
        run.Run,
        ElasticsearchArchive.ReadRunTime(hit.Member("_source"), "announced"),
        DateTimeOffset.FromUnixTimeMilliseconds(GetMilliseconds(hit)));

    private static long GetMilliseconds(JsonElement hit) => hit.Member("sort")[0].GetInt64();

    // Before Orca 3.0, the name of a file had only the ID, which another run can have too.
    private static bool Has(string path, DeletedRun run) =>
        File.ReadLines(path).Select(line => Timestamp().Match(line)).FirstOrDefault(first => first.Success) is { } found
        && DateTimeOffset.TryParse(Regex.Unescape(found.Groups[1].Value), CultureInfo.InvariantCulture, out var time)
        && run.Is(run.Run, run.Announced, time);

    [GeneratedRegex("\"@timestamp\":\"([^\"]+)")]
    private static partial Regex Timestamp();

    private static bool HasSucceeded(StoreResponse response, string unless) =>
        response.IsSuccess && (response.Body as JsonObject)?[unless]?.GetValueKind() == JsonValueKind.False;

    // The server's own reason names the user or the key.
    private static Problem Explain(int status) => new(status switch
    {
        0 => "Orca can't reach Elasticsearch.",
        401 or 403 => "Elasticsearch forbids deleting: give Orca's key 'read' and 'delete' on orca-*.",
        _ => $"Elasticsearch returned status {status}, and hasn't deleted all documents.",
    })
    {
        IsTemporary = StoreResponse.IsTemporaryStatus(status),
    };
}
