using System.Collections.Immutable;

namespace Orca.Measurement;

/// <summary>Keeps the latest traced requests of a scenario, until the leader has had several snapshots with them. Thread-safe.</summary>
internal sealed class RecentTraces
{
    public const int MaxCount = 3_000;

    private readonly Lock _lock = new();
    private readonly Queue<TracedRequest> _recent = [];
    private readonly Dictionary<object, TimeSpan> _waiting = new(ReferenceEqualityComparer.Instance);
    private long _count;

    /// <summary>Returns how long to keep a request. A snapshot replaces the one before, and the leader can miss a few.</summary>
    public static TimeSpan KeepFor(TimeSpan interval) => (3 * interval) + TimeSpan.FromSeconds(2);

    /// <summary>Notes that a request is sent, at a run time.</summary>
    public void NoteWaiting(object request, TimeSpan now)
    {
        lock (_lock)
        {
            _waiting[request] = now;
        }
    }

    /// <summary>Notes that a request has the headers of its response, or has ended without them.</summary>
    public void NoteAnswered(object request)
    {
        lock (_lock)
        {
            _waiting.Remove(request);
        }
    }

    /// <summary>Adds a request that has just ended, and forgets those that ended more than <paramref name="keep"/> before it.</summary>
    public void Add(TracedRequest request, TimeSpan keep)
    {
        lock (_lock)
        {
            var oldest = request.Start + request.Time - keep;
            while (_recent.TryPeek(out var first) && (_recent.Count >= MaxCount || first.Start + first.Time < oldest))
            {
                _recent.Dequeue();
            }

            _recent.Enqueue(request);
            _count++;
        }
    }

    public TraceLog Cut()
    {
        lock (_lock)
        {
            var log = _count == 0 ? TraceLog.Empty : new(_count, [.. _recent]);
            return _waiting.Count == 0 ? log : log with { WaitingSince = _waiting.Values.Min() };
        }
    }
}

/// <summary>The traced requests of one scenario on one drone.</summary>
/// <param name="Count">How many have ended so far.</param>
/// <param name="Recent">The latest of them, in the order in which they ended.</param>
internal sealed record TraceLog(long Count, ImmutableArray<TracedRequest> Recent)
{
    public static TraceLog Empty { get; } = new(0, []);

    /// <summary>Gets the run time at which the oldest request that still waits for its response was sent, or null.</summary>
    public TimeSpan? WaitingSince { get; init; }

    /// <summary>Returns the requests that an earlier state of the same drone didn't have.</summary>
    public IEnumerable<TracedRequest> Since(TraceLog? earlier) =>
        Recent.TakeLast((int)Math.Clamp(Count - (earlier?.Count ?? 0), 0, Recent.Length));
}

/// <summary>A request that carried a sampled <c>traceparent</c>. Each redirect is a request.</summary>
/// <param name="TraceId">The trace ID, as 32 hexadecimal digits in lower case.</param>
/// <param name="Scenario">The scenario's name.</param>
/// <param name="Endpoint">The endpoint's name, such as <c>GET /products/{id}</c>.</param>
/// <param name="Start">The run time at which it was sent.</param>
/// <param name="Time">The time to the end of its response, or to its headers if the test didn't read it, or until it broke.</param>
/// <param name="Status">The status code, or 0 if there was no complete response.</param>
internal sealed record TracedRequest(string TraceId, string Scenario, string Endpoint, TimeSpan Start, TimeSpan Time, int Status)
{
    /// <summary>Begins the <c>tracestate</c> of an action on a circuit. A random ID of its user follows.</summary>
    public const string StateOfUser = "orca=";

    /// <summary>Gets the header's parent ID, which is the parent of the server's span, as 16 hexadecimal digits in lower case.</summary>
    public string SpanId { get; init; } = "";

    /// <summary>Gets the name of the innermost step that sent it.</summary>
    public string Step { get; init; } = "";

    /// <summary>Gets whether it is an action on a circuit, whose <see cref="Endpoint"/> is the name of its step.</summary>
    public bool IsClick { get; init; }
}
