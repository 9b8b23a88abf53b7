using Microsoft.Extensions.Logging;
using Orca.Elasticsearch.Dashboards;
using Orca.Results;

namespace Orca.Elasticsearch;

/// <summary>Stores a run in Elasticsearch. All documents go to a file first, from which a separate loop sends them, so the run never waits for the server.</summary>
internal sealed class ElasticsearchSink(ElasticsearchOptions options, string folder, TimeProvider clock, ILogger<ElasticsearchSink> logger) : IRunSink, IAsyncDisposable
{
    private static readonly TimeSpan ImportWait = TimeSpan.FromSeconds(5);

    // The leader stores the report while the sink's loop may still be adding documents.
    private readonly Lock _lock = new();
    private readonly List<RunEvent> _early = [];
    private readonly HashSet<int> _intervals = [];
    private readonly HashSet<RunEvent> _events = [];
    private readonly KibanaDashboards? _kibana = string.IsNullOrWhiteSpace(options.Kibana) ? null : new(options, clock);
    private StoreClient? _client;
    private StoreSetup? _setup;
    private RunDocuments? _documents;
    private DocumentFile? _file;
    private DocumentSender? _sender;
    private Task<Problem?>? _import;
    private long _added;
    private bool _hasReport;

    public string Name => "elasticsearch";

    public IReadOnlyList<Problem> Problems { get; private set; } = [];

    public ValueTask<Problem?> CheckAsync(CancellationToken ct) => new(options.Validate().FirstOrDefault());

    public ValueTask BeginAsync(RunStarted started, CancellationToken ct)
    {
        lock (_lock)
        {
            var stored = options.GetStoredName(started.Swarm);
            Open(new(started with { Swarm = stored }), stored, started.TakenOver);
            Add(_documents!.Create(started));
            _early.ForEach(Add);
        }

        return default;
    }

    public ValueTask IntervalAsync(RunInterval interval, CancellationToken ct)
    {
        lock (_lock)
        {
            Add(interval);
        }

        return default;
    }

    public ValueTask EventAsync(RunEvent happened, CancellationToken ct)
    {
        lock (_lock)
        {
            if (_documents is null)
            {
                _early.Add(happened);
            }
            else
            {
                Add(happened);
            }
        }

        return default;
    }

    /// <summary>Writes the report and the last intervals to the file, so that they survive if this process ends after the run counts as completed.</summary>
    public async ValueTask<Outcome<RunReport>> StoreAsync(RunReport report, CancellationToken ct)
    {
        lock (_lock)
        {
            Add(report);
            if (_kibana is null || _sender!.Failure is not null)
            {
                return report;
            }
        }

        // The link needs the dashboard's ID, which a short run may not know yet.
        await Task.WhenAny(_import!, Task.Delay(ImportWait, clock, ct));
        return report with { Links = report.Links.Add(_kibana.GetLink(report)) };
    }

    public async ValueTask EndAsync(RunReport report, CancellationToken ct)
    {
        lock (_lock)
        {
            Add(report);

            // The queue was too full for these.
            foreach (var interval in report.Intervals)
            {
                Add(interval);
            }
        }

        _client!.HurryUp();
        _kibana?.HurryUp();
        var sender = _sender!;
        await sender.CompleteAsync(options.Drain, ct);
        if (sender.Rejected > 0 && _file!.IsEmpty)
        {
            // Now that the number is known, the run's document can have it.
            _file.Add(_documents!.Create(report, sender.Rejected));
            await using var last = new DocumentSender(_client, _setup!, _file, null, clock, logger);
            await last.CompleteAsync(options.Drain, ct);
        }

        await DisposeAsync();
        List<Problem> problems = [];
        if (_added - sender.Stored - sender.Rejected - sender.Skipped - _file!.Lost is > 0 and var waiting)
        {
            problems.Add(new($"Elasticsearch at {_client.Address} lacks {waiting} of the run's documents, because {sender.Failure}. They are in {_file.Path}.")
            {
                Advice = $"Store them with 'orca elastic replay {folder} --elastic {options.Url}'.",
            });
        }

        if (sender.Rejected > 0)
        {
            problems.Add(new($"Elasticsearch at {_client.Address} rejected {sender.Rejected} of the run's documents. They are in {sender.RejectedPath}, with the reasons."));
        }

        if (_file.Lost > 0)
        {
            problems.Add(new($"Orca lost {_file.Lost} of the run's documents for Elasticsearch, because {_file.Path} couldn't be written: {_file.Failure}"));
        }

        if (_import is not null && await _import.WaitAsync(ct) is { } problem)
        {
            problems.Add(problem);
        }

        Problems = problems;
    }

    public async ValueTask DisposeAsync()
    {
        if (_sender is { } sender)
        {
            _sender = null;
            await sender.DisposeAsync();
            _file!.Dispose();
            _client!.Dispose();
        }

        _kibana?.Dispose();
    }

    private void Open(RunDocuments documents, string swarm, bool takenOver)
    {
        _documents = documents;
        _client = new(options.Url, options, clock);
        _setup = new(_client, swarm);
        _file = new(Path.Combine(folder, documents.Identity + DocumentFile.Extension), swarm);
        if (_file.Failure is not null && File.Exists(_file.Path))
        {
            // The run's former leader still has the file, or this host is sending it.
            _file.Dispose();
            _file = new(Path.Combine(folder, $"{documents.Identity}-{Guid.NewGuid():n}{DocumentFile.Extension}"), swarm);
        }

        _sender = new(_client, _setup, _file, takenOver ? clock.GetTimestamp() : null, clock, logger);
        _import = _kibana?.ImportAsync(update: false, CancellationToken.None);
    }

    private void Add(RunInterval interval)
    {
        // The parts of a merged interval are stored already.
        if (interval.Merged == 0 && _intervals.Add(interval.Number))
        {
            foreach (var document in _documents!.Create(interval))
            {
                Add(document);
            }
        }
    }

    private void Add(RunEvent happened)
    {
        if (_events.Add(happened))
        {
            Add(_documents!.Create(happened));
        }
    }

    private void Add(RunReport report)
    {
        if (_hasReport)
        {
            return;
        }

        _hasReport = true;
        if (_documents is null)
        {
            var stored = options.GetStoredName(report.Swarm);
            Open(new(report with { Swarm = stored }), stored, takenOver: false);
        }

        // The others have arrived already, or will before the end, with their details.
        foreach (var interval in report.Intervals.Where(interval => interval.Scenarios.All(scenario => interval.GetDetails(scenario) is not null)))
        {
            Add(interval);
        }

        foreach (var happened in report.Events)
        {
            Add(happened);
        }

        foreach (var endpoint in _documents!.CreateEndpoints(report).Concat(_documents.CreateWork(report)))
        {
            Add(endpoint);
        }

        Add(_documents.Create(report, 0));
        foreach (var result in _documents.CreateResults(report))
        {
            Add(result);
        }
    }

    private void Add(byte[] document)
    {
        _added++;
        _file!.Add(document);
    }
}
