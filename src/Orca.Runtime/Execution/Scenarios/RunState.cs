using Orca.Execution.Platform;
using Orca.Execution.Streams;
using Orca.Execution.Users;
using Orca.Measurement;

namespace Orca.Execution.Scenarios;

/// <summary>What all users of a run share: the clock, the load lease, the queues, and how far the run is.</summary>
internal sealed class RunState
{
    private volatile bool _isStopped;
    private volatile bool _isDraining;
    private volatile bool _isClosed;
    private long _busy;

    /// <param name="clock">The engine's clock.</param>
    /// <param name="cut">The token of all iterations, canceled when the grace is over.</param>
    /// <param name="dispatcher">The threads that the engine runs on.</param>
    /// <param name="lateness">The plan's limit for the drone's own delays.</param>
    public RunState(RunClock clock, CancellationToken cut, Dispatcher dispatcher, TimeSpan lateness = default)
    {
        (Clock, Cut, Dispatcher) = (clock, cut, dispatcher);
        AllowedDelay = clock.Units(lateness);
        TurnLength = clock.Units(TimeSpan.FromMicroseconds(100));
        Queue = new RunQueue(clock, dispatcher);
        Wheel = new TimerWheel(clock, Queue, dispatcher);
    }

    public RunClock Clock { get; }

    public CancellationToken Cut { get; }

    public Dispatcher Dispatcher { get; }

    /// <summary>Gets the number by which a stamp shows that it is of this run.</summary>
    public uint Mark { get; init; }

    /// <summary>Gets or sets the time that stamps use; null until the start of the run is known.</summary>
    public SharedTime? Shared { get; set; }

    /// <summary>Gets or sets the log of the plan's queues; null if it has none.</summary>
    public Queues.QueueLog? Queues { get; set; }

    public Http.LateRequests LateRequests { get; } = new();

    public Http.ServedAssets Assets { get; } = new();

    /// <summary>Gets the tokens that users share, by their source.</summary>
    public Logins.TokenCache Tokens { get; } = new();

    /// <summary>Gets for how long a user may wait for a thread without that counting against the drone.</summary>
    public long AllowedDelay { get; }

    public LoadLease Lease { get; } = new();

    /// <summary>Gets what chooses the requests to trace, or null if the plan has no <c>traces</c>.</summary>
    public Http.TraceShares? Traces { get; init; }

    public RunQueue Queue { get; }

    public TimerWheel Wheel { get; }

    /// <summary>Gets how long a user may repeat iterations before others get their turn.</summary>
    public long TurnLength { get; }

    /// <summary>Gets whether nothing new is started.</summary>
    public bool IsStopped => _isStopped;

    /// <summary>Gets whether the measurements are final, so that nothing more is recorded.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Gets how many users are queued, starting, or in an iteration.</summary>
    public long Busy => Interlocked.Read(ref _busy);

    public void Stop() => _isStopped = true;

    public void Drain() => _isDraining = true;

    public void Close() => _isClosed = true;

    public void UserBusy() => Interlocked.Increment(ref _busy);

    public void UserIdle()
    {
        if (Interlocked.Decrement(ref _busy) == 0 && _isDraining)
        {
            Dispatcher.WakeNow();
        }
    }
}
