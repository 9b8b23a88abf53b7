namespace Orca.Swarm;

/// <summary>The times of the protocol. Leader and drones must agree on them.</summary>
/// <remarks>
/// Keep <see cref="LoadLease"/> below <see cref="LostAfter"/>, <see cref="DisconnectedAfter"/> a heartbeat below
/// <see cref="LeaderLostAfter"/>, and <see cref="ReassignDelay"/> two heartbeats below <see cref="HandoverDelay"/>.
/// </remarks>
internal static class RunTimings
{
    /// <summary>How often an idle drone shows itself and looks for runs.</summary>
    public static readonly TimeSpan Poll = TimeSpan.FromSeconds(1);

    /// <summary>How long after a feed failed to serve a package the drone asks again.</summary>
    public static readonly TimeSpan FeedRetry = TimeSpan.FromSeconds(5);

    /// <summary>How often leader and members write their registers and read the others.</summary>
    public static readonly TimeSpan HeartbeatPeriod = TimeSpan.FromSeconds(0.5);

    /// <summary>How long a heartbeat allows a drone to start work, from when it was sent.</summary>
    public static readonly TimeSpan LoadLease = TimeSpan.FromSeconds(4);

    /// <summary>How long a drone whose lease has ended must be in touch before it gets a new one.</summary>
    /// <remarks>By then, after a loss of data, a member that knows more has restored it: for instance that this drone was declared lost.</remarks>
    public static readonly TimeSpan Distrust = TimeSpan.FromSeconds(2);

    /// <summary>How long a member may be silent before it's lost. Longer than its lease, so that no other drone starts the same work.</summary>
    public static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(4.5);

    /// <summary>How long a leader may be silent before another one takes over.</summary>
    public static readonly TimeSpan LeaderLostAfter = TimeSpan.FromSeconds(3);

    /// <summary>How long a waiting run without a leader keeps its drones from other runs. By then, another host has adopted it.</summary>
    public static readonly TimeSpan PlaceKept = TimeSpan.FromSeconds(15);

    /// <summary>A leader that couldn't read the store for so long doesn't know who was silent in the meantime.</summary>
    public static readonly TimeSpan DisconnectedAfter = TimeSpan.FromSeconds(2.5);

    /// <summary>How much longer a member may stay silent after an outage of the store. After a fail-over, clients find the new primary seconds apart.</summary>
    public static readonly TimeSpan Reconnect = TimeSpan.FromSeconds(5);

    /// <summary>How long after a loss the remaining drones take over the slots. By then, all have read the new shares.</summary>
    public static readonly TimeSpan ReassignDelay = TimeSpan.FromSeconds(0.5);

    /// <summary>How long a drone that is asked to stop continues its load. By then, the others know that they take over.</summary>
    public static readonly TimeSpan HandoverDelay = TimeSpan.FromSeconds(1.5);

    /// <summary>How long a drone that is asked to stop continues its load at most, while a spare one prepares.</summary>
    public static readonly TimeSpan SpareWait = TimeSpan.FromSeconds(20);

    /// <summary>How far ahead members release slots to a spare. By then, they have confirmed it, and the spare knows.</summary>
    public static readonly TimeSpan ReleaseAhead = TimeSpan.FromSeconds(4);

    /// <summary>A member counts for the quorum while it was seen so recently.</summary>
    public static readonly TimeSpan SeenWithin = TimeSpan.FromSeconds(2);

    /// <summary>How long a run waits for drones that are just starting, if it would have enough but for their protocol.</summary>
    public static readonly TimeSpan MismatchWait = TimeSpan.FromSeconds(5);

    /// <summary>How long before the common start the leader announces it, at most. By then, all members have read it.</summary>
    public static readonly TimeSpan StartAhead = TimeSpan.FromSeconds(2);

    /// <summary>The same if all members are in the leader's process, which read it at once.</summary>
    public static readonly TimeSpan StartAheadInProcess = TimeSpan.FromSeconds(0.1);

    /// <summary>The shortest time between the announcement of the start and the load.</summary>
    public static readonly TimeSpan LeastStartAhead = TimeSpan.FromMilliseconds(25);

    /// <summary>How long before a change of the load the leader announces it, at least. By then, each drone has read it or has lost its lease.</summary>
    public static readonly TimeSpan ChangeAhead = LoadLease + TimeSpan.FromSeconds(1);

    /// <summary>The same if all members are in the leader's process, which read it at once.</summary>
    public static readonly TimeSpan ChangeAheadInProcess = TimeSpan.FromSeconds(1);

    /// <summary>How long after an iterations stage is done the next one begins. By then, all members have read that.</summary>
    public static readonly TimeSpan NextStageAhead = TimeSpan.FromSeconds(1);

    /// <summary>How often a drone that leaves looks whether its worker has listed the iterations that are left.</summary>
    public static readonly TimeSpan LeftoversPoll = TimeSpan.FromMilliseconds(20);

    /// <summary>How long a request to change the load is valid. Long enough for another leader to take over.</summary>
    public static readonly TimeSpan ChangeExpiresAfter = TimeSpan.FromSeconds(10);

    /// <summary>How long the leader waits for final snapshots after the grace periods of load and teardown.</summary>
    public static readonly TimeSpan FinalWait = TimeSpan.FromSeconds(10);

    /// <summary>How long a sink may take to store a report after the run. Longer than the time limit of a store.</summary>
    public static readonly TimeSpan SinkWait = TimeSpan.FromSeconds(40);

    /// <summary>Returns the pause before a member's next heartbeat, if its test's process has been silent for so long.</summary>
    /// <remarks>The return of a process that stood still must reach the store before the leader gives its drone up.</remarks>
    public static TimeSpan NextHeartbeat(TimeSpan silence) =>
        silence > DisconnectedAfter && silence < LostAfter ? HeartbeatPeriod / 5 : HeartbeatPeriod;

    /// <summary>Returns whether a drone wakes the leader for its snapshots. At most ten do, and the last one is among them.</summary>
    /// <remarks>Each time, the leader reads what all members say. If all woke it, the traffic would grow with their square.</remarks>
    public static bool WakesLeader(int index, int drones) => (drones - 1 - index) % ((drones + 9) / 10) == 0;
}
