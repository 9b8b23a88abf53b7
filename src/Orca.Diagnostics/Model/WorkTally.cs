using Orca.Measurement;
using Orca.Plans;

namespace Orca.Diagnostics.Model;

/// <summary>Adds up the work of traced requests after the warm-up, by their endpoints. Bounded in memory, and not thread-safe.</summary>
internal sealed class WorkTally(TimeSpan warmUp)
{
    // Of all endpoints together. Beyond that, work still counts, but without its names.
    private const int MaxItems = 100_000, MaxRows = 5_000, SwitchingProtocols = 101;

    private readonly List<(StepTally Step, TargetSpan[] Exceptions)> _throwingClicks = [];
    private int _items;

    public OrderedDictionary<(string Scenario, string Name, bool IsClick), EndpointTally> Endpoints { get; } = [];

    /// <summary>Gets the instances that had a part in a counted request.</summary>
    public HashSet<string> Instances { get; } = [];

    /// <summary>Gets the kinds of work that any traced request had, also in the warm-up.</summary>
    public HashSet<WorkKind> Seen { get; } = [];

    /// <summary>Notes a traced request, whether or not its spans will come.</summary>
    public void Expect(TracedRequest request) => Find(request);

    /// <summary>Adds a request with all spans that have arrived.</summary>
    public void Add(TracedRequest request, IReadOnlyList<TargetSpan> spans, bool lacksSpans)
    {
        var work = RequestWork.Find(request, spans);
        Seen.UnionWith(work.Select(kind => kind.Key));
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
        if (request.IsClick && work[WorkKind.Exceptions].ToArray() is [_, ..] thrown && _items < MaxItems)
        {
            _items += thrown.Length;
            _throwingClicks.Add((step, thrown));
        }

        foreach (var kind in Results.EndpointWork.Kinds)
        {
            var count = work[kind].Count();
            step.Sums[(int)kind] += count;
            Increase(step.Spreads[(int)kind], Round(count));
            foreach (var key in work[kind].Select(span => (kind, span.Name, span.Service, span.Site)))
            {
                if (step.Items.ContainsKey(key) || _items++ < MaxItems)
                {
                    Increase(step.Items, key);
                }
            }
        }
    }

    /// <summary>Takes back the exceptions of clicks that have no method of the application, which is known only at the end.</summary>
    /// <remarks>Blazor throws some as a circuit closes. A busy service does that so late that they would count for the last click.</remarks>
    public void KeepOwnExceptionsOfClicks(Func<TargetSpan, bool> isOwn)
    {
        const int Kind = (int)WorkKind.Exceptions;
        foreach (var (step, thrown) in _throwingClicks)
        {
            var others = Array.FindAll(thrown, span => !isOwn(span));
            step.Sums[Kind] -= others.Length;
            Increase(step.Spreads[Kind], Round(thrown.Length - others.Length));
            Increase(step.Spreads[Kind], Round(thrown.Length), -1);
            Array.ForEach(others, span => step.Items.Remove((WorkKind.Exceptions, span.Name, span.Service, span.Site)));
        }

        _throwingClicks.Clear();
    }

    private static void Increase<T>(Dictionary<T, long> counts, T key, int by = 1)
        where T : notnull
    {
        if ((counts[key] = counts.GetValueOrDefault(key) + by) == 0)
        {
            counts.Remove(key);
        }
    }

    private static int Round(int count) => count < 100 ? count : 10 * Round(count / 10);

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

/// <summary>The traced requests to one endpoint.</summary>
internal sealed class EndpointTally
{
    public OrderedDictionary<string, StepTally> Steps { get; } = [];

    public CallCoverage Calls { get; } = new();

    /// <summary>Gets or sets how many got a response, but no server's span.</summary>
    public long Unseen { get; set; }

    /// <summary>Gets or sets how many were counted although some of their spans are missing.</summary>
    public long Cut { get; set; }

    public long Counted => Steps.Values.Sum(step => step.Counted);
}

/// <summary>The counted requests of one step to one endpoint, with the sum of each kind of work.</summary>
internal sealed class StepTally
{
    public long Counted { get; set; }

    /// <summary>Gets, for each kind of work, how many requests had each count.</summary>
    public Dictionary<int, long>[] Spreads { get; } = [[], [], []];

    public Dictionary<(WorkKind Kind, string Name, string Instance, int Site), long> Items { get; } = [];

    public long[] Sums { get; } = new long[3];
}
