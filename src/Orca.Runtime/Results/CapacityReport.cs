using System.Collections.Immutable;

namespace Orca.Results;

/// <summary>The highest rate of a scenario at which its target met some conditions. All rates are iterations per second.</summary>
public sealed record CapacityReport
{
    /// <summary>Gets the schema of the JSON.</summary>
    public string Schema { get; } = "orca.capacity/1";

    /// <summary>Gets the result in words.</summary>
    public string Sentence { get; init; } = "";

    /// <summary>Gets the parts of <see cref="Sentence"/> that weaken the result.</summary>
    internal IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Gets what ended the search.</summary>
    public CapacityLimit Limit { get; init; }

    /// <summary>Gets the highest rate that passed, or <see langword="null"/> if none did.</summary>
    public decimal? Rate { get; init; }

    /// <summary>Gets whether <see cref="Rate"/> also passed the long trial.</summary>
    public bool Confirmed { get; init; }

    /// <summary>Gets the lowest rate that failed, or <see langword="null"/> if none did.</summary>
    public decimal? FailedRate { get; init; }

    /// <summary>
    /// Gets the exit code: 0 for a confirmed rate, 1 if no rate passed or the target stayed down, 3 if the search was stopped,
    /// and 4 if the generator or the test was the limit.
    /// </summary>
    public int ExitCode => Limit switch
    {
        CapacityLimit.Generator or CapacityLimit.Test => Orca.ExitCode.Invalid,
        CapacityLimit.Stopped => Orca.ExitCode.Aborted,
        _ => Limit != CapacityLimit.TargetDown && Confirmed ? Orca.ExitCode.Passed : Orca.ExitCode.Failed,
    };

    /// <summary>Gets the scenario's name.</summary>
    public string Scenario { get; init; } = "";

    /// <summary>Gets the conditions, as thresholds.</summary>
    public ImmutableArray<string> Conditions { get; init; } = [];

    /// <summary>Gets what limits the target, from a failed trial; <see langword="null"/> if none failed, or it wasn't watched.</summary>
    public Diagnosis? Diagnosis { get; init; }

    /// <summary>Gets the rate of that trial: the lowest one above the limit that showed a cause.</summary>
    public decimal? DiagnosedRate { get; init; }

    /// <summary>Gets the runs of the search, in order.</summary>
    public ImmutableArray<CapacityTrial> Trials { get; init; } = [];
}

/// <summary>What ended a search for the highest rate.</summary>
public enum CapacityLimit
{
    /// <summary>The target broke a condition at a higher rate.</summary>
    Target,

    /// <summary>The target met the conditions at the highest allowed rate.</summary>
    Maximum,

    /// <summary>The drones couldn't deliver a rate.</summary>
    Generator,

    /// <summary>The target didn't recover from a rate.</summary>
    TargetDown,

    /// <summary>The search was stopped, or a run was aborted.</summary>
    Stopped,

    /// <summary>The test met a limit of its own, such as rows that ran out, or too few users for its think time.</summary>
    Test,
}

/// <summary>One run of a search, at a constant rate.</summary>
/// <param name="Kind">Why it ran.</param>
/// <param name="Rate">The iterations per second.</param>
public sealed record CapacityTrial(TrialKind Kind, decimal Rate)
{
    /// <summary>Gets whether the target met the conditions. Invalid if the drones or the test were the limit.</summary>
    public Verdict Verdict { get; init; }

    /// <summary>Gets why the trial didn't pass, or <see langword="null"/>.</summary>
    public string? Reason { get; init; }

    /// <summary>Gets the p99 in milliseconds, of active times if a condition names them; <see langword="null"/> if unknown.</summary>
    public double? P99 { get; init; }

    /// <summary>Gets the p99 of a queue's deliveries in milliseconds; <see langword="null"/> if there were none.</summary>
    public double? DeliveryP99 { get; init; }

    /// <summary>Gets the share of failed iterations, requests, or checks, whichever is highest, from 0 to 1.</summary>
    public double Failed { get; init; }

    /// <summary>Gets the time from the start of the load to the end of the run.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>Gets how many users at once the rate stands for, if the scenario has a number of users that think.</summary>
    /// <remarks>It is <see langword="null"/> for other scenarios, and if an iteration took over half of the trial.</remarks>
    public int? Users { get; init; }

    /// <summary>Gets the run ID.</summary>
    public string RunId { get; init; } = "";

    /// <summary>Gets the diagnosis, if the target was watched.</summary>
    internal Diagnosis? Diagnosis { get; init; }

    /// <summary>Gets the sentence which says that the machine was saturated, if it was.</summary>
    internal string? Saturation { get; init; }

    /// <summary>Gets the sentence that names the slowest of several endpoints, if a limit on a time has failed.</summary>
    internal string? Slowest { get; init; }

    /// <summary>Gets whose limit the trial met, if no further trial can get past it.</summary>
    internal CapacityLimit? MetLimit { get; init; }
}

/// <summary>Why a trial runs.</summary>
public enum TrialKind
{
    /// <summary>It tries a rate briefly.</summary>
    Search,

    /// <summary>It checks at the lowest rate whether the target has recovered from a failed trial.</summary>
    Recover,

    /// <summary>It tries a rate twelve times as long.</summary>
    Confirm,
}
