using System.Runtime.Loader;
using Orca.Execution.Engine;
using Orca.Plans;
using Orca.Plans.Schedule;
using Orca.Runs.Workers;
using Orca.TestKit;
using Orca.Tests.Execution;
using Orca.Tests.Results;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>The scenarios of a plan together are spread evenly over the drones.</summary>
public sealed class SpreadTests
{
    [Theory]
    [InlineData("users")]
    [InlineData("iterations")]
    [InlineData("arrivals")]
    public void Shifts_AnySizes_GiveNoDroneTwoMoreThanAnother(string kind) => Assert.All(Enumerable.Range(0, 50), seed =>
    {
        var dice = new Random(seed);
        var (drones, sizes) = (dice.Next(1, 8), Enumerable.Range(0, dice.Next(1, 9)).Select(_ => dice.Next(1, 12)).ToList());
        var plan = FakeRun.Plan([.. sizes.Select((size, i) => FakeRun.Scenario($"s{i}", Stage(kind, size)))]);

        var placements = Placement.Choose(plan, new string?[drones], hasUniqueRows: false);

        var counts = Enumerable.Range(0, drones).Select(rank => SlotSet.ForRank(rank, drones))
            .Select(slots => sizes.Select((size, i) => slots.Shift(placements[i].Shift).CountBelow(size)).Sum()).ToList();
        Assert.Equal(sizes.Sum(), counts.Sum());
        Assert.InRange(counts.Max() - counts.Min(), 0, 1);
    });

    [Theory]
    [InlineData("users", 0, false, 0)]
    [InlineData("users", 1, false, 1)]
    [InlineData("users", 2, true, 1)]
    [InlineData("iterations", 0, false, 0)]
    [InlineData("iterations", 1, false, 1)]
    [InlineData("arrivals", 0, false, 0)]
    [InlineData("arrivals", 1, false, 1)]
    [InlineData("arrivals", 2, true, 1)]
    public async Task Engine_SecondScenario_RunsOnTheSecondDroneOrItsHeir(string kind, int rank, bool inherits, int iterations)
    {
        var test = new FakeLoadTest { Run = async (user, ct) => await Task.Delay(TimeSpan.FromSeconds(1.1), user.Context.Clock, ct) };
        await using var driven = new DrivenEngine(test, new Setting { Rank = rank, Drones = 3 }, Load.Pause(seconds: 0.2), Stage(kind, 1));
        var plan = FakeRun.Plan(FakeRun.Scenario("first", Stage(kind, 1)), driven.Plan.Scenarios[0]);
        var second = Placement.Apply(plan, Placement.Choose(plan, new string?[3], hasUniqueRows: false)).Scenarios[1];
        await using var engine = new LoadEngine(driven.Options with
        {
            Tests = [driven.Options.Tests[0] with { Scenario = second }],
            Dispatcher = new DrivenDispatcher(driven.Clock),
        });
        Assert.Null(await engine.SetUpAsync(driven.Share, TestContext.Current.CancellationToken));
        engine.ExtendLease(long.MaxValue);

        DrivenEngine.OffContext(() => engine.Start(driven.Share, driven.Clock.GetTimestamp()));
        if (inherits)
        {
            var slots = driven.Share.Slots.Union(SlotSet.ForRank(1, 3));
            DrivenEngine.OffContext(() => engine.Update(new(1, TimeSpan.FromSeconds(0.1), slots)));
        }

        driven.Advance(2.5);
        Assert.Equal(iterations, driven.Measured.Finished);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Leader_SecondScenario_IsShiftedUnlessRowsAreUnique(bool hasUniqueRows, int shift)
    {
        var swarm = new DrivenSwarm();
        swarm.Workers.SwarmSetUp = swarm.Workers.SwarmSetUp with { HasUniqueRows = hasUniqueRows };
        swarm.AddDrones(2);

        _ = swarm.Lead(DrivenSwarm.Plan(2) with { Scenarios = [FakeRun.Open("a", 1, 1), FakeRun.Open("b", 1, 1)] });
        swarm.World.Run(() => swarm.Workers.Places.Count == 2, TimeSpan.FromSeconds(10));

        Assert.Equal([shift, shift], swarm.Workers.Places.Select(place => place.Place.Placements[1].Shift));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, null)]
    public void Leader_DroneWithoutAUser_KeepsTheArrivalsOnTheOthers(int users, int? slots)
    {
        var swarm = new DrivenSwarm();
        swarm.AddDrones(2);
        var plan = DrivenSwarm.Plan(2) with { Scenarios = [FakeRun.Open("a", 1, 1) with { MaxUsers = users }] };

        _ = swarm.Lead(plan);
        swarm.World.Run(() => swarm.Workers.Places.Count == 2, TimeSpan.FromSeconds(10));

        var plans = swarm.Workers.Places.Select(one => Placement.Apply(plan, one.Place.Placements));
        Assert.Equal([slots, slots], plans.Select(one => one.Scenarios[0].ArrivalSlots));
    }

    [Fact]
    public void Spare_OfAScenarioWithFewerUsersThanDrones_JoinsWithTheSamePlacement()
    {
        var swarm = new DrivenSwarm();
        swarm.AddDrones(2);
        _ = swarm.Lead(DrivenSwarm.Plan(2) with { Scenarios = [FakeRun.Open("open", 1, 60) with { MaxUsers = 1 }] });
        swarm.World.Run(() => false, TimeSpan.FromSeconds(8));

        swarm.AddDrone("spare");
        swarm.Drones["drone-1"].Stop();

        Assert.True(swarm.World.Run(() => swarm.Document.Active.Any(entry => entry.Drone == "spare"), TimeSpan.FromSeconds(30)));
        Assert.Equal([true, true, true], swarm.Workers.Places.Select(one => Assert.Single(one.Place.Placements).HasFewUsers));
    }

    [Theory]
    [InlineData("Circular", "Random", false)]
    [InlineData("Unique", "Random", true)]
    [InlineData("Circular", "Unique", true)]
    public void UniqueFeedSearch_TestWithALibraryThatIsNotLoadedYet_SearchesBoth(string inTest, string inLibrary, bool isFound)
    {
        var library = TestCompiler.Compile("Rows", $$"""public class Rows { public object Of() => Orca.DataFeed.{{inLibrary}}("ab"); }""");
        var test = TestCompiler.Compile("Shop", $$"""class Shop { object Of() => Orca.DataFeed.{{inTest}}([new Rows()]); }""", library);
        var context = new AssemblyLoadContext("shop");
        context.Resolving += (_, _) => context.LoadFromStream(new MemoryStream(library));

        Assert.Equal(isFound, UniqueFeedSearch.FindsAny(context.LoadFromStream(new MemoryStream(test))));
    }

    [Theory]
    [InlineData("context.Drone.Index", true)]
    [InlineData("context.Drone is (0, _)", true)]
    [InlineData("context.Drone.Count", false)]
    [InlineData("new Names().Index + Names.Unique()", false)]
    public void UniqueFeedSearch_DroneIndex_IsFoundOnlyInOrcasType(string code, bool isFound)
    {
        var library = TestCompiler.Compile("Names", "public class Names { public int Index => 1; public static int Unique() => 2; }");
        var test = TestCompiler.Compile("Shop", $"class Shop {{ object Of(Orca.LoadTestContext context) => {code}; }}", library);
        var context = new AssemblyLoadContext("shop");
        context.Resolving += (_, _) => context.LoadFromStream(new MemoryStream(library));
        var loaded = context.LoadFromStream(new MemoryStream(test));

        Assert.Equal((isFound, false), (UniqueFeedSearch.FindsDroneIndex(loaded), UniqueFeedSearch.FindsAny(loaded)));
    }

    private static LoadStage Stage(string kind, int size) => kind switch
    {
        "users" => Load.Users(size).For(seconds: 1),
        "iterations" => Load.Iterations(size, size).For(seconds: 1),
        _ => Load.Rate(size).For(seconds: 1),
    };
}
