using Orca.Results;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>Limits on a metric of the target, which is the run time in seconds on one pod, and twice that on another.</summary>
public sealed class TargetThresholdTests
{
    [Theory]
    [InlineData("target.queue.max < 30", Verdict.Failed, 40)]
    [InlineData("target.queue.max < 30 during stage 1", Verdict.Passed, 20)]
    [InlineData("target.queue.min > 10 during late", Verdict.Passed, 11)]
    [InlineData("target.queue.mean < 31 during late", Verdict.Failed, 31)]
    public void Threshold_SeveralSeries_JudgesTheWorstInItsStage(string threshold, Verdict verdict, double value)
    {
        var report = new SimulatedMetric(at => [at, 2 * at]).Run(threshold);

        Assert.Equal((verdict, value), (report.Verdict, report.Thresholds[0].Value));
    }

    [Theory]
    [InlineData("target.queue.mean < 100", Verdict.Invalid)]
    [InlineData("target.queue.mean < 1", Verdict.Invalid)]
    [InlineData("target.queue.max < 100", Verdict.Invalid)]
    [InlineData("target.queue.max < 15", Verdict.Failed)]
    [InlineData("target.queue.max < 100 during late", Verdict.Passed)]
    public void Threshold_SamplesAreMissingForFiveSeconds_IsUndecidedUnlessTheyCannotMatter(string threshold, Verdict verdict) =>
        Assert.Equal(verdict, new SimulatedMetric(at => [at is > 2 and <= 7 ? double.NaN : at]).Run(threshold).Verdict);

    [Theory]
    [InlineData("""{ "iterations": 3, "users": 1, "for": "8s" }""", false)]
    [InlineData("""{ "rate": 5, "for": "8s" }""", true)]
    public void Threshold_LoadFollowsAnother_LeavesOutChoresTheWaitAndEachWarmUp(string first, bool countsFirst)
    {
        var layer = $$"""{ "warmUp": "5s", "scenarios": { "seed": { "load": [ {{first}} ] }, "open": { "startAfter": "seed" } } }""";

        var report = new SimulatedMetric(at => [at]) { Layer = layer }.Run("target.queue.mean < 100");

        var start = (int)report.Scenarios.Single(one => one.Name == "open").Period!.From.TotalSeconds;
        var seconds = Enumerable.Range(start + 6, 15).Concat(countsFirst ? [6, 7, 8] : []);
        Assert.Equal((Verdict.Passed, Math.Round(seconds.Average(), 6)), (report.Verdict, Math.Round(report.Thresholds[0].Value ?? 0, 6)));
    }

    [Fact]
    public void Sentence_SamplesAreMissing_SaysWhen() => Assert.Equal(
        "'target.queue.max < 100' is undecided: it was 20, but samples are missing from 2s to 7s.",
        new SimulatedMetric(at => [at is > 2 and <= 7 ? double.NaN : at]).Run("target.queue.max < 100").Sentence.Text);

    [Fact]
    public void Threshold_NoSamples_DoesNotPass() =>
        Assert.Equal(Verdict.Invalid, new SimulatedMetric(_ => []).Run("target.queue.max < 1").Verdict);
}
