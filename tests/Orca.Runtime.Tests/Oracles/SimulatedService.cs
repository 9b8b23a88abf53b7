using System.Diagnostics;
using Orca.Diagnostics.Counting;
using Orca.Diagnostics.Model;
using Orca.Results;
using Orca.Results.Merging;

namespace Orca.Tests.Oracles;

/// <summary>Does one kind of work for each request that an API accepts, logs it, and sends its spans to Orca's real counting.</summary>
internal sealed class SimulatedService : DelegatingHandler
{
    private readonly TargetModel _model = new() { Goal = WatchGoal.Counts };
    private readonly CountTally _tally;
    private readonly Orca.Diagnostics.Model.Feed _feed;
    private readonly TimeProvider _clock;
    private int _spans;

    public SimulatedService(HttpMessageHandler api, TimeProvider clock, bool hasHook = false)
        : base(api)
    {
        _clock = clock;
        _tally = new(TimeSpan.Zero, hasHook);
        _model.BeginCounting(_tally);
        _feed = _model.Watch("shop", "all")!;
    }

    /// <summary>Gets the kind of work, as a threshold names it.</summary>
    public required string Kind { get; init; }

    /// <summary>Gets, for each path, what draws the count of a request.</summary>
    public required Dictionary<string, Func<int>> Counts { get; init; }

    public CountGap Gap { get; init; }

    public List<CountedRequest> Log { get; } = [];

    public void Expect(IEnumerable<RunInterval> intervals) => _model.AddRequests(intervals.SelectMany(interval => interval.Detail!.Traces));

    public TargetWork Count(EndedLoad load)
    {
        Expect(load.Last);
        if (Gap != CountGap.LostWatcher)
        {
            var hasEvents = Gap != CountGap.NoEvents;
            _feed.Add(new CountedInstance([], [], []) { SeesCalls = hasEvents, SeesExceptions = hasEvents, BlockingSites = [] });
        }

        if (Kind == "allocated")
        {
            _feed.Add(Instrument.Find("alloc-rate"), load.StartTime, _clock.GetUtcNow(), Log.Sum(request => request.Count));
        }

        var services = _model.Complete(load.StartTime).Services;
        return CountSummary.Create(_tally, _model.ReadCountEvidence(load.StartTime), services, load);
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct)
    {
        var response = await base.SendAsync(request, ct);
        var path = request.RequestUri!.AbsolutePath[1..];
        if (!Counts.TryGetValue(path, out var draw))
        {
            return response;
        }

        var isSeen = Gap switch
        {
            CountGap.UnwatchedReplica => Log.Count(earlier => earlier.Path == path) % 2 == 0,
            CountGap.UnwatchedEndpoint => path != "stats",
            _ => true,
        };
        Log.Add(new(path, response.IsSuccessStatusCode ? draw() : 0, isSeen && Gap != CountGap.NoEvents));
        if (Kind == "sent")
        {
            response.Content = new ByteArrayContent(new byte[Log[^1].Count]);
        }

        if (isSeen && request.Headers.TryGetValues("traceparent", out var header))
        {
            Report(header.Single().Split('-')[1], Log[^1].IsSeen ? Log[^1].Count : 0);
        }

        return response;
    }

    private void Report(string trace, int count)
    {
        var server = AddSpan(trace, "", ActivityKind.Server, []);
        for (var i = 0; i < count; i++)
        {
            switch (Kind)
            {
                case "queries":
                    AddSpan(trace, server, ActivityKind.Client, new() { ["db.system.name"] = "sqlite", ["db.query.text"] = "SELECT a" });
                    break;
                case "calls":
                    AddSpan(trace, server, ActivityKind.Client, new() { ["url.full"] = "https://stock.test/" });
                    break;
                case "rows" or "scans":
                    ScanOneRow(trace, server);
                    break;
                case "exceptions":
                    _feed.AddException(trace, $"{++_spans:x16}", nameof(FormatException), _clock.GetUtcNow(), site: 0);
                    break;
            }
        }
    }

    private void ScanOneRow(string trace, string server)
    {
        const string sql = "SELECT a FROM orders";
        Dictionary<string, string> attributes = new() { ["db.system.name"] = "sqlite", ["db.query.text"] = sql };
        var span = new ReceivedSpan(trace, $"{++_spans:x16}", server, "", ActivityKind.Client, _clock.GetUtcNow(), default, attributes);
        var query = _feed.Add(span)!;
        _feed.Add(trace, query with { Id = $"hook {_spans}", Kind = SpanKind.Rows, Amount = 1 });
        _feed.Statements.Add("sqlite", sql, SqlitePlan.Read("[[],[]]\n0 SCAN orders", sql));
    }

    private string AddSpan(string trace, string parent, ActivityKind kind, Dictionary<string, string> attributes)
    {
        var id = $"{++_spans:x16}";
        _feed.Add(new ReceivedSpan(trace, id, parent, "", kind, _clock.GetUtcNow(), TimeSpan.FromMilliseconds(1), attributes));
        return id;
    }
}

internal sealed record CountedRequest(string Path, int Count, bool IsSeen);

internal enum CountGap
{
    None,
    UnwatchedReplica,
    UnwatchedEndpoint,
    LostWatcher,

    /// <summary>The service reports its requests, but none of their work.</summary>
    NoEvents,
}
