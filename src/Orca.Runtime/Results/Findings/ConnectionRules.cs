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
    public static IEnumerable<RunFinding> ConnectionsShouldLast(RunOutcome run) =>
        from scenario in run.Totals.Measured.Index()
        let users = scenario.Item.Listening
        where users is { LostAt.Count: > 0 }
        orderby users.LostAt.Count descending
        select Weigh(run, scenario.Index, users);

    /// <summary>As with failed requests, a run that passes still names them.</summary>
    public static IEnumerable<RunFinding> StreamsShouldSucceed(RunOutcome run) =>
        from scenario in run.Plan.Scenarios.Index()
        let name = scenario.Item.Name
        let work = run.Totals.Measured[scenario.Index]
        let streams = StreamMeasurement.Sum(null, work)
        where streams is { Failed: > 0 } && !AreLimited(run, name)
        orderby streams.Failed descending
        let advice = SuggestedThreshold.ToFail(run, name, "streams.errors")
        select new FailedStreams(streams.Failed, streams.Duration.Count)
        {
            Scenario = name,
            Subject = ErrorStatistics.Create(streams.Errors)[0].Kind,
            Advice = advice is null ? null : new("limit-stream-errors", advice),

            // A request with an HTTP error status never became a stream.
            AreFailedRequests = work.Requests.Sum(http => http.Failed - http.CountErrors(kind => kind is [>= '0' and <= '9', ..]))
                >= streams.Failed,
        };

    private static LostConnections Weigh(RunOutcome run, int scenario, ListenerMeasurement users)
    {
        var lost = new LostConnections(users) { Scenario = run.Plan.Scenarios[scenario].Name, Mention = Mention.Aside };
        var opened = StreamMeasurement.Sum(null, run.Totals.Measured[scenario], run.Totals.WarmUp[scenario])?.Opened;
        return users.LostAt.Count < NotableShare * opened ? lost : lost with
        {
            Severity = Severity.Warning,
            Mention = Mention.Lead,
            Advice = 2 * users.LostByTest > users.LostAt.Count
                ? new("check-handlers", "The test ended them itself. Check its handlers of messages, and its timeouts.")
                : FailureCause.CheckForCrash,
        };
    }

    // A threshold on the streams of one name says nothing about the others.
    private static bool AreLimited(RunOutcome run, string scenario)
    {
        var limits = run.Plan.Thresholds.Where(threshold => threshold.IsAbout(scenario) && threshold.Statistic.Of == StreamFigure.Errors)
            .DistinctBy(threshold => (threshold.Step, threshold.Location)).ToList();
        var counted = limits.Where(limit => limit.Location is null || !limits.Exists(wider => Contains(wider, limit)))
            .Sum(limit => StreamMeasurement.Sum(limit.Step, run.Judged.For(limit).FindScenario(scenario)!)?.Failed);
        return counted >= StreamMeasurement.Sum(null, run.Judged.FindScenario(scenario)!)?.Failed;

        static bool Contains(Threshold wider, Threshold limit) => wider != limit
            && (wider.Location ?? limit.Location) == limit.Location && (wider.Step ?? limit.Step) == limit.Step;
    }
}

internal sealed record LostConnections(ListenerMeasurement Users) : RunFinding("connections-lost", Severity.Note)
{
    public override (string, double?)[] Values =>
        [("lost", Users.LostAt.Count), ("from", Users.LostAt.Min), ("to", Users.LostAt.Max), ("reconnected", Users.Reconnected)];

    public override string? Topic => Severity == Severity.Note ? null : Scenario;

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
    /// <summary>Gets whether they can all be among the failed requests of their scenario.</summary>
    public bool AreFailedRequests { get; init; }

    public override (string, double?)[] Values => [("failed", Failed), ("streams", Ended)];

    public override string? Topic => Scenario;

    public override string Describe() => $"{Figures.Count(Failed)} of {Figures.Count(Ended, "stream")} of '{Scenario}' failed: {Subject}.";

    public override bool YieldsTo(RunFinding earlier) => earlier switch
    {
        LostConnections lost => lost.Scenario == Scenario && (lost.Severity == Severity.Warning || lost.Users.LostAt.Count >= Failed),
        FailedRequests { Severity: Severity.Warning } => AreFailedRequests,
        _ => false,
    };
}
