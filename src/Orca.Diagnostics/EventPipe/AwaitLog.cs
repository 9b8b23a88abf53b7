namespace Orca.Diagnostics.EventPipe;

/// <summary>Pairs the starts and the ends of awaits, which come in the order of their times.</summary>
/// <remarks>
/// Awaiting an async iterator has no event, so the iterator's awaits get the task of the method that loops over it.
/// If that method has just been called, its task is the next that the thread awaits. Otherwise, the thread has just resumed it.
/// </remarks>
internal sealed class AwaitLog
{
    private readonly List<TaskWait> _waits = [];
    private readonly Dictionary<int, double> _ends = [];
    private readonly Dictionary<int, int> _awaiterByTask = [];
    private readonly Dictionary<int, int> _loopByIterator = [];
    private readonly Dictionary<int, int> _resumedByThread = [];
    private readonly Dictionary<int, int> _iteratorByThread = [];

    public IEnumerable<TaskWait> Waits =>
        _waits.Select(wait => wait with { OwnTask = OwnerOf(wait.OwnTask), To = _ends.TryGetValue(wait.Task, out var end) ? end : null });

    public void Begin(int thread, IEnumerable<Frame> stack, int ownTask, int task, double now)
    {
        if (_iteratorByThread.Remove(thread, out var iterator))
        {
            _loopByIterator[iterator] = task;
        }

        if (SkipToAsync(stack) is not [var awaiter, ..] frames)
        {
            return;
        }

        _waits.Add(new(awaiter, ownTask, task, now, null) { Callers = [.. Callers(frames).Where(frame => !frame.IsOfAsyncBuilder)] });
        _awaiterByTask[task] = ownTask;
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
        _ends[task] = now;
        _resumedByThread[thread] = _awaiterByTask.GetValueOrDefault(task);
        _iteratorByThread.Remove(thread);
    }

    private static List<Frame> SkipToAsync(IEnumerable<Frame> stack) => [.. stack.SkipWhile(frame => !frame.IsAsync)];

    private static bool IsJustCalled(List<Frame> frames) => frames is [_, { Resumes: false }, ..];

    private static bool IsIterator(List<Frame> frames) => Callers(frames).Any(frame => frame.AdvancesIterator);

    // After a method has resumed, the rest of its stack is whatever completed its task.
    private static IEnumerable<Frame> Callers(List<Frame> frames) =>
        IsJustCalled(frames) ? frames.Skip(1).TakeWhile(frame => !frame.IsAsync) : [];

    private int OwnerOf(int task) => _loopByIterator.GetValueOrDefault(task, task);
}
