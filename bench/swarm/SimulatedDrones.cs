using Orca.Measurement;
using Orca.Swarm;

namespace Orca.SwarmBench;

/// <summary>Writes the heartbeats and snapshots of many drones, at the times at which real ones do.</summary>
/// <remarks>One processor can't parse the run document for thousands. So one drone reads it, and its bytes count for each.</remarks>
internal sealed class SimulatedDrones(ISwarmStore store, int count, int seconds, bool arePods)
{
    // Each turn writes the heartbeats of a fifth of the drones.
    private const int Turns = 5;

    private readonly SyntheticMeasurements _measurements = new();
    private readonly SwarmClock _clock = new(TimeProvider.System);
    private readonly TimeSpan _interval = Setting.IntervalOf(count);
    private readonly MemberRecord[] _records = CreateRecords(count, arePods);

    /// <summary>Takes part in the run. Returns the bytes of its largest document, and the most that all drones read for a change.</summary>
    public async Task<(int Document, long Change)> RunAsync()
    {
        using var timer = new PeriodicTimer(RunTimings.HeartbeatPeriod / Turns);
        var (hash, version, largest, mostRead) = (Setting.Names.Run(Setting.RunId), 0L, 0, 0L);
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
            var reader = new CountingStore(store);
            if (reply.Run > version && await CompressedRun.ReadAsync(reader, hash, document, reply.Run, default) is { } run
                && SwarmJson.ReadRun(run).TryGet(out var later, out _))
            {
                (document, version) = (later, run.Version);
                (largest, mostRead) = (Math.Max(largest, run.Value.Length), Math.Max(mostRead, reader.Bytes));
            }
        }

        return (largest, mostRead * count);
    }

    private static MemberRecord[] CreateRecords(int count, bool arePods)
    {
        var random = new Random(1);
        var numbered = Enumerable.Range(0, count).Select(number => new MemberRecord
        {
            Drone = $"drone-{number:0000}",
            Life = "1",
            Since = 1,
            Host = $"host-{number:0000}",
            Location = Setting.Locations[number % Setting.Locations.Length],
            State = MemberState.Joined,
            Check = new() { ConnectMs = 1 },
        });
        return [.. arePods ? numbered.Select(AsPod) : numbered];

        MemberRecord AsPod(MemberRecord record)
        {
            var name = $"orca-drone-{record.Location}-7d9f8b6c5d-{random.GetString("bcdfghjklmnpqrstvwxz2456789", 5)}";
            var check = new ConnectionCheck { ConnectMs = Math.Round(10 * random.NextDouble(), 3) };
            return record with { Drone = name, Host = name, Life = random.GetHexString(8, lowercase: true), Check = check };
        }
    }

    private MemberRecord Follow(RunDocument document, int number, List<Register> snapshots)
    {
        var record = _records[number];
        if (document.StartTime is not { } start)
        {
            var setsUpSwarm = document.SwarmSetUpBy == MemberRecord.NameOf(record.Drone, record.Life);
            return document.SwarmSetUp is not null
                ? record with { State = MemberState.Armed }
                : setsUpSwarm ? record with { State = MemberState.SwarmSetUp, SwarmSetUp = SwarmSetUp.None }
                : record with { State = MemberState.Joined };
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
