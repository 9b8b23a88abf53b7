using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Orca.Plans;
using Orca.Runs.Leading;
using Orca.Swarm.Redis;

namespace Orca.SwarmBench;

/// <summary>Runs the real leader in one process, and prints its cost as one row.</summary>
internal static class LeaderSide
{
    public static async Task<int> RunAsync(string endpoint, int drones, int seconds)
    {
        var text = $$"""
            {
              "package": "Orca.Bench@1.0.0",
              "quorum": {{drones}},
              "locations": ["{{string.Join("\", \"", Setting.Locations)}}"],
              "scenarios": { "load": { "maxUsers": 1000000, "load": [ { "rate": {{drones * SyntheticMeasurements.PerSecond}}, "for": "{{seconds}}s" } ] } },
              "limits": { "lateness": "30s", "notStarted": 1, "delivered": 0 }, "grace": "10s", "seed": 42
            }
            """;
        if (!PlanFile.Read([new PlanLayer("bench", text)], new PlanReadOptions { PackageRequired = true }).TryGet(out var plan, out var problems))
        {
            await Console.Error.WriteLineAsync(string.Join('\n', problems));
            return 1;
        }

        await using var connection = Setting.Connect(endpoint, "leader");
        var (meter, began) = (new CostSink(), TimeProvider.System.GetUtcNow());
        var result = await new Leader(
            new LeaderOptions
            {
                Leader = "leader",
                RunId = Setting.RunId,
                Names = Setting.Names,
                Store = new RedisSwarmStore(connection),
                Sinks = [meter],
                Clock = TimeProvider.System,
                Random = new Random(1),
                Logger = NullLogger.Instance,
            },
            new PreparedRun(new(plan), new() { Root = new("Orca.Bench", "1.0.0"), Packages = [], Hash = new string('0', 64) }, [])).RunAsync(CancellationToken.None);
        if (result.Report is not { } report)
        {
            await Console.Error.WriteLineAsync(string.Join('\n', result.Problems));
            return 1;
        }

        foreach (var problem in result.Problems)
        {
            await Console.Error.WriteLineAsync($"{problem}");
        }

        var (before, after) = ((meter.Start - began).TotalSeconds, (TimeProvider.System.GetUtcNow() - meter.Start).TotalSeconds - seconds);
        var measured = (long)drones * seconds * SyntheticMeasurements.PerSecond;
        var totals = report.Totals.Started == measured ? "exact" : $"{report.Totals.Started:N0} of {measured:N0}";
        var lost = report.Drones.Count(drone => drone.Lost);
        await Console.Out.WriteLineAsync(string.Create(
            CultureInfo.InvariantCulture,
            $"| {drones:N0} | {meter.Row()} | {before:0.0} s | {after:0.0} s | {totals}{(lost > 0 ? $", {lost} lost" : "")} |"));
        return 0;
    }
}
