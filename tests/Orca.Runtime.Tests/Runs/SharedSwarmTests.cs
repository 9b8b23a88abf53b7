using Orca.Plans;
using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.TestKit;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>Several hosts and teams share a simulated swarm.</summary>
public sealed class SharedSwarmTests
{
    private static readonly RunTerms Queued = new() { QueueTimeout = TimeSpan.FromMinutes(1), HandsOver = true };

    private readonly DrivenSwarm _swarm = new();
    private readonly List<RunReport> _reports = [];

    [Fact]
    [Trait("Duration", "Slow")]
    public void Day_HandOversKeysAndMixedRuns_KeepsAllLaws() =>
        Seeds.Each(1, Seeds.Count(few: 15, many: 2_000), seed =>
        {
            var day = new SimulatedDay(seed);
            var faults = string.Join('\n', day.FindFaults());
            Assert.True(faults.Length == 0, $"{faults}\n{day.Trace}");
        });

    [Fact]
    [Trait("Duration", "Slow")]
    public void Outage_WithDeploymentsAndADashboard_GivesEachRunOneEndAndNoLoadAfterIt() =>
        Seeds.Each(1, Seeds.Count(few: 15, many: 1_000), seed =>
        {
            var outage = new SimulatedOutage(seed);
            var faults = string.Join('\n', outage.FindFaults());
            Assert.True(faults.Length == 0, $"{faults}\n{outage.Trace}");
        });

    [Fact]
    [Trait("Duration", "Slow")]
    public void Day_TwoLeadersCanWrite_IsFound() =>
        Assert.Contains(Enumerable.Range(1, 100), seed => new SimulatedDay(seed, Mutation.LeadersNotCompared).FindFaults().Any());

    [Theory]
    [InlineData(20, Verdict.Passed)]
    [InlineData(70, Verdict.Aborted)]
    public async Task Run_BehindAnother_WaitsForItsQueueTimeoutInsteadOfJoinTimeout(int seconds, Verdict verdict)
    {
        _swarm.AddDrones(1);
        _ = Start("soak", Plan(1, seconds));

        var report = await EndOf(Start("short", Plan(1) with { JoinTimeout = TimeSpan.FromSeconds(5) }));

        Assert.Equal(verdict, report.Verdict);
        Assert.Contains(report.Events, happened => happened.Text == "Waiting for drones: 1st in the queue, behind soak.");
        Assert.Equal(
            verdict == Verdict.Aborted,
            $"{report.Sentence}".Contains("no turn within 60 s (QueueTimeout). It was still behind soak.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(2, 10)]
    public void Place_FirstInLine_SaysWhenEnoughDronesAreFree(int quorum, int minutes)
    {
        _swarm.AddDrones(2);
        _ = Start("long", Plan(1, seconds: 590));
        _ = Start("short", Plan(1, seconds: 170));
        _ = Start("first", Plan(quorum));
        _ = Start("second", Plan(1));

        Assert.Equal((minutes, null), (_swarm.Line.PlaceOf("first")!.MinutesLeft, _swarm.Line.PlaceOf("second")!.MinutesLeft));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_QuorumExceedsTheSwarm_LetsOthersPassAndStartsWithAnotherDrone(bool isLineLost)
    {
        _swarm.Rewrite = one => isLineLost && SwarmJson.Read<RunDemand>(one) is { Run: "large" } ? one with { Version = 0 } : one;
        _swarm.AddDrones(2);
        var large = Start("large", Plan(3));

        Assert.Equal(Verdict.Passed, (await EndOf(Start("small", Plan(2)))).Verdict);
        Assert.Equal((1, 3), (_swarm.Line.PlaceOf("large")!.Lacking, _swarm.Line.WantedDrones));
        _swarm.AddDrone("drone-3");
        Assert.Equal(Verdict.Passed, (await EndOf(large)).Verdict);
    }

    [Fact]
    public async Task Run_AllDronesDeclinedIt_DoesNotWaitForTheirRuns()
    {
        _swarm.AddDrone("drone-1", DronePolicy.Any with { AllowedTargets = new(["shop"]) });
        var declined = Start("declined", Plan(1) with { Target = new("http://search/"), JoinTimeout = TimeSpan.FromSeconds(10) });
        var other = Start("other", Plan(1, seconds: 30));

        var report = await EndOf(declined);

        Assert.False(other.IsCompleted);
        Assert.DoesNotContain(report.Events, happened => happened.Code == "waiting-for-run");
    }

    [Fact]
    public void Line_RunningAndWaitingRuns_HasTheirPlacesAndWantedDrones()
    {
        _swarm.AddDrones(2);
        _ = Start("running", Plan(2, seconds: 60));
        _ = Start("abroad", Plan(3) with { Locations = [new("eu", 0.7), new("us", 0.3)] });
        _ = Start("first", Plan(2));
        _ = Start("second", Plan(1));

        var line = _swarm.Line;

        Assert.Null(line.PlaceOf("running"));
        Assert.Equal("Waiting for drones: 2nd in the queue, behind first.", $"{line.PlaceOf("second")}");
        Assert.Equal(3, line.PlaceOf("abroad")!.Number);
        Assert.Equal((3, 8), (line.WaitingRuns, line.WantedDrones));
        Assert.Equal(new Dictionary<string, int> { ["eu"] = 2, ["us"] = 1 }, line.WantedByLocation);
    }

    [Theory]
    [InlineData(2, "http://shop/other", true)]
    [InlineData(2, "http://shop:81/", false)]
    [InlineData(1, "http://shop/", false)]
    public async Task Reports_TwoRuns_NameEachOtherIfTheyLoadOneTargetAtOnce(int drones, string target, bool isShared)
    {
        _swarm.AddDrones(drones);
        var soak = Start("soak", Plan(1, seconds: 10));
        var brief = Start("brief", Plan(1) with { Target = new(target) });

        Assert.Equal(isShared, Names(await EndOf(soak), "brief"));
        Assert.Equal(isShared, Names(await EndOf(brief), "soak"));

        static bool Names(RunReport report, string other) =>
            report.Notes.Any(note => note.StartsWith($"Run {other} ({other}) loaded shop:80 at the same time", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Report_EveryDroneLogsMuch_HasABoundedSample()
    {
        _swarm.AddDrones(6);
        var run = Start("noisy", Plan(6, seconds: 4));
        foreach (var (worker, number) in _swarm.Workers.Assignments.SelectMany(_ => Enumerable.Range(0, 50), (one, i) => (one, i)))
        {
            worker.Logged!(number < 49 ? new(worker.Drone, false, $"{number} of {worker.Drone}") : new(worker.Drone, true, "No stock"));
        }

        var events = (await EndOf(run)).Events;

        Assert.Equal(20, events.Count(happened => happened.Code == "test-warning"));
        Assert.Equal("The test logged an error: No stock", Assert.Single(events, happened => happened.Code == "test-error").Text);
    }

    [Fact]
    public async Task HandOver_DuringTheLoad_AnotherHostLeadsAtOnceAndNothingIsMissing()
    {
        _swarm.AddDrones(2);
        var (leader, result, _) = _swarm.Lead(Plan(2, seconds: 8), terms: Queued);
        AddHosts();
        Pass(4);

        leader.HandOver();
        Pass(1.1);

        Assert.Equal(2, _swarm.Term);
        Assert.True(await result is { IsLedElsewhere: true, Report: null });
        Pass(10);
        Assert.Equal((Verdict.Passed, 40), (Assert.Single(_reports).Verdict, _swarm.Workers.Starts.Count));
    }

    [Fact]
    public void HandOver_JustAfterAStop_TheRunStillStops()
    {
        _swarm.AddDrones(1);
        var leader = _swarm.Lead(Plan(1, seconds: 60), terms: Queued).Run;
        AddHosts();
        Pass(4);

        leader.RequestStop("enough", interrupted: false, by: "bob");
        leader.HandOver();
        Pass(10);

        Assert.Equal((Verdict.Aborted, "bob"), (Assert.Single(_reports).Verdict, _reports[0].StoppedBy));
    }

    [Theory]
    [InlineData(90, Verdict.Passed)]
    [InlineData(200, Verdict.Aborted)]
    public void Adopt_WaitingRunWhoseDronesGaveUp_StartsOnlyWithinItsTime(int seconds, Verdict verdict)
    {
        _swarm.AddDrones(1);
        var leader = _swarm.Lead(Plan(2), terms: Queued).Run;
        Pass(2);
        leader.HandOver();
        Pass(seconds);
        Assert.Equal(0, _swarm.Line.WantedDrones);

        _swarm.AddDrone("drone-2");
        AddHosts();
        Pass(15);

        Assert.Equal(verdict, Assert.Single(_reports).Verdict);
    }

    [Fact]
    public async Task Follow_LeaderIsSlowToEnd_AddsNoEmptyIntervals()
    {
        _swarm.AddDrones(1);
        _swarm.Workers.WhileTearingDown = _ => Task.Delay(TimeSpan.FromSeconds(0.7), _swarm.World.Time);
        var leader = _swarm.Lead(Plan(1, seconds: 3)).Process;
        var following = _swarm.FollowAsync();
        _swarm.World.Run(() => _swarm.Document.Phase == RunPhase.Draining, TimeSpan.FromSeconds(10));
        leader.Freeze();
        Pass(10);
        leader.Thaw();

        var report = await _swarm.World.RunAsync(following, TimeSpan.FromSeconds(10));

        Assert.InRange(report!.Intervals.Length, 2, 3);
    }

    [Fact]
    public async Task Claim_UsedKey_GivesTheFirstRunOnlyForTheSameRequest()
    {
        Task<Outcome<RunKey>> ClaimAsync(string request, string run) =>
            RunKey.ClaimAsync(_swarm.Store, _swarm.Names, "nightly", request, run, TestContext.Current.CancellationToken);
        await ClaimAsync("shop", "run-1");

        Assert.Equal("run-1", Workshop.Good(await ClaimAsync("shop", "run-2")).Run);
        Assert.Equal(ProblemCode.KeyInUse, Assert.Single((await ClaimAsync("search", "run-3")).Problems).Code);
    }

    private static RunPlan Plan(int quorum, int seconds = 1) =>
        DrivenSwarm.Plan(quorum, rate: 5, seconds) with { Target = new("http://shop/") };

    private Task<RunResult> Start(string name, RunPlan plan)
    {
        var result = _swarm.Lead(plan with { Name = name }, id: name, terms: Queued).Result;
        Pass(2);
        return result;
    }

    private void AddHosts()
    {
        _ = new SimulatedHost(_swarm, "host1", new(1), _reports);
        _ = new SimulatedHost(_swarm, "host2", new(2), _reports);
    }

    private void Pass(double seconds) => _swarm.World.Run(() => false, TimeSpan.FromSeconds(seconds));

    private async Task<RunReport> EndOf(Task<RunResult> run) => (await _swarm.World.RunAsync(run, TimeSpan.FromMinutes(3))).Report!;
}
