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

    [Fact]
    public void Threshold_NoSamples_DoesNotPass() =>
        Assert.Equal(Verdict.Invalid, new SimulatedMetric(_ => []).Run("target.queue.max < 1").Verdict);
}
