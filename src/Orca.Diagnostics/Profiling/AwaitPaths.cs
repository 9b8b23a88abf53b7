using Orca.Diagnostics.Symbols;
using Orca.Results.Profiles;

namespace Orca.Diagnostics.Profiling;

/// <summary>Sums up the chains of awaits of one capture. The time of a path is the mean number of requests that waited there.</summary>
/// <remarks>Unlike <see cref="AwaitTree"/>, which looks for what no span explains, it includes queries and calls.</remarks>
internal sealed class AwaitPaths
{
    private const double ShortestView = 0.25;

    private readonly ILookup<int, TaskWait> _inside;
    private readonly HashSet<TaskWait> _visited = new(ReferenceEqualityComparer.Instance);
    private readonly List<(List<CallFrame> Stack, double Requests)> _found = [];
    private readonly double _start, _end;

    private AwaitPaths(List<TaskWait> awaits, double start, double end) =>
        (_inside, _start, _end) = (awaits.Where(wait => wait.OwnTask != 0).ToLookup(wait => wait.OwnTask), start, end);

    /// <param name="awaits">The awaits, in the order of their starts.</param>
    /// <param name="start">The start of the capture.</param>
    /// <param name="end">Its end.</param>
    /// <param name="frames">Names the frames.</param>
    public static IEnumerable<CallPath> Sum(IEnumerable<TaskWait> awaits, double start, double end, ProfileFrames frames)
    {
        var all = awaits.Where(wait => !wait.Awaiter.IsOfServer || wait.Awaiter.HandlesRequests).ToList();
        var (paths, awaited) = (new AwaitPaths(all, start, end), all.Select(wait => wait.Task).ToHashSet());
        foreach (var root in all.Where(wait => wait.Awaiter.IsOfAspNet && !awaited.Contains(wait.OwnTask)))
        {
            paths.Walk(root, [], root.From);
        }

        // A WebSocket or a circuit awaits its next message for as long as it is open.
        return from found in paths._found
               let path = new CallPath(frames.Convert(found.Stack), Spent.Awaited, found.Requests)
               where path.Own is not null || !found.Stack.Exists(frame => frame.IsOfConnection)
               select path;
    }

    private void Walk(TaskWait wait, List<CallFrame> callers, double began)
    {
        List<CallFrame> chain = [wait.Awaiter, .. wait.Callers, .. callers];
        var below = chain.Count < AwaitTree.MaxDepth ? _inside[wait.Task].Where(_visited.Add).ToList() : [];
        if (below is [])
        {
            Add(chain, wait.From, wait.To ?? _end, began);
        }

        foreach (var (index, inner) in below.Index())
        {
            Walk(inner, chain, began);

            // Between two awaits, a method runs. If it turns up on another thread, it has awaited something that has no event.
            var (next, thread) = index + 1 < below.Count ? (below[index + 1].From, below[index + 1].Thread) : (wait.To, wait.EndThread);
            if (inner.To is { } resumed && next is { } until && thread != inner.EndThread)
            {
                Add([inner.Awaiter.WithoutLine, .. inner.Callers, .. chain], resumed, until, began);
            }
        }
    }

    // Only requests that began in the capture are seen. So the later a wait is in its request, the less of the capture can show it.
    private void Add(List<CallFrame> stack, double from, double to, double began)
    {
        var (length, age) = (_end - _start, Math.Max(0, ((from + to) / 2) - began));
        if (to > from && length > 0)
        {
            _found.Add((stack, (to - from) / Math.Max(ShortestView * length, length - age)));
        }
    }
}
