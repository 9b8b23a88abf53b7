using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Results;

/// <summary>All that decides whether a run has passed, has failed, or is invalid.</summary>
public sealed record VerdictFacts
{
    /// <summary>Gets the thresholds and default limits that are broken, or that the data can't decide.</summary>
    public ImmutableArray<ViolatedLimit> Broken { get; init; } = [];

    /// <summary>Gets what the drones didn't deliver of each scenario, however little.</summary>
    public ImmutableArray<LoadShortfall> Shortfalls { get; init; } = [];

    /// <summary>Gets the codes of the findings with which no run passes, such as <c>generator-limit</c>.</summary>
    public ImmutableArray<string> Incidents { get; init; } = [];

    /// <summary>Gets the plan's bounds for missing load and for a busy drone.</summary>
    public ValidityLimits Limits { get; init; } = ValidityLimits.Default;
}

/// <summary>A limit that a run has broken, whoever is to blame.</summary>
public sealed record ViolatedLimit
{
    /// <summary>Gets the threshold as written in the plan, or the name of a default limit, such as <c>stuckUsers</c>.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the scenario, or <c>swarm</c> for all.</summary>
    public required string Scenario { get; init; }

    /// <summary>Gets what it limits.</summary>
    public required LimitType Type { get; init; }

    /// <summary>Gets the troubles of the drones that it is about, other than being busy.</summary>
    public ImmutableArray<GeneratorTrouble> Troubles { get; init; } = [];

    /// <summary>Gets how busy those drones were, or <see langword="null"/> if that can't break it.</summary>
    public GeneratorDelay? Delay { get; init; }

    /// <summary>Gets the failures that it counts, or <see langword="null"/> for other types.</summary>
    public FailureCounts? Failures { get; init; }
}

/// <summary>What a limit is about.</summary>
public enum LimitType
{
    /// <summary>Rates, counts, drops, and unfinished work.</summary>
    Amount,

    /// <summary>Times, and users that are stuck.</summary>
    Time,

    /// <summary>Failed requests, steps, iterations, or starts of users.</summary>
    Failures,

    /// <summary>What else the test observes, such as a check, a lost message, or a teardown.</summary>
    Observation,

    /// <summary>What no trouble of a drone changes, such as the target's queries, or a step that never occurred.</summary>
    Certain,

    /// <summary>Any limit that the data can't decide.</summary>
    Incomplete,
}

/// <summary>A trouble of the load generator, which puts some limits in doubt.</summary>
public enum GeneratorTrouble
{
    /// <summary>A drone met a limit of its machine, such as open files.</summary>
    OutOfResource,

    /// <summary>A drone never connected to the target, or worked on after it was lost.</summary>
    CutOff,

    /// <summary>Some of the planned load wasn't sent.</summary>
    MissingLoad,

    /// <summary>Orca couldn't renew a token in time.</summary>
    ExpiredToken,

    /// <summary>A drone used nearly all its CPU time, or delayed its users. It follows from a <see cref="GeneratorDelay"/>.</summary>
    Busy,
}

/// <summary>How busy the drones were, beside a time that is judged.</summary>
/// <param name="Cpu">The highest share of its CPUs that a drone used, 0 to 1. The process of a host counts as 0.</param>
/// <param name="Own">Orca's own delay, in milliseconds.</param>
/// <param name="Judged">The time that is judged, in milliseconds.</param>
public sealed record GeneratorDelay(double Cpu, double Own, double Judged)
{
    private const double SaturatedShare = 0.9;

    internal bool IsSaturated => Cpu >= SaturatedShare;

    internal bool IsBusy(ValidityLimits limits) => IsSaturated || IsLong(limits);

    internal bool IsLong(ValidityLimits limits) => Own > limits.Lateness.TotalMilliseconds && Own > limits.LatenessOfService * Judged;
}

/// <summary>The failures that a limit counts, by what the target did.</summary>
public sealed record FailureCounts
{
    /// <summary>Gets how many are too many: without that number, the limit would hold.</summary>
    public long Excess { get; init; }

    /// <summary>Gets those that timed out.</summary>
    public long Timeouts { get; init; }

    /// <summary>Gets those whose response refused a login: 401, 403, or the like of gRPC.</summary>
    public long Refusals { get; init; }

    /// <summary>Gets those with another error response.</summary>
    public long Responses { get; init; }

    /// <summary>Gets the rest, such as refused connections and the test's exceptions.</summary>
    public long Others { get; init; }
}

/// <summary>Load that the drones didn't deliver.</summary>
/// <param name="Scenario">The scenario.</param>
/// <param name="Kind">What became of the load.</param>
/// <param name="Share">Its share of the planned load, 0 to 1.</param>
/// <param name="Iterations">How many iterations it would have been.</param>
public sealed record LoadShortfall(string Scenario, ShortfallKind Kind, double Share, double Iterations)
{
    /// <summary>Gets how busy the drones were while a backlog grew, or <see langword="null"/> for other kinds.</summary>
    public GeneratorDelay? Delay { get; init; }
}

/// <summary>What became of load that wasn't delivered.</summary>
public enum ShortfallKind
{
    /// <summary>Arrivals were missed, or lost with a drone.</summary>
    Arrivals,

    /// <summary>Users weren't at work.</summary>
    UserTime,

    /// <summary>Users with think time or a pace waited for Orca. The share includes that of <see cref="UserTime"/>.</summary>
    Waits,

    /// <summary>Users waited for a thread until their time was over, and never began.</summary>
    NeverBegan,

    /// <summary>Arrivals weren't finished at their rate.</summary>
    Backlog,
}
