using System.Text.Json.Serialization;

namespace Orca.Plans;

/// <summary>One stage of a scenario's load. Stages run one after the other.</summary>
/// <param name="Duration">The duration of the stage. An iterations stage ends earlier if its iterations are done.</param>
[JsonDerivedType(typeof(UsersStage), "users")]
[JsonDerivedType(typeof(RateStage), "rate")]
[JsonDerivedType(typeof(IterationsStage), "iterations")]
[JsonDerivedType(typeof(PauseStage), "pause")]
public abstract record LoadStage(TimeSpan Duration)
{
    /// <summary>Gets the name for reports and thresholds, as in <c>p95 &lt; 1s during steady</c>. Default: none.</summary>
    public string? Name { get; init; }

    internal bool HasLoad => this is not (PauseStage or UsersStage { From: 0, To: 0 } or RateStage { From: 0, To: 0 });
}

/// <summary>A stage with a number of users (closed load). Each user starts its next iteration when the previous one ends.</summary>
/// <param name="From">The number of users in the swarm at the start.</param>
/// <param name="To">The number of users in the swarm at the end. The number changes evenly.</param>
/// <param name="Duration">The duration of the stage.</param>
public sealed record UsersStage(int From, int To, TimeSpan Duration) : LoadStage(Duration);

/// <summary>A stage without load.</summary>
/// <param name="Duration">The duration of the stage.</param>
public sealed record PauseStage(TimeSpan Duration) : LoadStage(Duration);

/// <summary>A stage with a fixed number of iterations.</summary>
/// <param name="Iterations">The number of iterations in the swarm.</param>
/// <param name="Users">The number of users in the swarm that share the iterations.</param>
/// <param name="Duration">The most time that the iterations can take.</param>
public sealed record IterationsStage(long Iterations, int Users, TimeSpan Duration) : LoadStage(Duration)
{
    /// <summary>Gets whether each user runs an equal part of the iterations. Otherwise, faster users run more.</summary>
    public bool IsPerUser { get; internal init; }

    /// <summary>Sets the most time that the iterations can take.</summary>
    /// <inheritdoc cref="UntimedStage{TStage}.For(TimeSpan)" path="/param"/>
    public IterationsStage For(TimeSpan duration) => this with { Duration = duration };

    /// <summary>Sets the most time that the iterations can take.</summary>
    /// <inheritdoc cref="UntimedStage{TStage}.For(double, double, double)" path="/param"/>
    public IterationsStage For(double hours = 0, double minutes = 0, double seconds = 0) =>
        For(UntimedStage<IterationsStage>.Sum(hours, minutes, seconds));
}

/// <summary>A stage that starts a number of iterations per second (open load), no matter how long they take.</summary>
/// <param name="From">Arrivals per second in the swarm at the start, with at most six decimals.</param>
/// <param name="To">Arrivals per second in the swarm at the end. The rate changes evenly.</param>
/// <param name="Duration">The duration of the stage.</param>
public sealed record RateStage(decimal From, decimal To, TimeSpan Duration) : LoadStage(Duration)
{
    /// <summary>Gets the spacing of arrivals. Default: even.</summary>
    public ArrivalPattern Arrivals { get; init; }

    /// <summary>Gets the number of users that the swarm starts before the run. Default (null): the arrivals of 0.2 s, at least 10.</summary>
    public int? Users { get; init; }

    /// <summary>Gets the number of arrivals from which the duration follows, or null.</summary>
    internal long? Iterations { get; init; }

    /// <summary>Gets the <see cref="RateUnit"/> in which the user wrote the rate.</summary>
    internal string? Unit { get; init; }

    /// <summary>Gets the text that a program gave instead of a rate, for the plan's reader to reject; or null.</summary>
    internal string? Unreadable { get; init; }

    internal int UsersAtStart => Users ?? Math.Max(10, (int)decimal.Ceiling(Math.Max(From, To) / 5));

    /// <summary>Makes the arrivals random, as a Poisson process with the same rate.</summary>
    public RateStage Poisson() => this with { Arrivals = ArrivalPattern.Poisson };

    /// <summary>Sets the number of users to start before the run.</summary>
    /// <param name="users">The number of users in the swarm.</param>
    public RateStage Starting(int users) => this with { Users = users };

    internal static RateStage Parse(string from, string to)
    {
        var (isFrom, isTo) = (ValueText.TryParseRate(from, out var first, out _), ValueText.TryParseRate(to, out var last, out _));
        var unreadable = isFrom ? to : from;
        return new(first, last, default) { Unit = RateUnit.Of(to) ?? RateUnit.Of(from), Unreadable = isFrom && isTo ? null : unreadable };
    }

    /// <summary>Lets the stage last for a number of even arrivals. Rounding up could begin one more.</summary>
    internal RateStage Lasting(long iterations)
    {
        var ticks = 2.0 * iterations * TimeSpan.TicksPerSecond / ((double)From + (double)To);
        var isValid = ticks >= 1 && ticks <= 2 * PlanLimits.MaxScenarioDuration.Ticks;
        var duration = isValid ? new((long)(2m * iterations * TimeSpan.TicksPerSecond / (From + To))) : TimeSpan.Zero;
        return this with { Iterations = iterations, Duration = duration };
    }
}

/// <summary>The weight of a scenario, which takes its share of the workload instead of having stages.</summary>
/// <param name="Value">The weight, relative to those of the other scenarios.</param>
public sealed record ScenarioWeight(decimal Value);

/// <summary>The spacing of the arrivals in a rate stage.</summary>
public enum ArrivalPattern
{
    /// <summary>Even spacing.</summary>
    Uniform,

    /// <summary>Random spacing, as a Poisson process with the same rate.</summary>
    Poisson,
}
