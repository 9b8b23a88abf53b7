using Orca.Diagnostics.Model;
using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Counts;

namespace Orca.Diagnostics.Counting;

/// <summary>Adds up the work of traced requests after the warm-up, by their endpoints. Bounded in memory, and not thread-safe.</summary>
internal sealed class CountTally(TimeSpan warmUp) : ITraceTally
{
    // Of all endpoints together. Beyond that, work still counts, but without its names.
    private const int MaxItems = 100_000, MaxRows = 5_000, MaxDatabases = 100, SwitchingProtocols = 101;

    private readonly List<(StepTally Step, TargetSpan[] Exceptions)> _throwingClicks = [];
    private int _items;

    public OrderedDictionary<(string Scenario, string Name, bool IsClick), EndpointTally> Endpoints { get; } = [];

    /// <summary>Gets the instances that had a part in a counted request.</summary>
    public HashSet<string> Instances { get; } = [];

    /// <summary>Gets the kinds of work that any traced request had, also in the warm-up.</summary>
    public HashSet<WorkKind> Seen { get; } = [];

    /// <summary>Gets the kinds of database that any span has named.</summary>
    public HashSet<string> Databases { get; } = [];

    public void Expect(TracedRequest request) => Find(request);

    public void Add(TracedRequest request, IReadOnlyList<TargetSpan> spans, bool lacksSpans)
    {
        var work = RequestCounts.Find(request, spans);
        Seen.UnionWith(work.Select(kind => kind.Key));
        Databases.UnionWith(Databases.Count < MaxDatabases ? spans.Select(span => span.Database) : []);
        if (Find(request) is not var (endpoint, step))
        {
            return;
        }

        // A request without a response may not have reached the service, and has failed anyway.
        if (!spans.Any(span => span.Kind == SpanKind.Server))
        {
            endpoint.Unseen += request.Status == 0 ? 0 : 1;
            return;
        }

        Instances.UnionWith(spans.Select(span => span.Service));
        endpoint.Cut += lacksSpans ? 1 : 0;
        step.Counted++;
        endpoint.Calls.Add(work[WorkKind.Calls], spans);
        endpoint.LateQueries += request.IsClick ? 0 : CountLate(work[WorkKind.Queries], spans);
        if (request.IsClick && work[WorkKind.Exceptions].ToArray() is [_, ..] thrown && _items < MaxItems)
        {
            _items += thrown.Length;
            _throwingClicks.Add((step, thrown));
        }

        foreach (var kind in CountKind.OfEndpoints)
        {
            step[kind].AddRequest(work[kind].Count());
            AddItems(step[kind], work[kind]);
        }
    }

    /// <summary>Takes back the exceptions of clicks that have no method of the application, which is known only at the end.</summary>
    /// <remarks>Blazor throws some as a circuit closes. A busy service does that so late that they would count for the last click.</remarks>
    public void KeepOwnExceptionsOfClicks(Func<TargetSpan, bool> isOwn)
    {
        foreach (var (step, thrown) in _throwingClicks)
        {
            var exceptions = step[WorkKind.Exceptions];
            var others = Array.FindAll(thrown, span => !isOwn(span));
            exceptions.RemoveRequest(thrown.Length);
            exceptions.AddRequest(thrown.Length - others.Length);
            Array.ForEach(others, span => exceptions.Items.Remove(ItemKey.Of(span)));
        }

        _throwingClicks.Clear();
    }

    // Each service has its own clock.
    private static int CountLate(IEnumerable<TargetSpan> queries, IReadOnlyList<TargetSpan> spans)
    {
        var responses = spans.Where(span => span.Kind == SpanKind.Server).GroupBy(span => span.Service)
            .ToDictionary(same => same.Key, same => same.Max(span => span.End));
        return queries.Count(query => responses.TryGetValue(query.Service, out var end) && query.Start > end + TimeSpan.TicksPerSecond);
    }

    private void AddItems(KindTally tally, IEnumerable<TargetSpan> spans)
    {
        foreach (var span in spans)
        {
            var key = ItemKey.Of(span);
            if (tally.Items.TryGetValue(key, out var sum) || _items++ < MaxItems)
            {
                tally.Items[key] = sum + 1;
            }
        }
    }

    // The span of a WebSocket's handshake ends only with the connection.
    private (EndpointTally, StepTally)? Find(TracedRequest request)
    {
        var key = (request.Scenario, request.Endpoint, request.IsClick);
        if (request.Start < warmUp || request.Status == SwitchingProtocols || (Endpoints.Count >= MaxRows && !Endpoints.ContainsKey(key)))
        {
            return null;
        }

        var endpoint = Endpoints[key] = Endpoints.GetValueOrDefault(key) ?? new();
        return (endpoint, endpoint.Steps[request.Step] = endpoint.Steps.GetValueOrDefault(request.Step) ?? new());
    }
}
