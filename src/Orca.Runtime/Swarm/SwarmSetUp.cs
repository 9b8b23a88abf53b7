using System.Collections.Immutable;
using Orca.Plans;

namespace Orca.Swarm;

/// <summary>The result of the setup for the swarm. One member runs that, and the leader passes its result to all.</summary>
/// <param name="HasTearDown">Whether any test has such a setup, and so a teardown.</param>
/// <param name="States">What the setups returned, by scenario.</param>
/// <param name="Shared">What they shared.</param>
internal sealed record SwarmSetUp(bool HasTearDown, ImmutableSortedDictionary<string, string> States, ImmutableArray<SharedValue> Shared)
{
    public static SwarmSetUp None { get; } = new(HasTearDown: false, ImmutableSortedDictionary<string, string>.Empty, []);

    /// <summary>Whether several scenarios can have unique feeds.</summary>
    public bool HasUniqueRows { get; init; }

    /// <summary>Why the tests can't move to a spare drone, or null.</summary>
    public string? NoSpares { get; init; }
}
