using Orca.Results;

namespace Orca.Tests.Results;

/// <summary>Whom the report blames for dropped arrivals if the plan allows few users.</summary>
public sealed class LowMaxUsersTests
{
    [Theory]
    [InlineData(500, 500, "The test allows too few users for iterations of 500 ms: ")]
    [InlineData(20, 980, "The target was too slow: ")]
    public void Judge_ArrivalsAreDropped_BlamesTheLimitIfTheFastestIterationNeedsMore(double fastest, double slowest, string expected)
    {
        var run = new FakeRun(FakeRun.Plan(FakeRun.Open("pay", 20, 2) with { MaxUsers = 5 }));
        for (var second = 1; second <= 2; second++)
        {
            run.Drones[0].Iterate(5, fastest, late: 0).Iterate(5, slowest, late: 0)[0].Dropped += 10;
            run.Report(second);
        }

        var report = run.Finish(2);

        Assert.Equal((Verdict.Failed, "arrivals-dropped"), (report.Verdict, report.Sentence.Code));
        Assert.StartsWith(expected, report.Sentence.Text, StringComparison.Ordinal);
        Assert.Equal(fastest == slowest, report.Sentence.Advice!.Contains("'maxUsers' above 10", StringComparison.Ordinal));
    }
}
