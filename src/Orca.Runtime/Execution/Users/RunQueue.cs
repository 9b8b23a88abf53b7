using System.Collections.Concurrent;
using Orca.Execution.Platform;

namespace Orca.Execution.Users;

/// <summary>Users that are ready to run. A few runners take them in turn, so other work of the process isn't starved.</summary>
/// <remarks>Measured at 10,000 arrivals per second: 0.14 ms late at p99, where one work item for each user is 0.6 ms late.</remarks>
internal sealed class RunQueue : IThreadPoolWorkItem
{
    private const int WorkBetweenChecks = 16;

    // Responses are read between two turns. In a longer one, each user would need a connection of its own.
    private const int MaxWorkOnReactor = 32;

    [ThreadStatic]
    private static bool _isPrepared;

    private readonly ConcurrentQueue<IThreadPoolWorkItem> _work = new();
    private readonly RunClock _clock;
    private readonly Dispatcher _dispatcher;
    private readonly long _slice;
    private readonly long _blockedAfter;
    private readonly int _usualRunners = Environment.ProcessorCount;
    private int _maxRunners;
    private int _runners;
    private int _runnersWaiting;
    private long _progress;
    private long _progressSeen;
    private long _seenAt;

    public RunQueue(RunClock clock, Dispatcher dispatcher)
    {
        (_clock, _dispatcher) = (clock, dispatcher);
        _slice = clock.Units(TimeSpan.FromMilliseconds(1));
        _blockedAfter = clock.Units(TimeSpan.FromMilliseconds(4));
        _maxRunners = _usualRunners;
    }

    /// <summary>Adds work, which may wait for <see cref="Flush"/> so that a batch starts at once.</summary>
    public void Add(IThreadPoolWorkItem work) => _work.Enqueue(work);

    /// <summary>Adds work that has just had its turn.</summary>
    public void GiveWay(IThreadPoolWorkItem work)
    {
        _work.Enqueue(work);
        if (Volatile.Read(ref _runners) < _usualRunners)
        {
            TryAddRunner();
        }
    }

    /// <summary>Starts runners for the work that was added.</summary>
    public void Flush()
    {
        for (var missing = _work.Count; missing > 0 && TryAddRunner(); missing--)
        {
        }
    }

    /// <summary>Adds a runner if tests block the others, so that the remaining users still run. Called by the dispatcher.</summary>
    /// <returns>The timestamp by which to call again.</returns>
    public long ReplaceBlockedRunners(long now)
    {
        if (_work.IsEmpty)
        {
            Volatile.Write(ref _maxRunners, _usualRunners);
            (_progressSeen, _seenAt) = (Volatile.Read(ref _progress), now);
            return long.MaxValue;
        }

        var progress = Volatile.Read(ref _progress);
        if (progress != _progressSeen)
        {
            (_progressSeen, _seenAt) = (progress, now);
        }
        else if (now - _seenAt >= _blockedAfter && Volatile.Read(ref _runnersWaiting) == 0)
        {
            Volatile.Write(ref _maxRunners, Math.Max(_maxRunners, Volatile.Read(ref _runners)) + 1);
            _seenAt = now;
        }

        TryAddRunner();
        return now + _blockedAfter;
    }

    void IThreadPoolWorkItem.Execute()
    {
        Interlocked.Decrement(ref _runnersWaiting);
        if (!_isPrepared)
        {
            _isPrepared = true;
            PreciseSleep.PrepareRunner();
        }

        var (reactor, until) = (Reactor.Current, _clock.Now + _slice);
        if (reactor is not null && _work.Count > 2)
        {
            reactor.ExpectMore();
        }

        for (var done = 1; _work.TryDequeue(out var work); done++)
        {
            work.Execute();
            if (done % WorkBetweenChecks == 0 || done == 1)
            {
                // Any change shows progress, so a lost update does no harm.
                Volatile.Write(ref _progress, _progress + 1);
                if (_clock.Now >= until || (done >= MaxWorkOnReactor && reactor is not null))
                {
                    StartRunner();
                    return;
                }
            }
        }

        Interlocked.Decrement(ref _runners);
        if (!_work.IsEmpty)
        {
            TryAddRunner();
        }
    }

    // A runner that waits for a thread isn't blocked. More of them would start new work faster than responses are handled.
    private void StartRunner()
    {
        Interlocked.Increment(ref _runnersWaiting);
        _dispatcher.Run(this);
    }

    private bool TryAddRunner()
    {
        var runners = Volatile.Read(ref _runners);
        while (runners < Volatile.Read(ref _maxRunners))
        {
            var found = Interlocked.CompareExchange(ref _runners, runners + 1, runners);
            if (found == runners)
            {
                StartRunner();
                return true;
            }

            runners = found;
        }

        return false;
    }
}
