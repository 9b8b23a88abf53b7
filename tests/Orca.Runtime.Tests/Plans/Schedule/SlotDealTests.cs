using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Tests.Simulation;

namespace Orca.Tests.Plans.Schedule;

public sealed class SlotDealTests
{
    private static readonly TimeSpan Time = TimeSpan.FromSeconds(10);

    [Fact]
    public void GetSlots_NoLocations_AreThoseOfTheRanks() => Assert.Equal(
        [SlotSet.ForRank(0, 3), SlotSet.ForRank(1, 3), SlotSet.ForRank(2, 3)], SlotDeal.GetSlots(DrivenSwarm.Plan(3), ["eu", null, "eu"]));

    [Fact]
    public void GetSlots_AnySharesAndDrones_GiveEachSlotToOneDroneAndKeepTheShares() => Assert.All(Enumerable.Range(0, 100), seed =>
    {
        var dice = new Random(seed);
        var weights = Enumerable.Range(0, dice.Next(1, 6)).Select(_ => dice.Next(1, 100)).ToList();
        var shares = weights.Select((weight, i) => new LocationShare($"l{i}", 1.0 * weight / weights.Sum()));
        var plan = DrivenSwarm.Plan(1) with { Locations = [.. shares] };
        string[] drones = [.. plan.Locations.SelectMany(location => Enumerable.Repeat(location.Name, dice.Next(1, 12)))];
        dice.Shuffle(drones);

        var slots = SlotDeal.GetSlots(plan, drones);

        Assert.Equal(Enumerable.Range(0, slots[0].Total), slots.SelectMany(set => set.Slots).Order());
        Assert.All(slots, set => Assert.Equal(set, SlotSet.Parse(set.ToString())));
        var users = dice.Next(150, 5_000);
        foreach (var location in plan.Locations)
        {
            var own = slots.Where((_, rank) => drones[rank] == location.Name).ToList();
            Assert.InRange(own.Max(set => set.Count) - own.Min(set => set.Count), 0, 1);
            Assert.Equal(location.Share, 1.0 * own.Sum(set => set.CountBelow(users)) / users, tolerance: 0.01);
        }
    });

    [Fact]
    public void GetSlots_SeventyAndThirty_HoldWithinOnePointFromFiftyUsersOn()
    {
        var asia = SlotDeal.GetSlots(Split(new UsersStage(1, 1, Time)), ["eu", "asia", "eu", "eu"])[1];

        Assert.Equal(3, asia.CountBelow(10));
        Assert.All(Enumerable.Range(50, 4_000), users => Assert.Equal(0.3, 1.0 * asia.CountBelow(users) / users, tolerance: 0.01));
    }

    [Fact]
    public void Deal_Locations_GivesEachDroneTheRowsOfItsLoad()
    {
        Assert.Equal([700, 150, 150], Deal(new RateStage(100, 100, Time), rows: 1_000));
        Assert.Equal([7, 2, 1], Deal(new UsersStage(10, 10, Time), rows: 10));
        Assert.Equal([750, 250, 0], Deal(new IterationsStage(1_000, 4, Time), rows: 1_000));

        static int[] Deal(LoadStage stage, int rows) => RowDeal.Deal(Split(stage), drones: 3, rows, ["eu", "asia", "asia"]);
    }

    private static RunPlan Split(LoadStage stage) => new()
    {
        Name = "plan",
        Locations = [new("eu", 0.7), new("asia", 0.3)],
        Scenarios = [new() { Name = "s", Test = "t", MaxUsers = 100, Load = [stage] }],
    };
}
