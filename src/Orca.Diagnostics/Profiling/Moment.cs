namespace Orca.Diagnostics.Profiling;

/// <summary>One capture, and the queries and calls during it. Only the reader of the steady session adds these.</summary>
internal sealed record Moment(DateTimeOffset From, DateTimeOffset To)
{
    private const int MaxNames = 200, MaxSpans = 5_000, MinOfName = 20;

    private readonly Dictionary<string, List<TimedSpan>> _spans = [];
    private int _count;

    public byte[] Events { get; set; } = [];

    public List<ThreadStatus> States { get; } = [];

    public IEnumerable<TimedSpan> Spans => _spans.Values.SelectMany(same => same);

    // A flood of one query leaves room for the others.
    public void Add(TimedSpan span)
    {
        if (_spans.Count < MaxNames)
        {
            _spans.TryAdd(span.Name, []);
        }

        if (_spans.TryGetValue(span.Name, out var same) && (_count < MaxSpans || same.Count < MinOfName))
        {
            same.Add(same is [var first, ..] ? span with { Name = first.Name } : span);
            _count++;
        }
    }
}

/// <summary>A query or a call. Times are in seconds of the machine's steady clock, which all sessions share.</summary>
/// <param name="Name">Its masked name.</param>
/// <param name="Thread">The thread on which it ended, or null if that worked for another request meanwhile.</param>
/// <param name="From">The start.</param>
/// <param name="To">The end.</param>
internal readonly record struct TimedSpan(string Name, int? Thread, double From, double To)
{
    public bool IsCall { get; init; }

    /// <summary>Gets whether its driver ever gives up the thread. SQLite's doesn't.</summary>
    public bool CanAwait { get; init; } = true;
}
