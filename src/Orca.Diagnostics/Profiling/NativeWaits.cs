using Orca.Diagnostics.Processes;
using Orca.Diagnostics.Symbols;

namespace Orca.Diagnostics.Profiling;

/// <summary>Finds the native calls that wait. A stack doesn't show that, but Linux says whether the thread sleeps.</summary>
internal sealed class NativeWaits
{
    // With more threads, asking would cost too much, and the process's CPU time shows their waits.
    private const int MostThreads = 64;

    // The sampler and the garbage collector also put a thread to sleep, so one look isn't enough.
    private const int FewestLooks = 3, SamplesOnEachSide = 2;
    private const double LeastShareAsleep = 0.8;

    private readonly Dictionary<Call, List<bool>> _looks = [];

    /// <summary>Reads whether each thread of a process sleeps. Returns nothing on other systems than Linux.</summary>
    public static List<ThreadStatus> ReadStates(int process, TimeProvider clock)
    {
        List<ThreadStatus> states = [];
        foreach (var folder in ListThreads(process) is { Length: <= MostThreads } few ? few : [])
        {
            var lines = LocalProcess.ReadProc($"{process}/task/{Path.GetFileName(folder)}/status")?.Split('\n') ?? [];
            string Field(string key) => Array.Find(lines, line => line.StartsWith(key, StringComparison.Ordinal))?.Split('\t')[^1] ?? "";

            // In a container, the runtime knows a thread by its last ID.
            if (LocalProcess.ReadId(Field("NSpid:")) is { } thread)
            {
                states.Add(new(thread, (double)clock.GetTimestamp() / clock.TimestampFrequency, Field("State:") is ['S' or 'D', ..]));
            }
        }

        return states;
    }

    /// <summary>Takes a capture. A state counts if the samples before and after it are in the same native call.</summary>
    public void Add(IEnumerable<ThreadStatus> states, IEnumerable<ThreadSample> samples)
    {
        var byThread = samples.ToLookup(sample => sample.Thread);
        foreach (var state in states)
        {
            var own = byThread[state.Thread];
            var around = own.TakeWhile(sample => sample.At < state.At).TakeLast(SamplesOnEachSide)
                .Concat(own.SkipWhile(sample => sample.At < state.At).Take(SamplesOnEachSide)).Select(FindCall).ToList();
            if (around.Count == 2 * SamplesOnEachSide && around.Distinct().ToList() is [{ } call])
            {
                _looks.TryAdd(call, []);
                _looks[call].Add(state.IsAsleep);
            }
        }
    }

    /// <summary>Marks the samples that are in a call in which threads nearly always slept.</summary>
    public List<ThreadSample> Mark(List<ThreadSample> samples)
    {
        var waits = _looks.Where(call => call.Value.Count >= FewestLooks)
            .Where(call => call.Value.Count(isAsleep => isAsleep) >= LeastShareAsleep * call.Value.Count)
            .Select(call => call.Key).ToHashSet();
        return samples.ConvertAll(sample => sample with { IsAsleep = FindCall(sample) is { } call && waits.Contains(call) });
    }

    private static Call? FindCall(ThreadSample sample) =>
        sample is { IsNative: true, Stack: [var innermost, ..] } ? new(innermost, CallFrame.FindOwn(sample.Stack)) : null;

    private static string[] ListThreads(int process)
    {
        try
        {
            return OperatingSystem.IsLinux() && process > 0 ? Directory.GetDirectories($"/proc/{process}/task") : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private sealed record Call(CallFrame Innermost, CallFrame? Caller);
}

/// <summary>Whether a thread slept, at a time in seconds of the machine's steady clock.</summary>
internal readonly record struct ThreadStatus(int Thread, double At, bool IsAsleep);
