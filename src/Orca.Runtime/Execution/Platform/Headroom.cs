using Orca.Measurement;

namespace Orca.Execution.Platform;

/// <summary>Keeps enough descriptors, threads, and memory from the load that a run can end with a report. Thread-safe.</summary>
/// <remarks>
/// <para>
/// .NET aborts a process that has none of them left. So a part of each is held back while an engine exists. When the rest is used up,
/// the engines end their load, and the process gets that part. Checks find growth before anything fails. If it is too fast for them,
/// it shows as an exception, which counts even if the test catches it.
/// </para>
/// <para>This changes the whole process, so it is off in a host. The errors of iterations are recognized there too.</para>
/// </remarks>
internal static class Headroom
{
    public static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(100);

    // The thread pool may take half of them when the load has ended.
    private const int SpareThreads = 16;
    private const long MostSpareBytes = 64 << 20;
    private const long LeastMarginBytes = 16 << 20;
    private const long MostMarginBytes = 256 << 20;

    // In bytes per second. Measured: one thread gets 25 GB of new arrays, because their pages aren't touched.
    private const double FastestGrowth = 1e11;

    // In threads per second. Starting one takes tens of microseconds.
    private const double FastestStarts = 1e5;

    // In files per second. Opening one takes about a microsecond.
    private const double FastestOpens = 1e6;

    private static readonly Lock Changing = new();
    private static volatile Action<string>? _engines;
    private static volatile ThreadLimit? _threads;
    private static string? _exhausted;
    private static byte[]? _spareBytes;
    private static long _heapLimit;
    private static long _checkMemoryAt = long.MaxValue;
    private static long _checkThreadsAt = long.MaxValue;
    private static long _checkFilesAt = long.MaxValue;
    private static int _poolLimit;

    [ThreadStatic]
    private static bool _isLooking;

    public static bool IsOn { get; private set; }

    /// <summary>Gets the <see cref="LimitKind"/> that has ended the current load, or null.</summary>
    public static string? Exhausted => Volatile.Read(ref _exhausted);

    /// <summary>Turns it on. Only call this if the process belongs to Orca.</summary>
    public static void TurnOn()
    {
        lock (Changing)
        {
            if (IsOn)
            {
                return;
            }

            IsOn = true;
            ThreadPool.GetMaxThreads(out _poolLimit, out _);
            AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) => Look(thrown.Exception);
        }
    }

    /// <summary>Holds the headroom until <see cref="Leave"/>.</summary>
    /// <param name="exhausted">Gets the <see cref="LimitKind"/>, on any thread. It must not allocate.</param>
    public static void Join(Action<string> exhausted)
    {
        lock (Changing)
        {
            if (IsOn && _engines is null)
            {
                Reserve();
            }

            _engines += IsOn ? exhausted : null;
        }

        if (Exhausted is { } kind)
        {
            exhausted(kind);
        }
    }

    public static void Leave(Action<string> exhausted)
    {
        lock (Changing)
        {
            _engines -= exhausted;
            if (IsOn && _engines is null)
            {
                Release();
            }
        }
    }

    /// <summary>Returns whether the process can go on after an exception, because the load is already ending for the same cause.</summary>
    public static bool IsSurvivable(Exception exception) => Exhausted is not null && LimitErrors.FindKind(exception) is not null;

    /// <summary>Ends the load if memory, threads, or descriptors are nearly used up. The more is left, the less often this looks.</summary>
    /// <param name="now">The current timestamp of the system's clock.</param>
    /// <remarks>Users call it between iterations, because they can use up each of these before another thread gets a processor.</remarks>
    public static void Check(long now)
    {
        if (now >= _checkMemoryAt)
        {
            MeasureHeap(now);
        }

        if (now >= _checkThreadsAt)
        {
            CountThreads(now);
        }

        if (now >= _checkFilesAt)
        {
            CountFiles(now);
        }
    }

    /// <summary>Returns whether Orca may start a thread. If not, it ends the load.</summary>
    public static bool HasRoomForThread()
    {
        if (_threads is not { Left: var left })
        {
            return true;
        }

        // The thread pool doesn't ask, and can't handle a thread that fails to start.
        ExtraThreads.LimitTo(Math.Min(_poolLimit, ThreadPool.ThreadCount + left - (SpareThreads / 2)));
        if (left <= SpareThreads)
        {
            Exhaust(LimitKind.Threads);
        }

        return left > SpareThreads;
    }

    private static long After(long now, double seconds) => now + (long)(seconds * TimeProvider.System.TimestampFrequency);

    private static void CountThreads(long now)
    {
        var left = _threads!.Left - SpareThreads;
        _checkThreadsAt = After(now, left / FastestStarts);
        _ = left > 0 || HasRoomForThread();
    }

    // An exception would come too late: until it is thrown, the thread pool may start a thread, which takes two descriptors.
    private static void CountFiles(long now)
    {
        var left = OpenFiles.Left;
        _checkFilesAt = After(now, left / FastestOpens);
        if (left > 0)
        {
            return;
        }

        // The other users wait until the first has ended the load. Otherwise, they would take the rest meanwhile.
        lock (Changing)
        {
            Exhaust(LimitKind.OpenFiles);
        }
    }

    private static void MeasureHeap(long now)
    {
        // The limit also counts what the collector keeps for itself, which is much of a small heap.
        var margin = Math.Clamp(_heapLimit / 10, Math.Min(_heapLimit / 4, LeastMarginBytes), MostMarginBytes);
        var room = _heapLimit - margin - GC.GetTotalMemory(forceFullCollection: false);
        _checkMemoryAt = After(now, room / FastestGrowth);
        if (Exhausted is not null || room > 0)
        {
            return;
        }

        // A collection must free half of the margin, so that forced ones stay rare. A young one is cheap, and mostly enough.
        foreach (var generation in (ReadOnlySpan<int>)[1, 2])
        {
            GC.Collect(generation);
            if (GC.GetTotalMemory(forceFullCollection: false) < _heapLimit - (margin * 3 / 2))
            {
                return;
            }
        }

        Exhaust(LimitKind.Memory);
    }

    private static void Reserve()
    {
        Volatile.Write(ref _exhausted, null);
        _threads ??= ThreadLimit.Find();
        _heapLimit = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        _checkMemoryAt = 0;
        _checkThreadsAt = _threads is null ? long.MaxValue : 0;
        _checkFilesAt = OpenFiles.CanReserve ? 0 : long.MaxValue;

        // A limit below what is open already would leave nothing for the engine's own thread.
        if (OpenFiles.CanReserve && !OpenFiles.HasRoomForLoad)
        {
            Volatile.Write(ref _exhausted, LimitKind.OpenFiles);
            return;
        }

        OpenFiles.Reserve();

        // Its pages are never touched, so they count only against the heap's own limit, which .NET also sets in a container.
        if (GC.GetConfigurationVariables().GetValueOrDefault("GCHeapHardLimit") is long and > 0 or ulong and > 0)
        {
            try
            {
                _spareBytes = GC.AllocateUninitializedArray<byte>((int)Math.Min(_heapLimit / 16, MostSpareBytes));
            }
            catch (OutOfMemoryException)
            {
                Volatile.Write(ref _exhausted, LimitKind.Memory);
            }
        }
    }

    private static void Release()
    {
        Volatile.Write(ref _spareBytes, null);
        OpenFiles.Release();
    }

    // Called for each exception of the process, before any catch. An exception that leaves this method would end the process.
    private static void Look(Exception exception)
    {
        if (_isLooking || _engines is null || Exhausted is not null || exception is NoRoomForSocketException)
        {
            return;
        }

        _isLooking = true;
        try
        {
            if (LimitErrors.FindInProcess(exception) is { } kind)
            {
                Exhaust(kind);
            }
        }
        catch (OutOfMemoryException)
        {
            Exhaust(LimitKind.Memory);
        }
        finally
        {
            _isLooking = false;
        }
    }

    private static void Exhaust(string kind)
    {
        if (Interlocked.CompareExchange(ref _exhausted, kind, null) is null)
        {
            // In this order, or new iterations would take what is released.
            _engines?.Invoke(kind);
            Release();
            if (kind == LimitKind.Memory)
            {
                // Only this mode returns the pages of a large array, so that small objects can use them.
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            }
        }
    }
}
