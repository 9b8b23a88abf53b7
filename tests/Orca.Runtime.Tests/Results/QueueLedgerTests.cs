using Orca.Measurement.Queues;
using Orca.Measurement.Wire;
using Orca.Plans;
using Orca.Results.Queues;
using Orca.TestKit;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results;

public sealed class QueueLedgerTests
{
    private static readonly RunPlan Plan = new QueueRun(new()).Plan;

    [Fact]
    public void Add_StampOfAnEarlierRunWithTheSameId_CountsForNothing()
    {
        var account = Read(new() { Log = Write(arrivalsFrom: 2) }).Accounts[0];

        Assert.Equal((20, 0, 0), (account.Sent, account.Delivered, account.Duplicates));
    }

    [Fact]
    public void Add_TheStartOfALogIsMissing_CallsNothingLost()
    {
        var queue = Read(new() { Offset = 9, Log = Write(arrivalsFrom: 1), Receivers = [new(1, false, 0, QueueTime.Never)] }).Tallies[0];

        Assert.Equal((QueueGap.EventsMissing, 0), (queue.Account.Gap, queue.Lost));
    }

    [Fact]
    public void Fuzz_DamagedLogsAndReceipts_StillGiveAReceipt() => Fuzz.Run(1_000, random =>
    {
        var log = Write(arrivalsFrom: 1);
        var receipt = new QueueReceipt
        {
            Taken = { [1] = log.Length },
            Accounts = [Read(new() { Log = log }).Accounts[0].Encode()],
        }.Encode();
        random.NextBytes(receipt.AsSpan(random.Next(receipt.Length - 2), random.Next(3)));
        random.NextBytes(log.AsSpan(random.Next(log.Length - 2), random.Next(3)));

        var ledger = Read(new() { Receipt = receipt, Offset = log.Length, Log = log });

        Assert.Equal(0, ledger.Tallies[0].ToStatistics().Lost);
        Assert.NotNull(QueueReceipt.Decode(ledger.Confirm().Receipt));
    });

    [Fact]
    public void Add_PartialLogWithoutItsCheckpoint_ConfirmsNothingAndCallsNothingLost()
    {
        var ledger = Read(new() { Log = Write(arrivalsFrom: 1) });
        QueueSnapshot partial = new() { IsPartial = true, Offset = 9_000, Receivers = [new(1, false, 0, QueueTime.Never)] };

        ledger.Add([new(1, partial, QueueTime.Of(TimeSpan.FromSeconds(40))) { IsWorking = true }]);

        Assert.Equal(default, ledger.Confirm());
        Assert.Equal((QueueGap.None, 0), (ledger.Accounts[0].Gap, ledger.Tallies[0].Lost));
    }

    [Fact]
    public void Read_PartialSnapshot_IsStillPartial()
    {
        using var to = new WireWriter();
        new QueueSnapshot { IsPartial = true, Offset = 9, IsQuiet = true, Log = [1] }.Write(to);

        Assert.True(QueueSnapshot.Read(new(to.Written)) is { IsPartial: true, Offset: 9, IsQuiet: true, Log: [1] });
    }

    [Theory]
    [InlineData("a b", 5, "p99 < 1s", "isn't the name of a channel")]
    [InlineData("a", 0, "p99 < 1s", "queues.a.wait")]
    [InlineData("a", 5, "delivery.a.reordered < 1", "the receivers of a queue compete")]
    [InlineData("a", 5, "delivery.a.lost < 1 in eu", "counted over all drones")]
    public void Plan_InvalidQueue_SaysWhy(string name, int wait, string limit, string words)
    {
        var plan = new RunPlanBuilder("shop").Scenario("orders", Load.Rate(1).For(seconds: 1)).Threshold(limit);

        var problem = Assert.Single(plan.Queue(name, TimeSpan.FromSeconds(wait)).Build([]).Problems);

        Assert.Contains(words, problem.ToString(), StringComparison.Ordinal);
    }

    private static QueueLedger Read(QueueSnapshot snapshot)
    {
        var ledger = new QueueLedger(Plan);
        ledger.Add([new(1, snapshot, QueueTime.Of(TimeSpan.FromSeconds(30)))]);
        return ledger;
    }

    private static byte[] Write(ulong arrivalsFrom)
    {
        List<byte> log = [];
        for (var number = 0; number < 20; number++)
        {
            new QueueEvent(QueueEventKind.Sent, 0, new(1, number)) { SentAt = 5 }.Write(log);
            new QueueEvent(QueueEventKind.Arrived, 0, new(arrivalsFrom, number / 2)) { SentAt = 5, ArrivedAt = 9, By = 1 }.Write(log);
        }

        return [.. log];
    }
}
