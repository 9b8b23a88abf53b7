using System.Runtime.CompilerServices;

namespace Orca.ServiceHook;

/// <summary>Adds up what threads allocate while they work for a request.</summary>
/// <remarks>An AsyncLocal follows the request across awaits, and calls its handler whenever a thread enters or leaves it.</remarks>
internal static class RequestBytes
{
    private static readonly AsyncLocal<StrongBox<long>?> Total = new(Switch);

    [ThreadStatic]
    private static long _atLastSwitch;

    public static void Begin() => Total.Value = new();

    /// <summary>Returns the bytes of the current request, or null if its start wasn't seen.</summary>
    public static long? End()
    {
        var total = Total.Value;
        Total.Value = null;
        return total?.Value;
    }

    /// <summary>Leaves out bytes that the hook has just allocated on this thread.</summary>
    public static void LeaveOut(long bytes) => _atLastSwitch += bytes;

    private static void Switch(AsyncLocalValueChangedArgs<StrongBox<long>?> change)
    {
        var now = GC.GetAllocatedBytesForCurrentThread();
        if (change.PreviousValue is { } left)
        {
            Interlocked.Add(ref left.Value, now - _atLastSwitch);
        }

        _atLastSwitch = now;
    }
}
