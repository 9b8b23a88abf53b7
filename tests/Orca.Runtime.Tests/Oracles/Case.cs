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

    public ClientKind Client { get; init; }

    /// <summary>Gets whether the target is on loopback, which a client of its own then calls by another name.</summary>
    public bool IsOnLoopback { get; init; }

    public string Address => IsOnLoopback ? "http://127.0.0.1:5000/" : "http://shop.test/";

    // WebSockets stay on Orca's handler. Beside them, a second name would be a second host that can't be reached.
    public string OwnAddress => IsOnLoopback && !Scripts.Any(script => script.AllActs.Any(act => act is Get { Upgrades: true }))
        ? "http://localhost:5000/"
        : Address;

    /// <summary>Gets the network of each drone. Empty if they are all alike.</summary>
    public ImmutableArray<Link> Links { get; init; } = [];

    /// <summary>Gets when the drones end their load because the leader sleeps, or null.</summary>
    public double? DronesGiveUpAt { get; init; }

    public double WarmUp { get; init; }

    public double Grace { get; init; } = 30;

    public double Timeout { get; init; } = 30;

    /// <summary>Gets whether a drone lacks files, ports, or CPU time, or the swarm has two troubles at once.</summary>
    public bool HasHardTroubles => Links.Any(link => link.Trouble >= Trouble.NoFiles)
        || Links.Count(link => link.Trouble != Trouble.None) + (DronesGiveUpAt is null ? 0 : 1) > 1;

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

    /// <summary>Gets which users log in with a wrong password: every n-th, or none for 0.</summary>
    public int LockedOutEvery { get; init; }

    /// <summary>Gets what the setup does on the last drone.</summary>
    public Hook SetUp { get; init; }

    /// <summary>Gets what the teardown does on the last drone.</summary>
    public Hook TearDown { get; init; }

    /// <summary>Gets what each user's stop does at its end.</summary>
    public Hook Stop { get; init; }

    public Identity Identity { get; init; }

    /// <summary>Gets the plan's <c>http.cookies</c>, or null if it doesn't name that.</summary>
    public CookieMode? Cookies { get; init; }

    public bool Forgets => AllActs.Any(act => act is Get { Handling: Handling.Forget });

    public double End => Load.Sum(stage => stage.Duration.TotalSeconds);

    public bool IsOpen => Load.All(stage => stage is RateStage or PauseStage);

    public bool IsClosed => Load.All(stage => stage is UsersStage or PauseStage);

    public IEnumerable<Act> AllActs => Acts.SelectMany(act => act.WithParts);
}

internal enum Hook
{
    None,
    Works,
    Throws,
    Hangs,
}

/// <summary>How an iteration tells its user from the others.</summary>
internal enum Identity
{
    None,
    ReadsId,
    SetsState,
    ReadsCookies,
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

internal sealed record Get(string Path, Handling Handling) : Act
{
    /// <summary>Gets whether it is the handshake of a WebSocket, which stays open until the iteration ends.</summary>
    public bool Upgrades { get; init; }

    /// <summary>Gets the client's own timeout for a call that a target which <see cref="TargetKind.Hangs"/> never answers.</summary>
    public double? Deadline { get; init; }
}

/// <summary>Expects <c>timeout</c> or <c>no-response</c> for the rest of the iteration.</summary>
internal sealed record Allow(string What) : Act;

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

    /// <summary>Goes on after any error, as with an SDK that returns errors as values.</summary>
    Catch,

    /// <summary>Doesn't wait for it.</summary>
    Forget,
}
