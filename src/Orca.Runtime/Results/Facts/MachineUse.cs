using Orca.Results.Merging;

namespace Orca.Results.Facts;

/// <summary>How busy the machine of some drones was.</summary>
/// <param name="Name">What a sentence calls it.</param>
/// <param name="InUse">The share of its CPU time that all programs used.</param>
/// <param name="ByOrca">The share of that which its drones used.</param>
internal sealed record MachineUse(string Name, double InUse, double ByOrca)
{
    /// <summary>Returns the busiest machine in the time that is chosen for each drone, or null if no system tells.</summary>
    public static MachineUse? FindBusiest(RunStarted run, IEnumerable<DroneWork> all, Func<LedgerMember, MachineShares?> during)
    {
        var drones = (from drone in all
                      let shares = during(drone.Member)
                      where shares.HasValue
                      let isSpare = drone.Member.Standing?.Replaces is not null
                      select (IsSpare: isSpare, drone.Host, Shares: shares.GetValueOrDefault())).ToList();
        if (drones.Count == 0)
        {
            return null;
        }

        // Local drones each report their whole process, and a spare runs only after the drone that it replaces.
        var busiest = drones.MaxBy(one => one.Shares.All);
        var together = drones.Where(one => !run.IsLocal && !one.IsSpare && one.Host is not null && one.Host == busiest.Host);
        var own = Math.Max(busiest.Shares.Own, together.Sum(one => one.Shares.Own));
        var inUse = busiest.Shares.All;
        var name = busiest.Host is null || busiest.Host == Environment.MachineName ? "this machine" : $"machine '{busiest.Host}'";
        return new(name, inUse, own < inUse ? own / inUse : 1);
    }
}
