using Orca.Diagnostics.Symbols;

namespace Orca.Diagnostics.Profiling;

/// <summary>Finds the application's method behind each query and call.</summary>
/// <remarks>
/// Spans have no stacks: a process has one filter for them, so a second session would disturb the first. Their times decide instead.
/// A span either keeps its thread, whose samples show the caller, or an await begins and ends with it. Each span has one vote.
/// A method that returns a library's task without awaiting it may be in no stack.
/// </remarks>
internal sealed class Callers
{
    // In seconds. A span's event comes a little after its end, and an await a little after its start.
    private const double Early = 0.0003, Late = 0.001, Latest = 0.02;

    private readonly List<(string Name, CallFrame Caller)> _votes = [];

    public IEnumerable<(string Name, string Method)> Found =>
        from vote in _votes
        group vote.Caller by vote.Name into callers
        let method = callers.GroupBy(caller => caller.WithoutLine).MaxBy(same => same.Count())!
        select (callers.Key, method.CountBy(caller => caller).MaxBy(same => (same.Key.Line is not null, same.Value)).Key.Place);

    public void Add(IEnumerable<TimedSpan> spans, IEnumerable<ThreadSample> samples)
    {
        var byThread = samples.ToLookup(sample => (int?)sample.Thread);
        foreach (var span in spans)
        {
            // After an await, a span ends on a thread that did other things before.
            var during = byThread[span.Thread].Where(sample => sample.At > span.From && sample.At < span.To).ToList();
            var callers = during.Where(sample => Keeps(span, sample.Stack))
                .Select(sample => CallFrame.FindCaller(sample.Stack)).OfType<CallFrame>().CountBy(caller => caller);
            _votes.AddRange(callers.Where(same => same.Value >= 0.75 * during.Count).Select(same => (span.Name, same.Key)));
        }
    }

    /// <param name="spans">The spans.</param>
    /// <param name="waits">The awaits, in the order of their starts.</param>
    /// <param name="end">The end of their capture.</param>
    public void Add(IEnumerable<TimedSpan> spans, IReadOnlyList<TaskWait> waits, double end)
    {
        var byTask = waits.ToLookup(wait => wait.Task);
        var starts = waits.Select(wait => wait.From).ToList();
        foreach (var span in spans.Where(span => span.CanAwait && span.From < end))
        {
            var (slack, to) = (Math.Min(Latest, Late + (0.1 * (span.To - span.From))), Math.Min(span.To, end));
            var first = starts.BinarySearch(span.From - Early);
            var stacks = waits.Skip(first < 0 ? ~first : first).TakeWhile(wait => wait.From < span.From + slack)
                .Where(wait => (wait.To ?? end) <= to + slack && Math.Min(wait.To ?? end, to) - wait.From >= (to - span.From) / 2)
                .Select(wait => Climb(wait, byTask).ToList())
                .TakeWhile(stack => span.IsCall ? !CallFrame.IsQuerying(stack) : !stack.Exists(frame => frame.IsOfHttpClient))
                .ToList();

            // If a thread blocks on the call, no method of the application awaits it. An await that only coincides isn't its caller.
            var inClient = stacks.FindAll(stack => stack.Exists(frame => frame.IsOfHttpClient));
            var caller = (inClient is [] ? stacks : inClient).Select(CallFrame.FindCaller).FirstOrDefault(frame => frame is not null);
            if (caller is not null)
            {
                _votes.Add((span.Name, caller));
            }
        }
    }

    // An asynchronous method is only briefly on a thread, which can then end the span of another request.
    private static bool Keeps(TimedSpan span, IReadOnlyList<CallFrame> stack) =>
        (span.IsCall ? CallFrame.IsCalling(stack) : CallFrame.IsQuerying(stack))
        && !(span.CanAwait && CallFrame.Locate(stack).Call.Contains("Async", StringComparison.Ordinal));

    private static IEnumerable<CallFrame> Climb(TaskWait first, ILookup<int, TaskWait> byTask)
    {
        var wait = first;
        for (var depth = 0; wait is not null && depth < AwaitTree.MaxDepth; depth++)
        {
            foreach (var frame in wait.Callers.Prepend(wait.Awaiter))
            {
                yield return frame;
            }

            wait = wait.OwnTask == 0 ? null : byTask[wait.OwnTask].FirstOrDefault();
        }
    }
}
