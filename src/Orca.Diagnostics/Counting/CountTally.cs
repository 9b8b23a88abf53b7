using Orca.Diagnostics.Model;
using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Counts;
using Orca.ServiceHook;

namespace Orca.Diagnostics.Counting;

/// <summary>Adds up the work of traced requests after the warm-up, by their endpoints. Bounded in memory, and not thread-safe.</summary>
internal sealed class CountTally(TimeSpan warmUp, bool hasHook = false) : ITraceTally
{
    // Of all endpoints together. Beyond that, work still counts, but without its names.
    private const int MaxItems = 100_000, MaxRows = 5_000, MaxDatabases = 100, SwitchingProtocols = 101;
    private const int FewestCold = 3, MostCold = 10;

    private readonly List<(StepTally Step, TargetSpan[] Exceptions)> _throwingClicks = [];
    private int _items;

    public OrderedDictionary<(string Scenario, string Name, bool IsClick), EndpointTally> Endpoints { get; } = [];

    /// <summary>Gets whether Orca has started the service with its hook.</summary>
    public bool HasHook => hasHook;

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

        foreach (var kind in CountKind.Basic)
        {
            step[kind].AddRequest(work[kind].Count());
            AddItems(step[kind], work[kind]);
        }

        endpoint.CallsAtOnce = Math.Max(endpoint.CallsAtOnce, CountOverlap(work[WorkKind.Calls]));
        if (hasHook)
        {
            AddRows(step, [.. work[WorkKind.Rows]], work[WorkKind.Queries].Count());
            AddBytes(step, request, [.. work[WorkKind.Allocated]], spans);
        }
    }

    /// <summary>Takes back the exceptions of clicks that have no method of the application, which is known only at the end.</summary>
    /// <remarks>Blazor throws some as a circuit closes. A busy service does that so late that they count for the last click.</remarks>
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

    private static int CountOverlap(IEnumerable<TargetSpan> calls)
    {
        var ends = new PriorityQueue<long, long>();
        var most = 0;
        foreach (var call in calls.OrderBy(call => call.Start))
        {
            while (ends.Count > 0 && ends.Peek() <= call.Start)
            {
                ends.Dequeue();
            }

            ends.Enqueue(call.End, call.End);
            most = Math.Max(most, ends.Count);
        }

        return most;
    }

    private void AddRows(StepTally step, List<TargetSpan> commands, int queries)
    {
        step.HasOtherQueries |= commands.Count < queries;
        step.HasUnknownRows |= commands.Exists(command => command.Amount == HookProtocol.UnknownRows);
        var results = commands.FindAll(command => command.Amount >= 0);
        step[WorkKind.Rows].AddRequest(results.Sum(command => command.Amount ?? 0));
        AddItems(step[WorkKind.Rows], results);
        step.Commands.AddRequest(commands.Count);
        AddItems(step.Commands, commands.Select(command => command with { Amount = 1 }));
    }

    // An endpoint's first request can allocate 30 times as much as the later ones, and so can those that run beside it.
    private void AddBytes(StepTally step, TracedRequest request, List<TargetSpan> totals, IReadOnlyList<TargetSpan> spans)
    {
        step.FirstResponse ??= request.Start + request.Time;
        if (totals is [] || step.Counted <= (request.Start < step.FirstResponse ? MostCold : FewestCold))
        {
            return;
        }

        step[WorkKind.Allocated].AddRequest(totals.Sum(total => total.Amount ?? 0));
        AddItems(step[WorkKind.Allocated], spans.Where(span => span.Kind == SpanKind.Allocation));
        AddItems(step.Waits, spans.Where(span => span.Kind == SpanKind.Wait));
    }

    private void AddItems(KindTally tally, IEnumerable<TargetSpan> spans)
    {
        foreach (var span in spans)
        {
            var key = ItemKey.Of(span);
            if (tally.Items.TryGetValue(key, out var sum) || _items++ < MaxItems)
            {
                tally.Items[key] = sum + (span.Amount ?? 1);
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
