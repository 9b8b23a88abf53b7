using Orca.Measurement;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Reporting;

namespace Orca.Runs.Workers;

/// <summary>Does once what a leader in the same process does during the load, so that .NET compiles it before.</summary>
/// <remarks>Measured on one processor: the first interval otherwise takes 0.1 s from the users.</remarks>
internal static class ResultsWarmup
{
    public static async Task RunAsync(RunPlan plan, Snapshot snapshot)
    {
        var (drone, life) = (snapshot.Header.Drone, snapshot.Header.Life);
        var ledger = new RunLedger(new() { RunId = plan.Name, Swarm = plan.Name, Plan = plan, Packages = [], Drones = [new(drone, life, 0, drone)], StartTime = default });
        ledger.Add(snapshot with { Header = snapshot.Header with { RunTime = plan.Interval, Final = false } });
        var intervals = ledger.CloseIntervals([new(drone, life)], plan.Duration);
        _ = intervals.SelectMany(new ConsoleProgress(new(false)).Interval).ToList();
        try
        {
            await WriteFilesAsync(intervals[0], ledger.Complete(new() { EndTime = default, RunTime = plan.Duration }));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Without a temporary folder, the first interval is only slower.
        }
    }

    private static async Task WriteFilesAsync(RunInterval interval, RunReport report)
    {
        var folder = Directory.CreateTempSubdirectory("orca-warm-up-").FullName;
        try
        {
            await new HdrLogs(folder, report.Scenarios.Select(scenario => scenario.Name), report.EndTime).AppendAsync(interval, CancellationToken.None);
            using var unfinished = new UnfinishedReport(folder);
            await unfinished.AddAsync(interval with { Detail = interval.Detail! with { ReportSoFar = report } }, CancellationToken.None);
            await Task.WhenAll(IntervalCsv.All.Select(csv => csv.AppendAsync([interval], folder, CancellationToken.None)));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
