using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Series;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>What the totals show about a channel that isn't declared as a queue. None of it changes a verdict.</summary>
internal static class ChannelRules
{
    private const string Declare = "If one receiver is enough for a message, declare the channel in the plan's 'queues'.";

    public static IEnumerable<RunFinding> MessagesShouldReachSomeone(RunOutcome run)
    {
        if (run.EndedEarly || run.Ending.IsProvisional || run.Plan.IsOnce || !run.Lost.IsEmpty)
        {
            yield break;
        }

        var channels = run.Judged.Swarm.Deliveries.Where(named => named.Key != NameTable.OtherName && named.Value.Sent > 0);
        foreach (var (name, channel) in channels.OrderBy(named => named.Key, StringComparer.Ordinal))
        {
            var missing = channel.Sent - (channel.Received - channel.Duplicates);
            if (missing > 0 && missing - CountInFlight(run, name, channel) is > 0 and var unheard)
            {
                var text = $"At least {Figures.Count(unheard)} of {Figures.Count(channel.Sent, "message")} of '{name}' reached nobody.";
                yield return new PlainFinding("messages-unheard", Severity.Warning, text)
                {
                    Subject = name,
                    Advice = new("declare-queue", Declare),
                };
            }

            // No message came to two receivers, and yet they miss more than are missing.
            if (missing >= 0 && channel.Lost > missing + (channel.Sent / 10))
            {
                var text = $"The receivers of '{name}' seem to compete, so each counts the others' messages as lost. {Declare}";
                yield return new PlainFinding("receivers-compete", Severity.Note, text) { Subject = name, Mention = Mention.Aside };
            }
        }
    }

    /// <summary>Estimates how many messages were sent so late that the slowest delivery would have missed the receivers' end.</summary>
    private static long CountInFlight(RunOutcome run, string name, DeliveryMeasurement channel)
    {
        var scenarios = run.Totals.Measured
            .Select((work, i) => (Figures: work.Deliveries.GetValueOrDefault(name), End: run.Judged.EndOf(i))).ToList();
        var end = scenarios.Where(one => one.Figures?.Received > 0).Select(one => one.End).DefaultIfEmpty(run.Ending.RunTime).Max();
        var from = end - TimeSpan.FromTicks(channel.Delay.Max / TimeSpan.NanosecondsPerTick);
        if (scenarios.TrueForAll(one => one.Figures is not { Sent: > 0 } || one.End < from))
        {
            return 0;
        }

        return (long)run.Series.Closed.Where(interval => interval.To >= from).SelectMany(interval => interval.Series)
            .Where(value => value is { Group: RunSeries.Delivery, Figure: "sent" } && value.Name == $"messages of {name}")
            .Sum(value => value.Value);
    }
}
