namespace Orca.Tests.Elasticsearch;

/// <summary>
/// A clock that moves only by the pauses that run out, each in a hundredth of its time. It tells how long code chose to wait, on any
/// machine. Deadlines keep their first length, or a slow machine would miss them.
/// </summary>
/// <param name="start">No pause runs out before this task has ended.</param>
internal sealed class FastClock(Task? start = null) : TimeProvider
{
    private const int Speed = 100;

    // The default for a request, and for the end of a run. Each pause is shorter.
    private static readonly TimeSpan ShortestDeadline = TimeSpan.FromSeconds(30);

    private long _waited;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Volatile.Read(ref _waited);

    public void Advance(TimeSpan time) => Interlocked.Add(ref _waited, time.Ticks);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime >= ShortestDeadline || dueTime == Timeout.InfiniteTimeSpan)
        {
            return new Deadline(System.CreateTimer(callback, state, dueTime, period));
        }

        return System.CreateTimer(passed => _ = RunOutAsync(passed), state, dueTime / Speed, period);

        async Task RunOutAsync(object? passed)
        {
            await (start ?? Task.CompletedTask);
            Advance(dueTime);
            callback(passed);
        }
    }

    // The sink changes a timer only to bring the deadline of a request forward.
    private sealed class Deadline(ITimer timer) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
