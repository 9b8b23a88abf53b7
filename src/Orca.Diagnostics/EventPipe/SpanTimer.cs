using System.Diagnostics;
using Microsoft.Diagnostics.Tracing;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Profiling;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Gives each capture the queries and calls that overlap it, for <see cref="Callers"/>. Not thread-safe.</summary>
internal sealed class SpanTimer(AwaitTrigger trigger, params Moments[] captures)
{
    private readonly Dictionary<int, ThreadState> _threads = [];

    /// <summary>Notes that a thread has ended a span of any request, also of an untraced one.</summary>
    public void NoteEnd(string trace, TraceEvent data)
    {
        var thread = _threads[data.ThreadID] = _threads.GetValueOrDefault(data.ThreadID) ?? new();
        if (thread.Trace != trace)
        {
            (thread.Trace, thread.OthersUntil, thread.Query) = (trace, thread.LastEnd, null);
        }

        thread.LastEnd = StackReader.ReadClock(data);
    }

    /// <summary>Takes a span, and the event that ends it.</summary>
    public void Add(ReceivedSpan span, TraceEvent data)
    {
        NoteEnd(span.TraceId, data);
        if (span.Kind is not (ActivityKind.Client or ActivityKind.Producer))
        {
            return;
        }

        // Rows have no text. A driver that keeps its thread reads them after their query.
        trigger.NoticeCall();
        var thread = _threads[data.ThreadID];
        var named = span.Origin == SpanOrigin.Rows ? thread.Query : thread.Query = span;
        var moments = captures.SelectMany(kind => kind.Find(data.TimeStamp - span.Duration, data.TimeStamp)).ToList();
        if (moments is [] || named is null || TargetSpan.From("", named) is not { Kind: SpanKind.Query or SpanKind.Call } place)
        {
            return;
        }

        var start = thread.LastEnd - span.Duration.TotalSeconds;
        var timed = new TimedSpan(place.Name, thread.OthersUntil < start ? data.ThreadID : null, start, thread.LastEnd)
        {
            IsCall = place.Kind == SpanKind.Call,
            CanAwait = span.Origin != SpanOrigin.Rows && place.Database != "sqlite",
        };
        moments.ForEach(moment => moment.Add(timed));
    }

    private sealed class ThreadState
    {
        public string Trace { get; set; } = "";

        public double LastEnd { get; set; }

        public double OthersUntil { get; set; }

        public ReceivedSpan? Query { get; set; }
    }
}
