using System.Collections.Concurrent;
using System.Diagnostics;

namespace Orca.Runs.Workers.Child;

/// <summary>Starts processes on a thread that never ends. For <see cref="ProcessGroup.WakeWhenOrphaned"/>, the parent is a thread, and those of the pool come and go.</summary>
internal static class ParentThread
{
    private static readonly BlockingCollection<(ProcessStartInfo Start, TaskCompletionSource<Process> Started)> Work = [];

    static ParentThread() => new Thread(Run) { IsBackground = true, Name = "Orca parent" }.UnsafeStart();

    public static Process Start(ProcessStartInfo start)
    {
        var started = new TaskCompletionSource<Process>();
        Work.Add((start, started));
        return started.Task.GetAwaiter().GetResult();
    }

    private static void Run()
    {
        foreach (var (start, started) in Work.GetConsumingEnumerable())
        {
            try
            {
                started.SetResult(Process.Start(start)!);
            }
            catch (Exception e)
            {
                started.SetException(e);
            }
        }
    }
}
