using System.Collections.Immutable;

namespace Orca.Plans.FileFormat;

/// <summary>Reads <c>queues</c>, and checks the thresholds on them.</summary>
internal static class QueueReader
{
    private const int MostQueues = 20;
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(30);

    public static ImmutableArray<QueueSettings> Read(PlanSection root)
    {
        if (root.Section("queues") is not { } all)
        {
            return [];
        }

        if (all.Node.Members.Count is > MostQueues and var count)
        {
            root.Problems.Add(all.Path, all.Node.Source, $"{count} queues are more than the maximum of {MostQueues}");
            return [];
        }

        return [.. all.Node.Members.Select(member => ReadQueue(all, member.Key)).OfType<QueueSettings>()];
    }

    /// <summary>Returns what is wrong with a threshold on a queue and what to do, or null.</summary>
    public static (string What, string Advice)? FindFault(Threshold threshold, RunPlan plan) => threshold switch
    {
        _ when threshold.Statistic.Of is null || !plan.Queues.Any(queue => queue.Name == threshold.Statistic.Name) => null,
        { Location: not null } => ($"'{threshold.Text}' names a location, but a queue is counted over all drones", "Leave it out."),
        { Statistic.Of: StreamFigure.Reordered } =>
            ($"'{threshold.Text}' is about the order, but the receivers of a queue compete", "Remove the threshold."),
        _ => null,
    };

    private static QueueSettings? ReadQueue(PlanSection all, string name)
    {
        if (all.Section(name) is not { } queue)
        {
            return null;
        }

        if (!ChannelName.IsValid(name))
        {
            var what = $"'{Redaction.ForDisplay(name)}' isn't the name of a channel";
            all.Problems.Add(queue.Path, queue.Node.Source, what, ChannelName.Advice);
            return null;
        }

        queue.RejectUnknownKeys(["wait"]);
        if (!queue.Has("wait"))
        {
            queue.AddMissing("wait", "Say how long a message may take before it counts as lost, such as \"30s\".");
        }

        return queue.Time("wait", ShortestWait, LongestWait) is { } wait ? new(name, wait) : null;
    }
}
