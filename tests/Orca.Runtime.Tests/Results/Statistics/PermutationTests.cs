using Orca.Results;
using Orca.Results.Statistics;
using Orca.TestKit;

namespace Orca.Tests.Results;

public sealed class PermutationTests
{
    [Theory]
    [InlineData(3, 3, false)]
    [InlineData(4, 4, true)]
    [InlineData(3, 4, true)]
    [InlineData(18, 1, false)]
    [InlineData(19, 1, true)]
    [InlineData(200, 200, true)]
    public void Suffices_Runs_IfTheRealSplitCanBeOneInTwenty(int first, int second, bool expected) => Assert.Equal(expected, Permutation.Suffices(first, second));

    // Whatever the values are, the groups could have been any of the 70 splits.
    [Fact]
    public void Fuzz_AllSplitsOfTheSameRuns_RaiseAtMostOneAlarmInTwenty() => Fuzz.Run(10, random =>
    {
        double[][] figures = [.. Enumerable.Range(0, 4).Select(_ => Enumerable.Range(0, 8).Select(_ => Fuzz.OneOf(random, 0, 1, random.NextDouble(), 1 / random.NextDouble())).ToArray())];

        var alarms = Enumerable.Range(0, 256).Where(split => int.PopCount(split) == 4).Count(split =>
            Permutation.Compare([.. figures.Select(values => values.Index().OrderBy(run => (split >> run.Index) & 1).Select(run => run.Item).ToArray())], 4).Any(found => found.Low > 0 || found.High < 0));

        Assert.InRange(alarms, 0, 70 / 20);
    });

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(8)]
    [Trait("Duration", "Slow")]
    public void Compare_KnownDifference_IsInsideAbout95OfHundredIntervals(int runs)
    {
        var random = new Random(1);

        var inside = Enumerable.Range(0, 200).Count(_ =>
            Permutation.Compare([[.. Enumerable.Range(0, 2 * runs).Select(run => random.NextDouble() + random.NextDouble() + (run < runs ? 0 : 3))]], runs)[0] is { Low: < 3, High: > 3 });

        Assert.InRange(inside, 182, 198);
    }

    [Theory]
    [InlineData(0.2, 0.15, Finding.Slower)]
    [InlineData(-0.2, 0.15, Finding.Faster)]
    [InlineData(0.05, 0.01, Finding.Same)]
    [InlineData(0.08, 0.04, Finding.CannotTell)]
    [InlineData(0.2, 0.25, Finding.CannotTell)]
    public void Judge_Interval_GivesOneOfFourWords(double difference, double margin, Finding expected) => Assert.Equal(expected, new Estimate(difference, margin).Judge(0.1));

    [Fact]
    public void CountRunsToDecide_MarginTwiceTooWide_TakesFourTimesTheRuns() => Assert.Equal(20, new Estimate(0, 0.2).CountRunsToDecide(5, 0.1));
}
