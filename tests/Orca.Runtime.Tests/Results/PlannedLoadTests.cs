using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Results.Merging;

namespace Orca.Tests.Results;

public sealed class PlannedLoadTests
{
    [Fact]
    public void Arrivals_RoundedRampEndsOnAnArrival_CountsThoseThatStart()
    {
        var load = Plan(new(17.666667m, 21, TimeSpan.FromSeconds(3)));
        var end = load.Scenario.End;

        Assert.Equal((58, 58L, 0L), (CountStarts(load), load.Arrivals(TimeSpan.Zero, end), load.Arrivals(end, end * 2)));
    }

    [Fact]
    public void Arrivals_BackToThePlanInsideARamp_GainNoneByRounding()
    {
        var load = Plan(new(11, 21, TimeSpan.FromSeconds(9)));
        var change = new LoadChange("1", "open", ManualLoad.Planned, TimeSpan.FromSeconds(6), "operator");

        load.Follow([change]);

        Assert.Equal((144, 144L), (CountStarts(load, change), load.Arrivals(TimeSpan.Zero, load.Scenario.End)));
    }

    private static PlannedLoad Plan(RateStage stage) => PlannedLoad.CreateAll(new()
    {
        Name = "ramp",
        Scenarios = [new() { Name = "open", Test = "t", MaxUsers = 10, Load = [stage] }],
    })[0];

    private static int CountStarts(PlannedLoad load, params LoadChange[] changes)
    {
        var count = 0;
        for (var cursor = ScenarioSchedule.Create(load.Scenario, 0).With(changes).Arrivals(); cursor.TryPeek(out _); cursor.Advance())
        {
            count++;
        }

        return count;
    }
}
