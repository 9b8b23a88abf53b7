using System.Collections.Immutable;

namespace Orca.Results;

/// <summary>The scenarios with a weight, together. The figures exclude the warm-up.</summary>
public sealed record WorkloadReport
{
    /// <summary>Gets whether the shares are those of the users' time. Otherwise, they are those of the iterations.</summary>
    public bool IsOfUsers { get; init; }

    /// <summary>Gets the planned and the achieved share of each scenario, in the order of the plan.</summary>
    public ImmutableArray<MixShare> Mix { get; init; } = [];

    /// <summary>Gets the figures of each stage; <see langword="null"/> for a single stage.</summary>
    public ImmutableArray<StageStatistics>? Stages { get; init; }
}

/// <summary>One scenario's part of the workload.</summary>
/// <param name="Scenario">The scenario's name.</param>
/// <param name="PlannedShare">The share that its weight asks for, from 0 to 1.</param>
/// <param name="Share">The share that it got.</param>
/// <param name="Finished">How many of its iterations finished.</param>
/// <param name="Rate">How many the target finished per second.</param>
/// <param name="PlannedRate">How many were due per second; <see langword="null"/> without a rate.</param>
public sealed record MixShare(string Scenario, double PlannedShare, double Share, long Finished, double Rate, double? PlannedRate = null);

/// <summary>The run times of a scenario that follows another, or that another follows. The plan can't know them.</summary>
/// <param name="From">Its start. During the run, and if it never started, that is an estimate.</param>
/// <param name="MeasuredFrom">The end of its warm-up, or its start.</param>
/// <param name="To">Its end.</param>
public sealed record ScenarioPeriod(TimeSpan From, TimeSpan MeasuredFrom, TimeSpan To)
{
    /// <summary>Gets the run time from which the plan's warm-up counts. Not stored.</summary>
    internal TimeSpan WarmUpFrom { get; init; }
}
