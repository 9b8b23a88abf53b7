using Orca.Plans;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>What the store keeps of a run that is over: enough for a report, but no credentials and no results of setups.</summary>
internal static class RunRemains
{
    // More heartbeats than any member still sends, so that none of them brings its state back.
    private const long Ahead = 1L << 32;

    public static RunDocument OfDocument(RunDocument last, RunPlan plan) =>
        last.WithoutSwarmState() with { Plan = PlanFile.WriteRedacted(plan) };

    /// <summary>Replaces the records of members that have set up the swarm, or may be about to say so.</summary>
    public static IEnumerable<Register> OfMembers(RunDocument last, IEnumerable<MemberView> members) =>
        from member in members
        where member.Name == last.SwarmSetUpBy || member.Record.SwarmState is not null
            || last.Find(member.Name)?.State == RosterState.Dropped
        select new Register(member.Name, member.Version + Ahead, SwarmJson.Write(member.Record with { SwarmState = null }));
}
