using Orca.Diagnostics.Symbols;

namespace Orca.Diagnostics.Profiling;

/// <summary>Pairs the starts and the ends of awaits, which come in the order of their times.</summary>
/// <remarks>
/// Awaiting an async iterator has no event, so the iterator's awaits get the task of the method that loops over it.
/// If that method has just been called, its task is the next that the thread awaits. Otherwise, the thread has just resumed it.
/// A chain of methods with runtime async has one task, and doesn't say what it awaits. Each of them gets a made-up, negative task.
/// The innermost awaits the method that the thread has just called, if there is one.
/// </remarks>
internal sealed class AwaitLog
{
    private readonly List<TaskWait> _waits = [];
    private readonly Dictionary<int, double> _ends = [];
    private readonly Dictionary<int, int> _endThreadByTask = [];
    private readonly Dictionary<int, int> _awaiterByTask = [];
    private readonly Dictionary<int, int> _loopByIterator = [];
    private readonly Dictionary<int, int> _resumedByThread = [];
    private readonly Dictionary<int, int> _iteratorByThread = [];
    private readonly Dictionary<int, int> _calledByThread = [];
    private readonly Dictionary<int, List<TaskWait>> _chains = [];
    private int _madeUp;

    public IEnumerable<TaskWait> Waits => _waits.Select(wait => wait with
    {
        OwnTask = OwnerOf(wait.OwnTask),
        To = _ends.TryGetValue(wait.Task, out var end) ? end : null,
        EndThread = _endThreadByTask.GetValueOrDefault(wait.Task),
    });

    public void Begin(int thread, IReadOnlyList<CallFrame> stack, int ownTask, int task, double now)
    {
        if (stack.TakeWhile(frame => !frame.IsAsync).Any(frame => frame.IsOfRuntimeAsync))
        {
            return;
        }

        if (_iteratorByThread.Remove(thread, out var iterator))
        {
            _loopByIterator[iterator] = task;
        }

        if (SkipToAsync(stack) is not [var awaiter, ..] frames)
        {
            return;
        }

        var callers = Callers(frames).Where(frame => !frame.IsOfAsyncBuilder);
        _waits.Add(new(awaiter, ownTask, task, now, null) { Callers = [.. callers], Thread = thread });
        _awaiterByTask[task] = ownTask;
        _calledByThread[thread] = IsJustCalled(frames) ? ownTask : 0;
        if (!IsIterator(frames) || _loopByIterator.ContainsKey(ownTask))
        {
            return;
        }

        while (IsIterator(frames))
        {
            frames = SkipToAsync(frames.Skip(1));
        }

        if (IsJustCalled(frames))
        {
            _iteratorByThread[thread] = ownTask;
        }
        else if (_resumedByThread.GetValueOrDefault(thread) is not 0 and var resumed)
        {
            _loopByIterator[ownTask] = OwnerOf(resumed);
        }
    }

    public void End(int thread, int task, double now)
    {
        (_ends[task], _endThreadByTask[task]) = (now, thread);
        _resumedByThread[thread] = _awaiterByTask.GetValueOrDefault(task);
        _iteratorByThread.Remove(thread);
        _calledByThread.Remove(thread);
    }

    /// <summary>Notes that a chain of methods with runtime async is suspended.</summary>
    /// <param name="thread">The thread.</param>
    /// <param name="stack">The methods, the innermost first, each with the address of its await.</param>
    /// <param name="task">The chain's task.</param>
    /// <param name="now">The time.</param>
    /// <param name="isNew">Whether the chain has just been called.</param>
    public void Suspend(int thread, IReadOnlyList<(ulong Address, CallFrame CallFrame)> stack, int task, double now, bool isNew = false)
    {
        // The outer methods that haven't moved still wait.
        var before = _chains.GetValueOrDefault(task, []);
        var stayed = before.SkipLast(1).Zip(stack.Reverse().SkipLast(1)).TakeWhile(pair => pair.First.Address == pair.Second.Address);
        var chain = _chains[task] = [.. stayed.Select(pair => pair.First)];
        chain.ForEach(wait => _ends.Remove(wait.Task));
        _calledByThread.Remove(thread, out var called);
        for (var index = stack.Count - chain.Count - 1; index >= 0; index--)
        {
            // Without a method to wait for, the server waits for the next request.
            var (address, frame) = stack[index];
            if (index == 0 && called == 0 && frame.HandlesRequests)
            {
                break;
            }

            var awaited = index == 0 && called != 0 ? called : --_madeUp;
            chain.Add(new(frame, chain is [.., var outer] ? outer.Task : task, awaited, now, null) { Address = address });
            _waits.Add(chain[^1]);
        }

        _calledByThread[thread] = isNew ? task : 0;
    }

    public void Resume(int thread, int task, double now)
    {
        _chains.GetValueOrDefault(task)?.ForEach(wait => _ends[wait.Task] = now);
        _calledByThread.Remove(thread);
    }

    private static List<CallFrame> SkipToAsync(IEnumerable<CallFrame> stack) => [.. stack.SkipWhile(frame => !frame.IsAsync)];

    private static bool IsJustCalled(List<CallFrame> frames) => frames is [_, { Resumes: false }, ..];

    private static bool IsIterator(List<CallFrame> frames) => Callers(frames).Any(frame => frame.AdvancesIterator);

    // After a method has resumed, the rest of its stack is whatever completed its task.
    private static IEnumerable<CallFrame> Callers(List<CallFrame> frames) =>
        IsJustCalled(frames) ? frames.Skip(1).TakeWhile(frame => !frame.IsAsync) : [];

    private int OwnerOf(int task) => _loopByIterator.GetValueOrDefault(task, task);
}
