namespace Orca.Swarm;

/// <summary>Numbers what releases have added to the protocol since Orca 2.4, whose level is 0.</summary>
internal static class ProtocolLevel
{
    /// <summary>
    /// Level 1 (2.5) knows tokens, libraries, and traces, and counts retired members. Level 2 (2.6) knows queues. Level 3 is Orca 2.7,
    /// and level 4 is 2.8.
    /// </summary>
    public const int Current = 4;

    /// <summary>The first level that obeys <see cref="Plans.Schedule.FewUsers"/>.</summary>
    public const int FewUsers = 4;

    /// <summary>The first level that reads the compressed run document, and the acknowledgments of queues.</summary>
    public const int Lean = 3;
}
