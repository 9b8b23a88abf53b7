using System.Runtime.InteropServices;

namespace Orca.Execution.Platform;

/// <summary>Finds a user that blocks the thread of a reactor, and lets another thread take over.</summary>
/// <remarks>It sleeps until an alarm, which the reactor puts off while it makes progress. Measured against a look every 4 ms: a request costs 1% less.</remarks>
internal sealed partial class ReactorWatch
{
    // Timestamps on Linux are nanoseconds of this clock.
    private const int ClockMonotonic = 1;

    // A test that has blocked once will do so again, and each time the other users wait for the alarm.
    private const long UsualPeriod = 4_000_000;
    private const long ShortPeriod = 250_000;

    // A thread that computes, or waits for a processor, isn't blocked. But a user that computes for long must not stop the others.
    private const long LongestWork = 10_000_000;

    private readonly Reactor _reactor;
    private readonly int _alarm = Epoll.Checked(CreateTimer(ClockMonotonic, Epoll.CloseOnExec));

    // The timestamp from which the alarm is near, or has rung.
    private long _renewAt;

    public ReactorWatch(Reactor reactor)
    {
        _reactor = reactor;
        new Thread(Watch) { IsBackground = true, Name = "Orca watch" }.UnsafeStart();
    }

    // gettid(2), which older C libraries lack.
    public static int CurrentThreadId() => (int)SystemCall(RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 186 : 178);

    /// <summary>Sets the alarm, unless it is far enough ahead. Called when the reactor has begun work.</summary>
    public void Renew(long now)
    {
        if (now >= Volatile.Read(ref _renewAt))
        {
            var period = _reactor.Blocked > 0 ? ShortPeriod : UsualPeriod;
            Volatile.Write(ref _renewAt, now + (period * 3 / 4));
            _ = SetTimer(_alarm, flags: 0, [0, 0, 0, period], 0);
        }
    }

    private void Watch()
    {
        PreciseSleep.PrepareThread();
        Span<byte> rings = stackalloc byte[sizeof(long)];
        while (true)
        {
            _ = Read(_alarm, rings, rings.Length);

            // In this order: either this thread sees the new work, or the reactor sees that the alarm has rung.
            Interlocked.Exchange(ref _renewAt, 0);
            if (_reactor.WorkingSince is not 0 and var since)
            {
                var length = TimeProvider.System.GetTimestamp() - since;
                if (length >= ShortPeriod / 2 && (length >= LongestWork * (1 + _reactor.Blocked) || !IsRunnable(_reactor.Leader)))
                {
                    _reactor.TakeOver(since);
                }

                Renew(TimeProvider.System.GetTimestamp());
            }
        }
    }

    // The file begins with "123 (name) R": see proc_pid_stat(5).
    private static bool IsRunnable(int thread)
    {
        // File's methods would make three more system calls, and give the compiler work during the load.
        var file = OpenFiles.Open($"/proc/self/task/{thread}/stat", Epoll.CloseOnExec);
        if (file < 0)
        {
            // The process is out of descriptors. Taking each thread for blocked would use up its threads too.
            return true;
        }

        Span<byte> start = stackalloc byte[64];
        var length = (int)Math.Max(0, Read(file, start, start.Length));
        _ = OpenFiles.Close(file);
        return start[..length].IndexOf(") R "u8) >= 0;
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint SystemCall(nint number);

    [LibraryImport("libc", EntryPoint = "timerfd_create", SetLastError = true)]
    private static partial int CreateTimer(int clock, int flags);

    // struct itimerspec has the seconds and nanoseconds of a period, and then those until the first alarm.
    [LibraryImport("libc", EntryPoint = "timerfd_settime")]
    private static partial int SetTimer(int timer, int flags, ReadOnlySpan<long> times, nint before);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(int file, Span<byte> buffer, nint length);
}
