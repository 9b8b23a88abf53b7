using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>The rules about streams that went silent.</summary>
internal static class StreamRules
{
    private static readonly TimeSpan ShortestSilence = TimeSpan.FromSeconds(1);
    private static readonly Advice CheckLog = new("check-log-from-then", "Check the target's log from that time on.");
    private static readonly Advice Subscribe = new("check-subscription", "Check that the users subscribe, and that something publishes.");
    private static readonly Advice AllowGap =
        new("check-log-or-allow-gap", $"{CheckLog} If such a silence is right, allow it with a threshold on 'gap.max'.");

    public static IEnumerable<RunFinding> ListenersMustReceive(RunOutcome run)
    {
        foreach (var scenario in run.Plan.Scenarios.Where(_ => !run.Plan.IsOnce))
        {
            bool Allows(Threshold threshold) => threshold.IsAbout(scenario.Name)
                && threshold is { Statistic: { Of: StreamFigure.Gap, Kind: StatisticKind.Max }, Operator: "<" or "<=" };

            var isAllowed = run.Plan.Thresholds.Any(threshold => threshold.Location is null && Allows(threshold))
                || SilentListeners.Find(run.Outside(Allows).Judged, scenario.Name) is not { AreTooMany: true };
            var users = SilentListeners.Find(run.Judged, scenario.Name);
            if (users is { AreTooMany: true } && (users.GotNothing || !isAllowed))
            {
                yield return new StoppedMessages(users) { Scenario = scenario.Name, Advice = users.GotNothing ? Subscribe : AllowGap };
            }
            else if (users is not null && 2 * users.Reached < users.Count)
            {
                yield return new UnreachedListeners(users.Count - users.Reached, users.Count) { Scenario = scenario.Name };
            }
        }
    }

    /// <summary>
    /// Receivers can't miss a sender's last messages. So a channel with a threshold must not go silent while users send.
    /// </summary>
    public static IEnumerable<RunFinding> StampsMustGoOnArriving(RunOutcome run)
    {
        var channels = run.Plan.Thresholds.Where(threshold => threshold.Statistic.Of is not null)
            .Select(threshold => threshold.Statistic.Name);
        foreach (var name in channels.OfType<string>().Distinct().Where(_ => !run.EndedEarly && !run.Ending.IsProvisional))
        {
            if (run.Judged.Swarm.Deliveries.GetValueOrDefault(name) is not { Delay.Count: > 0 } channel)
            {
                continue;
            }

            var (sent, arrived) = (TimeSpan.FromTicks(channel.LastSent), TimeSpan.FromTicks(channel.LastArrived));
            var due = sent + DeliveryMeasurement.TimeToArrive - TimeSpan.FromTicks(1);
            var wereReceiving = run.Planned.Index().Any(scenario =>
                run.Totals.Measured[scenario.Index].Deliveries.GetValueOrDefault(name)?.Received > 0
                && due < run.Judged.EndOf(scenario.Index) && (scenario.Item.IsOpen || scenario.Item.UsersAt(due) > 0));

            // If messages are only slow, the thresholds decide.
            var longest = TimeSpan.FromTicks(channel.Delay.Max / TimeSpan.NanosecondsPerTick);
            if (wereReceiving && sent - arrived >= ShortestSilence + longest && run.Lost.IsEmpty)
            {
                yield return new StoppedChannel(arrived, sent) { Subject = name, Advice = CheckLog };
            }
        }
    }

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
        ? $"{Figures.Count(Users.Count, "user")} of '{Scenario}' listened, and received no message."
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
