using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Orca.Measurement;

namespace Orca.Execution.Platform;

/// <summary>Waits for sockets, and runs the users that they wake on the same thread, so that a response needs no second one. There is one for each processor.</summary>
/// <remarks>
/// One thread leads a reactor at a time. If a user blocks it, <see cref="ReactorWatch"/> gives the lead to a spare thread, and the
/// blocked one becomes a spare when it returns. Each request of a user goes once around this circle, all on that thread:
/// <code>
///   ┌─▶ 1. Poll: epoll names the sockets that have data
///   │   2. ReactorStream.Signal: the read that waited there goes to Ready
///   │   3. RunNext: the read ends, .NET parses the response, and HttpExchange records it
///   │   4. RunInTurn: the user's code goes on, up to its next request   ◀── Post: an arrival, or the end of think time
///   │   5. RunInTurn: HttpExchange sends that request
///   └── 6. ReactorStream.ReadAsync: no answer is there yet, so the call returns to RunNext
/// </code>
/// Measured on one processor (bench/compare/run --rows reactor): a short request takes half the CPU time that it does on .NET's sockets.
/// </remarks>
internal sealed class Reactor
{
    /// <summary>How many threads of one reactor can be blocked. The last one leaves all work to the thread pool, so that it goes on serving the sockets.</summary>
    public const int MaxBlocked = 128;

    // After so many nanoseconds of other work, the responses that have arrived meanwhile go first.
    private const long MaxPollDelay = 1_000_000;

    // These lead from a response to the next request, with no look at the sockets between them, so more responses are read in a row.
    private const int MaxStagesInARow = 2;

    private static readonly TimeSpan SpareLifetime = TimeSpan.FromSeconds(20);
    private static readonly Reactor?[] Started = new Reactor?[Environment.ProcessorCount];
    private static readonly Lock Starting = new();
    private static int _next;

    [ThreadStatic]
    private static Reactor? _current;

    private readonly Epoll _epoll = new();
    private readonly ConcurrentDictionary<int, ReactorStream.Anchor> _streams = new();
    private readonly ConcurrentQueue<IThreadPoolWorkItem> _posted = new();
    private readonly ConcurrentQueue<IThreadPoolWorkItem> _stages = new();
    private readonly Queue<IThreadPoolWorkItem> _arrived = new();
    private readonly Queue<IThreadPoolWorkItem> _ready = new();
    private readonly HandshakeQueue _handshakes = new();
    private readonly SemaphoreSlim _call = new(0);
    private readonly Lock _lock = new();
    private readonly ReactorWatch _watch;

    // The timestamp at which the leader began its current work, or 0. Whoever resets it leads from then on.
    private long _workingSince;
    private long _lastBegan;
    private long _pollAt = long.MaxValue;
    private int _sleeps;
    private int _spares;
    private int _blocked;
    private volatile int _leader;
    private bool _hasMore;
    private bool _hasDeferred;
    private int _stagesInARow;

    /// <summary>Starts a reactor that lasts as long as the process. A run takes one from <see cref="Next"/>.</summary>
    public Reactor()
    {
        _watch = new(this);
        StartThread();
        _call.Release();
    }

    /// <summary>Gets the timestamp at which the current work began, or 0 without any.</summary>
    public long WorkingSince => Volatile.Read(ref _workingSince);

    /// <summary>Gets the system's ID of the thread that leads.</summary>
    public int Leader => _leader;

    /// <summary>Gets how many threads have lost the lead, and haven't returned from their work.</summary>
    public int Blocked => Volatile.Read(ref _blocked);

    public int StreamCount => _streams.Count;

    /// <summary>Gets the reactor of this thread, or null.</summary>
    public static Reactor? Current => _current;

    // While threads are blocked, more users are likely to block, and a stage that waited for its turn would wait for them.
    private bool IsBusy => _blocked == 0 && (_arrived.Count > 0 || _ready.Count > 0 || _hasMore || _hasDeferred);

    /// <summary>Adds up <see cref="Blocked"/> of all reactors.</summary>
    public static int CountBlocked()
    {
        var blocked = 0;
        foreach (var reactor in Started)
        {
            blocked += reactor?.Blocked ?? 0;
        }

        return blocked;
    }

    /// <summary>Returns the reactors in turn.</summary>
    public static Reactor Next()
    {
        ref var place = ref Started[(uint)Interlocked.Increment(ref _next) % (uint)Started.Length];
        if (Volatile.Read(ref place) is null)
        {
            // All start together: later, the process may have no descriptors left.
            lock (Starting)
            {
                foreach (ref var reactor in Started.AsSpan())
                {
                    reactor ??= new();
                }
            }
        }

        return place!;
    }

    /// <summary>Runs the next stage of a request: at once or, on a busy reactor, when the other requests there have finished their current stage.</summary>
    /// <remarks>The same code then runs many times in a row, from the processor's caches, but without the caller's execution context. Measured: a request costs about 4% less.</remarks>
    public static void RunInTurn(IThreadPoolWorkItem stage)
    {
        if (_current is { IsBusy: true } reactor)
        {
            reactor._hasDeferred = true;
            reactor.Resume(stage);
        }
        else
        {
            stage.Execute();
        }
    }

    /// <summary>Gives the lead to another thread at once, if this one has it. Called before a wait that blocks the thread.</summary>
    public static void StepAside()
    {
        if (_current is { WorkingSince: not 0 and var since } reactor && reactor._leader == ReactorWatch.CurrentThreadId())
        {
            reactor.TakeOver(since);
        }
    }

    /// <summary>Counts as busy until the current work ends, because that work runs several users.</summary>
    public void ExpectMore() => _hasMore = true;

    /// <summary>Runs an operation that an event has ended. Only the thread that leads calls this.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="handshakeSince">When its connection was opened, if the TLS handshake hasn't ended; otherwise 0.</param>
    public void Ready(IThreadPoolWorkItem operation, long handshakeSince)
    {
        if (handshakeSince == 0)
        {
            _arrived.Enqueue(operation);
        }
        else
        {
            _handshakes.Add(TimeProvider.System.GetTimestamp(), operation, handshakeSince);
        }
    }

    /// <summary>Runs work after the responses that have arrived, so that new requests find their connections free. Thread-safe.</summary>
    public void Post(IThreadPoolWorkItem work)
    {
        _posted.Enqueue(work);
        Wake();
    }

    /// <summary>Runs more of a request, such as its cancellation. Handshakes can't hold that up. Thread-safe.</summary>
    public void Resume(IThreadPoolWorkItem operation)
    {
        _stages.Enqueue(operation);
        Wake();
    }

    /// <summary>Adds a socket. A late event of a closed one with the same descriptor wakes it in vain, which is harmless.</summary>
    public void Add(int descriptor, ReactorStream.Anchor stream)
    {
        _streams[descriptor] = stream;
        _epoll.Add(descriptor, SocketEvents.Readable | SocketEvents.Writable | SocketEvents.Ended);
    }

    /// <summary>Forgets a socket. Called before its descriptor is closed, and so before another socket can have it.</summary>
    public void Remove(int descriptor) => _streams.TryRemove(descriptor, out _);

    /// <summary>Gives the lead to another thread, unless the work that began at a timestamp has ended, or no thread can start.</summary>
    public void TakeOver(long workingSince)
    {
        lock (_lock)
        {
            if (_blocked < MaxBlocked && (_spares > 0 || TryAddSpare())
                && Interlocked.CompareExchange(ref _workingSince, 0, workingSince) == workingSince)
            {
                _blocked++;
                _spares--;
                _call.Release();
            }
        }
    }

    private bool TryAddSpare()
    {
        try
        {
            if (Headroom.HasRoomForThread())
            {
                StartThread();
                _spares++;
            }
        }
        catch (OutOfMemoryException)
        {
            // .NET reports this for a lack of threads or descriptors too. The watch tries again at its next alarm.
        }

        return _spares > 0;
    }

    // Adding to a queue was the memory barrier that this read needs.
    private void Wake()
    {
        if (Volatile.Read(ref _sleeps) == 1 && Interlocked.Exchange(ref _sleeps, 0) == 1)
        {
            _epoll.Wake();
        }
    }

    private void StartThread() => new Thread(Serve) { IsBackground = true, Name = "Orca reactor" }.UnsafeStart();

    private void Serve()
    {
        var (id, context) = (ReactorWatch.CurrentThreadId(), ExecutionContext.Capture()!);
        _current = this;
        while (WaitAsSpare())
        {
            _leader = id;
            while (RunNext(context))
            {
            }

            lock (_lock)
            {
                _blocked--;
                _spares++;
            }
        }
    }

    /// <summary>Runs one piece of work, or waits for some. Returns whether this thread still leads.</summary>
    /// <remarks>Not inlined, so that no variable of a waiting thread keeps a test's package loaded.</remarks>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool RunNext(ExecutionContext context)
    {
        var now = TimeProvider.System.GetTimestamp();
        if (!_arrived.TryDequeue(out var work) && !TryTakeReady(now, out work))
        {
            return true;
        }

        if (Blocked == MaxBlocked)
        {
            ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);
            return true;
        }

        var began = _lastBegan = Math.Max(_lastBegan + 1, now);
        Interlocked.Exchange(ref _workingSince, began);

        // A probe never blocks. Under light load, most alarms would ring for one.
        if (work is not SchedulingProbe)
        {
            _watch.Renew(began);
        }

        _hasMore = false;
        work.Execute();

        // As on the thread pool, nothing that one user has set reaches the next.
        ExecutionContext.Restore(context);
        SynchronizationContext.SetSynchronizationContext(null);
        return Interlocked.CompareExchange(ref _workingSince, 0, began) == began;
    }

    private bool TryTakeReady(long now, [NotNullWhen(true)] out IThreadPoolWorkItem? work)
    {
        work = null;
        if (_ready.Count == 0)
        {
            if (_handshakes.IsEmpty || !_handshakes.TryTake(now, out work))
            {
                TakeWork(now);
            }
        }
        else if (now >= _pollAt)
        {
            Poll();
        }
        else
        {
            (work, _pollAt) = (_ready.Dequeue(), Math.Min(_pollAt, now + MaxPollDelay));
        }

        return work is not null;
    }

    private void TakeWork(long now)
    {
        var polls = !_hasDeferred || ++_stagesInARow > MaxStagesInARow;
        if (polls)
        {
            _stagesInARow = 0;
            Poll();
        }

        _hasDeferred = false;
        while (_stages.TryDequeue(out var work) || (polls && !_handshakes.IsFull && _posted.TryDequeue(out work)))
        {
            // The drone's own delay includes the wait of a new connection.
            if (work is SchedulingProbe && !_handshakes.IsEmpty)
            {
                _handshakes.Add(now, work, opened: now);
            }
            else
            {
                _ready.Enqueue(work);
            }
        }
    }

    private void Poll()
    {
        // In this order: either this thread sees the posted work, or the thread that posts sees that it sleeps.
        Interlocked.Exchange(ref _sleeps, 1);
        var count = _epoll.Wait(blocks: _ready.Count == 0 && _posted.IsEmpty && _stages.IsEmpty && _handshakes.IsEmpty);
        Volatile.Write(ref _sleeps, 0);
        _pollAt = long.MaxValue;
        for (var i = 0; i < count; i++)
        {
            var (descriptor, events) = _epoll[i];
            if (_streams.TryGetValue(descriptor, out var anchor))
            {
                anchor.Stream?.Signal(events);
            }
        }
    }

    private bool WaitAsSpare()
    {
        if (_call.Wait(SpareLifetime))
        {
            return true;
        }

        lock (_lock)
        {
            var isCalled = _call.Wait(0);
            _spares -= isCalled ? 0 : 1;
            return isCalled;
        }
    }
}
