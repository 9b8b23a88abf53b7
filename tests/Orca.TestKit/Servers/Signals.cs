using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Orca.TestKit.Servers;

/// <summary>Sends signals to processes that a test has started.</summary>
internal static partial class Signals
{
    public const int Terminate = 15;
    public const int Continue = 18;
    public const int Stop = 19;

    public static void Send(int processId, int signal)
    {
        if (kill(processId, signal) != 0)
        {
            throw new InvalidOperationException($"Signal {signal} did not reach process {processId}: error {Marshal.GetLastPInvokeError()}.");
        }
    }

    /// <summary>Repeats a signal until the process has ended. nginx sleeps through one that comes just before it waits.</summary>
    public static async Task EndAsync(Process process, int signal, CancellationToken ct)
    {
        var ended = process.WaitForExitAsync(ct);
        while (!ended.IsCompleted && kill(process.Id, signal) == 0)
        {
            await Task.WhenAny(ended, Task.Delay(TimeSpan.FromSeconds(1), ct));
        }

        await ended;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int kill(int processId, int signal);
}
