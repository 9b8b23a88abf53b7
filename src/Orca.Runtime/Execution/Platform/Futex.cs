using System.Runtime.InteropServices;

namespace Orca.Execution.Platform;

/// <summary>An event of Linux, for which one thread can wait to the nanosecond: see futex(2). Any thread can set it.</summary>
/// <remarks>.NET's events count in milliseconds, so a punctual thread has to wake early, and sleep a second time.</remarks>
internal sealed partial class Futex
{
    private const int Clear = 0, Signaled = 1, Awaited = 2;

    // FUTEX_WAKE and FUTEX_WAIT_BITSET, within one process. Only that kind of wait takes a time of the monotonic clock.
    private const int Wake = 1 | 128, Wait = 9 | 128, AnyBits = -1;

    private static readonly nint Number = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 202 : 98;

    // The kernel knows it by its address.
    private readonly int[] _state = GC.AllocateArray<int>(1, pinned: true);

    public static bool IsSupported => Epoll.IsSupported;

    /// <summary>Ends the current wait, or else the next one.</summary>
    public void Set()
    {
        if (Interlocked.Exchange(ref _state[0], Signaled) == Awaited)
        {
            _ = Call(Number, _state, Wake, 1, [], 0, 0);
        }
    }

    /// <summary>Waits until a timestamp of the system's clock, or until the event is set. A signal can end the wait too.</summary>
    public void WaitUntil(long timestamp)
    {
        if (Interlocked.CompareExchange(ref _state[0], Awaited, Clear) == Clear)
        {
            var (seconds, nanoseconds) = Math.DivRem(timestamp, 1_000_000_000);
            _ = Call(Number, _state, Wait, Awaited, [seconds, nanoseconds], 0, AnyBits);
        }

        Interlocked.Exchange(ref _state[0], Clear);
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint Call(nint number, Span<int> state, nint kind, nint value, ReadOnlySpan<long> time, nint unused, nint bits);
}
