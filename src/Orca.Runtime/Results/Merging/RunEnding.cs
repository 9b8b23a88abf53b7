namespace Orca.Results.Merging;

/// <summary>How a run ended.</summary>
internal sealed record RunEnding
{
    public required DateTimeOffset EndTime { get; init; }

    /// <summary>The run time at which the load ended. This is the plan's duration, unless the run ended early.</summary>
    public required TimeSpan RunTime { get; init; }

    /// <summary>Whether all work was done before the plan's end. The verdict then expects the iterations of all stages.</summary>
    public bool IsDone { get; init; }

    /// <summary>Whether the run goes on, so that no final snapshot is due.</summary>
    public bool IsProvisional { get; init; }

    /// <summary>Whether the load began.</summary>
    public bool Started { get; init; } = true;

    /// <summary>Why the run was aborted, or null.</summary>
    public Problem? Aborted { get; init; }

    /// <summary>Whether the user pressed Ctrl+C (exit code 130).</summary>
    public bool Interrupted { get; init; }

    /// <inheritdoc cref="RunReport.StoppedBy"/>
    public string? StoppedBy { get; init; }

    /// <summary>Whether an aborting threshold ended the load.</summary>
    public bool AbortedByThreshold { get; init; }

    /// <summary>The <see cref="Measurement.LimitKind"/> that ended the load, or null.</summary>
    public string? Limit { get; init; }

    /// <summary>The members whose final snapshot didn't arrive.</summary>
    public IReadOnlyCollection<MemberKey> Unfinished { get; init; } = [];

    /// <summary>The drones that replaced others whose measurements are gone, because Redis and the leader failed together.</summary>
    public IReadOnlyCollection<string> WithoutPredecessors { get; init; } = [];

    /// <summary>The drones that ended their load because they had no leader, and when.</summary>
    public IReadOnlyCollection<(string Drone, TimeSpan At)> GaveUp { get; init; } = [];

    /// <summary>The drones that were asked to stop, and of which the leader learned only after the load.</summary>
    public IReadOnlyCollection<string> LeftUnnoticed { get; init; } = [];

    public IReadOnlyCollection<Outage> Outages { get; init; } = [];

    /// <summary>What failed outside the iterations.</summary>
    public IReadOnlyCollection<PartFailure> Failures { get; init; } = [];

    /// <summary>What was counted inside the target, or null.</summary>
    public TargetWork? Work { get; init; }

    /// <summary>What the leader's sources say about the thresholds on the target's metrics, or null if the intervals must tell.</summary>
    public TargetReading[]? TargetReadings { get; init; }

    /// <summary>Returns whether a failure fails the run. An exception that nothing awaited usually aborts it instead.</summary>
    public bool IsFatal(PartFailure failure) => failure.Code == ProblemCode.Unhandled
        ? Aborted is null
        : failure.Code is not (ProblemCode.FailedSetUp or ProblemCode.FailedStop or ProblemCode.UnknownTearDown);
}

/// <summary>The value of a threshold on a metric of the target.</summary>
/// <param name="Threshold">The threshold's text.</param>
/// <param name="Value">The value of the worst series, or null without a sample.</param>
/// <param name="Series">Which series that is, if there are several.</param>
/// <param name="Gap">Why the samples can't prove that the threshold held, or null.</param>
internal sealed record TargetReading(string Threshold, double? Value = null, string? Series = null, string? Gap = null);

/// <summary>A time in which a drone couldn't reach Redis.</summary>
/// <param name="Drone">The drone's name.</param>
/// <param name="Away">When Redis was away.</param>
/// <param name="Gap">The time whose load is missing for this reason.</param>
internal sealed record Outage(string Drone, RunWindow Away, RunWindow Gap);
