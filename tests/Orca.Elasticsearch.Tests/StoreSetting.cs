using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Elasticsearch;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Elasticsearch;

/// <summary>Stores runs through the sink, from a separate folder.</summary>
internal sealed class StoreSetting(string url, TimeProvider clock, string swarm = "default") : IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<ElasticsearchSink> _sinks = [];

    public ElasticsearchOptions Options { get; } = new() { Url = url };

    public string Folder => _folder.Path;

    /// <summary>Gets the names of the files with documents that aren't stored, or never will be.</summary>
    public IEnumerable<string> Files => Directory.GetFiles(Folder).Select(path => Path.GetFileName(path));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Returns the documents that a run should have on the server, by ID.</summary>
    public static SortedDictionary<string, string> Expect(SyntheticRun run, string swarm = "default")
    {
        var documents = new RunDocuments(run.Started with { Swarm = swarm });
        var report = run.Report();
        var all = Enumerable.Range(0, run.Intervals).SelectMany(number => documents.Create(run.IntervalAt(number)))
            .Concat(report.Events.Select(documents.Create)).Append(documents.Create(report, 0)).Concat(documents.CreateResults(report));
        return new(all.Select(lines => System.Text.Encoding.UTF8.GetString(lines).Split('\n')).ToDictionary(lines => JsonNode.Parse(lines[0])!.AsObject().First().Value!["_id"]!.ToString(), lines => JsonNode.Parse(lines[1])!.ToJsonString()), StringComparer.Ordinal);
    }

    public ElasticsearchSink CreateSink()
    {
        var sink = new ElasticsearchSink(Options, Folder, clock, NullLogger<ElasticsearchSink>.Instance);
        _sinks.Add(sink);
        return sink;
    }

    /// <summary>Stores a whole run.</summary>
    /// <param name="run">The run.</param>
    /// <param name="before">Called before each interval, with its number.</param>
    /// <param name="takenOver">Whether another leader led the run before.</param>
    public async Task<ElasticsearchSink> StoreAsync(SyntheticRun run, Func<int, Task>? before = null, bool takenOver = false)
    {
        var sink = CreateSink();
        await sink.BeginAsync(run.Started with { Swarm = swarm, TakenOver = takenOver }, Token);
        for (var i = 0; i < run.Intervals - 1; i++)
        {
            await (before?.Invoke(i) ?? Task.CompletedTask);
            await sink.IntervalAsync(run.IntervalAt(i), Token);
        }

        await EndAsync(sink, run.Report() with { Swarm = swarm });
        return sink;
    }

    public static async Task EndAsync(ElasticsearchSink sink, RunReport report)
    {
        Assert.True((await sink.StoreAsync(report, Token)).TryGet(out _, out _));
        await sink.EndAsync(report, Token);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var sink in _sinks)
        {
            await sink.DisposeAsync();
        }

        _folder.Dispose();
    }
}
