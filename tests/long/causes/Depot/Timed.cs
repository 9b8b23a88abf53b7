using System.Diagnostics;

namespace Depot;

/// <summary>Computes, blocks, and awaits, and times all three itself. A profile has to agree with these times.</summary>
internal static class Timed
{
    private static long _ran, _blocked, _awaited;

    /// <summary>Returns the ticks since the previous call.</summary>
    public static object Take() => new
    {
        Ran = Interlocked.Exchange(ref _ran, 0),
        Blocked = Interlocked.Exchange(ref _blocked, 0),
        Awaited = Interlocked.Exchange(ref _awaited, 0),
    };

    // It computes between two awaits, which a profile could mistake for waiting.
    public static async Task<int> ServeAsync()
    {
        await PauseAsync();
        var sum = Compute();
        Block();
        await PauseAsync();
        return sum;
    }

    private static int Compute()
    {
        var (start, sum) = (Stopwatch.GetTimestamp(), 1);
        for (var round = 0; round < 2_000_000; round++)
        {
            sum = (sum * 31) ^ round;
        }

        Interlocked.Add(ref _ran, Stopwatch.GetTimestamp() - start);
        return sum;
    }

    private static void Block()
    {
        var start = Stopwatch.GetTimestamp();
        Thread.Sleep(5);
        Interlocked.Add(ref _blocked, Stopwatch.GetTimestamp() - start);
    }

    private static async Task PauseAsync()
    {
        var start = Stopwatch.GetTimestamp();
        await Task.Delay(4);
        Interlocked.Add(ref _awaited, Stopwatch.GetTimestamp() - start);
    }
}
