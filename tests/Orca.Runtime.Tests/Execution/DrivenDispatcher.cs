using Orca.Execution;
using Orca.Execution.Platform;
using Orca.Measurement;

namespace Orca.Tests.Execution;

/// <summary>Runs an engine on the thread that advances its clock, so that everything happens in the same order in each run.</summary>
/// <remarks>A test that never awaits would run forever here: the clock stands still while it runs.</remarks>
internal sealed class DrivenDispatcher : Dispatcher
{
    private readonly TimeProvider _time;
    private readonly RunClock _clock;
    private readonly ITimer _timer;
    private readonly Lock _lock = new();
    private readonly Queue<IThreadPoolWorkItem> _work = new();
    private Func<long, long>? _advance;
    private Action<Exception>? _failed;
    private bool _isCallRequested;
    private bool _isRunning;
    private bool _isOccupied;

    public DrivenDispatcher(TimeProvider clock)
        : this(clock, new RunClock(clock))
    {
    }

    private DrivenDispatcher(TimeProvider time, RunClock clock)
        : base(clock)
    {
        (_time, _clock) = (time, clock);
        _timer = time.CreateTimer(_ => WakeBy(long.MinValue), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Gets whether the test's hooks and cancellation callbacks stay on the same thread too. They must not block then.</summary>
    public bool HasOneThread { get; init; }

    /// <summary>Gets how long the drone's probe waits for a thread, which makes the drone count as congested.</summary>
    public TimeSpan ProbeDelay { get; init; }

    public override long Backlog => 0;

    /// <summary>Gets whether no thread runs the engine at the moment.</summary>
    public bool IsIdle => !Volatile.Read(ref _isRunning);

    public override Task RunAsideAsync(Func<Task> work) => HasOneThread ? work() : base.RunAsideAsync(work);

    public override Task CancelAsync(CancellationTokenSource source)
    {
        if (!HasOneThread)
        {
            return base.CancelAsync(source);
        }

        source.Cancel();
        return Task.CompletedTask;
    }

    public override void Start(Func<long, long> advance, Action<Exception> failed)
    {
        (_failed, _advance) = (failed, advance);
        WakeBy(long.MinValue);
    }

    public override void WakeBy(long timestamp)
    {
        lock (_lock)
        {
            _isCallRequested = true;
        }

        RunAll();
    }

    public override void Run(IThreadPoolWorkItem work)
    {
        if (work is SchedulingProbe && ProbeDelay > TimeSpan.Zero)
        {
            _time.CreateTimer(_ => work.Execute(), null, ProbeDelay, Timeout.InfiniteTimeSpan);
            return;
        }

        lock (_lock)
        {
            _work.Enqueue(work);
        }

        RunAll();
    }

    /// <summary>Holds back all work, as a user does that computes on the only CPU. The engine's own thread still runs.</summary>
    public void Occupy() => _isOccupied = true;

    /// <summary>Ends that, and continues the user before the work that waits.</summary>
    public void Release(Action next)
    {
        (_isOccupied, _isRunning) = (false, true);
        next();
        _isRunning = false;
        RunAll();
    }

    public override ValueTask DisposeAsync()
    {
        _advance = null;
        return _timer.DisposeAsync();
    }

    /// <summary>Runs everything that is ready. Calls from within only add to it.</summary>
    private void RunAll()
    {
        lock (_lock)
        {
            if (_isRunning)
            {
                return;
            }

            _isRunning = true;
        }

        while (TryTake(out var work, out var advance))
        {
            work?.Execute();
            if (advance is not null)
            {
                Advance(advance);
            }
        }
    }

    private bool TryTake(out IThreadPoolWorkItem? work, out Func<long, long>? advance)
    {
        lock (_lock)
        {
            (work, advance) = (null, null);
            if ((_isOccupied || !_work.TryDequeue(out work)) && _isCallRequested)
            {
                (advance, _isCallRequested) = (_advance, _advance is null);
            }

            return _isRunning = work is not null || advance is not null;
        }
    }

    private void Advance(Func<long, long> advance)
    {
        try
        {
            var now = _clock.Now;
            var next = advance(now);
            var wait = next == long.MaxValue ? Timeout.InfiniteTimeSpan : _clock.Duration(Math.Max(1, next - now));
            _timer.Change(wait > TimeSpan.FromDays(1) ? TimeSpan.FromDays(1) : wait, Timeout.InfiniteTimeSpan);
        }
        catch (Exception e)
        {
            _advance = null;
            _failed!(e);
        }
    }
}
