using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Console;

namespace Orca.Results.Judging;

/// <summary>Puts what became of streams into words.</summary>
internal static class StreamWording
{
    /// <summary>The share of a scenario's connections from which on their loss is what happened in a run.</summary>
    private const double NotableShare = 0.1;

    public static VerdictReason Silent(string scenario, SilentListeners users) => new()
    {
        Verdict = Verdict.Failed,
        Scenario = scenario,
        Text = users.GotNothing
            ? $"{Figures.Count(users.Count, "user")} of '{scenario}' listened, and received no message."
            : $"The messages stopped at {Figures.Clock(users.Since)}: {Figures.Count(users.Silent)} of "
                + $"{Figures.Count(users.Count, "listener")} of '{scenario}' received none after that.",
        Advice = users.GotNothing
            ? "Check that the users subscribe, and that something publishes."
            : "Check the target's log from that time on. If such a silence is right, allow it with a threshold on 'gap.max'.",
    };

    public static VerdictReason Undelivered(string channel, TimeSpan lastArrived, TimeSpan lastSent) => new()
    {
        Verdict = Verdict.Failed,
        Text = $"No message of '{channel}' arrived that was sent after {Figures.Clock(lastArrived)}, "
            + $"although users still sent at {Figures.Clock(lastSent)}.",
        Advice = "Check the target's log from that time on.",
    };

    /// <summary>Describes a passed run in which users listened, or returns null.</summary>
    public static RunSentence? SummarizeListeners(RunOutcome run)
    {
        if (run.Judged.Swarm.Listening is not { Listeners: > 0 } users)
        {
            return null;
        }

        var channel = run.Judged.Swarm.Deliveries.Where(named => named.Value.Delay.Count > 0).Select(named => named.Key)
            .Min(StringComparer.Ordinal);
        var example = channel is null ? "gap.max < 5s" : $"delivery.{channel}.p99 < 100ms";
        return new($"{Figures.Count(users.Listeners, "user")} received {Figures.Count(users.Messages, "message")} while listening.")
        {
            Advice = run.Plan is { Thresholds.IsEmpty: true, IsOnce: false }
                ? $"To fail a run that is too slow, add a threshold such as '{example}'."
                : null,
        };
    }

    /// <summary>
    /// Adds lost connections to a run's sentence. If they are many, they come first, because the rest follows from them.
    /// </summary>
    public static RunSentence AddLosses(RunSentence sentence, RunOutcome run, Verdict verdict)
    {
        var (index, work) = run.Totals.Measured.Index().MaxBy(scenario => scenario.Item.Listening?.LostAt.Count ?? 0);
        if (verdict is not (Verdict.Passed or Verdict.Failed))
        {
            return sentence;
        }

        if (work.Listening is not { LostAt.Count: > 0 } users)
        {
            return verdict == Verdict.Passed ? AddFailures(sentence, run) : sentence;
        }

        var (first, last) = (TimeSpan.FromMilliseconds(users.LostAt.Min), TimeSpan.FromMilliseconds(users.LostAt.Max));
        var when = last - first < TimeSpan.FromSeconds(1)
            ? $"at {Figures.Clock(first)}"
            : $"from {Figures.Clock(first)} to {Figures.Clock(last)}";
        var lost =
            $"'{run.Plan.Scenarios[index].Name}' lost {Figures.Count(users.LostAt.Count, "connection")} {when}: {users.LostBecause}.";
        var again =
            users.Reconnected == 0 ? "No user connected again." : $"Users connected again {Figures.Count(users.Reconnected, "time")}.";
        if (users.LostAt.Count < NotableShare * StreamMeasurement.Sum(null, work, run.Totals.WarmUp[index])?.Opened)
        {
            return sentence with { Effect = $"{sentence.Effect} {lost}".TrimStart() };
        }

        var advice = 2 * users.LostByTest > users.LostAt.Count
            ? "The test ended them itself. Check its handlers of messages, and its timeouts."
            : "Check the target's log: it may have crashed or restarted.";
        return sentence with
        {
            Text = lost,
            Effect = $"{again} {sentence.Text} {sentence.Effect}".TrimEnd(),
            Advice = verdict == Verdict.Failed ? advice : sentence.Advice,
            IsWarning = verdict == Verdict.Passed,
        };
    }

    public static IEnumerable<string> ListNotes(string scenario, ScenarioMeasurement work)
    {
        if (work.Deliveries.GetValueOrDefault(NameTable.OtherName) is { } other && other.Foreign + other.Damaged > 0)
        {
            yield return $"'{scenario}' received {Figures.Count(other.Foreign, "stamp")} of other runs, "
                + $"and {Figures.Count(other.Damaged, "text")} without a whole stamp. They count in no delay.";
        }

        if (work.Deliveries.Values.Sum(channel => channel.Unfollowed) is > 0 and var unfollowed)
        {
            yield return $"A receiver follows only {Figures.Count(DeliveryMeasurement.MostSenders)} senders, so losses around "
                + $"{Figures.Count(unfollowed, "message")} of '{scenario}' are unknown.";
        }
    }

    // As with failed requests, a run that passes still names them.
    private static RunSentence AddFailures(RunSentence sentence, RunOutcome run)
    {
        var (name, streams) = run.Plan.Scenarios
            .Select((scenario, i) => (scenario.Name, Streams: StreamMeasurement.Sum(null, run.Totals.Measured[i])))
            .MaxBy(scenario => scenario.Streams?.Failed ?? 0);
        var isLimited = run.Plan.Thresholds.Any(threshold => threshold.IsAbout(name) && threshold.Statistic.Of == StreamFigure.Errors);
        if (streams is not { Failed: > 0 } || isLimited || sentence.IsWarning)
        {
            return sentence;
        }

        var kind = ErrorStatistics.Create(streams.Errors)[0].Kind;
        return sentence with
        {
            Text = $"{Figures.Count(streams.Failed)} of {Figures.Count(streams.Duration.Count, "stream")} of '{name}' failed: {kind}.",
            Effect = $"{sentence.Text} {sentence.Effect}".TrimEnd(),
            Advice = run.Plan.IsOnce ? null : $"To fail such a run, add the threshold '{name} streams.errors < 1%'.",
            IsWarning = true,
        };
    }
}
