using System.Diagnostics;
using Orca.Measurement;
using Orca.Outputs.Files;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Reporting;

namespace Orca.Benchmarks;

/// <summary>Leads a run of 200 iterations per second with 10 steps under a driven clock, and prints the leader's memory and the size of the files.</summary>
internal static class LongRun
{
    private const int Rate = 200;
    private const MeasuredPart Part = MeasuredPart.Measured;

    public static async Task RunAsync(TimeSpan duration, string folder)
    {
        var plan = new RunPlan { Name = "long", Seed = 1, Scenarios = [new() { Name = "shop", Test = "shop", MaxUsers = 100, Load = [new RateStage(Rate, Rate, duration)] }] };
        var started = new RunStarted { RunId = "run", Swarm = "default", Plan = plan, Packages = [], Drones = [new("drone", "life", 0, "host")], StartTime = DateTimeOffset.UnixEpoch };
        var (ledger, sink, drone, random) = (new RunLedger(started), new FilesSink(folder), new Recorder(plan.Precision, ["shop"]), new Random(1));
        int[] steps = [.. Enumerable.Range(0, 10).Select(step => drone[0].StepOf($"step {step}"))];
        await sink.BeginAsync(started, default);
        for (var second = 1; second <= duration.TotalSeconds; second++)
        {
            for (var i = 0; i < Rate; i++)
            {
                Iterate(drone[0], steps, random);
            }

            var now = TimeSpan.FromSeconds(second);
            ledger.Add(drone.Cut(new("drone", "life", 0, second, now, now == duration), new() { SchedulingDelay = new(plan.Precision) }));
            foreach (var interval in ledger.CloseIntervals([new("drone", "life")], now))
            {
                await sink.IntervalAsync(interval, default);
            }
        }

        var heap = GC.GetTotalMemory(forceFullCollection: true);
        await sink.EndAsync(ledger.Complete(new() { EndTime = started.StartTime + duration, RunTime = duration }), default);
        using var process = Process.GetCurrentProcess();
        Console.WriteLine($"heap at the end of the load {heap / 1e6:0.0} MB, peak of the process {process.PeakWorkingSet64 / 1e6:0} MB");
        foreach (var file in new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            Console.WriteLine($"{file.Name} {file.Length / 1e6:0.0} MB");
        }
    }

    private static void Iterate(ScenarioRecorder recorder, int[] steps, Random random)
    {
        var total = 0L;
        recorder.Started(Part);
        recorder.Late(Part, random.Next(50_000, 150_000));
        foreach (var step in steps)
        {
            var time = (long)(2e6 * (1 - Math.Log(1 - random.NextDouble())));
            recorder.Request(Part, new(step, recorder.Endpoints.NumberOf("GET /")) { Status = 200, BytesReceived = 1_000, FirstByte = time, Total = time });
            recorder.Step(Part, step, time);
            total += time;
        }

        recorder.Iteration(Part, total, total);
    }
}
