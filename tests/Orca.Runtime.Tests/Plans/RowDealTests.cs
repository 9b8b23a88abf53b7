using Orca.Plans;
using Orca.Plans.Schedule;

namespace Orca.Tests.Plans;

public sealed class RowDealTests
{
    private static readonly TimeSpan Time = TimeSpan.FromSeconds(10);

    private static readonly Dictionary<string, LoadStage> Stages = new()
    {
        ["100 arrivals"] = new RateStage(10, 10, Time),
        ["100 iterations of 1 user"] = new IterationsStage(100, 1, Time),
        ["100 iterations of 3 users"] = new IterationsStage(100, 3, Time),
        ["3 users"] = new UsersStage(3, 3, Time),
        ["10 users"] = new UsersStage(0, 10, Time),
    };

    [Theory]
    [InlineData("100 arrivals", 101, 51, 50)]
    [InlineData("100 iterations of 1 user", 100, 100, 0)]
    [InlineData("100 iterations of 3 users", 100, 67, 33)]
    [InlineData("3 users", 300, 200, 100)]
    [InlineData("10 users", 10, 5, 5)]
    [InlineData("100 iterations of 1 user, 100 arrivals", 200, 150, 50)]
    [InlineData("100 iterations of 1 user, 10 users", 10, 5, 5)]
    [InlineData("100 iterations of 1 user; 100 arrivals", 200, 150, 50)]
    [InlineData("100 iterations of 1 user; 100 arrivals", 100, 50, 50)]
    [InlineData("100 iterations of 1 user; 100 arrivals", 1000, 500, 500)]
    public void Deal_TwoDrones_GivesEachWhatItsLoadNeeds(string scenarios, int rows, int first, int second)
    {
        var plan = new RunPlan { Name = "plan", Scenarios = [.. scenarios.Split("; ").Select(Create)] };

        Assert.Equal([first, second], RowDeal.Deal(plan, drones: 2, rows));

        static Scenario Create(string stages, int index) =>
            new() { Name = $"s{index}", Test = "t", MaxUsers = 100, Load = [.. stages.Split(", ").Select(stage => Stages[stage])] };
    }
}
