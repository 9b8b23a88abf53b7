using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Orca.Compare.Tools;

/// <summary>Stops a process for a time.</summary>
internal static partial class Freeze
{
    private const int Stop = 19;
    private const int Continue = 18;

    /// <summary>Freezes a target for a second after a delay, like a pause of its garbage collector or disk. Returns how long it was frozen, in seconds.</summary>
    public static async Task<double> RunAsync(int process, TimeSpan after)
    {
        await Task.Delay(after);
        var began = Stopwatch.GetTimestamp();
        Begin(process);
        await Task.Delay(TimeSpan.FromSeconds(1));
        var length = Stopwatch.GetElapsedTime(began).TotalSeconds;
        End(process);
        return length;
    }

    public static void Begin(int process) => Send(process, Stop);

    public static void End(int process) => Send(process, Continue);

    private static void Send(int process, int signal)
    {
        if (SendSignal(process, signal) != 0)
        {
            throw new InvalidOperationException($"Signal {signal} to process {process} failed with {Marshal.GetLastPInvokeError()}.");
        }
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int process, int signal);
}
