using System.Text.Json.Nodes;

namespace Orca.Elasticsearch;

/// <summary>Creates what a swarm's runs need in Elasticsearch and Kibana, from the embedded files.</summary>
internal sealed class StoreSetup(StoreClient client, string swarm)
{
    private const string CustomTemplate = "orca-custom";
    private const string ResultsTemplate = "_index_template/orca-results";

    // Older ones have no lifecycle for data streams.
    private static readonly Version LifecycleSince = new(8, 14);

    private static readonly StoreResponse NotElasticsearch = new(400, null) { Reason = "it is neither Elasticsearch nor OpenSearch" };

    private readonly StoreNames _names = new(swarm);
    private readonly List<string> _done = [];

    /// <summary>Gets the name of the index with the final figures.</summary>
    public string Results => _names.Results;

    /// <summary>Gets whether that index exists. Without it, the server would make one up, with other types of fields.</summary>
    public bool HasResults { get; private set; }

    /// <summary>Makes sure that a run can be stored, and creates only what is missing. If nothing is missing, a key suffices that may only read and write.</summary>
    /// <returns>Why documents can't be stored, or null.</returns>
    public async Task<StoreResponse?> EnsureAsync(CancellationToken ct) => (await CreateAsync(update: false, ct)).Failure;

    /// <summary>Creates what is missing, and returns what it did.</summary>
    /// <param name="update">Whether to replace templates of an earlier version, too.</param>
    /// <param name="ct">Cancels the setup.</param>
    public async Task<(IReadOnlyList<string> Done, StoreResponse? Failure)> CreateAsync(bool update, CancellationToken ct)
    {
        var streams = await CheckStreamsAsync(ct);
        if (streams is null ? !update : streams.Status != 404)
        {
            return (_done, streams ?? await EnsureResultsAsync(ct));
        }

        var root = await client.GetAsync("", ct);
        var version = root.Body?["version"];
        if (!root.IsSuccess && root.Status != 403)
        {
            return (_done, root);
        }

        if (root.IsSuccess && version?["number"] is null)
        {
            return (_done, NotElasticsearch);
        }

        var isOpenSearch = version?["distribution"]?.ToString() == "opensearch";
        var hasLifecycle = !isOpenSearch && (version?["build_flavor"]?.ToString() == "serverless"
            || !Version.TryParse(version?["number"]?.ToString().Split('-')[0], out var number) || number >= LifecycleSince);
        var custom = await client.GetAsync($"_component_template/{CustomTemplate}", ct);
        if (custom.IsTemporary)
        {
            return (_done, custom);
        }

        StoreResponse? denied = null;
        var updated = false;
        var templates = JsonNode.Parse(StoreFiles.Read(StoreFiles.Templates))!.AsObject();
        foreach (var (path, template) in templates)
        {
            var existing = await client.GetAsync(path, ct);
            if (existing.IsTemporary)
            {
                return (_done, existing);
            }

            var earlier = existing.IsSuccess ? FindVersion(existing.Body) : null;
            if (existing.IsSuccess && (!update || earlier >= template!["version"]!.GetValue<int>()))
            {
                continue;
            }

            client.Options.SetRetention(path, template!);
            var put = await client.PutAsync(path, Adapt(template!.DeepClone().AsObject(), isOpenSearch, hasLifecycle, custom.IsSuccess), ct);
            if (put.Status == 403)
            {
                // The key may not create templates, but they can exist, if it may not read them either.
                denied = put;
                break;
            }

            if (!put.IsSuccess)
            {
                return (_done, put);
            }

            updated |= existing.IsSuccess;
            _done.Add($"{(existing.IsSuccess ? "Updated" : "Created")} {path}.");
        }

        foreach (var stream in new[] { _names.Intervals, _names.Events })
        {
            var put = await client.PutAsync($"_data_stream/{stream}", null, ct);
            if (put.IsSuccess)
            {
                _done.Add($"Created _data_stream/{stream}.");
            }
            else if (put.IsTemporary)
            {
                return (_done, put);
            }
            else if (put.Status != 400)
            {
                denied ??= put;
            }
            else if (updated)
            {
                // The stream exists. A new mapping applies to new backing indices only.
                await client.PostAsync($"{stream}/_rollover", null, ct);
            }
        }

        streams = await CheckStreamsAsync(ct);
        if (streams is not null)
        {
            return (_done, denied is null ? streams : denied with
            {
                Reason = $"it has no data streams for swarm '{swarm}', and the key may not create them. Run 'orca elastic setup --swarm {swarm}' with a key that may",
            });
        }

        if ((await client.PutAsync(_names.Runs, null, ct)).IsSuccess)
        {
            _done.Add($"Created {_names.Runs}.");
        }
        else if (updated)
        {
            // The index of runs never rolls over, so it gets the new fields directly.
            var fields = Adapt(templates["_component_template/orca"]!.AsObject(), isOpenSearch, hasLifecycle, hasCustom: false)["template"]!["mappings"]!;
            await client.PutAsync($"{_names.Runs}/_mapping", fields.DeepClone().AsObject(), ct);
        }

        if (await EnsureResultsAsync(ct) is { } failure)
        {
            return (_done, failure);
        }

        if (!HasResults)
        {
            _done.Add($"Can't create {Results}, which Kibana needs for the final metrics. Use an API key that may create this index.");
        }

        if (!hasLifecycle && _done.Count > 0)
        {
            _done.Add("This server keeps all documents until you delete them, because it has no lifecycle for data streams. Add a policy for orca-*.");
        }

        return (_done, null);
    }

    /// <summary>Adds the index of results, which a store of an earlier version lacks. Returns only a temporary failure.</summary>
    private async Task<StoreResponse?> EnsureResultsAsync(CancellationToken ct)
    {
        var path = $"{Results}/_field_caps?fields=orca.run.id";
        var response = await client.GetAsync(path, ct);
        if (response.Status == 404)
        {
            // With the mappings in the request, the key needs no privilege for templates.
            var mappings = JsonNode.Parse(StoreFiles.Read(StoreFiles.Templates))![ResultsTemplate]!["template"];
            var put = await client.PutAsync(Results, mappings, ct);
            if (put.IsSuccess)
            {
                _done.Add($"Created {Results}.");
            }

            // Another leader may have been faster.
            response = put.IsTemporary ? put : await client.GetAsync(path, ct);
        }

        HasResults = response.IsSuccess && response.Body?["fields"]?["orca.run.id"]?["text"] is null;
        return response.IsTemporary ? response : null;
    }

    /// <summary>Checks that the data streams exist with the right fields. An index of the same name, made up by the server from documents, has others.</summary>
    private async Task<StoreResponse?> CheckStreamsAsync(CancellationToken ct)
    {
        foreach (var stream in new[] { _names.Intervals, _names.Events })
        {
            var response = await client.GetAsync($"{stream}/_field_caps?fields=orca.run.id", ct);
            if (!response.IsSuccess)
            {
                return response;
            }

            if (response.Body?["fields"] is not { } fields)
            {
                return NotElasticsearch;
            }

            if (fields["orca.run.id"]?["keyword"] is null)
            {
                return new(400, null) { Reason = $"Orca didn't create its '{stream}'. Delete that, or use another swarm name" };
            }
        }

        return null;
    }

    // The server wraps a template in a list, under a name that depends on its kind.
    private static int? FindVersion(JsonNode? existing) =>
        existing?.AsObject().FirstOrDefault().Value?[0]?.AsObject().FirstOrDefault(part => part.Value is JsonObject).Value?["version"]?.GetValue<int>();

    private static JsonObject Adapt(JsonObject template, bool isOpenSearch, bool hasLifecycle, bool hasCustom)
    {
        if (hasCustom)
        {
            template["composed_of"]?.AsArray().Add(CustomTemplate);
        }

        if (!hasLifecycle)
        {
            template["template"]?.AsObject().Remove("lifecycle");
        }

        // OpenSearch has no histograms. It keeps them in the documents, but can't search them.
        return !isOpenSearch ? template : JsonNode.Parse(template.ToJsonString().Replace("""{"type":"histogram"}""", """{"type":"object","enabled":false}""", StringComparison.Ordinal))!.AsObject();
    }
}
