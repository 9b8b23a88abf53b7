using Orca.Measurement;
using Orca.Results.Facts;
using Orca.Results.Text;
using Orca.Results.Verdicts;

namespace Orca.Results.Findings;

/// <summary>The rules about streams that went silent.</summary>
internal static class StreamRules
{
    private static readonly Advice CheckLog = new("check-log-from-then", "Check the target's log from that time on.");
    private static readonly Advice Subscribe = new("check-subscription", "Check that the users subscribe, and that something publishes.");
    private static readonly Advice AllowGap =
        new("check-log-or-allow-gap", $"{CheckLog} If such a silence is right, allow it with a threshold on 'gap.max'.");

    public static IEnumerable<RunFinding> ListenersMustReceive(RunOutcome run, Judgement judged)
    {
        foreach (var scenario in run.Plan.Scenarios.Where(_ => !run.Plan.IsOnce))
        {
            var users = SilentListeners.Find(run.Judged, scenario.Name);
            if (users is not null && judged.Find(Rule.MessagesStopped, scenario.Name) is { } violation)
            {
                var advice = users.GotNothing ? Subscribe : AllowGap;
                yield return new StoppedMessages(users) { Scenario = scenario.Name, Violation = violation, Advice = advice };
            }
            else if (users is not null && 2 * users.Reached < users.Count)
            {
                yield return new UnreachedListeners(users.Count - users.Reached, users.Count) { Scenario = scenario.Name };
            }
        }
    }

    public static IEnumerable<RunFinding> StampsMustGoOnArriving(RunOutcome run, Judgement judged) =>
        from channel in SilentChannel.Find(run)
        let finding = new StoppedChannel(channel.LastArrived, channel.LastSent)
        select finding with { Subject = channel.Name, Violation = judged.Find(Rule.ChannelStopped), Advice = CheckLog };

    public static IEnumerable<RunFinding> NoteUncountedStamps(RunOutcome run)
    {
        foreach (var (name, work) in run.Plan.Scenarios.Select(scenario => scenario.Name).Zip(run.Totals.Measured))
        {
            if (work.Deliveries.GetValueOrDefault(NameTable.OtherName) is { } other && other.Foreign + other.Damaged > 0)
            {
                var text = $"'{name}' received {Figures.Count(other.Foreign, "stamp")} of other runs, "
                    + $"and {Figures.Count(other.Damaged, "text")} without a whole stamp. They count in no delay.";
                yield return new PlainFinding("foreign-stamps", Severity.Note, text) { Scenario = name };
            }

            if (work.Deliveries.Values.Sum(channel => channel.Unfollowed) is > 0 and var unfollowed)
            {
                var text = $"A receiver follows only {Figures.Count(DeliveryMeasurement.MostSenders)} senders, so losses around "
                    + $"{Figures.Count(unfollowed, "message")} of '{name}' are unknown.";
                yield return new PlainFinding("too-many-senders", Severity.Note, text) { Scenario = name };
            }
        }
    }
}

internal sealed record StoppedMessages(SilentListeners Users)
    : RunFinding(Users.GotNothing ? "no-messages" : "messages-stopped", Severity.Failed)
{
    public override (string, double?)[] Values =>
        [("listeners", Users.Count), ("silent", Users.Counted), ("since", Users.Since.TotalMilliseconds)];

    public override string Describe() => Users.GotNothing
        ? $"{Figures.Count(Users.Count, "user")} of '{Scenario}' listened, and received no message during the load."
        : $"The messages stopped at {Figures.Clock(Users.Since)}: {Figures.Count(Users.Silent)} of "
            + $"{Figures.Count(Users.Count, "listener")} of '{Scenario}' received none after that.";
}

internal sealed record UnreachedListeners(long Unreached, long Listeners) : RunFinding("listeners-unreached", Severity.Warning)
{
    public override (string, double?)[] Values => [("unreached", Unreached), ("listeners", Listeners)];

    public override string Describe() =>
        $"{Figures.Count(Unreached)} of {Figures.Count(Listeners, "listener")} of '{Scenario}' received no message.";
}

internal sealed record StoppedChannel(TimeSpan LastArrived, TimeSpan LastSent) : RunFinding("channel-stopped", Severity.Failed)
{
    public override (string, double?)[] Values =>
        [("lastArrived", LastArrived.TotalMilliseconds), ("lastSent", LastSent.TotalMilliseconds)];

    public override string Describe() => $"No message of '{Subject}' arrived that was sent after {Figures.Clock(LastArrived)}, "
        + $"although users still sent at {Figures.Clock(LastSent)}.";
}
