namespace Orca.Execution.Platform;

/// <summary>More threads for the end of a run. Otherwise, it can wait for minutes behind blocking work that a test has left on the thread pool.</summary>
internal static class ExtraThreads
{
    private const int Many = 500;
    private const int ManyWorkItems = 100;

    private static bool _isAllowed;
    private static int _usual;

    /// <summary>Allows extra threads in this process. Only call this if the process belongs to Orca and not to a host, because hosts set their thread pool themselves.</summary>
    public static void Allow() => _isAllowed = true;

    /// <summary>Adds threads if much work is waiting and this process allows it.</summary>
    public static void AddIfBlocked()
    {
        ThreadPool.GetMinThreads(out var workers, out var io);
        if (_isAllowed && _usual == 0 && workers < Many && ThreadPool.PendingWorkItemCount > ManyWorkItems)
        {
            _usual = workers;
            ThreadPool.GetMaxThreads(out var most, out _);
            ThreadPool.SetMinThreads(Math.Min(Many, most), io);
        }
    }

    /// <summary>Keeps the thread pool from growing past a number of threads, if this process allows it.</summary>
    public static void LimitTo(int threads)
    {
        if (_isAllowed)
        {
            ThreadPool.GetMinThreads(out var least, out _);
            ThreadPool.GetMaxThreads(out _, out var io);
            ThreadPool.SetMaxThreads(Math.Max(threads, Math.Max(least, Environment.ProcessorCount)), io);
        }
    }

    /// <summary>Removes the threads again, for the next run.</summary>
    public static void Remove()
    {
        if (Interlocked.Exchange(ref _usual, 0) is > 0 and var workers)
        {
            ThreadPool.GetMinThreads(out _, out var io);
            ThreadPool.SetMinThreads(workers, io);
        }
    }
}
