using Orca.Plans;
using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>What the store keeps of a run that is over: enough for a report, but no credentials and no results of setups.</summary>
internal static class FinishedRunState
{
    // More heartbeats than any member still sends, so that none of them brings its state back.
    private const long Ahead = 1L << 32;

    public static RunDocument OfDocument(RunDocument last, RunSpec spec) =>
        last with { Spec = EncodedSpec.Of(spec.WithoutSecrets()), SwarmSetUp = null };

    /// <summary>Replaces the records of members that have set up the swarm, or may be about to say so.</summary>
    public static IEnumerable<Register> OfMembers(RunDocument last, IEnumerable<MemberView> members) =>
        from member in members
        where member.Name == last.SwarmSetUpBy || member.Record.SwarmSetUp is not null
            || last.Find(member.Name)?.State == RosterState.Dropped
        select new Register(member.Name, member.Version + Ahead, SwarmJson.Write(member.Record with { SwarmSetUp = null }));
}
