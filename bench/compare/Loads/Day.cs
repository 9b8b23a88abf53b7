using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Compare.Tools;
using Orca.Measurement;
using Orca.Measurement.Wire;
using Orca.Outputs.Files;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Reporting;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.Swarm.Redis;

namespace Orca.Compare.Loads;

/// <summary>Reports a long run of 100 endpoints at 1,000 requests a second, as fast as it can, and measures the memory.</summary>
/// <remarks>
/// Two processes record random times instead of sending requests, and pass their snapshots through pipes. The leader merges them, writes
/// its files, and keeps its log in Redis. Ten intervals before the end, it starts again from that log, like a leader that takes over.
/// </remarks>
internal sealed class Day(int seconds, int precision, int port)
{
    private const int Endpoints = 100, IterationsOfDrone = 5, Samples = 10;
    private const MeasuredPart Part = MeasuredPart.Measured;

    private static readonly MemberKey[] Members = [new("a", "1"), new("b", "1")];

    private readonly Reading _reading = [];
    private readonly RunStarted _started = new()
    {
        RunId = "day",
        Swarm = "bench",
        Plan = new()
        {
            Name = "day",
            Seed = 1,
            Precision = precision,
            Scenarios = [new() { Name = "shop", Test = "shop", MaxUsers = 50, Load = [new RateStage(10, 10, new(0, 0, seconds))] }],
        },
        Packages = [],
        Drones = [.. Members.Select((member, rank) => new ReportedDrone(member.Drone, member.Life, rank, "host"))],
        StartTime = DateTimeOffset.UnixEpoch,
    };

    public static Day From(Options options) => new(options.Number("seconds", 0), options.Number("precision", 3), options.Number("port", 0));

    /// <summary>Writes a snapshot for each character that the leader sends.</summary>
    public Reading RunDrone(int rank)
    {
        var (recorder, random) = (new Recorder(precision, ["shop"]), new Random(rank));
        using var output = new BinaryWriter(Console.OpenStandardOutput());
        for (var second = 1; Console.In.Read() >= 0; second++)
        {
            for (var i = 0; i < IterationsOfDrone; i++)
            {
                Iterate(recorder[0], random);
            }

            var (drone, life) = Members[rank];
            SnapshotHeader header = new(drone, life, 0, second, TimeSpan.FromSeconds(second), second == seconds);
            var bytes = SnapshotCodec.Encode(recorder.Cut(header, new() { SchedulingDelay = new(precision) }));
            output.Write(bytes.Length);
            output.Write(bytes);
        }

        return [];
    }

    public async Task<Reading> LeadAsync()
    {
        RedisOptions redis = new() { Endpoints = { $"127.0.0.1:{port}" } };
        await using var connection = new RedisConnection(redis, "leader", TimeProvider.System, NullLogger.Instance, new(1));
        var files = new FilesSink(Directory.CreateTempSubdirectory("orca-compare-").FullName);
        LeaderOptions options = new()
        {
            Leader = "leader",
            RunId = _started.RunId,
            Names = SwarmNames.Of("", _started.Swarm).TryGet(out var names, out _) ? names : throw new InvalidOperationException(),
            Store = new RedisSwarmStore(connection),
            Sinks = [files],
            Clock = TimeProvider.System,
            Random = new(1),
            Logger = NullLogger.Instance,
        };
        using Process first = StartDrone(0), second = StartDrone(1);
        await files.BeginAsync(_started, default);
        var term = RunVersion.NextTerm(0, options.Random);
        await LeadAsync(options, [first, second], term, 1, seconds - 10);
        await LeadAsync(options, [first, second], RunVersion.NextTerm(term, options.Random), seconds - 9, seconds);
        _reading["leader.end"] = PeakOf(Environment.ProcessId);
        foreach (var file in new DirectoryInfo(files.Folder).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            _reading[file.Name] = file.Length / 1e6;
        }

        Directory.Delete(files.Folder, recursive: true);
        return _reading;
    }

    private async Task LeadAsync(LeaderOptions options, Process[] drones, long version, int from, int to)
    {
        await using var log = new RunLog(options);
        var ledger = new RunLedger(_started);
        var (checkpoint, earlier) = await log.ReadIntervalsAsync(default);
        ledger.Restore(earlier, [], checkpoint: checkpoint);
        earlier.Clear();
        log.Open(version);
        for (var second = from; second <= to; second++)
        {
            var snapshots = Array.ConvertAll(drones, drone => new Register($"{drone.Id}", second, AddSnapshot(drone, ledger)));
            var interval = ledger.CloseIntervals(Members, TimeSpan.FromSeconds(second)).Single();
            var saved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            log.Add(interval, saved.SetResult);
            await Task.WhenAll(saved.Task, options.Sinks[0].IntervalAsync(interval, default).AsTask());
            if (log.NeedsCheckpoint)
            {
                log.Add(ledger.CreateCheckpoint());
            }

            if (second % (seconds / Samples) == 0)
            {
                await options.Store.PutAsync(options.Names.Snapshots(options.RunId), snapshots, [], null, default);
                await SampleAsync(second, drones[0], snapshots[0]);
            }
        }

        if (to == seconds)
        {
            var report = ledger.Complete(new() { EndTime = _started.StartTime.AddSeconds(to), RunTime = TimeSpan.FromSeconds(to) });
            await options.Sinks[0].EndAsync(Check(report), default);
        }
    }

    private RunReport Check(RunReport report)
    {
        var sent = (long)seconds * Members.Length * IterationsOfDrone * Endpoints;
        var inTotals = report.Scenarios[0].Measured.Endpoints.Sum(endpoint => endpoint.Http.Total!.Count);
        var (inChart, missing) = (report.Intervals.Sum(interval => interval.Total.Http!.Requests), report.Completeness.IntervalsMissing);
        return (inTotals, inChart, missing) == (sent, sent, 0)
            ? report
            : throw new InvalidOperationException($"Sent {sent}, totals {inTotals}, chart {inChart}, missing intervals {missing}");
    }

    private async Task SampleAsync(int second, Process drone, Register snapshot)
    {
        var info = (await Command.RunAsync($"redis-cli -p {port} info memory", Machine.All)).Output;
        _reading[$"redis.{second}"] = double.Parse(info.Split("used_memory_peak:")[1].Split('\r')[0], CultureInfo.InvariantCulture) / 1e6;
        _reading[$"leader.{second}"] = PeakOf(Environment.ProcessId);
        _reading[$"leader-heap.{second}"] = GC.GetTotalMemory(forceFullCollection: true) / 1e6;
        _reading[$"drone.{second}"] = PeakOf(drone.Id);
        _reading[$"snapshot.{second}"] = snapshot.Value.Length / 1e6;
        await Console.Error.WriteLineAsync(string.Join(' ', _reading.TakeLast(5)));
    }

    private static double PeakOf(int id)
    {
        using var process = Process.GetProcessById(id);
        return process.PeakWorkingSet64 / 1e6;
    }

    private static byte[] AddSnapshot(Process drone, RunLedger ledger)
    {
        // The drone prepares its next snapshot while the leader merges this one.
        drone.StandardInput.Write('.');
        var input = new BinaryReader(drone.StandardOutput.BaseStream);
        var bytes = input.ReadBytes(input.ReadInt32());
        ledger.Add(SnapshotCodec.Decode(bytes).TryGet(out var snapshot, out _) ? snapshot : throw new InvalidDataException());
        return bytes;
    }

    private Process StartDrone(int rank)
    {
        var line = $"{typeof(Day).Assembly.Location} load day-drone --rank {rank} --seconds {seconds} --precision {precision}";
        var drone = Process.Start(new ProcessStartInfo("dotnet", line) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        drone.StandardInput.Write('.');
        return drone;
    }

    private static void Iterate(ScenarioRecorder recorder, Random random)
    {
        var total = 0L;
        recorder.Started(Part);
        recorder.Late(Part, random.Next(50_000, 150_000));
        for (var i = 0; i < Endpoints; i++)
        {
            var (step, endpoint) = (recorder.StepOf($"page{i}"), recorder.Endpoints.NumberOf($"GET /page{i}"));
            var time = (long)(1e6 * Math.Pow(100, random.NextDouble()));
            recorder.Request(Part, new(step, endpoint) { Status = 200, FirstByte = time - random.Next(20_000), Total = time });
            recorder.Step(Part, step, time + random.Next(20_000));
            total += time;
        }

        recorder.Iteration(Part, total, total);
    }
}
