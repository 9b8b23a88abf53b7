using System.Collections.Immutable;
using BenchmarkDotNet.Attributes;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Results.Facts;
using Orca.Results.Merging;
using Orca.Results.Thresholds;

namespace Orca.Benchmarks;

/// <summary>Measures the evaluation of ten thresholds, as a leader does for aborting ones after each interval.</summary>
public class Thresholds
{
    private readonly JudgedWork _work;
    private readonly ImmutableArray<Threshold> _thresholds =
    [
        .. new[]
        {
            "load p50 < 50ms", "load p99 < 250ms", "load p99.9 < 1s", "load service.p99 < 250ms", "load errors < 1%",
            "load rate > 1/s", "load mean < 100ms", "load/pay p95 < 100ms", "load/pay errors < 1%", "load dropped < 1%",
        }.Select(text => ThresholdText.Parse(text).ValueOrThrow()),
    ];

    public Thresholds()
    {
        var plan = new RunPlan { Name = "plan", Scenarios = [new Scenario { Name = "load", Test = "load", MaxUsers = 100, Load = [new RateStage(100, 100, TimeSpan.FromMinutes(5))] }], Seed = 42 };
        var set = new ScenarioMeasurement(3);
        var pay = set.Steps["pay"] = new StepMeasurement(3);
        foreach (var value in Samples.Of(30_000))
        {
            set.Started++;
            set.ResponseOk.Record(value);
            set.ServiceOk.Record(value);
            pay.Ok++;
            pay.Service.Record(value);
        }

        var run = new RunStarted { RunId = "run", Swarm = "swarm", Plan = plan, Packages = [], Drones = [], StartTime = DateTimeOffset.UnixEpoch };
        var work = new MeasuredWork(plan, [set], [new ScenarioMeasurement(3)]);
        _work = new(plan, PlannedLoad.CreateAll(plan), work, TimeSpan.FromMinutes(5), new DroneDelays(run, [], lostDrone: false));
    }

    [Benchmark]
    public int TenThresholds() => _thresholds.Count(threshold => ThresholdJudge.Judge(threshold, _work).Passed);
}
