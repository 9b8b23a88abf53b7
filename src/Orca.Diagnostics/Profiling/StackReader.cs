using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Microsoft.Diagnostics.Tracing;
using Microsoft.Diagnostics.Tracing.Etlx;
using Microsoft.Diagnostics.Tracing.EventPipe;
using Microsoft.Diagnostics.Tracing.Parsers.Clr;
using Orca.Diagnostics.Model;
using Orca.Diagnostics.Symbols;
using Orca.Results.Profiles;

namespace Orca.Diagnostics.Profiling;

/// <summary>Sums up the captures of one process.</summary>
internal sealed partial class StackReader(MethodTable methods)
{
    public const string TaskProvider = "System.Threading.Tasks.TplEventSource";

    private const int MaxKept = 200, WaitBegins = 10, WaitEnds = 11, Asynchronous = 2;

    // For each tree of a capture.
    private const int MaxBytes = CallTree.MaxBytes / 4;

    private readonly Callers _callers = new();
    private readonly NativeWaits _waits = new();
    private readonly ProfileFrames _frames = new();

    /// <summary>Gets the method behind each query and call of the captures that were read.</summary>
    public IEnumerable<(string Name, string Method)> Callers => _callers.Found;

    /// <summary>Returns the time of an event, in seconds of the machine's steady clock. Other times differ between sessions.</summary>
#pragma warning disable CS0618
    public static double ReadClock(TraceEvent data) => (double)data.TimeStampQPC / Stopwatch.Frequency;
#pragma warning restore CS0618

    public static bool IsInduced(GCReason reason) =>
        reason != GCReason.InducedLowMemory && $"{reason}".StartsWith(nameof(GCReason.Induced), StringComparison.Ordinal);

    public List<StackCapture> ReadStacks(IEnumerable<Moment> moments)
    {
        var all = moments.Select(moment => Open(moment.Events, log => ReadStacks(log, moment))).ToList();
        var busy = new CommonLines(all.SelectMany(stacks => stacks.Samples).Select(sample => sample.Stack));
        var allocating = new CommonLines(all.SelectMany(stacks => stacks.Ticks).Select(tick => tick.Stack));
        return all.ConvertAll(stacks => Sum(stacks, busy, allocating));
    }

    public AwaitCapture ReadAwaits(Moment moment) => Open(moment.Events, log => ReadAwaits(log, moment.Spans));

    private static T Open<T>(byte[] events, Func<TraceLog, T> read)
    {
        // TraceEvent gives stacks only from its own kind of file.
        var folder = Directory.CreateTempSubdirectory("orca-stacks-");
        try
        {
            var file = Path.Combine(folder.FullName, "capture.nettrace");
            File.WriteAllBytes(file, events);
            using var log = new TraceLog(TraceLog.CreateFromEventPipeDataFile(file, null, new() { ContinueOnError = true }));
            return read(log);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Removes the namespaces from the name of a type.</summary>
    public static string ShortName(string type) => TargetText.Name(Namespace().Replace(type[..Math.Min(type.Length, 1_000)], ""));

    [GeneratedRegex(@"\w+\.|`\d+")]
    private static partial Regex Namespace();

    private StackCapture Sum(Stacks stacks, CommonLines busyLines, CommonLines allocatingLines)
    {
        // Each round samples all threads, so the one with the most samples was in all of them.
        var rounds = stacks.Samples.CountBy(sample => sample.Thread).Max(thread => (int?)thread.Value) ?? 1;
        var samples = _waits.Mark(stacks.Samples);
        var threads = from same in samples.CountBy(sample => sample with { Thread = 0, At = 0 })
                      let busy = (same.Key with { Stack = busyLines.Apply(same.Key.Stack) }).Classify(stacks.Locking)
                      where busy is not null
                      group same.Value by busy into alike
                      select alike.Key with { Count = (double)alike.Sum() / rounds };
        var allocations = from same in stacks.Ticks.GroupBy(tick => (tick.Type, tick.Stack), tick => tick.Bytes)
                          let stack = allocatingLines.Apply(same.Key.Stack)
                          let kind = new Allocation(ShortName(same.Key.Type), CallFrame.FindCaller(stack)?.Place ?? "", 0)
                          group same.Sum() by kind with { IsQuerying = CallFrame.IsQuerying(stack) } into alike
                          select alike.Key with { Bytes = alike.Sum() };
        var paths = ThreadPaths.Sum(samples, stacks.Locking, busyLines, _frames);
        return new(
            stacks.From,
            stacks.To,
            [.. threads.OrderByDescending(busy => busy.Count).Take(MaxKept)],
            [.. allocations.OrderByDescending(allocation => allocation.Bytes).Take(MaxKept)])
        {
            Collector = stacks.Collector?.Place,
            Calls = CallTree.Sum(paths[false], MaxBytes),
            NativeCalls = CallTree.Sum(paths[true], MaxBytes),
        };
    }

    private Stacks ReadStacks(TraceLog log, Moment moment)
    {
        var stacks = new Stacks(ObservationSink.Seconds(log.SessionStartTime), ObservationSink.Seconds(log.SessionEndTime));
        var frames = CreateFrameReader(log);
        var source = log.Events.GetSource();
        HashSet<int> compiling = [];
        source.Clr.MethodJittingStarted += start => compiling.Add(start.ThreadID);
        source.Clr.MethodLoadVerbose += end => compiling.Remove(end.ThreadID);
        new SampleProfilerTraceEventParser(source).ThreadSample += sample =>
        {
            var isCompiling = compiling.Contains(sample.ThreadID);
            var isNative = !isCompiling && sample.Type != ClrThreadSampleType.Managed;
            stacks.Samples.Add(new(sample.ThreadID, ReadClock(sample), frames(sample), isNative) { IsCompiling = isCompiling });
        };
        source.Clr.GCAllocationTick += tick => stacks.Ticks.Add((tick.TypeName, frames(tick), tick.AllocationAmount64));
        source.Clr.ContentionStart += start =>
            stacks.Locking.UnionWith(frames(start).Where(frame => frame.IsOwn).Take(1).Select(frame => frame.WithoutLine));
        source.Clr.GCTriggered += start => stacks.Collector = IsInduced(start.Reason) ? CallFrame.FindOwn(frames(start)) : stacks.Collector;
        source.Process();
        _callers.Add(moment.Spans, stacks.Samples);
        _waits.Add(moment.States, stacks.Samples);
        return stacks;
    }

    private AwaitCapture ReadAwaits(TraceLog log, IEnumerable<TimedSpan> spans)
    {
        var (from, to) = (ObservationSink.Seconds(log.SessionStartTime), ObservationSink.Seconds(log.SessionEndTime));
        var (awaits, frames, start, isDelayed) = (new AwaitLog(), CreateFrameReader(log), 0.0, false);
        List<(double At, Action Add)> events = [];
        foreach (var data in log.Events)
        {
            start = ReadClock(data) - (data.TimeStampRelativeMSec / 1e3);
            if (data.ProviderName == RuntimeAsyncEvents.Provider)
            {
                isDelayed = true;
                events.AddRange(RuntimeAsyncEvents.Read(data.EventData()).Select(chain => (chain.At, (Action)(() => Add(awaits, chain)))));
            }
            else if (data.ProviderName == TaskProvider && ReadTaskEvent(data, frames, awaits) is { } add)
            {
                events.Add((ReadClock(data), add));
            }
        }

        // Blocks of runtime async come late, and can have events from an earlier capture.
        to -= isDelayed ? Math.Min(RuntimeAsyncEvents.Delay.TotalSeconds, to - from) : 0;
        var end = start + to - from;
        events.Where(one => one.At >= start && one.At <= end).OrderBy(one => one.At).ToList().ForEach(one => one.Add());
        List<TaskWait> waits = [.. awaits.Waits];
        _callers.Add(spans, waits, end);
        var paths = AwaitPaths.Sum(waits, start, end, _frames);
        return new(from, to, [.. AwaitTree.Sum(waits, end, start)]) { Calls = CallTree.Sum(paths, MaxBytes) };
    }

    // Both events begin with three numbers, of which the last is the task. A start goes on with its kind, and the awaiter's task.
    private static Action? ReadTaskEvent(TraceEvent data, Func<TraceEvent, List<CallFrame>> frames, AwaitLog awaits)
    {
        var (thread, now) = (data.ThreadID, ReadClock(data));
        switch ((int)data.ID, MemoryMarshal.Cast<byte, int>(data.EventData().AsSpan()).ToArray())
        {
            case (WaitEnds, [_, _, var ended, ..]):
                return () => awaits.End(thread, ended, now);
            case (WaitBegins, [_, _, var task, Asynchronous, var own, ..]):
                var stack = frames(data);
                return () => awaits.Begin(thread, stack, own, task, now);
            default:
                return null;
        }
    }

    private void Add(AwaitLog awaits, ChainEvent chain)
    {
        if (chain.Stack is [])
        {
            awaits.Resume(chain.Thread, chain.Task, chain.At);
            return;
        }

        var stack = from address in chain.Stack
                    let frame = methods.Find(address)
                    where frame is { IsOfRuntimeAsync: false }
                    select (address, frame);
        awaits.Suspend(chain.Thread, [.. stack], chain.Task, chain.At, chain.IsNew);
    }

    // Equal stacks share one list.
    private Func<TraceEvent, List<CallFrame>> CreateFrameReader(TraceLog log)
    {
        Dictionary<CallStackIndex, List<CallFrame>> known = [];
        return data => known[data.CallStackIndex()] = known.GetValueOrDefault(data.CallStackIndex()) ?? Read(data.CallStackIndex());

        List<CallFrame> Read(CallStackIndex stack)
        {
            List<CallFrame> frames = [];
            for (; stack != CallStackIndex.Invalid; stack = log.CallStacks.Caller(stack))
            {
                if (methods.FindCaller(log.CodeAddresses.Address(log.CallStacks.CodeAddressIndex(stack))) is { } frame)
                {
                    frames.Add(frame);
                }
            }

            return frames;
        }
    }

    private sealed record Stacks(double From, double To)
    {
        public List<ThreadSample> Samples { get; } = [];

        public List<(string Type, IReadOnlyList<CallFrame> Stack, long Bytes)> Ticks { get; } = [];

        public HashSet<CallFrame> Locking { get; } = [];

        public CallFrame? Collector { get; set; }
    }
}

/// <summary>Where a thread was, at a time in seconds of the machine's steady clock.</summary>
internal readonly record struct ThreadSample(int Thread, double At, IReadOnlyList<CallFrame> Stack, bool IsNative)
{
    /// <summary>Gets whether the JIT compiled a method on the thread.</summary>
    public bool IsCompiling { get; init; }

    /// <summary>Gets whether its native call is known to wait.</summary>
    public bool IsAsleep { get; init; }

    /// <summary>Returns what the thread does, or null if it is idle, or Orca's.</summary>
    public BusyThreads? Classify(IReadOnlySet<CallFrame> locking)
    {
        var busy = CallFrame.Classify(Stack, IsNative, locking);
        return IsAsleep && busy is { Activity: ThreadActivity.Running } ? busy with { Activity = ThreadActivity.Blocked } : busy;
    }
}

/// <summary>Gives a method one line for each thing that it calls: the most common one. Otherwise, a loop would be many places.</summary>
internal sealed class CommonLines
{
    private readonly Dictionary<(CallFrame Method, string Callee), string?> _lines;

    /// <param name="stacks">All stacks of a run, each as often as it was seen.</param>
    public CommonLines(IEnumerable<IReadOnlyList<CallFrame>> stacks) => _lines = stacks
        .CountBy(stack => stack)
        .Select(same => (Stack: same.Key, Count: same.Value, CallFrame.FindOwn(same.Key)?.Line))
        .Where(seen => seen.Line is not null)
        .GroupBy(seen => FindKey(seen.Stack))
        .ToDictionary(same => same.Key, same => same.GroupBy(seen => seen.Line).MaxBy(line => line.Sum(seen => seen.Count))!.Key);

    /// <summary>Returns a stack in which the application's innermost method has that line.</summary>
    public IReadOnlyList<CallFrame> Apply(IReadOnlyList<CallFrame> stack)
    {
        if (CallFrame.FindOwn(stack) is not { } own)
        {
            return stack;
        }

        var common = own with { Line = _lines.GetValueOrDefault(FindKey(stack)) };
        return [.. stack.Select(frame => frame == own ? common : frame)];
    }

    private static (CallFrame, string) FindKey(IReadOnlyList<CallFrame> stack) =>
        (CallFrame.FindOwn(stack)!.WithoutLine, CallFrame.Locate(stack).Call);
}
