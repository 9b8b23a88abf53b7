using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>The rule about senders that a receiver never heard, and whose messages therefore don't count as lost.</summary>
internal static class SenderRules
{
    private const long SpareMilliseconds = 250;

    private static readonly Advice CheckBroadcast = new(
        "check-broadcast", "Check that the target's servers pass messages to each other, or give each room a separate channel.");

    public static IEnumerable<RunFinding> ReceiversShouldHearAll(RunOutcome run) =>
        from channel in run.Judged.Swarm.Deliveries.OrderBy(named => named.Key, StringComparer.Ordinal)
        where channel.Key != NameTable.OtherName && channel.Value.MostHeard > 0
        let worst = channel.Value.Receivers.Select(receiver => Compare(channel.Value, receiver)).MaxBy(found => found.Unheard)
        where worst?.Unheard > 0
        select worst with { Subject = channel.Key, Advice = CheckBroadcast };

    private static UnheardSenders Compare(DeliveryMeasurement channel, ReceiverMeasurement receiver)
    {
        var error = channel.ClockError / TimeSpan.TicksPerMillisecond;
        var underWay = (channel.Delay.Max / 1_000_000) + error + SpareMilliseconds;
        var senders = channel.CountSenders(receiver.From == 0 ? 0 : receiver.From + error, receiver.To - underWay) - receiver.Own;
        return new(senders - receiver.Heard, senders);
    }
}

internal sealed record UnheardSenders(long Unheard, long Senders) : RunFinding("senders-unheard", Severity.Warning)
{
    public override (string, double?)[] Values => [("unheard", Unheard), ("senders", Senders)];

    public override string Describe() => $"A receiver of '{Subject}' never heard {Figures.Count(Unheard)} of "
        + $"{Figures.Count(Senders, "sender")} that sent while it was connected. Those messages don't count as lost.";
}
