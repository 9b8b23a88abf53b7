using Orca.Outputs.Views;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Text;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>Runs with 70% of their load in eu, and 30% in asia. A drone's name begins with its location.</summary>
public sealed class LocationTests
{
    private static readonly TimeSpan Time = TimeSpan.FromSeconds(10);

    private readonly DrivenSwarm _swarm = new() { Locates = drone => drone.Split('-') is [var location, _] ? location : null };

    [Theory]
    [InlineData("arrivals", "eu-1 asia-1 asia-2 asia-3")]
    [InlineData("arrivals", "eu-1 eu-2 eu-3 asia-1")]
    [InlineData("users", "eu-1 asia-1 asia-2 asia-3")]
    [InlineData("iterations", "eu-1 eu-2 asia-1 asia-2 asia-3")]
    public async Task Run_UnequalNumbersOfDrones_KeepsTheShares(string kind, string drones)
    {
        LoadStage stage = kind switch
        {
            "arrivals" => new RateStage(100, 100, Time),
            "users" => new UsersStage(20, 20, Time),
            _ => new IterationsStage(1_000, 10, Time),
        };

        var report = await RunAsync(WithLoad(Plan(drones.Split(' ').Length), stage), drones);

        Assert.Equal(0.7, 1.0 * CountStarts("eu") / _swarm.Workers.Starts.Count, tolerance: 0.001);
        Assert.Equal([("asia", 0.3), ("eu", 0.7)], report.Locations!.Value.Select(one => (one.Name, one.PlannedShare)).Order());
        Assert.All(report.Drones, drone => Assert.Equal(_swarm.Locates(drone.Id), drone.Location));
        Assert.Equal(_swarm.Document.Shares.Select(share => $"{share.Slots}").Order(), report.Drones.Select(drone => drone.Slots!).Order());
        Assert.DoesNotContain(report.Events, happened => happened.Code == "shares-rounded");
    }

    [Fact]
    public async Task Run_FewUsers_ShowsTheSharesAsTheyWereRounded()
    {
        var report = await RunAsync(WithLoad(Plan(2), new IterationsStage(100, 4, Time)), "eu-1 asia-1");

        Assert.Equal((75, 25), (CountStarts("eu"), CountStarts("asia")));
        Assert.Equal([0.25, 0.75], report.Locations!.Value.Select(one => one.PlannedShare).Order());
        Assert.Equal((Verdict.Passed, "shares-rounded"), (report.Verdict, report.Sentence.Code));
        Assert.Contains("With 4 users, 'open' runs 75% in 'eu' and 25% in 'asia'.", report.Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_RateWithOneUser_SaysThatALocationGetsNothing()
    {
        var plan = WithLoad(Plan(2), new RateStage(10, 10, Time));

        var report = await RunAsync(plan with { Scenarios = [plan.Scenarios[0] with { MaxUsers = 1 }] }, "eu-1 asia-1");

        Assert.Contains("With 1 user, 'open' runs 100% in 'eu' and 0% in 'asia'.", report.Sentence.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_FewUsersAfterARate_SaysWhichStagesWereRounded()
    {
        var report = await RunAsync(WithLoad(Plan(2), new RateStage(10, 10, Time), new IterationsStage(100, 4, Time)), "eu-1 asia-1");

        var warning = Assert.Single(report.Events, happened => happened.Code == "shares-rounded");
        Assert.StartsWith("With 4 users in its stages without a rate, 'open' runs 75%", warning.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_DroneIsLostWithIterationsLeft_DoesNotCallAllDone()
    {
        _swarm.World.Time.After(TimeSpan.FromSeconds(3), () => _swarm.Drones["asia-1"].Kill());

        await RunAsync(WithLoad(Plan(2), new IterationsStage(1_000, 4, TimeSpan.FromMinutes(10))), "eu-1 asia-1");

        Assert.Equal("The remaining drones are done with their iterations.", _swarm.Document.Ended?.Reason);
    }

    [Fact]
    public async Task Run_MoreDronesThanTheQuorum_TakesThoseThatTheSharesNeed()
    {
        var plan = Plan(4) with { Quorum = new(3, 4, TimeSpan.FromSeconds(5)) };
        _swarm.Workers.WhilePreparing = drone => Task.Delay(TimeSpan.FromSeconds(drone == "asia-1" ? 4 : 0), _swarm.World.Time);

        var report = await RunAsync(plan, "eu-1 eu-2 eu-3 eu-4 asia-1 africa-1 anywhere");

        Assert.Equal(["asia-1", "eu-1", "eu-2", "eu-3"], report.Drones.Select(drone => drone.Id).Order());
        Assert.Equal(
            ["africa-1 takes no part, because it is in 'africa'.", "anywhere takes no part, because it has no location."],
            report.Events.Where(happened => happened.Code == "drone-elsewhere").Select(happened => happened.Text).Order());
        Assert.Equal(Verdict.Passed, report.Verdict);
    }

    [Fact]
    public async Task Run_NoDroneInALocation_NamesItWhileWaitingAndInTheEnd()
    {
        var report = await RunAsync(Plan(2) with { JoinTimeout = Time }, "eu-1 eu-2 Asia-1");

        Assert.Contains(report.Events, one => one.Text.StartsWith("Waiting for a drone in location 'asia',", StringComparison.Ordinal));
        Assert.Equal((Verdict.Aborted, "no-quorum"), (report.Verdict, report.Sentence.Code));
        Assert.Equal("No drone joined in location 'asia' within 10 s; the swarm has drones in 'Asia' and 'eu'.", report.Sentence.Text);
        Assert.Empty(_swarm.Workers.Starts);
    }

    [Fact]
    public async Task Run_DronesOfOtherLocations_DoNotCountForTheQuorum()
    {
        var report = await RunAsync(Plan(3) with { JoinTimeout = Time }, "eu-1 asia-1 us-1");

        Assert.Equal("2 of 3 drones joined within 10 s (asia-1, eu-1); none declined.", report.Sentence.Text);
    }

    [Fact]
    public async Task Run_DroneIsLost_KeepsItsLoadInItsLocation()
    {
        _swarm.World.Time.After(TimeSpan.FromSeconds(5), () => _swarm.Drones["asia-1"].Kill());

        await RunAsync(Plan(3, seconds: 20), "eu-1 asia-1 asia-2");

        Assert.Equal(1_400, CountStarts("eu"));
        Assert.Equal(150, _swarm.Workers.Starts.Count(start => start.Drone == "asia-2" && start.Number >= 1_500));
    }

    [Fact]
    public async Task Run_LastDroneOfALocationIsLost_MissesItsLoad()
    {
        _swarm.World.Time.After(TimeSpan.FromSeconds(5), () => _swarm.Drones["asia-1"].Kill());

        var report = await RunAsync(Plan(3, seconds: 20), "eu-1 eu-2 asia-1");

        Assert.Equal((Verdict.Invalid, 1_400), (report.Verdict, CountStarts("eu")));
        var remark = Assert.Single(report.Remarks, one => one.Code == "location-lost");
        Assert.StartsWith("Location 'asia' lost its last drone.", remark.Text, StringComparison.Ordinal);
        Assert.DoesNotContain(report.Events, happened => happened.Code == "slots-reassigned");
    }

    [Theory]
    [InlineData("asia-1", 3)]
    [InlineData("eu-1", 2)]
    public async Task Run_DroneCannotConnect_IsLeftOutOnlyIfItsLocationHasAnother(string cut, int loading)
    {
        _swarm.Workers.Connects = drone => drone == cut ? new() { Failure = "Connection refused" } : new() { ConnectMs = 1 };

        var report = await RunAsync(Plan(3) with { Quorum = new(2, 3, Time) }, "eu-1 eu-2 asia-1");

        Assert.Equal((loading, 700, 300), (report.Drones.Length, CountStarts("eu"), CountStarts("asia")));
    }

    [Fact]
    public async Task Run_SetUpFailsOnTheOnlyDroneOfALocation_IsAborted()
    {
        _swarm.Workers.FailsToSetUp = drone => drone == "asia-1" ? new("It failed.") : null;

        var report = await RunAsync(Plan(3) with { Quorum = new(2, 3, Time) }, "eu-1 eu-2 asia-1");

        Assert.Equal(Verdict.Aborted, report.Verdict);
        Assert.Equal("No drone is ready in location 'asia'; left out: asia-1: It failed.", report.Sentence.Text);
        Assert.Empty(_swarm.Workers.Starts);
    }

    [Theory]
    [InlineData(true, "(stopped)", " not started", "lost|unknown")]
    [InlineData(false, "(lost)", " unknown", "stopped|not started")]
    public async Task Run_OnlyDroneOfALocationGoes_SummarySaysHow(bool isStopped, string drone, string arrivals, string never)
    {
        Action end = isStopped ? () => _swarm.Drones["asia-1"].Stop() : () => _swarm.Drones["asia-1"].Kill();
        _swarm.World.Time.After(TimeSpan.FromSeconds(5), end);

        var report = await RunAsync(Plan(2, seconds: 20), "eu-1 asia-1");

        var load = report.Completeness.Scenarios.Single();
        var (missing, name) = (Assert.Single(WorkText.ListMissing(report, load)), DroneTables.Times(report).Rows[0].Cells[0]?.Text);
        Assert.Equal((Verdict.Invalid, $"{load.ArrivalsUnaccounted}{arrivals}", $"asia-1 {drone}"), (report.Verdict, missing, name));
        Assert.DoesNotMatch(never, report.Sentence.Text);
    }

    [Fact]
    public async Task Run_PlanWithoutLocations_TreatsAllDronesAlike()
    {
        _swarm.World.Time.After(TimeSpan.FromSeconds(5), () => _swarm.Drones["asia-1"].Kill());

        await RunAsync(DrivenSwarm.Plan(2, seconds: 20), "eu-1 asia-1");

        Assert.Equal(["128:0+2*64", "128:1+2*64", "128:0+1*128"], _swarm.Document.Shares.Select(share => $"{share.Slots}"));
        Assert.Equal(["eu"], _swarm.ShownDrones.Select(drone => drone.Location));
    }

    private static RunPlan Plan(int quorum, int seconds = 10) =>
        DrivenSwarm.Plan(quorum, seconds: seconds) with { Locations = [new("eu", 0.7), new("asia", 0.3)] };

    private static RunPlan WithLoad(RunPlan plan, params LoadStage[] stages) =>
        plan with { Scenarios = [plan.Scenarios[0] with { Load = [.. stages] }] };

    private int CountStarts(string location) => _swarm.Workers.Starts.Count(start => _swarm.Locates(start.Drone) == location);

    private async Task<RunReport> RunAsync(RunPlan plan, string drones)
    {
        Array.ForEach(drones.Split(' '), drone => _swarm.AddDrone(drone));
        return (await _swarm.LeadToItsEndAsync(plan)).Report!;
    }
}
