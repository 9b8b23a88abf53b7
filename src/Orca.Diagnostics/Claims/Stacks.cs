using Orca.Diagnostics.Model;
using Orca.Results.Profiles;

namespace Orca.Diagnostics.Claims;

/// <summary>What the threads of an instance did in the captures of the slow period. Counts are mean numbers of threads.</summary>
internal sealed class Stacks(Instance at)
{
    public const double Margin = Instance.Tick / 2, FewThreads = 0.25;

    private const double LeastNamedThreads = 0.05, NativeBeyondReady = 2;

    public List<StackCapture> Captures { get; } =
        [.. at.View.Captures.Where(one => one.To > at.Excess.From && one.From < at.Excess.To).Select(one => FindWaits(one, at.View))];

    public List<CallPath> Paths => field ??= [.. Mean(Captures)];

    public static IEnumerable<CallPath> Mean(List<StackCapture> captures) =>
        captures.SelectMany(capture => capture.ListPaths()).Select(path => path with { Time = path.Time / captures.Count });

    public static string? WithoutLine(BusyThreads? busy) => busy?.Method.Split(" (")[0];

    /// <summary>Returns the threads of the method that has most. Its lines count together, and the busiest one stands for them.</summary>
    public BusyThreads? Busiest(ThreadActivity activity)
    {
        var method = Captures.SelectMany(capture => capture.Threads).Where(busy => busy.Activity == activity)
            .GroupBy(WithoutLine).MaxBy(same => same.Sum(busy => busy.Count));
        return method?.Sum(busy => busy.Count) / Captures.Count is >= LeastNamedThreads and var count
            ? method!.Largest(busy => busy.Call, busy => busy.Count).MaxBy(busy => busy.Count)! with { Count = count }
            : null;
    }

    /// <summary>Returns the path on which most threads ran, or null.</summary>
    public HotPath? Hottest() => HotPath.List(Paths.Where(path => path.Spent == Spent.Ran)).FirstOrDefault();

    /// <summary>Says in which frames of libraries the threads of a method are, if that adds to the method that it calls.</summary>
    public string? WordInside(BusyThreads? busy)
    {
        var spent = busy?.Activity == ThreadActivity.Running ? Spent.Ran : Spent.Blocked;
        var paths = Paths.Where(path => path.Spent == spent && Has(path)
            && (path.Frames[^1] == ProfileFrame.LockWait) == (busy!.Activity == ThreadActivity.Locked));
        return HotPath.Of(paths)?.Describe(busy!.Call) is { } inside ? $"Most of that is {inside}." : null;

        bool Has(CallPath path) => busy is not null
            && (path.Own is { } own ? own.Place == busy.Method : path.Frames.Any(frame => frame.Name == busy.Method));
    }

    public double Count(ThreadActivity activity) => Count(busy => busy.Activity == activity);

    public double Count(Func<BusyThreads, bool> counts) =>
        Captures.Average(capture => (double?)capture.Threads.Where(counts).Sum(busy => busy.Count)) ?? 0;

    /// <summary>Compares the threads with the requests that were in the service's own code at those moments.</summary>
    public double ShareOfOwnTime(ThreadActivity activity)
    {
        var requests = Captures.Select(capture => new Sample(capture.From - Margin, capture.To + Margin, 0, 0)).Average(moment =>
            (double?)at.Requests.Sum(one => one.Weight * at.OwnTime(one) / one.Time * moment.Overlap(one.Start, one.End)) / moment.Length);
        return requests > 0 && Count(activity) >= FewThreads ? Math.Min(1, Count(activity) / requests.Value) : 0;
    }

    // A stack doesn't show whether native code waits. Threads beyond those that had a processor, or waited for one, did.
    public static StackCapture FindWaits(StackCapture capture, ServiceView service)
    {
        double? Near(Signal signal) => service.Max(signal, capture.From - Margin, capture.To + Margin);

        var isFull = new[] { Near(Signal.MachineBusy), Near(Signal.Cpu) / Near(Signal.Processors) }.Max() >= Instance.FullMachine;
        var ready = Near(Signal.Cpu) + (Near(Signal.CpuWait) ?? (isFull ? null : 0));
        var native = capture.Threads.Where(busy => busy is { Activity: ThreadActivity.Running, IsNative: true }).ToList();
        var waits = native.Sum(busy => busy.Count) >= Math.Max(FewThreads, NativeBeyondReady * ready ?? double.MaxValue);
        var blocked = native.Select(busy => busy with { Activity = ThreadActivity.Blocked });
        var isPaused = Near(Signal.GcPause) >= Excess.NotableShare || Near(Signal.Throttled) >= Container.Throttling;
        return !waits || isPaused ? capture : capture with
        {
            Threads = [.. capture.Threads.Except(native), .. blocked],
            NativeCalls = [.. (capture.NativeCalls ?? []).Select(call => call with { Ran = 0, Blocked = call.Ran })],
        };
    }
}
