using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Text;

namespace Orca.Results.Findings;

/// <summary>The rules about connections that were lost, and streams that failed.</summary>
internal static class ConnectionRules
{
    /// <summary>The share of a scenario's connections from which on their loss is what happened in a run.</summary>
    private const double NotableShare = 0.1;

    /// <summary>If many connections were lost, they come first, because the rest follows from them.</summary>
    public static IEnumerable<RunFinding> ConnectionsShouldLast(RunOutcome run)
    {
        var (index, work) = run.Totals.Measured.Index().MaxBy(scenario => scenario.Item.Listening?.LostAt.Count ?? 0);
        if (work.Listening is not { LostAt.Count: > 0 } users)
        {
            yield break;
        }

        var lost = new LostConnections(users) { Scenario = run.Plan.Scenarios[index].Name, Mention = Mention.Aside };
        var areFew = users.LostAt.Count < NotableShare * StreamMeasurement.Sum(null, work, run.Totals.WarmUp[index])?.Opened;
        yield return areFew ? lost : lost with
        {
            Severity = Severity.Warning,
            Mention = Mention.Lead,
            Advice = 2 * users.LostByTest > users.LostAt.Count
                ? new("check-handlers", "The test ended them itself. Check its handlers of messages, and its timeouts.")
                : FailureCause.CheckForCrash,
        };
    }

    /// <summary>As with failed requests, a run that passes still names them.</summary>
    public static IEnumerable<RunFinding> StreamsShouldSucceed(RunOutcome run)
    {
        var (name, streams) = run.Plan.Scenarios
            .Select((scenario, i) => (scenario.Name, Streams: StreamMeasurement.Sum(null, run.Totals.Measured[i])))
            .MaxBy(scenario => scenario.Streams?.Failed ?? 0);
        var isLimited = run.Plan.Thresholds.Any(threshold => threshold.IsAbout(name) && threshold.Statistic.Of == StreamFigure.Errors);
        if (streams is { Failed: > 0 } && !isLimited)
        {
            var advice = new Advice("limit-stream-errors", $"To fail such a run, add the threshold '{name} streams.errors < 1%'.");
            yield return new FailedStreams(streams.Failed, streams.Duration.Count)
            {
                Scenario = name,
                Subject = ErrorStatistics.Create(streams.Errors)[0].Kind,
                Advice = run.Plan.IsOnce ? null : advice,
            };
        }
    }
}

internal sealed record LostConnections(ListenerMeasurement Users) : RunFinding("connections-lost", Severity.Note)
{
    public override (string, double?)[] Values =>
        [("lost", Users.LostAt.Count), ("from", Users.LostAt.Min), ("to", Users.LostAt.Max), ("reconnected", Users.Reconnected)];

    public override string Describe()
    {
        var (first, last) = (TimeSpan.FromMilliseconds(Users.LostAt.Min), TimeSpan.FromMilliseconds(Users.LostAt.Max));
        var when = last - first < TimeSpan.FromSeconds(1)
            ? $"at {Figures.Clock(first)}"
            : $"from {Figures.Clock(first)} to {Figures.Clock(last)}";
        return $"'{Scenario}' lost {Figures.Count(Users.LostAt.Count, "connection")} {when}: {Users.LostBecause}.";
    }

    public override (string Text, string? Effect) Word() => (Describe(),
        Users.Reconnected == 0 ? "No user connected again." : $"Users connected again {Figures.Count(Users.Reconnected, "time")}.");
}

internal sealed record FailedStreams(long Failed, long Ended) : RunFinding("streams-failed", Severity.Warning)
{
    public override (string, double?)[] Values => [("failed", Failed), ("streams", Ended)];

    public override string Describe() => $"{Figures.Count(Failed)} of {Figures.Count(Ended, "stream")} of '{Scenario}' failed: {Subject}.";

    public override bool YieldsTo(RunFinding earlier) => earlier is LostConnections or FailedRequests { Severity: Severity.Warning };
}
