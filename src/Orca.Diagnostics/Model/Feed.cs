namespace Orca.Diagnostics.Model;

/// <summary>Turns what a source reads of one instance into observations, and masks their texts.</summary>
internal sealed class Feed(ObservationSink sink, string name, bool sharesProcess)
{
    // Shorter pauses only matter together, and then the series shows them.
    private const double ShortestPause = 0.005;

    public string Name => name;

    /// <summary>Adds a value. Values of one instrument with the same end, such as those of several pools, add up.</summary>
    /// <param name="instrument">From <see cref="Instrument.Find"/>. Null is ignored.</param>
    /// <param name="from">The start of the period.</param>
    /// <param name="to">Its end.</param>
    /// <param name="value">The level at its end or, if the instrument isn't a level, the increase in it.</param>
    public void Add(Instrument? instrument, DateTimeOffset from, DateTimeOffset to, double value)
    {
        var (start, end) = (ObservationSink.Seconds(from), ObservationSink.Seconds(to));
        if (instrument is null || sharesProcess || end - start < 0.001 || !(Math.Abs(value) < 1e18))
        {
            return;
        }

        if (value < 0 && instrument.Name == Instrument.SqlClientUsed)
        {
            AddReason(Signal.DatabaseUsed, "negative", 1);
            sink.NoteGap($"SqlClient's count of connections in use is below zero in {name}, so Orca ignores it. Update SqlClient.");
        }

        // A counter of waiters that was started late goes below zero.
        value = Math.Max(0, value * instrument.Scale / (instrument.IsLevel ? 1 : end - start));
        sink.Add(new Observation.Level(name, instrument.Name, instrument.Signal, new(start, end, value, value)));
    }

    public StatementTable Statements { get; } = new();

    /// <summary>Adds a span, and returns it as it is kept, or null. It is dropped later unless it is of one of Orca's requests.</summary>
    public TargetSpan? Add(ReceivedSpan span)
    {
        if (span is not { TraceId.Length: 32, Id.Length: 16, ParentId.Length: <= 16 })
        {
            return null;
        }

        var masked = TargetSpan.From(name, span, sink.Goal == WatchGoal.Diagnosis ? null : Statements);
        Add(span.TraceId, masked);
        return masked;
    }

    public void Add(string traceId, TargetSpan masked) => sink.Add(new Observation.Span(traceId, masked));

    /// <summary>Adds an exception that was thrown for a request.</summary>
    public void AddException(string traceId, string id, string type, DateTimeOffset at, int site) =>
        Add(traceId, new(name, id, "", SpanKind.Exception, type, at.UtcTicks, at.UtcTicks) { Origin = SpanOrigin.Count, Site = site });

    public void Add(CountedInstance counted) => sink.Add(new Observation.Counted(name, counted with { Statements = Statements.ToArray() }));

    /// <summary>Notes that queries of a request are missing, after its span.</summary>
    public void NoteUnheard(string traceId) => sink.Add(new Observation.Unheard(traceId));

    /// <summary>Adds the part of a signal for which the runtime gives a name.</summary>
    public void AddReason(Signal signal, string reason, double amount)
    {
        if (amount > 0)
        {
            sink.Add(new Observation.Reason(name, signal, TargetText.Name(reason), amount));
        }
    }

    /// <summary>Names the application's method that runs a query, or makes a call.</summary>
    /// <param name="place">The masked name of the query or call, as in its <see cref="Place"/>.</param>
    /// <param name="method">The method, with its line if that is known.</param>
    public void AddCaller(string place, string method) => sink.Add(new Observation.Caller(name, place, method));

    public void Add(AwaitCapture capture) => sink.Add(new Observation.Awaits(name, capture));

    public void Add(StackCapture capture) => sink.Add(new Observation.Stacks(name, capture));

    /// <summary>Adds one pause of garbage collection.</summary>
    public void AddPause(DateTimeOffset from, DateTimeOffset to)
    {
        var pause = new Sample(ObservationSink.Seconds(from), ObservationSink.Seconds(to), 1, 1);
        if (!sharesProcess && pause.Length >= ShortestPause)
        {
            sink.Add(new Observation.Pause(name, pause));
        }
    }
}
