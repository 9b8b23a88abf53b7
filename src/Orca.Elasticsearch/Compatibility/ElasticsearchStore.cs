using System.Collections.Immutable;
using System.ComponentModel;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Orca.Elasticsearch;

namespace Orca.Results.Elasticsearch;

/// <summary>Use <see cref="Orca.Elasticsearch.ElasticsearchStore"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ElasticsearchStore
{
    private static readonly TimeProvider Clock = TimeProvider.System;

    private readonly ElasticsearchOptions _options;
    private readonly ILogger? _logger;

    private ElasticsearchStore(ElasticsearchOptions options, ILogger? logger) => (_options, _logger) = (options, logger);

    /// <summary>Returns a store, or the problems of its options.</summary>
    public static Outcome<ElasticsearchStore> Of(ElasticsearchOptions options, ILogger? logger = null) =>
        options.Validate() is { Count: > 0 } problems ? problems.ToImmutableArray() : new ElasticsearchStore(options, logger);

    /// <summary>Writes the dashboards to a file. Returns the problem, or <see langword="null"/>.</summary>
    public static async Task<Problem?> WriteDashboardsAsync(string path, CancellationToken ct)
    {
        try
        {
            await File.WriteAllTextAsync(path, StoreFiles.Read(StoreFiles.Dashboards), ct);
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new($"Can't write the dashboards to '{path}': {error.Message}") { Advice = "Choose another file." };
        }
    }

    /// <summary>Creates or updates the templates, data streams, and index of a swarm.</summary>
    public async Task<Outcome<StoreSetUpResult>> SetUpAsync(string swarm, CancellationToken ct)
    {
        using var client = new StoreClient(_options.Url, _options, Clock);
        var (done, failure) = await new StoreSetup(client, _options.GetStoredName(swarm)).CreateAsync(update: true, ct);
        if (failure is not null)
        {
            return new Problem($"Can't set up Elasticsearch at {client.Address}: {failure.Reason}.");
        }

        var version = (await client.GetAsync("", ct)).Body?["version"];
        var isOpenSearch = version?["distribution"]?.ToString() == "opensearch";
        return new StoreSetUpResult($"{(isOpenSearch ? "OpenSearch" : "Elasticsearch")} {version?["number"]}", [.. done], isOpenSearch);
    }

    /// <summary>Stores the documents of the spool within a time limit.</summary>
    public async Task<Outcome<ReplayResult>> ReplayAsync(TimeSpan most, CancellationToken ct)
    {
        using var limit = new CancellationTokenSource(most, Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        var replay = new FolderReplay(_options, _options.Spool, Clock, _logger);
        try
        {
            return Directory.Exists(_options.Spool) && await replay.RunAsync(either.Token) is { } problem
                ? problem
                : new ReplayResult { Stored = replay.Stored, Dead = replay.Rejected.Values.Sum(), DeadLetters = [.. replay.Rejected.Keys], InUse = [.. replay.Skipped.Keys] };
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return new Problem($"Elasticsearch didn't store all documents in time. The others stay in {_options.Spool}.");
        }
    }

    /// <summary>Imports the dashboards into Kibana, and replaces existing ones.</summary>
    public async Task<Outcome<DashboardImport>> ImportDashboardsAsync(CancellationToken ct)
    {
        if (string.IsNullOrWhiteSpace(_options.Kibana))
        {
            return new Problem($"{ElasticsearchOptions.Section}:Kibana is empty. Set the address of Kibana.");
        }

        var objects = StoreFiles.Read(StoreFiles.Dashboards).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!).Where(saved => saved["type"] is not null).ToList();
        var dashboards = new KibanaDashboards(_options, Clock);
        var links = objects.Where(saved => saved["type"]!.ToString() == "dashboard").Select(saved => dashboards.GetLink($"{saved["id"]}"));
        return await dashboards.ImportAsync(update: true, ct) is { } problem ? problem : new DashboardImport(objects.Count, [.. links]);
    }

    /// <summary>Creates a client with the credentials and the trusted certificates of the options.</summary>
    public HttpClient MakeHttpClient()
    {
        using var store = new StoreClient(_options.Url, _options, Clock);
        var handler = new HttpClientHandler { ServerCertificateCustomValidationCallback = store.Settings.ServerCertificateValidationCallback! };
        if (string.Concat((_options.Fingerprint ?? "").Where(char.IsAsciiHexDigit)).ToUpperInvariant() is { Length: > 0 } fingerprint)
        {
            handler.ServerCertificateCustomValidationCallback = (_, _, chain, _) =>
                chain is not null
                && !chain.ChainStatus.Any(status => status.Status.HasFlag(X509ChainStatusFlags.NotSignatureValid))
                && chain.ChainElements.Any(element => element.Certificate.GetCertHashString(HashAlgorithmName.SHA256) == fingerprint);
        }

        var client = new HttpClient(handler) { Timeout = _options.RequestTimeout };
        if (store.Settings.Authentication is { } header && header.TryGetAuthorizationParameters(out var value))
        {
            client.DefaultRequestHeaders.Authorization = new(header.AuthScheme, value);
        }

        return client;
    }
}

/// <summary>Use <see cref="Orca.Elasticsearch.ElasticsearchOptions"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ElasticsearchOptions : Orca.Elasticsearch.ElasticsearchOptions
{
    /// <inheritdoc cref="Orca.Elasticsearch.ElasticsearchOptions.Section"/>
    public new const string Section = Orca.Elasticsearch.ElasticsearchOptions.Section;
}

/// <summary>The number of imported objects, and the addresses of the dashboards.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DashboardImport(int Objects, ImmutableArray<string> Dashboards);

/// <summary>The server's name and version, what the setup did, and whether the server lacks histograms.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StoreSetUpResult(string Server, ImmutableArray<string> Done, bool Reduced);

/// <summary>The result of a replay.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReplayResult
{
    /// <summary>Gets the number of stored documents.</summary>
    public long Stored { get; init; }

    /// <summary>Gets the number of rejected documents.</summary>
    public long Dead { get; init; }

    /// <summary>Gets the files with the rejected documents.</summary>
    public ImmutableArray<string> DeadLetters { get; init; } = [];

    /// <summary>Gets what was skipped, because it is in use or damaged.</summary>
    public ImmutableArray<string> InUse { get; init; } = [];

    /// <summary>Gets an empty list: a replay that leaves documents returns a problem.</summary>
    public ImmutableArray<string> Unfinished { get; init; } = [];

    /// <summary>Gets <see langword="null"/>: a replay that is refused returns a problem.</summary>
    public string? Refused { get; init; }
}
