using Orca.Measurement;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Console;
using Orca.Results.Files;
using Orca.Results.Merging;

namespace Orca.Runs.Workers;

/// <summary>Does once what a leader in the same process does during the load, so that .NET compiles it before.</summary>
/// <remarks>Measured on one processor: the first interval otherwise takes 0.1 s from the users.</remarks>
internal static class ResultsWarmup
{
    public static async Task RunAsync(RunPlan plan, Snapshot snapshot)
    {
        var (drone, life) = (snapshot.Header.Drone, snapshot.Header.Life);
        var ledger = new RunLedger(new() { RunId = plan.Name, Swarm = plan.Name, Plan = plan, Packages = [], Drones = [new(drone, life, 0, drone)], StartTime = default });
        ledger.Add(snapshot);
        _ = ledger.CloseIntervals([new(drone, life)], plan.Duration).SelectMany(new ConsoleProgress(new(false)).Interval).ToList();
        var report = ledger.Complete(new() { EndTime = default, RunTime = plan.Duration });
        await IntervalsFile.WriteAsync(report, Stream.Null, CancellationToken.None);
        await RunReportJson.WriteAsync(report, Stream.Null, CancellationToken.None);
    }
}
