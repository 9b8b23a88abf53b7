using System.Collections.Immutable;
using System.Text.Json;
using Orca.Results;
using Orca.Results.Merging;
using Orca.Results.Series;
using Orca.Runs.Leading;
using Orca.Tests.Plans;

namespace Orca.Tests.Simulation;

/// <summary>The target metric 'queue'. For each second of a run, a function gives the value of each pod, or NaN.</summary>
internal sealed class SimulatedMetric(Func<double, double[]> valuesAt) : ITargetSource
{
    private const string Plan = """
        {
          "name": "driven", "package": "Driven.Tests@1.0.0", "seed": 1, "targetMetrics": { "queue": "queue" },
          "scenarios": { "open": { "load": [ { "rate": 10, "for": "10s" }, { "rate": 10, "for": "10s", "name": "late" } ] } }
        }
        """;

    /// <summary>Gets further keys of the plan.</summary>
    public string Layer { get; init; } = "{}";

    public string Name => "metric";

    public TimeSpan Delay => TimeSpan.Zero;

    /// <summary>Runs two stages of 10 s with the real leader. The second has the name 'late'.</summary>
    public RunReport Run(params string[] thresholds)
    {
        DrivenSwarm swarm = new();
        swarm.AddDrones(1);
        var result = swarm.Lead(PlanTexts.Plan(Plan, Layer, JsonSerializer.Serialize(new { thresholds })), sinks: [this]).Result;
        Assert.True(swarm.World.Run(() => result.IsCompleted, TimeSpan.FromMinutes(5)));
        return DrivenSwarm.Now(new ValueTask<RunResult>(result)).Report!;
    }

    public IEnumerable<SeriesValue> Read(TimeSpan from, TimeSpan to) =>
        from pod in valuesAt(to.TotalSeconds).Index()
        where !double.IsNaN(pod.Item)
        select new SeriesValue(RunSeries.Target, "queue", "", SeriesKind.Level, pod.Item) { Owner = $"pod={pod.Index}" };

    public Task<ImmutableArray<SeriesValue>> CompleteAsync(EndedLoad load, CancellationToken ct) =>
        Task.FromResult<ImmutableArray<SeriesValue>>([]);
}
