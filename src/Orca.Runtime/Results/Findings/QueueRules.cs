using Orca.Results.Facts;
using Orca.Results.Queues;
using Orca.Results.Text;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>The rules about declared queues.</summary>
internal static class QueueRules
{
    public static IEnumerable<RunFinding> MessagesMustArrive(RunOutcome run, Judgement judged) =>
        from queue in run.Judged.Queues
        let rule = Rules.FindBroken(run, queue)
        where !run.Ending.IsProvisional
        select Word(run, queue, rule) with { Subject = queue.Name, Violation = rule is null ? null : judged.Find(rule.Value) };

    /// <summary>Says why the messages of a queue can't decide a limit, as a part of a sentence.</summary>
    public static (string Why, Advice Advice) ExplainMissing(QueueTally queue) => queue switch
    {
        { Account.Gap: QueueGap.TooManyOutstanding } => (
            $"more than {Figures.Count(QueueAccount.MostOutstanding)} messages were outstanding, which is the most that Orca tracks",
            new("fewer-stamps", "Lower the rate, or stamp only some of the messages.")),
        { Account.Gap: not QueueGap.None } => (
            "a part of a drone's record of the messages never reached the leader",
            new("fewer-stamps", "Lower the rate, or stamp only some of the messages.")),
        { Witnesses.LostDrone: true } => (
            "a drone was lost before it reported its last messages",
            new("repeat-with-all-drones", "Repeat the run, and keep all drones running.")),
        { Unknown: 0 } => (
            $"{Figures.Count(queue.Lost, "lost message")} took longer than the wait",
            new("wait-longer", "Make the queue's wait longer than the limit.")),
        _ when queue.OfFailedIterations == queue.Unknown => (
            $"{Figures.Count(queue.Unknown, "missing message")} of failed iterations may never have been sent",
            new("withdraw-refused", $"Withdraw the stamp if a send fails, or allow losses with 'delivery.{queue.Name}.lost < 1%'.")),
        _ => (
            $"{Figures.Count(queue.Unknown - queue.OfFailedIterations, "missing message")} lacked a receiver for part of the wait",
            new("listen-throughout", "Check that all consumers run, start before the senders, and outlast them by the queue's wait.")),
    };

    private static RunFinding Word(RunOutcome run, QueueTally queue, Rule? broken) => broken switch
    {
        Rule.QueueUnused => new PlainFinding("queue-unused", Severity.Failed, DescribeUnused(run, queue))
        {
            Advice = new("check-queue-name", "Give the queue and its stamps the same name."),
        },
        Rule.MessagesLost => new QueueSummary("messages-lost", Severity.Failed, queue)
        {
            Windows = [queue.LostIn!],
            Advice = new("check-broker-log", "Check the logs of the target and its broker. If the messages are only slow, wait longer."),
        },
        Rule.MessagesUnknown when ExplainMissing(queue) is var (why, advice) =>
            new QueueSummary("messages-unknown", Severity.Failed, queue) { Remark = $"{Phrases.Capitalize(why)}.", Advice = advice },
        _ when queue.Account.Trend.IsRising => new QueueSummary("queue-grows", Severity.Warning, queue)
        {
            Remark = "The delay rose steadily, so the consumers didn't keep up.",
            Mention = Mention.Aside,
        },
        _ => new QueueSummary("queue-summary", Severity.Note, queue) { Mention = Mention.Aside },
    };

    private static string DescribeUnused(RunOutcome run, QueueTally queue)
    {
        var others = run.Judged.Swarm.Deliveries.Where(channel => channel.Value.Sent > 0).Select(channel => channel.Key);
        var instead = others.Min(StringComparer.Ordinal) is { } other ? $", but the channel '{other}' did" : "";
        return $"The queue '{queue.Name}' got no stamped message in the measured time{instead}.";
    }
}

internal sealed record QueueSummary(string Code, Severity Severity, QueueTally Queue) : RunFinding(Code, Severity)
{
    public string? Remark { get; init; }

    public override string Topic => Queue.Name;

    public override (string, double?)[] Values =>
        [("sent", Queue.Account.Sent), ("delivered", Queue.Account.Delivered), ("lost", Queue.Lost), ("unknown", Queue.Unknown)];

    public override string Describe() => Phrases.Join(Word().Text, Word().Effect)!;

    public override (string Text, string? Effect) Word()
    {
        var queue = Queue.ToStatistics();
        return (QueueText.Count(queue), Phrases.Join(Remark, DescribeLost(), DescribeBacklog(queue)));
    }

    private static string? DescribeBacklog(QueueStatistics queue)
    {
        var drain = queue.Drain is { } time ? $", and took {Figures.Time(time.TotalMilliseconds)} to drain" : "";
        return queue.PeakBacklog > queue.Lost ? $"The backlog peaked at {Figures.Count(queue.PeakBacklog, "message")}{drain}." : null;
    }

    private string? DescribeLost()
    {
        if (Queue.LostIn is not { } window)
        {
            return null;
        }

        var (from, to) = (Figures.Clock(window.From), Figures.Clock(window.To));
        return $"The lost {(Queue.Lost == 1 ? "one was" : "ones were")} sent {(from == to ? $"at {from}" : $"from {from} to {to}")}.";
    }
}
