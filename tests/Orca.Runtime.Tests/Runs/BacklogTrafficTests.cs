using Orca.Measurement.Wire;
using Orca.Results;
using Orca.Swarm;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>Four drones send 20,000 messages in 20 s, with a backlog of 5,000.</summary>
public sealed class BacklogTrafficTests
{
    private const int Messages = 20_000;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly DrivenSwarm _swarm = new();
    private readonly List<(string Reader, Register Register)> _read = [];

    public BacklogTrafficTests()
    {
        _swarm.RegisterRead = (process, register) => _read.Add((process.Name, register));
        _swarm.AddDrones(4);
    }

    private static Orca.Plans.RunPlan Plan => SimulatedBroker.AddTo(DrivenSwarm.Plan(4, rate: 100, seconds: 20));

    [Fact]
    public async Task Drones_Backlog_ReadFewReceiptsAndEachOnce()
    {
        AssertExact((await _swarm.LeadToItsEndAsync(Plan)).Report!);

        var receipts = _read.Where(one => one is ("drone-1", { Name: "queues" })).Select(one => one.Register.Version).ToList();
        Assert.InRange(receipts.Count, 2, 4);
        Assert.Distinct(receipts);
        Assert.InRange(CountPartialSnapshots(), 4 * 17, 4 * 20);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task NewLeader_InTheBacklog_HasExactTotals(bool losesData)
    {
        var leader = _swarm.Lead(Plan).Process;
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(9));
        leader.Kill();
        if (losesData)
        {
            _swarm.Wipe();
        }

        AssertExact((await _swarm.World.RunAsync(_swarm.StandBy("heir").Result, Limit)).Report!);
    }

    [Fact]
    public async Task NewLeader_ADroneDiedWithTheOldOne_HasItsAcknowledgedMessages()
    {
        var leader = _swarm.Lead(Plan).Process;
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(9));
        leader.Kill();
        _swarm.Drones["drone-3"].Kill();

        var report = (await _swarm.World.RunAsync(_swarm.StandBy("heir").Result, Limit)).Report!;

        Assert.Empty(_swarm.Workers.Broker.Check(report, _swarm));
        Assert.InRange(report.Queues!.Value[0].Unknown, 0, Messages / 20);
    }

    [Fact]
    public async Task Follower_BeginsInTheBacklog_ShowsItInEachInterval()
    {
        _swarm.Lead(Plan);
        _swarm.World.Run(() => false, TimeSpan.FromSeconds(9));

        var report = (await _swarm.World.RunAsync(_swarm.FollowAsync(), Limit))!;

        Assert.All(report.Intervals.Take(6..18), interval =>
            Assert.InRange(interval.Series.Single(value => value.Name == "backlog of shipped").Value, 4_900, 5_100));
    }

    private static void AssertExact(RunReport report)
    {
        var queue = Assert.Single(report.Queues!.Value);
        Assert.Equal((Verdict.Passed, Messages, Messages, 0), (report.Verdict, queue.Sent, queue.Delivered, queue.Duplicates));
    }

    private int CountPartialSnapshots() => _read.Count(
        one => SnapshotCodec.Decode(one.Register.Value.Span).TryGet(out var snapshot, out _) && snapshot.Queues!.IsPartial);
}
