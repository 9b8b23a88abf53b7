using System.Collections.Immutable;
using Orca.Plans;
using Orca.Swarm;

namespace Orca.Runs;

/// <summary>Finds what failed outside the iterations of a run: on its drones, for the swarm, and in the program that leads it.</summary>
internal static class PartFailures
{
    public static IEnumerable<PartFailure> GetAll(RunPlan plan, RunDocument last, IReadOnlyDictionary<string, MemberView> members) =>
        last.Roster.SelectMany(entry => OfDrone(plan, entry, members[entry.Member]).Select(found => found with { Drone = entry.Drone }))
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

    private static ImmutableArray<PartFailure> OfDrone(RunPlan plan, RosterEntry entry, MemberView member)
    {
        if (entry.State == RosterState.Dropped)
        {
            // A drone that couldn't connect has a separate finding.
            return entry.Check?.Failure is null ? [new(ProblemCode.FailedSetUp, $"{entry.Drone} is left out: {entry.Reason}")] : [];
        }

        return member.Record.Failures ?? ReadReleased(plan, member.FinishedWith);
    }

    // Drones before Orca 2.3 say it only in words. Without a grace, even a teardown that does nothing is late there.
    private static ImmutableArray<PartFailure> ReadReleased(RunPlan plan, string? reason)
    {
        if (reason is null || (plan.Grace < plan.CleanUpTime && reason.Contains(" had not ended ", StringComparison.Ordinal)))
        {
            return [];
        }

        return reason.Split(' ')[0] switch
        {
            nameof(ILoadTest.StopUserAsync) => [new(ProblemCode.FailedStop, reason)],
            nameof(ILoadTest.TearDownAsync) => [new(ProblemCode.FailedTearDown, reason)],
            _ => [],
        };
    }
}
