using Orca.Results;
using Orca.Results.Series;
using Orca.Tests.Simulation;

namespace Orca.Tests.Runs;

/// <summary>What a source measures at the leader is in the same interval for the leader, its successor, and a follower.</summary>
public class SeriesSourceTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly DrivenSwarm _swarm = new();

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1.5, 0)]
    [InlineData(2, 6)]
    public async Task Source_SlowerThanTheDrones_IsInEachIntervalOfLeaderAndFollower(double delay, int followsAfter)
    {
        _swarm.AddDrones(2);
        var (_, result, _) = _swarm.Lead(DrivenSwarm.Plan(2), sinks: [new Clock(delay)]);
        await PassAsync(followsAfter);
        var following = _swarm.FollowAsync();

        var report = (await _swarm.World.RunAsync(result, Patience)).Report!;
        var followed = (await _swarm.World.RunAsync(following, Patience))!;

        Assert.Equal(Verdict.Passed, report.Verdict);
        Assert.Equal(10, report.Intervals.Length);
        Assert.InRange(followed.Intervals.Length, 6, 10);
        Assert.All(report.Intervals.Concat(followed.Intervals), AssertHasItsOwnTime);
    }

    [Fact]
    public async Task Source_LeaderIsLost_SuccessorKeepsItsValuesAndGoesOnWithout()
    {
        _swarm.AddDrones(2);
        var (_, _, leader) = _swarm.Lead(DrivenSwarm.Plan(2, seconds: 40), sinks: [new Clock(1.5)]);
        var (successor, _) = _swarm.StandBy("second");
        await PassAsync(15);
        leader.Kill();

        var report = (await _swarm.World.RunAsync(successor, Patience)).Report!;

        var before = report.Intervals.TakeWhile(interval => !interval.Wide).ToList();
        Assert.InRange(before.Count, 5, 15);
        Assert.All(before, AssertHasItsOwnTime);
        Assert.Empty(report.Intervals.Skip(before.Count).SelectMany(OfTarget));
    }

    [Fact]
    public async Task Source_Throws_RunPassesAndSaysSo()
    {
        _swarm.AddDrones(1);

        var (_, result, _) = _swarm.Lead(DrivenSwarm.Plan(1), sinks: [new Clock(1) { BreaksAfter = 3 }]);
        var report = (await _swarm.World.RunAsync(result, Patience)).Report!;

        Assert.Equal((Verdict.Passed, 3), (report.Verdict, report.Intervals.Count(interval => OfTarget(interval).Any())));
        Assert.Contains(report.Events, happened => happened.Text == "The series of 'clock' end early: IOException: gone");
    }

    // Work on another thread would race with the simulated time.
    [Fact]
    public async Task Sink_InASimulatedRun_NeedsNoOtherThread()
    {
        _swarm.AddDrones(1);
        var (_, result, _) = _swarm.Lead(DrivenSwarm.Plan(1), sinks: [new Clock(0)]);

        Assert.Empty((await _swarm.World.RunAsync(result, Patience)).Problems);
        Assert.Equal([Environment.CurrentManagedThreadId], _swarm.World.Threads);
    }

    private static IEnumerable<SeriesValue> OfTarget(RunInterval interval) =>
        interval.Series.Where(value => value.Group == RunSeries.Target);

    private static void AssertHasItsOwnTime(RunInterval interval) =>
        Assert.Equal([interval.To.TotalSeconds, interval.Seconds], OfTarget(interval).Select(value => value.Value));

    private Task<bool> PassAsync(int seconds) => _swarm.World.RunAsync(
        _swarm.World.NewProcess("wait").Start(async () =>
        {
            await Task.Delay(TimeSpan.FromSeconds(seconds), _swarm.World.Time);
            return true;
        }),
        Patience);

    private sealed class Clock(double delay) : ISeriesSource
    {
        public string Name => "clock";

        public TimeSpan Delay => TimeSpan.FromSeconds(delay);

        public int BreaksAfter { get; init; } = int.MaxValue;

        public IEnumerable<SeriesValue> Read(TimeSpan from, TimeSpan to) => to.TotalSeconds > BreaksAfter ? throw new IOException("gone") :
        [
            new(RunSeries.Target, "time", "", SeriesKind.Peak, to.TotalSeconds),
            new(RunSeries.Target, "seconds", "", SeriesKind.Count, (to - from).TotalSeconds),
            new(RunSeries.Target, "unknown", "", SeriesKind.Level, double.NaN),
        ];
    }
}
