using Orca.Plans;
using Orca.Results;
using Orca.Results.Capacity;

namespace Orca.Tests.Oracles;

/// <summary>Verdicts and words for 500 messages at 50/s, which take 200 ms to one of three receivers.</summary>
public sealed class QueueExampleTests
{
    [Theory]
    [InlineData(450, 500, "450 delivered, 50 lost. The lost ones were sent from 9s to 10s.")]
    [InlineData(0, 50, "450 delivered, 50 lost. The lost ones were sent from 0s to 1s.")]
    [InlineData(0, 500, "0 delivered, 500 lost.")]
    public void Queue_DropsMessages_FailsWithoutAThreshold(int from, int to, string words)
    {
        var report = new QueueRun(Having(Fate.Dropped, from, to)).Run();

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.StartsWith($"shipped: 500 sent, {words}", report.Sentence.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Queue_TheStoreForgetsAReplacedDrone_CallsNothingLost()
    {
        var report = new QueueRun(new()) { Drones = 3, KillsDroneAt = 2, ReplacesDrone = true, NewLeaderAt = 8, LosesStore = true }.Run();

        var queue = Assert.Single(report.Queues!.Value);
        Assert.Equal((Verdict.Invalid, 0), (report.Verdict, queue.Lost));
        Assert.True(queue.Unknown > 0);
    }

    [Fact]
    public void Queue_Healthy_PassesAndEndsLongBeforeItsWait()
    {
        var run = new QueueRun(new()) { Drones = 3, Wait = 600, Limits = ["delivery.shipped.lost == 0"] };

        var report = run.Run();

        Assert.Equal(Verdict.Passed, report.Verdict);
        Assert.StartsWith("shipped: 500 sent, 500 delivered, 0 lost.", report.Sentence.Text, StringComparison.Ordinal);
        Assert.InRange(run.EndedAt.TotalSeconds, 10, 14);
    }

    [Theory]
    [InlineData(nameof(Fate.Refused), "delivery.shipped.lost == 0", Verdict.Passed)]
    [InlineData(nameof(Fate.Dropped), "delivery.shipped.lost < 5%", Verdict.Passed)]
    [InlineData(nameof(Fate.Dropped), "delivery.shipped.lost < 3%", Verdict.Failed)]
    [InlineData(nameof(Fate.Doubled), "delivery.shipped.duplicates == 0", Verdict.Failed)]
    [InlineData(nameof(Fate.Failed), "errors < 5%", Verdict.Invalid)]
    [InlineData(nameof(Fate.FailedButDelivered), "errors < 5%", Verdict.Passed)]
    public void Queue_TwentyMessagesHaveAFate_GetsItsVerdict(string fate, string limit, Verdict verdict) =>
        Assert.Equal(verdict, new QueueRun(Having(Enum.Parse<Fate>(fate), 100, 120)) { Limits = [limit] }.Run().Verdict);

    [Fact]
    public void Queue_Backlog_IsAwaitedAndBreaksThePercentile()
    {
        var report = new QueueRun(new() { Capacity = 35 }) { Limits = ["delivery.shipped.p99 < 4s"] }.Run();

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.InRange(report.Thresholds[0].Value!.Value, 4_400, 4_500);
        Assert.True(report.Queues!.Value[0].IsGrowing);
    }

    [Theory]
    [InlineData("p50 < 1s", Verdict.Passed)]
    [InlineData("p99 < 1s", Verdict.Failed)]
    [InlineData("p99 < 60s", Verdict.Invalid)]
    public void Percentile_LossesAreAllowed_CountsThemForAsLongAsTheyWereAwaited(string limit, Verdict verdict)
    {
        var run = new QueueRun(Having(Fate.Dropped, 0, 50)) { Limits = ["delivery.shipped.lost < 20%", $"delivery.shipped.{limit}"] };

        Assert.Equal(verdict, run.Run().Verdict);
    }

    [Fact]
    public void Receivers_StopBeforeTheSenders_LeaveMessagesUnknown()
    {
        var report = new QueueRun(new()) { ListenFor = 5 }.Run();

        Assert.Equal((Verdict.Invalid, "messages-unknown", 0), (report.Verdict, report.Sentence.Code, report.Queues!.Value[0].Lost));
    }

    [Fact]
    public void Listeners_HaveFixedIterations_FinishThemOnceAllHasArrived()
    {
        var run = new QueueRun(new());
        var listeners = run.Plan.Scenarios[1] with { Load = [new IterationsStage(20, 2, TimeSpan.FromMinutes(1))] };

        var report = run.Run(run.Plan with { Scenarios = run.Plan.Scenarios.SetItem(1, listeners) });

        Assert.Equal((Verdict.Passed, 20), (report.Verdict, report.Scenarios[1].Measured.Ok));
        Assert.InRange(report.Scenarios[1].Measured.Response!.Max, 10_000, 13_000);
    }

    [Fact]
    public void Listeners_WaitIsLongerThanTheGrace_StayForAllOfIt()
    {
        var report = new QueueRun(new() { Delay = 50 }) { Wait = 60 }.Run();

        Assert.Equal((Verdict.Passed, 500, 0), (report.Verdict, report.Queues!.Value[0].Delivered, report.Totals.Interrupted));
    }

    [Fact]
    public void Queue_Misspelled_FailsAndNamesTheChannel()
    {
        var report = new QueueRun(new()) { Declared = "shiped" }.Run();

        Assert.Equal(Verdict.Failed, report.Verdict);
        Assert.Equal(
            "The queue 'shiped' got no stamped message in the measured time, but the channel 'shipped' did.", report.Sentence.Text);
    }

    [Fact]
    [Trait("Duration", "Slow")]
    public void Queue_TooManyOutstanding_IsUndecided()
    {
        var report = new QueueRun(Having(Fate.Dropped, 0, int.MaxValue)) { Rate = 5_000, Length = 41 }.Run();

        Assert.Equal(Verdict.Invalid, report.Verdict);
        Assert.Contains("More than 200,000 messages were outstanding", report.Sentence.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Snapshots_TenTimesTheMessages_StayAsSmall()
    {
        var (brief, longer) = (new QueueRun(new()), new QueueRun(new()) { Length = 100 });

        Assert.Equal(10 * brief.Run().Queues!.Value[0].Delivered, longer.Run().Queues!.Value[0].Delivered);
        Assert.InRange(longer.LargestSnapshot, 1, 1.2 * brief.LargestSnapshot);
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(4, true)]
    [InlineData(13, false)]
    [InlineData(13, true)]
    public void Backlog_NewLeader_HasTheSameAccount(int at, bool losesCheckpoint)
    {
        Assert.Equivalent(Run(newLeaderAt: null), Run(at), strict: true);

        QueueStatistics Run(int? newLeaderAt)
        {
            var queue = new SimulatedQueue { Delay = 8, Jitter = 2, Fates = number => number % 9 == 0 ? (Fate)(number % 8) : default };
            QueueRun run = new(queue) { Drones = 3, Rate = 100, Wait = 15, NewLeaderAt = newLeaderAt, LosesCheckpoint = losesCheckpoint };
            return run.Run().Queues!.Value[0];
        }
    }

    [Theory]
    [InlineData(33, Verdict.Passed)]
    [InlineData(37, Verdict.Failed)]
    public void Trial_ConsumersTake35ASecond_FailsAboveThat(int rate, Verdict verdict)
    {
        var run = new QueueRun(new() { Capacity = 35, Jitter = 0.1 }) { Rate = rate };
        Assert.True(TrialRules.Create(run.Plan, name: null, until: null).TryGet(out var rules, out _));

        Assert.Equal(verdict, rules.Judge(new(default, rate), run.Run()).Verdict);
    }

    [Theory]
    [InlineData(1, 450, 12, "At least 50 of 500 messages of 'shipped' reached nobody.")]
    [InlineData(1, 500, 10, "1 user received")]
    [InlineData(3, 500, 12, "seem to compete")]
    public void Channel_NotDeclared_KeepsItsVerdictAndWarns(int receivers, int dropsFrom, int listenFor, string words)
    {
        var run = new QueueRun(Having(Fate.Dropped, dropsFrom, 500)) { Declared = null, Receivers = receivers, ListenFor = listenFor };

        var report = run.Run();

        Assert.Equal((Verdict.Passed, dropsFrom < 500), (report.Verdict, report.Sentence.IsWarning));
        Assert.Contains(words, report.Sentence.ToString(), StringComparison.Ordinal);
    }

    private static SimulatedQueue Having(Fate fate, int from, int to) =>
        new() { Fates = number => number >= from && number < to ? fate : Fate.Delivered };
}
