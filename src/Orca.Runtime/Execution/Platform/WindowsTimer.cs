using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orca.Execution.Platform;

/// <summary>A high-resolution timer of Windows, where other waits end only at the next system tick, every 15.6 ms.</summary>
internal sealed partial class WindowsTimer : WaitHandle
{
    private const uint HighResolution = 0x2;
    private const uint AllAccess = 0x1F0003;

    private readonly WaitHandle[] _either;

    private WindowsTimer(SafeWaitHandle timer, WaitHandle wake) => (SafeWaitHandle, _either) = (timer, [this, wake]);

    /// <summary>Creates a timer whose sleep an event can end; null on other systems, and before Windows 10, version 1803.</summary>
    public static WindowsTimer? TryCreate(WaitHandle wake) =>
        OperatingSystem.IsWindows() && Create(0, 0, HighResolution, AllAccess) is { IsInvalid: false } timer ? new(timer, wake) : null;

    /// <summary>Sleeps for a time, or until the event is set. Returns false if the timer can't be set.</summary>
    public bool TrySleep(TimeSpan time) => Set(SafeWaitHandle, -Math.Max(1, time.Ticks), 0, 0, 0, 0) != 0 && WaitAny(_either) >= 0;

    [LibraryImport("kernel32", EntryPoint = "CreateWaitableTimerExW")]
    private static partial SafeWaitHandle Create(nint attributes, nint name, uint flags, uint access);

    // A negative time is relative, in units of 100 ns.
    [LibraryImport("kernel32", EntryPoint = "SetWaitableTimer")]
    private static partial int Set(SafeWaitHandle timer, in long due, int period, nint callback, nint argument, int resume);
}
