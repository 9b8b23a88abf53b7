using Orca.Swarm;

namespace Orca.Runs.Leading;

/// <summary>Where a drone stands in a run that has its roster, as the leader sees it. See <c>docs/architecture.md</c>.</summary>
internal enum DroneState
{
    /// <summary>It has no part in the run, and could become a spare.</summary>
    Idle,

    /// <summary>It has the package, and offers to replace a member.</summary>
    Offering,

    /// <summary>It's the spare for a place, and sets up.</summary>
    Preparing,

    /// <summary>It's the spare for a place, has set up, and waits for slots.</summary>
    Ready,

    /// <summary>It came as a spare, but has declined, failed, or fallen silent.</summary>
    Unfit,

    /// <summary>It's a member: it has a place and its slots.</summary>
    Active,

    /// <summary>It was asked to stop, and continues its load while a spare prepares.</summary>
    Stopping,

    /// <summary>It was asked to stop, and may now hand over its slots.</summary>
    Leaving,

    /// <summary>It has left, or was lost or left out. It never returns to this run.</summary>
    Gone,
}

/// <summary>Derives the state of a drone from the run document and from what the drone says about itself.</summary>
internal static class DroneStates
{
    extension(RunStatus run)
    {
        public DroneState StateOf(string member)
        {
            if (run.Document.Find(member) is { } entry)
            {
                return OnRoster(entry);
            }

            return run.Document.FindSpare(member) is { } spare ? OfSpare(run, spare) : Outside(run.Find(member));
        }

        /// <summary>Returns the members and the spares that are in a state.</summary>
        public IEnumerable<RosterEntry> In(DroneState state) => run.Document.Roster.Where(entry => OnRoster(entry) == state)
            .Concat((run.Document.Spares ?? []).Where(spare => OfSpare(run, spare) == state));
    }

    private static DroneState OnRoster(RosterEntry entry) => entry switch
    {
        { State: not RosterState.Active } => DroneState.Gone,
        { Departure: Departure.Allowed } => DroneState.Leaving,
        { Departure: Departure.Asked } => DroneState.Stopping,
        _ => DroneState.Active,
    };

    private static DroneState OfSpare(RunStatus run, RosterEntry spare) => run.Find(spare.Member) switch
    {
        // After the store has lost data, the spare needs a moment to show itself again.
        null => run.InTouchFor > RunTimings.LostAfter ? DroneState.Unfit : DroneState.Preparing,
        { IsLost: true } => DroneState.Unfit,
        { State: MemberState.Armed } member when member.Record.Replaces == run.Document.PredecessorOf(spare).Member =>
            member.Silence <= RunTimings.SeenWithin ? DroneState.Ready : DroneState.Preparing,
        { State: MemberState.Joined, Record.IsSpare: true } => DroneState.Preparing,
        _ => DroneState.Unfit,
    };

    private static DroneState Outside(MemberView? member) => member switch
    {
        { State: MemberState.Joined, Record.IsSpare: true } when member.Silence <= RunTimings.SeenWithin => DroneState.Offering,
        { State: not MemberState.Joined, Record.IsSpare: not null } => DroneState.Unfit,
        _ => DroneState.Idle,
    };
}
