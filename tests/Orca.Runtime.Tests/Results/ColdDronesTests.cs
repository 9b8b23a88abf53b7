namespace Orca.Tests.Results;

public sealed class ColdDronesTests
{
    [Theory]
    [InlineData(7, "laptop", 50, 0, true)]
    [InlineData(2, "laptop", 50, 0, false)]
    [InlineData(7, null, 50, 0, false)]
    [InlineData(7, "laptop", 23, 0, false)]
    [InlineData(7, "laptop", 50, 1, false)]
    public void Finish_SlowStart_IsNotedOnlyForCrowdedDrones(int drones, string? host, int first, int warmUp, bool isNoted)
    {
        var plan = FakeRun.Plan(FakeRun.Open("pay", 10 * drones, 5)) with { WarmUp = TimeSpan.FromSeconds(warmUp) };
        var run = new FakeRun(plan, drones, host: host);
        for (var second = 1; second <= 5; second++)
        {
            foreach (var drone in run.Drones)
            {
                drone.Iterate(10, second == 1 ? first : 20, late: 0, warmUp: second <= warmUp);
            }

            run.Report(second);
        }

        const string Note = "The p99 was 50 ms at first, and about 20 ms later. That can be the drones' own start, "
            + "because 7 of them share 2 CPUs. To leave it out, set 'warmUp' to a few seconds.";
        Assert.Equal(isNoted ? [Note] : [], run.Finish(5).Notes);
    }
}
