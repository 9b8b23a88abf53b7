using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>A simulated swarm with a standby leader, five seconds into its load, whose Redis or leader fails.</summary>
public sealed class OutageTests
{
    private readonly DrivenSwarm _swarm = new(new Weather(new Random(1), slowMs: 2, requestLoss: 0, answerLoss: 0, messageLoss: 0));
    private readonly SimulatedProcess _leader;
    private readonly SimulatedProcess _standby;
    private readonly Task<RunResult>[] _results;

    public OutageTests()
    {
        _swarm.AddDrones(3);
        (_, var result, _leader) = _swarm.Lead(DrivenSwarm.Plan(3, seconds: 30));
        (var next, _standby) = _swarm.StandBy("standby");
        _results = [result, next];
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count >= 530, TimeSpan.FromMinutes(1)));
    }

    public static MatrixTheoryData<double, bool> Outages => new([4.6, 5, 5.3, 9, 12.1, 30], [false, true]);

    [Theory]
    [MemberData(nameof(Outages))]
    [Trait("Duration", "Slow")]
    public async Task Redis_AwayOrFull_IsTheCauseAndNoDroneIsLost(double seconds, bool isFull)
    {
        (_swarm.IsAway, _swarm.IsFull) = (!isFull, isFull);
        Wait(seconds);
        (_swarm.IsAway, _swarm.IsFull) = (false, false);

        var report = await EndAsync();

        Assert.Equal(InvalidCause.Medium, Assert.Single(report.Reasons).Cause);
        Assert.Matches("^Redis was away from [45][.0-9]*s to [.0-9]+s, so ", report.Sentence.Text);
        Assert.DoesNotContain(report.Drones, drone => drone.Lost);
        Assert.Equal(_swarm.Workers.Starts.Count, report.Totals.Started);
    }

    [Theory]
    [InlineData(7, false)]
    [InlineData(12, true)]
    public async Task Redis_BackLaterForOneDrone_TheLeaderWaitsLongerThanUsual(int later, bool isLost)
    {
        (_swarm.IsAway, _swarm.Drones["drone-2"].IsCutOff) = (true, true);
        Wait(8);
        _swarm.IsAway = false;
        Wait(later);
        _swarm.Drones["drone-2"].IsCutOff = false;

        Assert.Equal(isLost, (await EndAsync()).Drones.Any(drone => drone.Lost));
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData(1, 0)]
    public async Task Run_LeaderStandsStill_MentionsTheSwarmOnlyIfThereIsOne(int? localDrones, int warnings)
    {
        var swarm = new DrivenSwarm();
        swarm.AddDrones(1);
        var (_, result, leader) = swarm.Lead(DrivenSwarm.Plan(1), localDrones);
        Assert.True(swarm.World.Run(() => swarm.Workers.Starts.Count >= 200, TimeSpan.FromMinutes(1)));

        leader.Freeze();
        swarm.World.Run(() => false, TimeSpan.FromSeconds(3));
        leader.Thaw();
        var ended = await swarm.World.RunAsync(result, TimeSpan.FromMinutes(1));

        var events = ended.Report!.Events.Select(happened => happened.Text);
        Assert.Equal(warnings, events.Count(text => text.Contains("no response from the swarm", StringComparison.Ordinal)));
    }

    // A call that is under way times out during the sleep, and a machine that wakes up needs a moment for its network.
    public static MatrixTheoryData<double, double, double> Sleeps => new([0, 0.3, 1], [16, 400], [0, 2]);

    [Theory]
    [MemberData(nameof(Sleeps))]
    [Trait("Duration", "Slow")]
    public async Task Leader_SleepsAndLosesItsCalls_RedisIsNotTheCause(double before, double sleep, double after)
    {
        var swarm = new DrivenSwarm(new Weather(new Random(1), slowMs: 2, requestLoss: 0, answerLoss: 0, messageLoss: 0));
        swarm.AddDrones(2);
        var (_, result, leader) = swarm.Lead(DrivenSwarm.Plan(2, rate: 3, seconds: 300) with { LeaderTimeout = TimeSpan.FromSeconds(10) });
        Assert.True(swarm.World.Run(() => swarm.Workers.Starts.Count >= 6, TimeSpan.FromMinutes(1)));

        leader.IsCutOff = true;
        swarm.World.Run(() => false, TimeSpan.FromSeconds(before));
        leader.Freeze();
        swarm.World.Run(() => false, TimeSpan.FromSeconds(sleep));
        leader.Thaw();
        swarm.World.Run(() => false, TimeSpan.FromSeconds(after));
        leader.IsCutOff = false;
        var report = (await swarm.World.RunAsync(result, TimeSpan.FromMinutes(10))).Report!;

        Assert.Equal((Verdict.Invalid, "drones-gave-up"), (report.Verdict, report.Sentence.Code));
        Assert.Equal((900, swarm.Workers.Starts.Count), (report.Completeness.Scenarios[0].ArrivalsPlanned, report.Totals.Started));
    }

    // With these times, the leader and the drones reach the empty store in either order.
    public static TheoryData<double> DeafSeconds => [0.7, 0.95, 1.2, 1.45, 1.7, 1.95, 2.2, 2.45];

    [Theory]
    [MemberData(nameof(DeafSeconds))]
    public async Task Redis_LosesAStartThatItsLeaderGotNoAnswerFor_TheStartHolds(double deaf)
    {
        var swarm = new DrivenSwarm(new Weather(new Random(1), slowMs: 2, requestLoss: 0, answerLoss: 0, messageLoss: 0));
        swarm.AddDrones(2);
        var (_, result, leader) = swarm.Lead(DrivenSwarm.Plan(2, rate: 10));
        swarm.DocumentPut = () => leader.IsDeaf = swarm.Document.StartTime is not null;
        Assert.True(swarm.World.Run(() => leader.IsDeaf, TimeSpan.FromMinutes(1)));
        swarm.DocumentPut = null;
        var start = swarm.Document.StartTime;

        swarm.World.Run(() => false, TimeSpan.FromSeconds(deaf));
        swarm.Wipe();
        leader.IsDeaf = false;
        var report = (await swarm.World.RunAsync(result, TimeSpan.FromMinutes(1))).Report!;

        Assert.Equal(start, swarm.Document.StartTime);
        Assert.Equal((Verdict.Passed, 100), (report.Verdict, report.Totals.Started));
    }

    [Fact]
    public async Task Redis_NeverReturns_IsTheCause()
    {
        _swarm.IsAway = true;

        Assert.Matches("^Redis was away from .* are missing from the results", (await EndAsync()).Sentence.Text);
    }

    [Fact]
    public async Task Machine_StandsStill_RedisIsNotTheCause()
    {
        List<SimulatedProcess> drones = [.. _swarm.Drones.Values];
        drones.ForEach(drone => drone.Freeze());
        Wait(4.05);
        drones.ForEach(drone => drone.Thaw());

        Assert.Equal(InvalidCause.Generator, Assert.Single((await EndAsync()).Reasons).Cause);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 2)]
    public async Task LeaderAndRedis_LostAfterADroneFellSilent_AllButItsLastIntervalCounts(bool isDead, int later)
    {
        _swarm.Workers.StandingStill.Add("drone-1");
        if (isDead)
        {
            _swarm.Drones["drone-1"].Kill();
        }

        Wait(later);
        _leader.Kill();
        _swarm.Wipe();

        var report = await EndAsync();

        Assert.InRange(_swarm.Workers.Starts.Count - report.Totals.Started, 1, 34);
        Assert.InRange(_swarm.Document.Shares[^1].FromMs, 9_000, 12_500);
        Assert.Matches("^Orca lost drone drone-1, so [0-9]+ of 3,000 arrivals .* are missing from the results.$", report.Sentence.Text);
    }

    [Theory]
    [InlineData(0, 6)]
    [InlineData(3, 10)]
    [InlineData(4.2, 10)]
    [InlineData(4.6, 10)]
    public async Task Leader_LostAfterADrone_TheOthersTakeOverInTime(double later, int within)
    {
        var killedAt = _swarm.Workers.Starts[^1].At;
        _swarm.Drones["drone-2"].Kill();
        Wait(later);
        _leader.Kill();

        await EndAsync();

        Assert.InRange((_swarm.Document.Shares[^1].FromMs / 1000) - killedAt.TotalSeconds, 4, within);
    }

    // Around 4 s, the lease has ended, but the leader hasn't declared the drone lost yet.
    public static MatrixTheoryData<double, double> Standstills => new([3.7, 4, 4.3, 4.6], [0, 0.2]);

    [Theory]
    [MemberData(nameof(Standstills))]
    [Trait("Duration", "Slow")]
    public async Task TestsProcess_StandsStillAboutAsLongAsItsLease_MissesAtMostSevenAndAHalfSeconds(double seconds, double later)
    {
        Wait(later);
        _swarm.Workers.StandingStill.Add("drone-2");
        Wait(seconds);
        _swarm.Workers.StandingStill.Clear();

        await EndAsync();

        var missed = (3_000 - _swarm.Workers.Starts.Count) / (100 / 3.0);
        Assert.InRange(missed, 2, 7.5);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.1)]
    [InlineData(0.2)]
    [InlineData(0.3)]
    [InlineData(0.4)]
    [Trait("Duration", "Slow")]
    public async Task TestsProcess_WakesBeforeItCanBeLost_ResumesAtOnce(double later)
    {
        Wait(later);
        _swarm.Workers.StandingStill.Add("drone-2");
        Wait(3.85);
        _swarm.Workers.StandingStill.Clear();

        await EndAsync();

        Assert.InRange((3_000 - _swarm.Workers.Starts.Count) / (100 / 3.0), 2, 4.1);
    }

    [Fact]
    public async Task Resume_AfterTheDronesLeftAndTheClockOfRedisWentBack_ReportsTheWholeRun()
    {
        _leader.Kill();
        _standby.Kill();
        Wait(90);

        // That is how the start looks after such a jump.
        var run = _swarm.Document with { StartTime = _swarm.Document.StartTime!.Value.AddHours(1) };
        _swarm.Put(_swarm.Names.Run("run-1"), [new("run", 2L << 40, SwarmJson.Write(run))], [], null);
        var report = (await _swarm.World.RunAsync(_swarm.StandBy("late").Result, TimeSpan.FromMinutes(1))).Report!;

        Assert.Equal((Verdict.Passed, 30, 3_000), (report.Verdict, report.RunTime.Seconds, report.Totals.Started));
    }

    private void Wait(double seconds) => _swarm.World.Run(() => false, TimeSpan.FromSeconds(seconds));

    private async Task<RunReport> EndAsync()
    {
        Wait(150);
        return Assert.Single((await Task.WhenAll(_results.Where(result => result.IsCompleted))).Select(result => result.Report).OfType<RunReport>());
    }
}
