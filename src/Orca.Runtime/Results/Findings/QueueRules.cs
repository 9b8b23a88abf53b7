using Orca.Measurement.Queues;
using Orca.Results.Facts;
using Orca.Results.Queues;
using Orca.Results.Text;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>The rules about declared queues.</summary>
internal static class QueueRules
{
    public static readonly Advice ListenWithPoll =
        new("listen-with-poll", "Use user.ListenAsync(poll, ct) instead of a loop, and let the poll end when its token is canceled.");

    public static IEnumerable<RunFinding> MessagesMustArrive(RunOutcome run, Judgement judged) =>
        from queue in run.Judged.Queues
        let rule = Rules.FindBroken(run, queue)
        where !run.Ending.IsProvisional
        select Word(run, queue, rule) with { Subject = queue.Name, Violation = rule is null ? null : judged.Find(rule.Value) };

    public static IEnumerable<RunFinding> ConsumersShouldNotMultiply(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        let listeners = run.Totals.Measured[scenario.Index].Listening?.Listeners ?? 0
        where listeners > 1 && run.Planned[scenario.Index].IsOpen && Consumes(run, scenario.Index)
        let name = scenario.Item.Name
        let text = $"'{name}' has a rate, so each arrival added a consumer, up to {Figures.Count(listeners)}."
        select new PlainFinding("consumers-multiply", Severity.Warning, text)
        {
            Scenario = name,
            Advice = new("fix-consumers", "Give the consumers a number of users, and only the senders a rate, in the test or with --set."),
        };

    // If no consumer returns, the run fails, because no iteration has finished.
    public static IEnumerable<RunFinding> ConsumersShouldReturn(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        let work = run.Totals.Measured[scenario.Index]
        where work is { Interrupted: > 0, Finished: > 0, Listening: not null } && Consumes(run, scenario.Index) && !run.EndedEarly
        let name = scenario.Item.Name
        let text = $"{Figures.Count(work.Interrupted, "consumer")} of '{name}' never returned, and may have hung during the load."
        select new PlainFinding("consumers-hung", Severity.Warning, text) { Scenario = name, Advice = ListenWithPoll };

    public static bool Consumes(RunOutcome run, int scenario) =>
        run.Judged.Queues.Exists(queue => queue.Account.Groups.Contains(scenario));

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
        { Witnesses.HasSilentSpare: true } => (
            "a spare drone ran the test's services, but never joined the load, so it didn't report what they received",
            new("repeat-with-all-drones", "Repeat the run, and keep all drones running.")),
        _ => (
            $"{Figures.Count(queue.Unknown - queue.OfFailedIterations, "missing message")} lacked a receiver for part of the wait",
            new("listen-throughout", "Check that all consumers run, start before the senders, and outlast them by the queue's wait.")),
    };

    private static RunFinding Word(RunOutcome run, QueueTally queue, Rule? broken) => broken switch
    {
        Rule.QueueUnused when queue.Account.Sent > 0 => new QueueSummary("messages-withdrawn", Severity.Failed, queue)
        {
            Remark = "The test withdrew every message, so none went through the queue.",
            Advice = new("check-refusals", "Find out why the target refused them."),
        },
        Rule.QueueUnused => new PlainFinding("queue-unused", Severity.Failed, DescribeUnused(run, queue))
        {
            Advice = new("check-queue-name", "Give the queue and its stamps the same name."),
        },
        Rule.MessagesLost => WordLost(new("messages-lost", Severity.Failed, queue) { Windows = [queue.LostIn!] }),
        Rule.MessagesUnknown when ExplainMissing(queue) is var (why, advice) =>
            new QueueSummary("messages-unknown", Severity.Failed, queue) { Remark = $"{Phrases.Capitalize(why)}.", Advice = advice },
        _ => WordPassed(queue) with { Mention = Mention.Aside },
    };

    private static QueueSummary WordLost(QueueSummary lost) => lost.Queue switch
    {
        { AreLostStillWaiting: true } =>
            lost with { Advice = new("speed-up-consumers", "Add consumers, make them faster, or lower the rate.") },
        { HasStopped: true, Account: var account } => lost with
        {
            Remark = account.Groups.Count > 0 ? $"Deliveries stopped at {Figures.Clock(QueueTime.ToRunTime(account.LastArrived))}." : null,
            Advice = new("check-consumers", "If the broker still has the messages, check the test's consumers and their acknowledgments. "
                + "Otherwise, check the logs of the target and its broker."),
        },
        _ => lost with
        {
            Remark = DescribeGrowth(lost.Queue),
            Advice = new("check-broker-log", "Check the logs of the target and its broker. If the messages are only slow, wait longer."),
        },
    };

    private static QueueSummary WordPassed(QueueTally queue) => queue.Account switch
    {
        { Trend.IsRising: true } => new("queue-grows", Severity.Warning, queue) { Remark = DescribeGrowth(queue) },
        { Late: > 0 } when DurationText.Format(queue.Account.Queue.Wait) is var wait => new("messages-late", Severity.Warning, queue)
        {
            Remark = $"Late messages took longer than the queue's wait of {wait}.",
            Advice = new("limit-delivery", $"To fail such a run, add the threshold 'delivery.{queue.Name}.max <= {wait}'."),
        },
        var account when 2 * account.Withdrawn > account.Sent =>
            new("messages-withdrawn", Severity.Warning, queue) { Remark = "The test withdrew most messages." },
        _ => new("queue-summary", Severity.Note, queue),
    };

    private static string? DescribeGrowth(QueueTally queue) =>
        queue.Account.Trend.IsRising ? "The delay rose steadily, so the consumers didn't keep up." : null;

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

    public override (string, double?)[] Values => [.. QueueCount.All.Select(row => (row.Name, (double?)row.Get(Queue.ToCounts())))];

    public override string Describe() => Phrases.Join(Word().Text, Word().Effect)!;

    public override (string Text, string? Effect) Word()
    {
        var queue = Queue.ToStatistics();
        var gap = Queue.Account.LostBeforeGap.Count > 0 && Code == "messages-lost"
            ? $"The rest is unknown, because {QueueRules.ExplainMissing(Queue).Why}."
            : null;
        return Queue.AreLostStillWaiting && Code != "messages-unknown"
            ? (DescribeWaiting(), Phrases.Join($"Those count as lost after the queue's wait of {DurationText.Format(queue.Wait)}.", gap))
            : (QueueText.Count(queue), Phrases.Join(Remark, DescribeLost(), DescribeBacklog(queue), gap));
    }

    private string DescribeWaiting() =>
        $"The consumers of '{Queue.Name}' handled {Phrases.Rate(Queue.ArrivalRate)} of {Phrases.Rate(Queue.SendingRate)}, "
        + $"and {Figures.Count(Queue.Lost, "message")} {(Queue.Lost == 1 ? "was" : "were")} still waiting.";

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
