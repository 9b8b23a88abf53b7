using Orca.Results;
using Orca.Runs.Leading;
using Orca.Swarm;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>The size of the run document while drones come and go, and what leaders and drones make of a shortened one.</summary>
public sealed class RunHistoryTests
{
    private const int Rate = 10;
    private const int RoundSeconds = 15;

    private readonly DrivenSwarm _swarm = new(new Weather(new Random(1), slowMs: 20, requestLoss: 0, answerLoss: 0, messageLoss: 0));
    private readonly Queue<string> _working = [];
    private int _added;

    private int Size => _swarm.ReadRun()!.Value.Value.Length;

    private RunDocument Stored => _swarm.StoredDocumentOf("run-1");

    [Fact]
    [Trait("Duration", "Slow")]
    [Trait("Duration", "Long")]
    public async Task Soak_200ReplacedDrones_EndsWithAtMostTwiceTheDocumentAndExactTotals()
    {
        var (_, leader) = Begin(drones: 10, rounds: 50);
        var (atStart, largest) = (Size, 0);
        _swarm.DocumentPut = () => largest = Math.Max(largest, Size);
        Replace(rounds: 49, each: 4);
        leader.Kill();
        var (result, _) = _swarm.StandBy("second");
        Pass(seconds: 5);
        Replace(rounds: 1, each: 4);

        var report = await EndAsync(result);

        TestContext.Current.TestOutputHelper?.WriteLine($"{atStart} bytes at the start, at most {largest}, and {Size} at the end");
        Assert.InRange(Size, atStart, 2 * atStart);
        Assert.InRange(largest, atStart, 3 * atStart);
        AssertExact(report);
        Assert.Equal(Enumerable.Range(11, 200).Select(NameOf),
            report.Drones.Where(drone => drone.JoinedAt is not null).Select(one => one.Id).Order());
        Assert.Equal(Enumerable.Range(1, 200).Select(NameOf), report.Drones.Select(drone => drone.Replaces).OfType<string>().Order());
        Assert.Equal(200, report.Events.Count(happened => happened.Code == "drone-replaced"));
    }

    [Fact]
    public async Task KilledDrones_AreReplaced_LeaveTheDocumentButNotTheReport()
    {
        var (result, _) = Begin(drones: 3, rounds: 4);
        for (var round = 0; round < 4; round++)
        {
            _swarm.Drones[_working.Dequeue()].Kill();
            Pass(seconds: 7);
            Add();
            Pass(RoundSeconds - 7);
        }

        var report = await EndAsync(result);

        Assert.Equal((3, 6), (Stored.Roster.Length, Stored.Shares.Length));
        Assert.Equal(Enumerable.Range(1, 4).Select(NameOf), report.Drones.Where(drone => drone.Lost).Select(drone => drone.Id).Order());
        Assert.Equal(4, report.Events.Count(happened => happened.Code == "slots-reassigned"));
        Assert.Equal((Verdict.Invalid, InvalidCause.DroneLost), (report.Verdict, report.Reasons[0].Cause));
    }

    [Fact]
    public async Task LeaderWithoutTheHistory_TakesOver_KeepsTotalsExactAndUserIdsFresh()
    {
        var (_, leader) = Begin(drones: 2, rounds: 4);
        Replace(rounds: 2, each: 2);
        Assert.InRange(Stored.Roster.Length, 2, 4);
        leader.Kill();

        Register removal = new(RunHistory.RegisterName, long.MaxValue, default);
        DrivenSwarm.Now(_swarm.Store.PutAsync(_swarm.Names.Run("run-1"), [removal], [], null, default));
        var (result, _) = _swarm.StandBy("next");
        Pass(seconds: 5);
        Replace(rounds: 2, each: 2);

        AssertExact(await EndAsync(result));
    }

    [Fact]
    public async Task StoreAndLeader_FailTogetherAfterAReplacement_BlameNeitherTheTargetNorTheOtherDrones()
    {
        var (_, leader) = Begin(drones: 2, rounds: 2);
        _swarm.Drones[_working.Dequeue()].Kill();
        Pass(seconds: 7);
        Add();
        Pass(RoundSeconds);
        Assert.Equal(2, Stored.Roster.Length);
        leader.Kill();
        _swarm.Wipe();
        Pass(seconds: 3);

        var report = await EndAsync(_swarm.StandBy("second").Item1);

        Assert.Equal((Verdict.Invalid, InvalidCause.DroneLost), (report.Verdict, report.Reasons[0].Cause));
        Assert.StartsWith($"Redis lost the measurements of the predecessors of drone {NameOf(3)}, so", report.Sentence.Text);
    }

    private static string NameOf(int drone) => $"drone-{drone:000}";

    private (Task<RunResult> Result, SimulatedProcess Leader) Begin(int drones, int rounds)
    {
        Enumerable.Range(0, drones).ToList().ForEach(_ => Add());
        var plan = DrivenSwarm.Plan(drones, Rate, seconds: (rounds + 1) * RoundSeconds) with { Interval = TimeSpan.FromSeconds(5) };
        var (_, result, leader) = _swarm.Lead(plan);
        Assert.True(_swarm.World.Run(() => _swarm.Workers.Starts.Count > 0, TimeSpan.FromMinutes(1)));
        return (result, leader);
    }

    private void Add()
    {
        _working.Enqueue(NameOf(++_added));
        _swarm.AddDrone(NameOf(_added));
    }

    // In every second round, the new drones come only after the others have taken over the slots.
    private void Replace(int rounds, int each)
    {
        for (var round = 0; round < rounds; round++)
        {
            var old = Enumerable.Range(0, each).Select(_ => _swarm.Drones[_working.Dequeue()]).ToList();
            var areLate = round % 2 == 1 && _working.Count > 0;
            old.ForEach(_ => _swarm.World.Time.After(TimeSpan.FromSeconds(areLate ? 5 : 0.01), Add));
            Pass(seconds: 1);

            // One after the other: a drone that is leaving already takes over no slots.
            foreach (var drone in old)
            {
                drone.Stop();
                Pass(seconds: 0.5);
            }

            Pass(RoundSeconds - 1 - (0.5 * each));
        }
    }

    private void Pass(double seconds) => _swarm.World.Run(() => false, TimeSpan.FromSeconds(seconds));

    private async Task<RunReport> EndAsync(Task<RunResult> result)
    {
        var report = (await _swarm.World.RunAsync(result, TimeSpan.FromMinutes(2))).Report!;
        Assert.Empty(_swarm.Broken);
        return report;
    }

    private void AssertExact(RunReport report)
    {
        var planned = (int)report.Completeness.Scenarios.Single().ArrivalsPlanned;
        Assert.Equal(Enumerable.Range(0, planned), _swarm.Workers.Starts.Select(start => (int)start.Number).Order());
        Assert.Equal((Verdict.Passed, planned, planned),
            (report.Verdict, report.Totals.Started, report.Intervals.Sum(one => one.Total.Started)));
        Assert.Equal(_swarm.Workers.Starts.CountBy(start => start.Drone).Select(one => (one.Key, (long)one.Value)).Order(),
            report.Drones.Select(drone => (drone.Id, drone.Started)).Order());
        Assert.Equal(_added, _swarm.Workers.UserIds.Values.Distinct().Count());
    }
}
