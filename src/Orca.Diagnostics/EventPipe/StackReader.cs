using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Microsoft.Diagnostics.Tracing.Etlx;
using Microsoft.Diagnostics.Tracing.EventPipe;
using Orca.Diagnostics.Model;

namespace Orca.Diagnostics.EventPipe;

/// <summary>Sums up the events of one capture.</summary>
internal static partial class StackReader
{
    private const int MaxKept = 200, WaitBegins = 10, WaitEnds = 11, Asynchronous = 2;

    public static StackCapture Read(byte[] events, MethodTable methods) => Open(events, log => Read(log, methods));

    public static AwaitCapture ReadAwaits(byte[] events, MethodTable methods) => Open(events, log => ReadAwaits(log, methods));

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

    private static StackCapture Read(TraceLog log, MethodTable methods)
    {
        List<(int Thread, CallStackIndex Stack, bool IsNative)> samples = [];
        List<(string Type, CallStackIndex Stack, long Bytes)> ticks = [];
        HashSet<CallStackIndex> contended = [];
        var source = log.Events.GetSource();
        new SampleProfilerTraceEventParser(source).ThreadSample +=
            sample => samples.Add((sample.ThreadID, sample.CallStackIndex(), sample.Type != ClrThreadSampleType.Managed));
        source.Clr.GCAllocationTick += tick => ticks.Add((tick.TypeName, tick.CallStackIndex(), tick.AllocationAmount64));
        source.Clr.ContentionStart += start => contended.Add(start.CallStackIndex());
        var inducing = CallStackIndex.Invalid;
        source.Clr.GCTriggered += start => inducing = EventReader.IsInduced(start.Reason) ? start.CallStackIndex() : inducing;
        source.Process();

        // Each round samples all threads, so the one with the most samples was in all of them.
        var rounds = samples.CountBy(sample => sample.Thread).Max(thread => (int?)thread.Value) ?? 1;
        var locking = contended.Select(stack => Frame.FindOwn(Frames(stack))).OfType<Frame>().ToHashSet();
        var threads = from same in samples.CountBy(sample => (sample.Stack, sample.IsNative))
                      let busy = Frame.Classify(Frames(same.Key.Stack), same.Key.IsNative, locking)
                      where busy is not null
                      group same.Value by busy into alike
                      select alike.Key with { Count = (double)alike.Sum() / rounds };
        var allocations = from same in ticks.GroupBy(tick => (tick.Type, tick.Stack), tick => tick.Bytes)
                          let stack = Frames(same.Key.Stack)
                          let kind = new Allocation(ShortName(same.Key.Type), Frame.FindOwn(stack)?.Name ?? "", 0)
                          group same.Sum() by kind with { IsQuerying = Frame.IsQuerying(stack) } into alike
                          select alike.Key with { Bytes = alike.Sum() };
        return new(
            TargetModel.Seconds(log.SessionStartTime),
            TargetModel.Seconds(log.SessionEndTime),
            [.. threads.OrderByDescending(busy => busy.Count).Take(MaxKept)],
            [.. allocations.OrderByDescending(allocation => allocation.Bytes).Take(MaxKept)])
        {
            Collector = Frame.FindOwn(Frames(inducing))?.Name,
        };

        List<Frame> Frames(CallStackIndex stack) => ReadFrames(log, methods, stack);
    }

    // Both events begin with three numbers, of which the last is the task. A start goes on with its kind, and the awaiter's task.
    private static AwaitCapture ReadAwaits(TraceLog log, MethodTable methods)
    {
        var awaits = new AwaitLog();
        Dictionary<CallStackIndex, List<Frame>> stacks = [];
        foreach (var data in log.Events.Where(data => data.ProviderName == Providers.Tasks))
        {
            var (numbers, now) = (MemoryMarshal.Cast<byte, int>(data.EventData().AsSpan()).ToArray(), data.TimeStampRelativeMSec / 1e3);
            if ((int)data.ID == WaitEnds && numbers is [_, _, var ended, ..])
            {
                awaits.End(data.ThreadID, ended, now);
            }
            else if ((int)data.ID == WaitBegins && numbers is [_, _, var task, Asynchronous, var own, ..])
            {
                var stack = data.CallStackIndex();
                var frames = stacks[stack] = stacks.GetValueOrDefault(stack) ?? ReadFrames(log, methods, stack);
                awaits.Begin(data.ThreadID, frames, own, task, now);
            }
        }

        var (from, to) = (TargetModel.Seconds(log.SessionStartTime), TargetModel.Seconds(log.SessionEndTime));
        return new(from, to, [.. AwaitTree.Sum(awaits.Waits, to - from)]);
    }

    private static List<Frame> ReadFrames(TraceLog log, MethodTable methods, CallStackIndex stack)
    {
        List<Frame> frames = [];
        for (; stack != CallStackIndex.Invalid; stack = log.CallStacks.Caller(stack))
        {
            if (methods.Find(log.CodeAddresses.Address(log.CallStacks.CodeAddressIndex(stack))) is { } frame)
            {
                frames.Add(frame);
            }
        }

        return frames;
    }
}
