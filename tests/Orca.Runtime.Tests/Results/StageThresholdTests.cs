using System.Text;
using Orca.Outputs.Console;
using Orca.Outputs.Files;
using Orca.Outputs.Files.Page;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results;

/// <summary>Thresholds on one stage, with real engines in simulated time. The load is 10/s, and then 30/s, for 10 s each.</summary>
public sealed class StageThresholdTests
{
    private static readonly Script Shop =
        new("shop", [Load.Rate(10).For(seconds: 10), Load.Rate(30).For(seconds: 10)], [new Get("/home", Handling.Ensure)]);

    private static readonly Case Overloaded = new([Shop], new() { Latency = 0, Capacity = 20 }) { Drones = 3 };

    [Theory]
    [InlineData("p95 < 300ms during stage 1", true, 50)]
    [InlineData("shop p95 < 300ms during stage 2", false, 4_800)]
    [InlineData("shop mean < 1s  DURING Stage 2 ", false, 2_540)]
    [InlineData("shop rate > 9/s during stage 1", true, 10)]
    [InlineData("shop rate > 25/s during stage 2", false, 20)]
    [InlineData("shop count == 300 during stage 2", true, 300)]
    [InlineData("shop http.errors < 1% during stage 2", true, 0)]
    public void Judge_SecondStageOverloadsTheTarget_ReadsOnlyItsStage(string threshold, bool holds, double value)
    {
        var report = Run(Overloaded, threshold);

        Assert.Equal(holds ? Verdict.Passed : Verdict.Failed, report.Verdict);
        Assert.Equal(value, report.Thresholds[0].Value!.Value, 0.02 * value);
    }

    [Fact]
    public async Task Judge_Broken_EveryOutputNamesTheStage()
    {
        const string Text = "shop p95 < 300ms during stage 2";
        var report = Run(Overloaded, Text);
        using MemoryStream junit = new(), page = new();

        await JUnitFile.WriteAsync(report, junit, TestContext.Current.CancellationToken);
        await ReportPage.WriteAsync(report, page, TestContext.Current.CancellationToken);

        Assert.Equal(report.Scenarios[0].Stages!.Value[1].Response!.P95, report.Thresholds[0].Value!.Value, 0.001);
        Assert.Matches(@"^shop p95 during stage 2 was 4\.\d+ s\. It must be less than 300 ms\.$", report.Reasons[0].Text);
        Assert.Matches($"✗ {Text}", string.Join('\n', new ConsoleSummary(report, new(false), 100).Write(quiet: false)));
        Assert.Contains("name=\"shop p95 &lt; 300ms during stage 2\"", Encoding.UTF8.GetString(junit.ToArray()), StringComparison.Ordinal);
        Assert.Matches(@"shop p95 during stage 2</h3>\s*<p>.*limit 300 ms", Encoding.UTF8.GetString(page.ToArray()));
        Assert.Equal(Text, Orca.TestKit.Workshop.Good(RunReportJson.Read(RunReportJson.Write(report))).Thresholds[0].Text);
    }

    [Theory]
    [InlineData("p95 < 30s during stage 1", true)]
    [InlineData("p95 < 30s during stage 2", false)]
    public void Judge_GraceCutsTheBacklog_OnlyThatStageIsUnknown(string threshold, bool holds)
    {
        var result = Run(Overloaded with { Grace = 1 }, threshold).Thresholds[0];

        Assert.Equal((holds, !holds, false), (result.Passed, result.Unknown, result.Undecided));
    }

    [Theory]
    [InlineData("p95 < 30s during stage 2")]
    [InlineData("errors < 1% during stage 2")]
    [InlineData("count < 5 during stage 2")]
    public void Judge_StageWithoutSamples_DoesNotHold(string threshold)
    {
        var result = Run(new([Shop], new() { FrozenFrom = 9.99 }) { Grace = 1 }, threshold).Thresholds[0];

        Assert.False(result.Passed);
        Assert.EndsWith("has no iteration that began in it and finished.", result.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(11, "errors < 60% during stage 2", Verdict.Passed)]
    [InlineData(11, "http.errors < 60% during stage 2", Verdict.Passed)]
    [InlineData(11, "errors < 60% during stage 1", Verdict.Failed)]
    [InlineData(11, "errors < 10% during stage 2", Verdict.Failed)]
    [InlineData(5, "errors < 60% during stage 2", Verdict.Failed)]
    [InlineData(5, "http.errors < 60% during stage 2", Verdict.Failed)]
    public void Judge_LimitOnFailures_ExcusesOnlyThoseOfItsStage(int failsFrom, string threshold, Verdict verdict)
    {
        var target = new TargetKind { Status = 500, FailsEvery = 2, Failing = "*", FailsFrom = failsFrom, FailsTo = 100 };

        Assert.Equal(verdict, Run(new([Shop], target), threshold).Verdict);
    }

    [Fact]
    public void Judge_ThinkTimeBreaksIt_OffersTheActiveTime()
    {
        var run = new Case([Shop with { Acts = [.. Shop.Acts, new Think(2, 2)] }], new());

        Assert.Equal("use-active-time", Run(run, "p95 < 1s during stage 2").Sentence.AdviceCode);
        Assert.Equal(Verdict.Passed, Run(run, "active.p95 < 1s during stage 2").Verdict);
    }

    [Fact]
    public void Judge_AbortingThresholdsOfAHealthyRun_WaitForTheirStage()
    {
        var run = new OracleRun(new([Shop with { Acts = [.. Shop.Acts, new Think(1, 5)] }], new()));
        var limits = Thresholds.Parse("rate > 9/s during stage 1", "rate > 29/s during stage 2", "active.p95 < 1s during stage 2");

        var report = run.Run(run.Plan with { Thresholds = [.. limits.Select(limit => limit with { Abort = true })] });

        Assert.Equal((Verdict.Passed, 20), (report.Verdict, report.RunTime.TotalSeconds));
    }

    [Fact]
    public void Judge_AbortedInTheFirstStage_DoesNotBlameTheSecond()
    {
        var run = new OracleRun(Overloaded);
        var limits = Thresholds.Parse("p50 < 1ms during stage 1", "p95 < 1s during stage 2");

        var report = run.Run(run.Plan with { Thresholds = [limits[0] with { Abort = true }, limits[1]] });

        Assert.Equal(limits[0].Text, Assert.Single(report.Reasons).Threshold);
        Assert.Equal((false, "Stage 2 of 'swarm' didn't begin."), (report.Thresholds[1].Passed, report.Thresholds[1].Reason));
    }

    [Fact]
    public void Judge_OnlyStageAfterTheWarmUp_HasTheFiguresOfItsScenario()
    {
        var results = Run(Overloaded with { WarmUp = 10 }, "p95 < 1s during stage 2", "p95 < 1s", "rate > 1/s during stage 2", "rate > 1/s")
            .Thresholds;

        Assert.All(results, result => Assert.NotNull(result.Value));
        Assert.Equal((results[1].Value, results[3].Value), (results[0].Value, results[2].Value));
    }

    [Fact]
    public void Judge_StageEndsEarlyWithinTheWarmUp_IsUndecidedAndSaysWhy()
    {
        var half = TimeSpan.FromSeconds(30);
        var shop = FakeRun.Scenario("shop", new IterationsStage(4, 4, half), new UsersStage(1, 1, half), new UsersStage(2, 2, half));
        var thresholds = Thresholds.Parse("shop p95 < 1s during stage 1");
        var run = new FakeRun(FakeRun.Plan(shop) with { WarmUp = TimeSpan.FromSeconds(10), Thresholds = thresholds });
        run.Ledger.Follow([new("", "shop", LoadChange.NextStage, TimeSpan.FromSeconds(2), "leader")]);
        run.Drones[0].Iterate(4, warmUp: true).Iterate(400).UserTime(82);

        var report = run.Finish(62);

        Assert.Equal((Verdict.Invalid, "shorten-warm-up"), (report.Verdict, report.Sentence.AdviceCode));
        Assert.Equal("'shop p95 < 1s during stage 1' is undecided. Stage 1 of 'shop' ended within the warm-up.", report.Sentence.Text);
    }

    [Theory]
    [InlineData("shop p95 < 1s during stage 5", "names stage 5, but 'shop' has only 4. Use a number from 1 to 4.")]
    [InlineData("admin p95 < 1s during stage 2", "'admin' has only 1. Remove 'during stage 2'.")]
    [InlineData("shop p95 < 1s during stage 3", "of 'shop', which has no load.")]
    [InlineData("shop p95 < 1s during stage 1", "which ends within the warm-up.")]
    [InlineData("p95 < 1s during stage 2", "each scenario has its own stages. Begin it with a scenario")]
    [InlineData("shop p95 < 1s during stage 0", "expected 'during stage' and a number from 1, or a stage's name, found 'during stage 0'.")]
    [InlineData("shop p95 < 1s during stage 99999999999", "expected 'during stage' and a number from 1")]
    [InlineData("shop p95 < 1s during peak", "names the stage 'peak', which the load doesn't have")]
    [InlineData("shop p95 < 1s in stage 2", "found 'in stage 2'. Write it like this: checkout p95 < 300ms during stage 2, or during")]
    [InlineData("shop p95 < 1 s stage 2", "expected 'during stage' and a number from 1")]
    [InlineData("shop checks > 99% during stage 2", "doesn't measure this statistic for each stage.")]
    public void Read_StageThatCannotBeJudged_IsOneProblem(string threshold, string expected)
    {
        var plan = $$"""
            { "warmUp": "5s", "thresholds": [ "{{threshold}}" ], "scenarios": {
              "shop": { "load": [ { "rate": 1, "for": "5s" }, { "rate": 2, "for": "5s" }, { "pause": "1s" }, { "rate": 3, "for": "5s" } ] },
              "admin": { "load": [ { "users": 1, "for": "9s" } ] } } }
            """;

        var problem = Assert.Single(PlanFile.Read([new("orca.json", plan)], new()).Problems);

        Assert.Contains(expected, $"{problem.What.Split(" (orca.json")[0]}. {problem.Advice}", StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Parse_AnyWordsAfterTheLimit_NeverDropsThem()
    {
        var random = new Random(4);
        string[] words = ["during", "stage", "during stage", "2", "12", "0", "-1", "eu", "'", "<", "\n", "٢"];
        var tails = Enumerable.Range(0, 5_000)
            .Select(_ => string.Join(' ', Enumerable.Range(0, random.Next(1, 4)).Select(_ => words[random.Next(words.Length)])));
        foreach (var tail in tails.Distinct())
        {
            var expected = tail.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries) switch
            {
                [] => "none",
                ["during", "stage", ("2" or "12") and var number] => number,
                ["during", "eu"] or ["during", "stage", "eu"] => "eu",
                _ => "rejected",
            };

            var found = ThresholdText.Parse($"p95 < 1s {tail}").TryGet(out var read, out _) ? $"{read.Stage}{read.StageName}" : "rejected";

            Assert.Equal((tail, expected), (tail, found is "" ? "none" : found));
        }
    }

    private static RunReport Run(Case drawn, params string[] thresholds)
    {
        var run = new OracleRun(drawn);
        return run.Run(run.Plan with { Thresholds = Thresholds.Parse(thresholds) });
    }
}
