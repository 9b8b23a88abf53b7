using Orca.Diagnostics.Model;
using Orca.Diagnostics.Symbols;
using Orca.Results.Profiles;

namespace Orca.Diagnostics.Profiling;

/// <summary>Sums up the stacks of one capture's threads. The time of a path is the mean number of threads that were on it.</summary>
internal static class ThreadPaths
{
    /// <summary>Returns the paths by whether they end in native code, which may run or wait.</summary>
    public static ILookup<bool, CallPath> Sum(
        List<ThreadSample> samples, IReadOnlySet<CallFrame> locking, CommonLines lines, ProfileFrames frames)
    {
        var (weighed, seconds) = Weigh(samples);
        return (from one in weighed
                group one.Seconds by one.Sample with { Thread = 0, At = 0, IsNative = IsOutside(one.Sample) } into same
                let activity = Classify(same.Key, locking)
                where activity is not null && seconds > 0
                let stack = CallFrame.SinceResumed(lines.Apply(same.Key.Stack))
                let spent = activity == ThreadActivity.Running ? Spent.Ran : Spent.Blocked
                let last = same.Key.IsCompiling ? [ProfileFrame.Jit] : NameWait(stack, activity.Value)
                let path = new CallPath([.. frames.Convert(stack), .. last], spent, same.Sum() / seconds)
                select (IsNative: same.Key.IsNative && spent == Spent.Ran, Path: path)).ToLookup(sum => sum.IsNative, sum => sum.Path);
    }

    // A thread that has woken up, and waits for a processor, is sampled as managed while it is still in its wait.
    private static bool IsOutside(ThreadSample sample) => sample.IsNative || sample.Stack is [{ Waits: true }, ..];

    // The sampler has to wait for running threads to stop, so its rounds are rarer while they run. Each counts for its length.
    private static (List<(ThreadSample Sample, double Seconds)> Samples, double Seconds) Weigh(List<ThreadSample> samples)
    {
        List<(ThreadSample, double)> weighed = [];
        HashSet<int> round = [];
        var first = samples is [] ? 0 : samples[0].At;
        var (began, length) = (first, 0.0);
        foreach (var sample in samples)
        {
            if (!round.Add(sample.Thread))
            {
                (began, length, round) = (sample.At, sample.At - began, [sample.Thread]);
            }

            weighed.Add((sample, length));
        }

        return (weighed, began - first);
    }

    // Threads that serve no request, such as a logger's or a job's, count as long as they are known to work.
    private static ThreadActivity? Classify(ThreadSample sample, IReadOnlySet<CallFrame> locking)
    {
        var (_, _, stack, isNative) = sample;
        if (isNative && IsIdleJob(stack))
        {
            return null;
        }

        if (sample.Classify(locking) is { } busy)
        {
            return busy.Activity;
        }

        var works = isNative ? CallFrame.FindOwn(stack) is not null && CallFrame.IsQuerying(stack) : stack.Any(frame => !frame.IsBasic);
        return works && !stack.Any(frame => frame.IsOfOrca) ? ThreadActivity.Running : null;
    }

    // A job that waits at an empty queue delays no request.
    private static bool IsIdleJob(IReadOnlyList<CallFrame> stack) => stack is [{ Waits: true }, ..]
        && stack.Any(frame => frame.IsIn("System.Collections.Concurrent.BlockingCollection") && !frame.Has("Add"))
        && !stack.Any(frame => frame.IsOfAspNet);

    // A driver of SQLite sleeps for one reason only: another connection has the lock.
    private static ProfileFrame[] NameWait(IReadOnlyList<CallFrame> stack, ThreadActivity activity) => activity switch
    {
        ThreadActivity.Locked => [ProfileFrame.LockWait],
        ThreadActivity.Blocked when stack.Any(frame => frame.IsIn("System.Threading.Thread") && frame.Has("Sleep"))
            && stack.FirstOrDefault(frame => !frame.IsIn("System.Threading.", "ILStubClass", "dynamicClass")) is { } sleeper
            && sleeper.IsIn("Microsoft.Data.Sqlite.", "System.Data.SQLite.") => [ProfileFrame.DatabaseLockWait],
        _ => [],
    };
}
