namespace Orca.Execution.Users;

/// <summary>What a user is doing. The thread that changes the phase owns the user.</summary>
internal enum UserPhase
{
    /// <summary>Waiting to be queued.</summary>
    Idle,

    /// <summary>Waiting for its turn.</summary>
    Queued,

    /// <summary>At work, between iterations.</summary>
    Between,

    /// <summary>In an iteration, which is counted once: when it ends, or when the user is abandoned.</summary>
    Iterating,

    /// <summary>Given up at the end of the run.</summary>
    Abandoned,
}

/// <summary>What a user does next.</summary>
internal enum UserAction
{
    /// <summary>Nothing: the user is parked, and another thread may already have queued it.</summary>
    Parked,

    /// <summary>Starts the user.</summary>
    Start,

    /// <summary>Runs an iteration.</summary>
    Iterate,
}
