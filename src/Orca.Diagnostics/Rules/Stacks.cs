using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.Rules;

/// <summary>What the threads of an instance did in the captures of the slow period. Counts are mean numbers of threads.</summary>
internal sealed class Stacks(Instance at)
{
    /// <summary>The seconds around a capture whose meters and requests stand for it.</summary>
    public const double Margin = Instance.Tick / 2;

    // The fewest threads that name a method, that show a wait, and that can stand for the requests' time.
    private const double LeastNamed = 0.05, LeastShown = 0.2, LeastMeasured = 0.25;

    // Native threads wait if there are at least so many, and so many times those that had a processor or were ready for one.
    private const double LeastNative = 0.5, BeyondReady = 2;

    public List<StackCapture> Captures { get; } =
        [.. at.View.Captures.Where(one => one.To > at.Excess.From && one.From < at.Excess.To).Select(one => FindNativeWaits(one, at.View))];

    /// <summary>Returns a method without its line.</summary>
    public static string? NameOf(BusyThreads? busy) => busy?.Method.Split(" (")[0];

    /// <summary>Returns the threads of the method that has most. Its lines count together, and the busiest one stands for them.</summary>
    public static BusyThreads? Busiest(IEnumerable<BusyThreads> threads, int captures)
    {
        var method = threads.GroupBy(NameOf).MaxBy(same => same.Sum(busy => busy.Count));
        var count = method?.Sum(busy => busy.Count) / captures;
        return count >= LeastNamed
            ? method!.Largest(busy => busy.Call, busy => busy.Count).MaxBy(busy => busy.Count)! with { Count = count.Value }
            : null;
    }

    public BusyThreads? Busiest(ThreadActivity activity) =>
        Busiest(Captures.SelectMany(capture => capture.Threads).Where(busy => busy.Activity == activity), Captures.Count);

    public double Count(ThreadActivity activity) => Count(busy => busy.Activity == activity);

    public double Count(Func<BusyThreads, bool> counts) =>
        Captures.Average(capture => (double?)capture.Threads.Where(counts).Sum(busy => busy.Count)) ?? 0;

    /// <summary>Returns whether any capture of the run has such threads.</summary>
    public bool Show(Func<BusyThreads, bool> counts) =>
        at.View.Captures.Any(capture => capture.Threads.Where(counts).Sum(busy => busy.Count) >= LeastShown);

    /// <summary>Compares the threads with the requests that were in the service's own code at those moments.</summary>
    public double ShareOfOwnTime(ThreadActivity activity)
    {
        var moments = Captures.Select(capture => new Sample(capture.From - Margin, capture.To + Margin, 0, 0));
        var requests = moments.Average(moment => (double?)at.Requests.Where(request => request.Time > 0)
            .Sum(request => request.Weight * at.OwnTime(request) / request.Time * moment.Overlap(request.Start, request.End)) / moment.Length);
        return requests > 0 && Count(activity) >= LeastMeasured ? Math.Min(1, Count(activity) / requests.Value) : 0;
    }

    // A stack doesn't show whether native code waits, so the processor time has to.
    private static StackCapture FindNativeWaits(StackCapture capture, ServiceView service)
    {
        double? Near(Signal signal) => service.Max(signal, capture.From - Margin, capture.To + Margin);
        static bool IsInDoubt(BusyThreads busy) => busy is { Activity: ThreadActivity.Running, IsNative: true };

        var isFull = Near(Signal.MachineBusy) >= Instance.Full || Near(Signal.Cpu) >= Resources.CpuRule.Full * Near(Signal.Processors);
        var ready = Near(Signal.Cpu) + (Near(Signal.CpuWait) ?? (isFull ? null : 0));
        var native = capture.Threads.Where(IsInDoubt).Sum(busy => busy.Count);
        var isPaused = Near(Signal.GcPause) >= Resources.GcRule.Notable;
        if (ready is null || isPaused || native < Math.Max(LeastNative, BeyondReady * ready.Value))
        {
            return capture;
        }

        var share = ready.Value / native;
        return capture with { Threads = [.. capture.Threads.SelectMany(busy => IsInDoubt(busy) ? Split(busy) : [busy])] };

        BusyThreads[] Split(BusyThreads busy) =>
            [busy with { Count = share * busy.Count }, busy with { Activity = ThreadActivity.Blocked, Count = (1 - share) * busy.Count }];
    }
}
