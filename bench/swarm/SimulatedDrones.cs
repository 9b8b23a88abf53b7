using Orca.Measurement;
using Orca.Runs;
using Orca.Swarm;

namespace Orca.SwarmBench;

/// <summary>Writes the heartbeats and snapshots of many drones, at the times at which real ones do.</summary>
/// <remarks>Real drones each read the run document, which one processor can't do for thousands. These read it once for all.</remarks>
internal sealed class SimulatedDrones(ISwarmStore store, int count, int seconds)
{
    // Each turn writes the heartbeats of a fifth of the drones.
    private const int Turns = 5;

    private readonly SyntheticMeasurements _measurements = new();
    private readonly SwarmClock _clock = new(TimeProvider.System);
    private readonly TimeSpan _interval = Setting.IntervalOf(count);
    private readonly MemberRecord[] _records = [.. Enumerable.Range(0, count).Select(number => new MemberRecord
    {
        Drone = $"drone-{number:0000}",
        Life = "1",
        Since = 1,
        Host = $"host-{number:0000}",
        Location = Setting.Locations[number % Setting.Locations.Length],
        State = MemberState.Joined,
        FollowsChanges = true,
        FollowsShifts = true,
        FollowsExactSchedule = true,
        WorksWithSpares = true,
    })];

    /// <summary>Takes part in the run until it is over. Returns the size of its largest document, in bytes.</summary>
    public async Task<int> RunAsync()
    {
        using var timer = new PeriodicTimer(RunTimings.HeartbeatPeriod / Turns);
        var (hash, version, largest) = (Setting.Names.Run(Setting.RunId), 0L, 0);
        RunDocument? document = null;
        for (var turn = 1; document is not { IsOver: true } && await timer.WaitForNextTickAsync(); turn++)
        {
            List<Register> beats = [], snapshots = [];
            var hasNews = false;
            for (var number = turn % Turns; document is not null && number < count; number += Turns)
            {
                var before = _records[number];
                var record = _records[number] = Follow(document, number, snapshots);
                hasNews |= record.State != before.State || record.Snapshot != before.Snapshot;
                beats.Add(new(MemberRecord.NameOf(record.Drone, record.Life), turn, SwarmJson.Write(record)));
            }

            await store.PutAsync(Setting.Names.Snapshots(Setting.RunId), [.. snapshots], [], null, default);
            var sent = TimeProvider.System.GetTimestamp();
            var channel = hasNews ? Setting.Names.LeaderChannel(Setting.RunId) : null;
            if (!(await store.PutAsync(hash, [.. beats], [], channel, default)).TryGet(out var reply, out _))
            {
                continue;
            }

            _clock.Add(sent, reply.Time);
            if (reply.Run > version && (await store.ReadAsync(hash, ["run"], default)).TryGet(out var read, out _)
                && SwarmJson.ReadRun(read["run"]).TryGet(out var later, out _))
            {
                (document, version, largest) = (later, read["run"].Version, Math.Max(largest, read["run"].Value.Length));
            }
        }

        return largest;
    }

    private MemberRecord Follow(RunDocument document, int number, List<Register> snapshots)
    {
        var record = _records[number];
        if (document.StartTime is not { } start)
        {
            var setsUpSwarm = document.SwarmSetUpBy == MemberRecord.NameOf(record.Drone, record.Life);
            return document.SwarmIsSetUp
                ? record with { State = MemberState.Armed, Check = new() { ConnectMs = 1 } }
                : record with { State = setsUpSwarm ? MemberState.SwarmSetUp : MemberState.Joined };
        }

        // Drones spread their snapshots over half an interval, but send the final one at once.
        var (runTime, duration) = (_clock.Now - start, TimeSpan.FromSeconds(seconds));
        var isFinal = runTime >= duration;
        var boundary = (int)((isFinal ? duration : runTime - (_interval / 2 * number / count)) / _interval);
        record = record with { RunTimeMs = runTime.TotalMilliseconds };
        if (boundary <= record.Snapshot || (isFinal && snapshots.Count >= 100))
        {
            return record;
        }

        var header = new SnapshotHeader(record.Drone, record.Life, 0, boundary, boundary * _interval, isFinal);
        var health = new DroneHealth { SchedulingDelay = new(3), Processors = 1, Elapsed = header.RunTime };
        var snapshot = _measurements.At(boundary, _interval, header, health);
        snapshots.Add(new(MemberRecord.NameOf(record.Drone, record.Life), boundary, snapshot));
        return record with { Snapshot = boundary, State = isFinal ? MemberState.Finished : record.State };
    }
}
