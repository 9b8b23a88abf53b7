using Orca.Plans;

namespace Orca.Results.Verdicts;

/// <summary>A rule that a run broke, whoever is to blame.</summary>
/// <param name="Rule">The rule.</param>
/// <param name="Scenario">The scenario, or <c>swarm</c> for all.</param>
internal sealed record Violation(Rule Rule, string Scenario)
{
    public Threshold? Planned { get; init; }

    public ThresholdResult? Result { get; init; }

    /// <summary>Gets why it may not be the target's fault, or null if it counts.</summary>
    public Excuse? Excuse { get; init; }

    public static Violation Of(Threshold planned, ThresholdResult result) =>
        new(result.Passed ? Rule.ThresholdHeld : Rule.ThresholdBroken, planned.Scenario) { Planned = planned, Result = result };
}

/// <summary>What was violated. <see cref="Rules"/> has the conditions.</summary>
internal enum Rule
{
    StuckUsers,
    IterationsFailed,
    StraysFailed,
    SentToLogin,
    RequestsFailedOnce,
    StartsFailed,
    MessagesStopped,
    ChannelStopped,
    MessagesLost,
    MessagesUnknown,
    QueueUnused,
    ArrivalsDropped,
    IterationsUnfinished,
    NoneFinished,
    PollsUnfinished,
    NothingMeasured,
    ArrivalsMissing,
    UserTimeMissing,
    LoadDelayed,
    PartFailed,
    EndedByThreshold,

    /// <summary>Its value is beyond its limit, or it has none, or its percentile is unknown.</summary>
    ThresholdBroken,

    /// <summary>No violation, unless an excuse says that the measurements can't prove it.</summary>
    ThresholdHeld,
}
