using Orca.Diagnostics.Model;
using Orca.Diagnostics.Symbols;

namespace Orca.Diagnostics.Profiling;

/// <summary>Finds the methods in which requests wait.</summary>
/// <remarks>
/// Each await names the task that it waits for, and the task of its own method. That links the awaits of a request to a tree:
/// <code>
/// EndpointMiddleware.Invoke  |------------------------------|
///   Tickets.PrintAsync       |---- semaphore ----|----------|   The first has nothing below it, so it counts here.
///     ToListAsync                                |----------|   This one has a span.
/// </code>
/// A background loop has no method of ASP.NET Core above it.
/// </remarks>
internal static class AwaitTree
{
    public const int MaxDepth = 200;

    private const int MaxKept = 2_000;
    private const double Shortest = 0.002, ShortestHang = 0.5;

    /// <param name="awaits">The awaits, in the order of their starts.</param>
    /// <param name="end">The end of the capture.</param>
    /// <param name="start">Its start.</param>
    public static IEnumerable<Awaited> Sum(IEnumerable<TaskWait> awaits, double end, double start = 0)
    {
        // The server's own awaits last as long as a connection.
        var all = awaits.Where(wait => !wait.Awaiter.IsOfServer || wait.Awaiter.HandlesRequests).ToList();
        var inside = all.Where(wait => wait.OwnTask != 0).ToLookup(wait => wait.OwnTask);
        var awaited = all.Select(wait => wait.Task).ToHashSet();
        HashSet<TaskWait> visited = new(ReferenceEqualityComparer.Instance);
        var sums = from root in all
                   where root.Awaiter is { IsOfAspNet: true, AwaitsBrowser: false } && !awaited.Contains(root.OwnTask)
                   from place in Walk(root, []).GroupBy(part => part.Place, part => part.Wait)
                   let time = place.Sum(part => part.Time)
                   where time >= Shortest
                   orderby time descending
                   let longest = place.GroupBy(part => part.Method).MaxBy(line => line.Sum(part => part.Time))!.First()
                   select longest with { Began = root.From - start, Time = time, IsOpen = place.Any(part => part.IsOpen) };
        return [.. sums.Take(MaxKept)];

        List<Part> Walk(TaskWait wait, List<CallFrame> callers)
        {
            if (callers.Count > MaxDepth || !visited.Add(wait))
            {
                return [];
            }

            // A span only arrives if its query or call ends.
            List<CallFrame> chain = [wait.Awaiter, .. wait.Callers, .. callers];
            if (wait.Awaiter.HasSpan)
            {
                return wait.To is null && end - wait.From >= ShortestHang ? [Describe(chain, end - wait.From, isOpen: true)] : [];
            }

            var below = inside[wait.Task].ToList();
            var parts = below.SelectMany(inner => Walk(inner, chain)).ToList();

            // Awaiting a channel or a socket has no event. That time is what the awaits of the called method leave.
            var rest = (wait.To ?? end) - wait.From - below.Sum(inner => (inner.To ?? end) - inner.From);
            if (rest > 0 && below is not [{ Awaiter.HasSpan: true }, ..])
            {
                var isOpen = wait.To is null && below.TrueForAll(inner => inner.To is not null);
                parts.Add(Describe(below is [] ? chain : [below[0].Awaiter, .. below[0].Callers, .. chain], rest, isOpen));
            }

            return parts;
        }
    }

    private static Part Describe(List<CallFrame> stack, double time, bool isOpen)
    {
        var (method, call) = CallFrame.Locate(stack);
        var wait = new Awaited(method, call, 0, time, isOpen) { IsQuerying = CallFrame.IsQuerying(stack) };
        return new(CallFrame.Locate(stack.ConvertAll(frame => frame.Line is null ? frame : frame.WithoutLine)), wait);
    }

    /// <summary>A wait, and its place without the line: the waits of a request in one method add up, at the longest one's line.</summary>
    private sealed record Part((string Method, string Call) Place, Awaited Wait);
}

/// <summary>One await of a task. Times are in seconds.</summary>
/// <param name="Awaiter">The method that awaits.</param>
/// <param name="OwnTask">The ID of that method's task, or 0.</param>
/// <param name="Task">The ID of the task that it waits for.</param>
/// <param name="From">The start.</param>
/// <param name="To">The end, or null if it didn't end.</param>
internal sealed record TaskWait(CallFrame Awaiter, int OwnTask, int Task, double From, double? To)
{
    /// <summary>Gets the methods that pass its task on without an await, the innermost first.</summary>
    public IReadOnlyList<CallFrame> Callers { get; init; } = [];

    /// <summary>Gets the address of the await, if its method has runtime async.</summary>
    public ulong Address { get; init; }

    /// <summary>Gets the thread on which it began.</summary>
    public int Thread { get; init; }

    /// <summary>Gets the thread on which it ended.</summary>
    public int EndThread { get; init; }
}
