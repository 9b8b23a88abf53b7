using System.Collections.Immutable;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Finds what failed outside the iterations of a run: on its drones, for the swarm, and in the program that leads it.</summary>
internal static class PartFailures
{
    public static IEnumerable<PartFailure> GetAll(RunDocument last, IReadOnlyDictionary<string, MemberView> members) =>
        last.Roster.SelectMany(entry => OfDrone(entry, members[entry.Member]).Select(found => found with { Drone = entry.Drone }))
            .Append(OfSwarm(last, members)).Append(last.TearDownFailure).OfType<PartFailure>();

    public static PartFailure? OfSwarm(RunDocument last, IReadOnlyDictionary<string, MemberView> members)
    {
        if (!last.SwarmTearsDown)
        {
            return null;
        }

        var by = members[last.SwarmSetUpBy!].Record;
        var (code, text) = by.State == MemberState.SwarmTornDown
            ? (ProblemCode.FailedTearDown, by.Reason)
            : (ProblemCode.UnknownTearDown, $"{by.Drone} didn't say whether the teardown for the swarm is done.");
        return text is null ? null : new(code, text) { Drone = by.Drone };
    }

    private static ImmutableArray<PartFailure> OfDrone(RosterEntry entry, MemberView member)
    {
        if (entry.State == RosterState.Dropped)
        {
            // A drone that couldn't connect has a separate finding.
            return entry.Check?.Failure is null ? [new(ProblemCode.FailedSetUp, $"{entry.Drone} is left out: {entry.Reason}")] : [];
        }

        return member.Record.Failures ?? [];
    }
}
