using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Tests.Oracles;

/// <summary>A plan, a test, and a target. Times are in seconds.</summary>
internal sealed record Case(ImmutableArray<Script> Scripts, TargetKind Target)
{
    public ImmutableArray<Limit> Limits { get; init; } = [];

    public ImmutableArray<LoadChange> Changes { get; init; } = [];

    /// <summary>Gets the seed of the target's random times.</summary>
    public int Seed { get; init; }

    public int Drones { get; init; } = 1;

    public double WarmUp { get; init; }

    public double Grace { get; init; } = 30;

    public double Timeout { get; init; } = 30;

    public Case With(Func<Script, Script> change) => this with { Scripts = [.. Scripts.Select(change)] };
}

/// <summary>A scenario: its load, and what its users do.</summary>
internal sealed record Script(string Name, ImmutableArray<LoadStage> Load, ImmutableArray<Act> Acts)
{
    public int MaxUsers { get; init; } = 2_000;

    public double Pace { get; init; }

    /// <summary>Gets whether a user sends a request when it starts, and one when it stops.</summary>
    public bool LogsIn { get; init; }

    /// <summary>Gets the feed from which each iteration takes a row. Users that log in take one at their start instead.</summary>
    public Feed? Feed { get; init; }

    public double End => Load.Sum(stage => stage.Duration.TotalSeconds);

    public bool IsOpen => Load.All(stage => stage is RateStage or PauseStage);

    public bool IsClosed => Load.All(stage => stage is UsersStage or PauseStage);

    public IEnumerable<Act> AllActs => Acts.SelectMany(act => act.WithParts);
}

internal sealed record Feed(bool IsUnique, int Rows);

/// <summary>A threshold, such as <c>shop/pay errors &lt; 5%</c>. Its place is a step, an endpoint, or null.</summary>
internal sealed record Limit(string Scenario, string? Place, string Statistic, string Condition, bool Aborts = false)
{
    public override string ToString() => $"{Scenario}{(Place is null ? "" : $"/'{Place}'")} {Statistic} {Condition}";
}

/// <summary>Something that a user does.</summary>
internal abstract record Act
{
    public ImmutableArray<Act> Parts { get; init; } = [];

    public IEnumerable<Act> WithParts => Parts.SelectMany(part => part.WithParts).Prepend(this);
}

internal sealed record Get(string Path, Handling Handling) : Act;

/// <summary>A call of the target in a protocol that Orca doesn't see.</summary>
internal sealed record Call(string Path) : Act;

internal sealed record Think(double Min, double Max) : Act;

internal sealed record InStep(string Name) : Act;

/// <summary>Runs its parts at the same time.</summary>
internal sealed record Together : Act;

internal sealed record Repeat(int Times) : Act;

internal sealed record Check(string Name, bool Passes) : Act;

internal sealed record Count(string Metric) : Act;

/// <summary>Fails every n-th iteration, by an exception or by <see cref="VirtualUser.Fail"/>.</summary>
internal sealed record Fail(int Every, bool Throws) : Act;

/// <summary>What a test does with a response.</summary>
internal enum Handling
{
    Ignore,
    Ensure,
    Expect,

    /// <summary>Goes on after a request without a response.</summary>
    Catch,
}
