using System.Collections.Immutable;
using Orca.Elasticsearch.Dashboards;

namespace Orca.Elasticsearch;

/// <summary>Sets up Elasticsearch and Kibana, and stores documents that runs have left.</summary>
internal static class ElasticsearchStore
{
    /// <summary>Creates or updates the templates, data streams, and index of a swarm. If the options name Kibana, imports the dashboards, too. Repeating it changes nothing.</summary>
    /// <param name="options">The options.</param>
    /// <param name="swarm">The swarm's name.</param>
    /// <param name="ct">Cancels the setup.</param>
    /// <returns>What was done, one sentence on each line; or the problem.</returns>
    public static async Task<Outcome<string>> SetUpAsync(ElasticsearchOptions options, string swarm, CancellationToken ct)
    {
        if (options.Validate() is { Count: > 0 } problems)
        {
            return problems.ToImmutableArray();
        }

        using var client = new StoreClient(options.Url, options, TimeProvider.System);
        var (done, failure) = await new StoreSetup(client, options.GetStoredName(swarm)).CreateAsync(update: true, ct);
        if (failure is not null)
        {
            return new Problem($"Can't set up Elasticsearch at {client.Address}: {failure.Reason}.");
        }

        var text = done.Count > 0 ? string.Join(Environment.NewLine, done) : "Everything already exists.";
        if (string.IsNullOrWhiteSpace(options.Kibana))
        {
            return text;
        }

        using var dashboards = new KibanaDashboards(options, TimeProvider.System);
        return await dashboards.ImportAsync(update: true, ct) is { } problem
            ? problem
            : $"{text}{Environment.NewLine}Imported the dashboards into {dashboards.Product} at {options.Kibana}.";
    }

    /// <summary>Stores the documents that runs have left in a folder, because the server wasn't available.</summary>
    /// <param name="options">The options.</param>
    /// <param name="folder">The folder, such as the one for reports.</param>
    /// <param name="ct">Cancels it. What isn't stored stays in the folder.</param>
    /// <returns>What was done, one sentence on each line; or why documents are left.</returns>
    public static async Task<Outcome<string>> ReplayAsync(ElasticsearchOptions options, string folder, CancellationToken ct)
    {
        if (options.Validate() is { Count: > 0 } problems)
        {
            return problems.ToImmutableArray();
        }

        if (!Directory.Exists(folder))
        {
            return new Problem($"Folder '{folder}' doesn't exist.") { Advice = "Name the folder that contains the reports." };
        }

        var replay = new FolderReplay(options, folder, TimeProvider.System);
        return await replay.RunAsync(ct) is { } problem ? problem : replay.ToString();
    }

    /// <summary>Writes the templates for Elasticsearch and the dashboards for both servers to a folder, to read or change them.</summary>
    /// <param name="folder">The folder. Created if it doesn't exist.</param>
    /// <param name="ct">Cancels the writing.</param>
    /// <returns>Which files were created, or the problem.</returns>
    public static async Task<Outcome<string>> WriteFilesAsync(string folder, CancellationToken ct)
    {
        try
        {
            Directory.CreateDirectory(folder);
            var files = new Dictionary<string, IEnumerable<string>>
            {
                [Path.Combine(folder, StoreFiles.Templates)] = [StoreFiles.Read(StoreFiles.Templates).TrimEnd()],
                [Path.Combine(folder, "dashboards.ndjson")] = new SavedObjects(DashboardServer.Kibana).Write(),
                [Path.Combine(folder, "opensearch-dashboards.ndjson")] = new SavedObjects(DashboardServer.OpenSearchDashboards).Write(),
            };
            foreach (var (path, lines) in files)
            {
                await File.WriteAllLinesAsync(path, lines, ct);
            }

            return $"Created {string.Join(", ", files.Keys)}.";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new Problem($"Can't write to folder '{folder}': {error.Message}") { Advice = "Choose another folder." };
        }
    }
}
