namespace Orca.Tests.Simulation;

/// <summary>A deliberate error in the protocol. The simulation must find it.</summary>
public enum Mutation
{
    None,

    /// <summary>A drone never loses the right to load.</summary>
    NoLease,

    /// <summary>The right to load lasts longer than a drone may be silent before it's lost.</summary>
    LeaseTooLong,

    /// <summary>An older snapshot replaces a later one.</summary>
    VersionsNotCompared,

    /// <summary>Two leaders can write the run document at the same time.</summary>
    LeadersNotCompared,

    /// <summary>After a loss, each drone calculates its slots from the number of drones, instead of using the assigned ones.</summary>
    SlotsByCount,

    /// <summary>A drone uses new slots immediately, instead of at the announced run time.</summary>
    SharesTakenAtOnce,

    /// <summary>A drone is declared lost although it has sent another heartbeat.</summary>
    SilenceNotCompared,

    /// <summary>A drone changes its load when the change is announced, instead of at its run time.</summary>
    ChangesTakenAtOnce,

    /// <summary>A roster counts although one of its drones has moved to an older run.</summary>
    MovesNotCompared,

    /// <summary>A drone confirms that it has released slots to a spare, but keeps them.</summary>
    SlotsNotReleased,

    /// <summary>A spare drone has its slots from the start of the run, instead of from the announced run time.</summary>
    SpareStartsEarly,
}
