using Orca.Swarm;

namespace Orca.Runs.Drones;

/// <summary>Gives a drone that starts a name that no other drone of its swarm has.</summary>
/// <remarks>Two containers can have the same host name and process ID, and replicas often share one configured name.</remarks>
internal static class DroneNames
{
    /// <summary>Returns the drone with its name if no running drone has that, and else with its life appended to the name.</summary>
    /// <remarks>After a crash, this takes until the earlier life counts as lost. It also waits while the store is away.</remarks>
    public static async Task<DroneOptions> ClaimAsync(DroneOptions drone, CancellationToken ct)
    {
        var (store, hash, name) = (drone.Store, drone.Names.Drones, drone.Drone);
        (long Version, long At)? watched = null;
        var hasClaimed = false;
        try
        {
            while (true)
            {
                if (!(await store.PutAsync(hash, [], [], null, ct)).TryGet(out var reply, out _)
                    || !(await store.ReadAsync(hash, [name], ct)).TryGet(out var registers, out _))
                {
                    watched = null;
                    await Task.Delay(RunTimings.HeartbeatPeriod, drone.Clock, ct);
                    continue;
                }

                // A drone that is alive writes the store's time every second.
                var entry = registers.GetValueOrDefault(name);
                var holder = entry.Value.IsEmpty ? null : SwarmJson.Read<Presence>(entry);
                watched ??= (entry.Version, drone.Clock.GetTimestamp());
                if (holder is not null && holder.Life != drone.Life && entry.Version != watched.Value.Version)
                {
                    var unique = $"{name}-{drone.Life}";
                    DroneLog.NameTaken(drone.Logger, name, holder.Host, unique);
                    return drone with { Drone = unique, ClaimVersion = 0 };
                }

                // An entry with a damaged version would fail the guard forever, so one claim is enough.
                if (hasClaimed || holder?.Life == drone.Life)
                {
                    return drone;
                }

                var now = reply.Time.ToUnixTimeMilliseconds();
                var mayBeAlive = holder is not null && now - entry.Version <= RunTimings.LostAfter.TotalMilliseconds
                    && drone.Clock.GetElapsedTime(watched.Value.At) <= RunTimings.LostAfter;
                if (!mayBeAlive)
                {
                    // Of several drones that start together, the guard lets one through. The next read shows which.
                    drone = drone with { ClaimVersion = Math.Max(now, entry.Version + 1) };
                    var presence = SwarmJson.Write(
                        new Presence(name, drone.Life, now, drone.Host, OrcaVersion.Number) { Location = drone.Location });
                    var written = await store.PutAsync(hash, [new(name, drone.ClaimVersion, presence)], [(name, entry.Version)], null, ct);
                    hasClaimed = written.TryGet(out _, out _);
                }

                await Task.Delay(hasClaimed ? TimeSpan.Zero : RunTimings.HeartbeatPeriod, drone.Clock, ct);
            }
        }
        catch (OperationCanceledException) when (drone.ClaimVersion > 0)
        {
            var removal = new Register(name, drone.ClaimVersion + 1, default);
            await store.PutAsync(hash, [removal], [(name, drone.ClaimVersion)], null, CancellationToken.None);
            throw;
        }
    }
}
