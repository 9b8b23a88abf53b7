using Orca.Measurement;
using Orca.Plans;
using Orca.Results.Facts;
using Orca.Results.Thresholds;

namespace Orca.Results.Verdicts;

/// <summary>A rule that a run broke, whoever is to blame.</summary>
/// <param name="Rule">The rule.</param>
/// <param name="Scenario">The scenario, or <c>swarm</c> for all.</param>
internal sealed record Violation(Rule Rule, string Scenario)
{
    public Threshold? Planned { get; init; }

    public ThresholdResult? Result { get; init; }

    /// <summary>Gets what the report stores of it. Missing load has a <see cref="LoadShortfall"/> instead.</summary>
    public ViolatedLimit? Facts { get; init; }

    public DataGap? Gap { get; init; }

    /// <summary>Gets the first trouble of the drones that can have caused it, or null.</summary>
    public GeneratorTrouble? Trouble { get; init; }

    /// <summary>Gets each match of a wildcard. <see cref="Planned"/> is then the one that decides.</summary>
    public List<Violation> Matches { get; init; } = [];

    public bool IsInDoubt => Gap is not null || Trouble is not null;

    /// <summary>Gets the threshold with the subject that its result has. A name can fit both a step and an endpoint.</summary>
    public Threshold AsJudged => Planned! with { IsOfEndpoint = Result!.IsOfEndpoint };

    public static Violation Of(Threshold threshold, ThresholdResult result)
    {
        var planned = result.Wildcard?.Planned ?? threshold;
        return new(result.Passed ? Rule.ThresholdHeld : Rule.ThresholdBroken, planned.Scenario) { Planned = planned, Result = result };
    }

    public bool Holds(double value) => ThresholdJudge.Holds(Planned!.Operator, value, Result!.Limit);

    public JudgedWork FindWork(RunOutcome run) => Planned is null ? run.Judged : run.Judged.For(Planned);

    /// <summary>Returns the work that it is about: that of the warm-up, if the measured time has none of its kind.</summary>
    public ScenarioMeasurement FindSet(RunOutcome run) => Rule switch
    {
        Rule.StartsFailed => new StartWork(run, run.IndexOf(Scenario)).Work,
        Rule.IterationsFailed => run.Failed[run.IndexOf(Scenario)].Work,
        _ => (Planned is null ? null : ThresholdEvaluator.FindWarmUp(Planned, FindWork(run))) ?? FindWork(run).FindScenario(Scenario)!,
    };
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

    /// <summary>No violation, unless the measurements can't prove it.</summary>
    ThresholdHeld,
}
