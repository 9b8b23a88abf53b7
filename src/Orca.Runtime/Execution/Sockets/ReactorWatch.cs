using System.Runtime.InteropServices;
using Orca.Execution.Tuning;

namespace Orca.Execution.Sockets;

/// <summary>Finds users that block the thread of a reactor, and lets another thread take over. It sleeps while no reactor has work.</summary>
internal static partial class ReactorWatch
{
    private static readonly RunClock Clock = new(TimeProvider.System);

    // A test that has blocked once will do so again, and each time the other users wait for the next look.
    private static readonly long UsualPeriod = Clock.Units(TimeSpan.FromMilliseconds(4));
    private static readonly long ShortPeriod = Clock.Units(TimeSpan.FromMicroseconds(250));

    // A thread that computes, or waits for a processor, isn't blocked. But a user that computes for long must not stop the others.
    private static readonly long LongestWork = Clock.Units(TimeSpan.FromMilliseconds(10));
    private static readonly long IdleAfter = Clock.Units(TimeSpan.FromMilliseconds(50));
    private static readonly AutoResetEvent Woken = new(initialState: false);
    private static int _sleeps;

    static ReactorWatch() => new Thread(Watch) { IsBackground = true, Name = "Orca watch" }.UnsafeStart();

    /// <summary>Called by a reactor when it has begun work.</summary>
    public static void Wake()
    {
        if (Volatile.Read(ref _sleeps) == 1 && Interlocked.Exchange(ref _sleeps, 0) == 1)
        {
            Woken.Set();
        }
    }

    // gettid(2), which older C libraries lack.
    public static int CurrentThreadId() => (int)SystemCall(RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 186 : 178);

    private static void Watch()
    {
        PreciseSleep.PrepareThread();
        while (true)
        {
            var period = UsualPeriod;
            foreach (var reactor in Reactor.All)
            {
                if (reactor is { WorkingSince: not 0 and var since } && Clock.Now - since is var length && length >= ShortPeriod / 2
                    && (length >= LongestWork * (1 + reactor.Blocked) || !IsRunnable(reactor.Leader)))
                {
                    reactor.TakeOver(since);
                }

                period = reactor is { Blocked: > 0 } ? ShortPeriod : period;
            }

            SleepWhileIdle();
            PreciseSleep.Until(Clock.Now + period, Clock);
        }
    }

    private static void SleepWhileIdle()
    {
        if (AreIdle())
        {
            // In this order: either this thread sees the new work, or its reactor sees that this thread sleeps.
            Interlocked.Exchange(ref _sleeps, 1);
            if (AreIdle())
            {
                Woken.WaitOne();
            }
        }
    }

    private static bool AreIdle()
    {
        foreach (var reactor in Reactor.All)
        {
            if (reactor is not null && (reactor.WorkingSince != 0 || Clock.Now - reactor.LastBegan < IdleAfter))
            {
                return false;
            }
        }

        return true;
    }

    // The file begins with "123 (name) R": see proc_pid_stat(5).
    private static bool IsRunnable(int thread)
    {
        // File's methods would make three more system calls, and give the compiler work during the load.
        var file = Open($"/proc/self/task/{thread}/stat", Epoll.CloseOnExec);
        if (file < 0)
        {
            return false;
        }

        Span<byte> start = stackalloc byte[64];
        var length = (int)Math.Max(0, Read(file, start, start.Length));
        _ = Close(file);
        return start[..length].IndexOf(") R "u8) >= 0;
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint SystemCall(nint number);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(int file, Span<byte> buffer, nint length);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int file);
}
