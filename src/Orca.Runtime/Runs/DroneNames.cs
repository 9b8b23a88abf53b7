using Orca.Swarm;

namespace Orca.Runs;

/// <summary>Gives a drone that starts a name that no other drone of its swarm has.</summary>
/// <remarks>Two containers can have the same host name and process ID, and replicas often share one configured name.</remarks>
internal static class DroneNames
{
    /// <summary>Returns the drone's name if no running drone has it, and else that name with the drone's life.</summary>
    /// <remarks>After a crash, this takes until the earlier life counts as lost. It also waits while the store is away.</remarks>
    public static async Task<string> ClaimAsync(DroneOptions drone, CancellationToken ct)
    {
        var (store, hash, name) = (drone.Store, drone.Names.Drones, drone.Drone);
        (long Version, long At)? watched = null;
        var hasClaimed = false;
        while (true)
        {
            if (!(await store.PutAsync(hash, [], [], null, ct)).TryGet(out var reply, out _)
                || !(await store.ReadAsync(hash, [name], ct)).TryGet(out var registers, out _))
            {
                watched = null;
                await Task.Delay(RunTimings.HeartbeatPeriod, drone.Clock, ct);
                continue;
            }

            var entry = registers.GetValueOrDefault(name);
            var holder = entry.Value.IsEmpty ? null : SwarmJson.Read<Presence>(entry);
            if (holder?.Life == drone.Life)
            {
                return name;
            }

            // A drone that is alive writes the store's time every second.
            watched ??= (entry.Version, drone.Clock.GetTimestamp());
            if (holder is not null && entry.Version != watched.Value.Version)
            {
                var unique = $"{name}-{drone.Life}";
                DroneLog.NameTaken(drone.Logger, name, holder.Host, unique);
                return unique;
            }

            // An entry with a damaged version fails the guard forever.
            if (hasClaimed)
            {
                return name;
            }

            var now = reply.Time.ToUnixTimeMilliseconds();
            var isRecent = now - entry.Version <= RunTimings.LostAfter.TotalMilliseconds;
            if (holder is not null && isRecent && drone.Clock.GetElapsedTime(watched.Value.At) <= RunTimings.LostAfter)
            {
                await Task.Delay(RunTimings.HeartbeatPeriod, drone.Clock, ct);
                continue;
            }

            // Of several drones that start together, the guard lets one through. The next read shows which.
            var presence = SwarmJson.Write(new Presence(name, drone.Life, now, drone.Host, OrcaVersion.Number));
            var claim = new Register(name, Math.Max(now, entry.Version + 1), presence);
            hasClaimed = (await store.PutAsync(hash, [claim], [(name, entry.Version)], null, ct)).TryGet(out _, out _);
            if (!hasClaimed)
            {
                await Task.Delay(RunTimings.HeartbeatPeriod, drone.Clock, ct);
            }
        }
    }
}
