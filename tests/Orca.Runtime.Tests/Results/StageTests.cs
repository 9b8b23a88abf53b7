using System.Collections.Immutable;
using Orca.Outputs.Files;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results;

/// <summary>The figures of stages, from real engines in simulated time.</summary>
public sealed class StageTests
{
    private static readonly Act Home = new Get("/home", Handling.Ignore);

    [Theory]
    [InlineData(1, 0.02, 0)]
    [InlineData(3, 1.5, 0)]
    [InlineData(2, 0.02, 4)]
    public void Stages_EdgeInsideAnInterval_HaveExactlyTheirOwnArrivals(int drones, double latency, double think)
    {
        var script = new Script("shop", [Rate(10, 2.5), Rate(30, 3.2)], [Home, new Think(think, think)]);

        var stages = Run(new([script], new() { Latency = latency }) { Drones = drones });

        Assert.Equal([("10/s", 25L, 25L, 0L), ("30/s", 96, 96, 0)], stages.Select(s => (s.Load, s.Finished, s.Requests, s.Unfinished)));
        Assert.Equal([10, 30], stages.Select(stage => Math.Round(stage.Rate, 6)));
        Assert.All(stages, stage => Assert.Equal(1000 * latency, (stage.Active ?? stage.Response)!.Max, 2.0));
    }

    [Theory]
    [InlineData(30, false)]
    [InlineData(1, true)]
    public void Stages_SecondOverloadsTheTarget_ShowWhatItFinished(double grace, bool isCut)
    {
        var stages = Run(Shop(Rate(10, 10), Rate(30, 10)) with { Target = new() { Latency = 0, Capacity = 20 }, Grace = grace });

        Assert.Equal([10, 20], stages.Select(stage => Math.Round(stage.Rate)));
        Assert.Equal(50, stages[0].Response!.Max, 2.0);
        Assert.InRange(stages[1].Response!.P95, 3_000, 5_000);
        Assert.Equal((300, isCut), (stages[1].Finished + stages[1].Unfinished, stages[1].Unfinished > 0));
    }

    [Fact]
    public void Stages_ClosedLoad_CountIterationsAcrossAnEdgeByTheirParts()
    {
        var load = Shop(Load.Users(2).For(seconds: 5), Load.Users(6).For(seconds: 5));

        Assert.Equal([1, 3], Run(load with { Target = new() { Latency = 2 } }).Select(stage => Math.Round(stage.Rate, 2)));
    }

    [Fact]
    public void Stages_WarmUpPauseAndIterations_CoverOnlyTheTimeOfTheirWork()
    {
        var load = Shop(Rate(5, 1), Rate(10, 2), Load.Pause(seconds: 1), Load.Iterations(50, 1).For(seconds: 9));

        Assert.Equal(
            [(2, 1.5, 3.0, 15L, 10.0), (4, 4, 5, 50, 50)],
            Run(load with { WarmUp = 1.5 })
                .Select(s => (s.Number, s.From.TotalSeconds, Math.Round(s.To.TotalSeconds, 1), s.Finished, Math.Round(s.Rate))));
    }

    [Fact]
    public void Stages_VeryMany_ShareRowsThatSaySo()
    {
        var stages = Run(Shop([.. Enumerable.Repeat(Rate(10, 0.2), 90)]));

        Assert.Equal(
            Enumerable.Range(0, 30).Select(i => ((3 * i) + 1, "3 stages", 6L)), stages.Select(s => (s.Number, s.Load, s.Finished)));
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Stages_OfGeneratedCases_AddUpToTheirScenario()
    {
        var staged = Enumerable.Range(1, 25)
            .Select(seed => new CaseGenerator(seed).Draw().With(one => one with { Load = [.. one.Load, Rate(3, 2)] }))
            .SelectMany(run => new OracleRun(run).Run().Scenarios).Where(scenario => scenario.Stages is not null).ToList();

        Assert.Contains(staged, scenario => scenario.Measured.Failed > 0);
        Assert.Contains(staged, scenario => scenario.Stages!.Value.Any(stage => stage.FailedRequests > 0));
        Assert.All(staged, scenario =>
        {
            // A stage counts an iteration as it ended, without a request that it left behind.
            var (whole, stages) = (scenario.Measured, scenario.Stages!.Value);
            Assert.Equal(
                (whole.Finished, whole.ResponseFailed?.Count ?? 0, whole.Response?.Max),
                (stages.Sum(stage => stage.Finished), stages.Sum(stage => stage.Failed), stages.Max(stage => stage.Response?.Max)));
        });
    }

    [Fact]
    public void Summary_OfAStoredReport_HasARowForEachStage()
    {
        var stored = RunReportJson.Write(new OracleRun(Shop(Rate(10, 2), Load.RampRate(10, 30).For(seconds: 2))).Run());

        var summary = SummaryFile.Write(Workshop.Good(RunReportJson.Read(stored)));

        Assert.Contains("| 1: 10/s | 20 | 0 | 10/s | 20 ms |", summary, StringComparison.Ordinal);
        Assert.Contains("| 2: 10 to 30/s | 40 | 0 | 20/s | 20 ms |", summary, StringComparison.Ordinal);
    }

    [Fact]
    public void Report_OneStage_HasNone() => Assert.Null(new OracleRun(Shop(Rate(10, 2))).Run().Scenarios[0].Stages);

    private static RateStage Rate(decimal rate, double seconds) => Load.Rate(rate).For(seconds: seconds);

    private static Case Shop(params ImmutableArray<LoadStage> load) => new([new("shop", load, [Home])], new());

    private static ImmutableArray<StageStatistics> Run(Case run) => new OracleRun(run).Run().Scenarios[0].Stages!.Value;
}
