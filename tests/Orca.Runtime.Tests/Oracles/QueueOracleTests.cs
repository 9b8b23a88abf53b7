using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Oracles;

/// <summary>What never arrived counts: the report of a simulated queue against the queue's own log.</summary>
public sealed class QueueOracleTests
{
    [Fact]
    public void Seeds_AllDronesStay_AccountForEachMessage() => Seeds.Each(1, Seeds.Count(few: 40, many: 2_000), seed =>
    {
        var (report, log) = Draw(seed, killsDrone: false);

        var queue = Assert.Single(report.Queues!.Value);
        Assert.Equal(log.Count, queue.Sent);
        Assert.Equal(log.Count(message => message.Delays.Count > 0), queue.Delivered);
        Assert.Equal(log.Count(IsLost), queue.Lost);
        Assert.Equal(log.Count(message => message is { Fate: Fate.Refused or Fate.RefusedButDelivered, Delays: [] }), queue.Withdrawn);
        Assert.Equal(log.Count(message => message.Fate == Fate.Failed), queue.Unknown);
        Assert.Equal(log.Count(message => message.Delays.Count > 1), queue.Duplicates);
        Assert.Equal(1000 * log.Max(message => message.Delays.FirstOrDefault()), queue.Delay!.Max, tolerance: 0.01);
        Assert.Equal(queue.Lost + queue.Unknown <= 5, report.Thresholds[0].Passed);
        Assert.Equal(queue.Lost <= 5 && queue.Lost + queue.Unknown > 5, report.Thresholds[0].Undecided);
        var series = report.Intervals.SelectMany(interval => interval.Series);
        Assert.Equal(queue.Delivered, series.Where(one => one is { Group: "queues", Figure: "delivered" }).Sum(one => one.Value));
    });

    [Fact]
    public void Seeds_ADroneIsKilled_NeverCallThatALoss() => Seeds.Each(1, Seeds.Count(few: 40, many: 2_000), seed =>
    {
        var (report, log) = Draw(seed, killsDrone: true);

        var queue = Assert.Single(report.Queues!.Value);
        Assert.Equal(0, queue.Lost);
        Assert.InRange(queue.Sent, 1, log.Count);
        Assert.InRange(queue.Delivered, 0, log.Count(message => message.Delays.Count > 0));
        Assert.InRange(queue.Duplicates, 0, log.Count(message => message.Delays.Count > 1));
        Assert.InRange(queue.Unknown, 0, queue.Sent);
        Assert.Equal(queue.Unknown > 5, report.Thresholds[0].Undecided);
    });

    private static bool IsLost(QueuedMessage message) => message.Fate is Fate.Dropped or Fate.Damaged;

    private static (RunReport Report, List<QueuedMessage> Log) Draw(int seed, bool killsDrone)
    {
        var random = new Random(seed);
        var (faults, skips) = (random.Next(3) * 0.1, random.Next(2) * 0.1);
        var queue = new SimulatedQueue(seed)
        {
            Delay = random.NextDouble(),
            Jitter = 2 * random.NextDouble(),
            Fates = _ => random.NextDouble() < faults ? random.GetItems(Enum.GetValues<Fate>(), 1)[0] : Fate.Delivered,
        };
        var report = new QueueRun(queue)
        {
            Drones = random.Next(killsDrone ? 2 : 1, 4),
            Receivers = random.Next(6),
            Rate = random.Next(5, 30) + (seed % 3 == 0 ? 250 : 0),
            Length = random.Next(5, 9),
            WarmUp = random.Next(2),
            Wait = 4,
            Limits = ["delivery.shipped.lost <= 5"],
            KillsDroneAt = killsDrone ? random.Next(1, 5) : null,
            ReplacesDrone = random.Next(2) == 0,
            NewLeaderAt = random.Next(1, 16),
            LosesCheckpoint = seed % 2 == 0,
            Skips = () => random.NextDouble() < skips,
        }.Run();
        return (report, queue.Log.FindAll(message => message.IsMeasured));
    }
}
