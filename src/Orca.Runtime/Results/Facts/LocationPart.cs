namespace Orca.Results.Facts;

/// <summary>How the work of one location relates to that of its run.</summary>
/// <param name="Whole">The work of all locations.</param>
/// <param name="Share">The location's planned share of the load.</param>
/// <param name="LacksDrones">Whether it has lost a drone.</param>
/// <param name="Known">The locations that the run's drones have.</param>
internal sealed record LocationPart(JudgedWork Whole, double Share, bool LacksDrones, IReadOnlyCollection<string> Known)
{
    /// <summary>Estimates how much of a load was planned for the location.</summary>
    /// <remarks>
    /// A share of a few users is never exact. So a location lacks no more than the whole run does, unless others took over its load.
    /// </remarks>
    /// <param name="own">What the location delivered.</param>
    /// <param name="planned">What was planned for the whole run.</param>
    /// <param name="missing">What the whole run lacks.</param>
    public long Expect(long own, long planned, long missing) =>
        own + Math.Clamp((long)Math.Round(Share * planned) - own, 0, LacksDrones ? long.MaxValue : Math.Max(0, missing));
}
