namespace Orca.ServiceHook;

/// <summary>Adds up what threads allocate while they work for a request.</summary>
/// <remarks>An AsyncLocal follows the request across awaits, and calls its handler whenever a thread enters or leaves it.</remarks>
internal sealed class RequestBytes(HookEvents events)
{
    private static readonly AsyncLocal<RequestBytes?> Current = new(Switch);

    [ThreadStatic]
    private static long _atLastSwitch;

    private long _bytes;
    private int _threads;
    private string? _endedTrace;

    public static void Begin(HookEvents events) => Current.Value = new(events);

    /// <summary>Reports the request once all threads have left it. One can still be there although another has responded.</summary>
    public static void End(string trace)
    {
        Current.Value?._endedTrace = trace;
        Current.Value = null;
    }

    /// <summary>Leaves out bytes that the hook has just allocated on this thread.</summary>
    public static void LeaveOut(long bytes) => _atLastSwitch += bytes;

    private static void Switch(AsyncLocalValueChangedArgs<RequestBytes?> change)
    {
        var now = GC.GetAllocatedBytesForCurrentThread();
        change.PreviousValue?.Leave(now - _atLastSwitch);
        change.CurrentValue?.Enter();
        _atLastSwitch = now;
    }

    private void Enter() => Interlocked.Increment(ref _threads);

    private void Leave(long bytes)
    {
        Interlocked.Add(ref _bytes, bytes);
        if (Interlocked.Decrement(ref _threads) == 0 && Interlocked.Exchange(ref _endedTrace, null) is { } trace)
        {
            events.Request(trace, Interlocked.Read(ref _bytes));
        }
    }
}
