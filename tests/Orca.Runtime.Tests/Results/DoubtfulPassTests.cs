using System.Text.Json;
using Orca.Analysis.Capacity;
using Orca.Measurement;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results;

/// <summary>Runs whose thresholds hold without showing what their author wanted to know.</summary>
public sealed class DoubtfulPassTests
{
    [Theory]
    [InlineData("errors < 5", "errors < 5%")]
    [InlineData("shop/pay errors <= 10", "shop/pay errors <= 10%")]
    [InlineData("http.errors < 5", "http.errors < 5%")]
    [InlineData("failed.rate < 5", "errors < 5%")]
    [InlineData("shop/pay ok.rate > 0.99", "shop/pay errors < 1%")]
    [InlineData("p0.95 < 100ms", "p95 < 100ms")]
    [InlineData("shop P(0,99)<100", "shop p99 < 100ms")]
    [InlineData("active.p.999 <= 5s", "active.p99.9 <= 5s")]
    [InlineData("p1.0 < 100ms", "p100 < 100ms")]
    [InlineData("p0.25 < 100ms", "p25 < 100ms")]
    [InlineData("metric.rows.p0.95 < 100", "metric.rows.p95 < 100")]
    public void Finish_ThresholdInAnotherNotation_WarnsAndSuggestsTheLikelyForm(string threshold, string likely)
    {
        var report = FinishShop(threshold);

        Assert.Equal((Verdict.Passed, true), (report.Verdict, report.Sentence.IsWarning));
        Assert.Contains($"'{threshold}' passed, but", $"{report.Sentence}", StringComparison.Ordinal);
        Assert.Contains($", write '{likely}'.", $"{report.Sentence}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("checks > 0")]
    [InlineData("checks > 150")]
    [InlineData("checks.count > 40")]
    [InlineData("checks > 40%")]
    [InlineData("errors < 50")]
    [InlineData("errors < 500")]
    [InlineData("errors == 4")]
    [InlineData("dropped < 1")]
    [InlineData("failed.count < 5")]
    [InlineData("failed.rate < 5/s")]
    [InlineData("ok.rate > 10")]
    [InlineData("p1 < 100ms")]
    [InlineData("p0.1 < 1s")]
    [InlineData("p0.95 > 1ms")]
    [InlineData("p99.9 < 5s")]
    public void Finish_ThresholdThatIsMeantAsWritten_HasNoSuchWarning(string threshold)
    {
        var report = FinishShop(threshold);

        Assert.True(report.Thresholds[0].Passed);
        Assert.DoesNotContain(report.Remarks, remark => remark.Code == "threshold-ambiguous");
    }

    [Theory]
    [InlineData("checks > 150", true)]
    [InlineData("checks.count > 90", true)]
    [InlineData("checks > 40%", false)]
    public void Finish_LimitOnTheCountOfChecks_KeepsTheWarningOnFailedOnes(string threshold, bool warns) =>
        Assert.Equal(warns, $"{FinishShop(threshold).Sentence}".Contains("failed 200 of 400 times", StringComparison.Ordinal));

    [Theory]
    [InlineData("checks > 95", "checks > 95%", "checks.count > 95")]
    [InlineData("shop checks.'has title' >= 100", "shop checks.'has title' >= 100%", "shop checks.'has title'.count >= 100")]
    [InlineData("checks >= 1", "checks >= 100%", "checks.count >= 1")]
    [InlineData("checks>99.5", "checks > 99.5%", "checks.count > 99.5")]
    public void Read_ChecksThatCouldBeAShare_IsRejectedUnlessItIsOfAReport(string threshold, string share, string count)
    {
        var plan = FakeRun.Plan(FakeRun.Open("shop", 20, 1));
        var json = PlanFile.Write(plan with { Thresholds = Thresholds.Parse(threshold) });

        var problem = Assert.Single(PlanFile.Read([new("orca.json", json)], new()).Problems);

        Assert.Equal($"Write '{share}' for the share of passed checks, or '{count}' for their number.", problem.Advice);
        Assert.Equal(problem.Advice, Assert.Single(TrialRules.Create(plan, null, threshold).Problems).Advice);
        Assert.Equal(threshold, Assert.Single(Workshop.Good(PlanFile.ReadOfReport(JsonElement.Parse(json))).Thresholds).Text);
        Assert.Equal((false, 50), Judge(share));
        Assert.Equal((true, 200), Judge(count));

        static (bool, double?) Judge(string text)
        {
            var result = FinishShop(Workshop.Good(ThresholdText.ParseNew(text)).Text).Thresholds[0];
            return (result.Passed, result.Value);
        }
    }

    [Theory]
    [InlineData("checks > 0", null)]
    [InlineData("checks > 150", null)]
    [InlineData("checks > 0.99", null)]
    [InlineData("checks.count > 99%", "count")]
    [InlineData("checks.'count'.count > 5", "count")]
    [InlineData("checks.'item.count' > 150", "item.count")]
    public void ParseNew_ChecksWithOneMeaning_IsAccepted(string threshold, string? name) =>
        Assert.Equal(name, Workshop.Good(ThresholdText.ParseNew(threshold)).Statistic.Name);

    [Fact]
    public void Conclude_SearchWithAQuantile_WarnsInItsAnswer()
    {
        var run = new OracleRun(new([new("shop", [Load.Rate(1).For(seconds: 1)], [new Get("/home", Handling.Ignore)])], new()));
        var rules = Workshop.Good(TrialRules.Create(run.Plan, null, "p0.95 < 1s"));
        var trials = new SearchTrials(run.Plan, rules, new(From: 10, Max: 10, TimeSpan.FromSeconds(1)));
        while (trials.Search.Next is { } trial)
        {
            trials.Add(trial, run.Run(trials.CreatePlan(trial)));
        }

        Assert.EndsWith("If you mean the p95, write 'p95 < 1s'.", trials.Conclude().Sentence, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void FindLikely_AnyNumbers_GivesAShareOrAHigherPercentileOfTheSamePlace()
    {
        var random = new Random(9);
        string[] statistics = ["checks", "errors", "dropped", "ok.rate", "failed.rate", "p#", "p(#)", "first.p#", "metric.'a p0.5'.p#"];
        string[] numbers = ["0", "1", "1.0", "0.5", "0.95", "0,99", ".9", "5", "99", "100", "101", "0.0000001", "1e2", "1ms", "5%", "2/s"];
        string[] operators = ["<", "<=", ">", ">=", "==", "!="];
        var found = 0;
        for (var i = 0; i < 5_000; i++)
        {
            var text = $"{Any(["", " shop ", "shop/'a b' "])}{Any(statistics).Replace("#", Any(numbers))} {Any(operators)} {Any(numbers)}";
            if (ThresholdText.FindLikely(text) is { } likely)
            {
                var read = Thresholds.Parse(text)[0];
                Assert.Equal((read.Scenario, read.Step), (likely.Scenario, likely.Step));
                Assert.True(likely.InPercent || likely.Statistic.Rank > read.Statistic.Rank, $"'{text}' became '{likely.Text}'.");
                found++;
            }
        }

        Assert.InRange(found, 100, 5_000);

        string Any(string[] choices) => choices[random.Next(choices.Length)];
    }

    [Theory]
    [InlineData(3, "p95 < 300ms", Verdict.Passed, "all its iterations began during the warm-up.")]
    [InlineData(0, "p95 < 300ms", Verdict.Passed, "it started no iteration.")]
    [InlineData(3, "p95 < 1ms", Verdict.Failed, "all its iterations began during the warm-up.")]
    public void Finish_OneScenarioWasNeverMeasured_SaysSo(int inWarmUp, string threshold, Verdict verdict, string why)
    {
        var plan = FakeRun.Plan(FakeRun.Open("browse", 10, 8), FakeRun.Open("import", 1, 3));
        var run = new FakeRun(plan with { WarmUp = TimeSpan.FromSeconds(4), Thresholds = Thresholds.Parse(threshold) });
        run.Drones[0].Iterate(40, warmUp: true).Iterate(40).Iterate(inWarmUp, 1_000, scenario: 1, warmUp: true);

        var report = run.Finish(8);

        Assert.Equal((verdict, verdict == Verdict.Passed), (report.Verdict, report.Sentence.IsWarning));
        Assert.Contains($"'import' was never measured: {why}", $"{report.Sentence}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(double.NaN, "metric.size.max < 10", true, "Look for a division by zero")]
    [InlineData(double.PositiveInfinity, "metric.size.p95 < 10", true, "Look for a division by zero")]
    [InlineData(double.NaN, "p95 < 1s", false, "Look for a division by zero")]
    [InlineData(-3.0, "metric.size.min >= 0", true, "Add an offset, or use Gauge")]
    [InlineData(-3.0, "metric.size.mean > 1", true, "Add an offset, or use Gauge")]
    [InlineData(-3.0, "metric.size.max < 10", false, "Add an offset, or use Gauge")]
    [InlineData(9e9, "metric.size.max < 5000000", true, "Record large values as whole numbers")]
    [InlineData(9e9, "metric.size.p50 < 10", false, "Record large values as whole numbers")]
    [InlineData(9e9, "metric.size.count < 10", false, "Record large values as whole numbers")]
    [InlineData(double.NaN, "metric.size.count > 1", false, "Look for a division by zero")]
    public void Finish_MetricCouldNotTakeAValue_IsUndecidedIfThatCanMatter(double value, string threshold, bool matters, string advice)
    {
        var report = FinishMetric(threshold, recorder =>
            Array.ForEach([5.0, 5.0, value], each => recorder.Record(MeasuredPart.Measured, "size", each)));

        Assert.Equal((matters ? Verdict.Invalid : Verdict.Passed, matters), (report.Verdict, report.Thresholds[0].Undecided));
        Assert.False(report.Sentence.IsWarning);
        Assert.Contains(advice, matters ? report.Sentence.Advice : Assert.Single(report.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public void Finish_EvenTheClampedValueIsTooLarge_Fails() =>
        Assert.Equal(Verdict.Failed, FinishMetric("metric.size.max < 10", one => one.Record(MeasuredPart.Measured, "size", 9e9)).Verdict);

    [Fact]
    public void Finish_TimesAndWholeNumbersOutOfRange_GetTheirOwnAdvice()
    {
        var report = FinishMetric("p95 < 1s", recorder =>
        {
            recorder.Record(MeasuredPart.Measured, "age", TimeSpan.FromSeconds(-1));
            recorder.Record(MeasuredPart.Measured, "age", TimeSpan.FromHours(2));
            recorder.Record(MeasuredPart.Measured, "bytes", long.MaxValue);
        });

        Assert.Equal(
            [
                "Subtract the earlier time from the later one, and take both from one clock.",
                "Record longer times as whole numbers of seconds.",
                "Record them in a larger unit.",
            ],
            report.Notes.Select(note => note.Split("instead. ")[1]));
    }

    private static RunReport FinishMetric(string threshold, Action<ScenarioRecorder> record)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("shop", 10, 1)) with { Thresholds = Thresholds.Parse(threshold) });
        var recorder = new Recorder(3, ["shop"])[0];
        record(recorder);
        run.Drones[0].Iterate(10)[0].Add(recorder.Cut().Measured);
        return run.Finish(1);
    }

    // Of 20 iterations, 4 fail and 19 are slow. Half of 400 checks fail.
    private static RunReport FinishShop(string threshold)
    {
        var plan = FakeRun.Plan(FakeRun.Open("shop", 20, 1)) with { Thresholds = Thresholds.Parse(threshold, "errors < 50%") };
        var run = new FakeRun(plan);
        var work = run.Drones[0].Iterate(1).Iterate(15, 900).Iterate(4, 900, error: "Refused").Step("pay", 20, failed: 4)
            .Requests("pay", 16, "200").Requests("pay", 4, "500")[0];
        work.Checks["has title"] = new(200, 200);
        var rows = work.Metrics["rows"] = new(3) { Kind = MetricKind.Distribution, Recorded = 2 };
        rows.Values!.Record(1);
        rows.Values.Record(500);
        return run.Finish(1);
    }
}
