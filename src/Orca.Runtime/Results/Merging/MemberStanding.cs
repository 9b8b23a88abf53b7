namespace Orca.Results.Merging;

/// <summary>What the roster says about a member now.</summary>
/// <param name="Drone">The member.</param>
/// <param name="IsLost">Whether it's gone without a spare that was ready for its load.</param>
internal sealed record MemberStanding(ReportedDrone Drone, bool IsLost)
{
    /// <summary>Whether it was stopped, and a spare continued its load without a gap.</summary>
    public bool HasHandedOver { get; init; }

    /// <summary>The name of the drone that it replaced, or null if it took part from the start.</summary>
    public string? Replaces { get; init; }

    /// <summary>The run time at which its load began.</summary>
    public TimeSpan From { get; init; }
}
