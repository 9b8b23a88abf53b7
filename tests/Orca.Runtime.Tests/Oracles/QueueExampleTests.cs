using Orca.Analysis.Capacity;
using Orca.Analysis.Trends;
using Orca.Plans;
using Orca.Results;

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
        var report = new QueueRun(Having(Fate.Dropped, 0, int.MaxValue)) { Rate = 5_000, Length = 41, Wait = 60 }.Run();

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

    [Theory]
    [InlineData(35, 0.2, 0, 0, 35)]
    [InlineData(35, 3, 0, 4, 35)]
    [InlineData(1e6, 8, 0, 0, 50)]
    [InlineData(1e6, 1, 5, 2, 50)]
    public void Rate_WithABacklogOrOnlyADelay_IsWhatTheConsumersTook(double capacity, double delay, double jitter, int warmUp, int rate)
    {
        var queue = new SimulatedQueue { Capacity = capacity, Delay = delay, Jitter = jitter };

        var report = new QueueRun(queue) { WarmUp = warmUp, Wait = 30, NewLeaderAt = 9, Limits = ["delivery.shipped.rate >= 45/s"] }.Run();

        Assert.Equal(rate, report.Thresholds[0].Value!.Value, tolerance: 0.01);
        Assert.Equal(rate < 45 ? Verdict.Failed : Verdict.Passed, report.Verdict);
    }

    [Theory]
    [InlineData(500, Verdict.Failed)]
    [InlineData(400, Verdict.Passed)]
    public void Queue_AllOrMostAreWithdrawn_FailsOrWarns(int refused, Verdict verdict)
    {
        var report = new QueueRun(Having(Fate.Refused, 0, refused)) { Limits = ["delivery.shipped.lost == 0"] }.Run();

        Assert.Equal((verdict, "messages-withdrawn"), (report.Verdict, report.Sentence.Code));
    }

    [Theory]
    [InlineData("lost == 0", Verdict.Passed)]
    [InlineData("max <= 1s", Verdict.Failed)]
    public void Queue_MessagesAreLate_WarnsAndFailsOnlyByAThreshold(string limit, Verdict verdict)
    {
        var report = new QueueRun(new() { Delay = 1.2 }) { Wait = 1, ListenFor = 12, Limits = [$"delivery.shipped.{limit}"] }.Run();

        Assert.Equal((verdict, verdict == Verdict.Passed), (report.Verdict, report.Sentence.IsWarning));
        Assert.Contains("0 lost, 500 late. Late messages took longer", report.Sentence.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(150, 500, "check-consumers")]
    [InlineData(150, 400, "check-broker-log")]
    [InlineData(498, 500, "check-broker-log")]
    public void Queue_DeliveriesStopForGood_NamesTheConsumers(int from, int to, string advice)
    {
        var sentence = new QueueRun(Having(Fate.Dropped, from, to)).Run().Sentence;

        Assert.Equal(advice, sentence.AdviceCode);
        Assert.Equal(advice == "check-consumers", sentence.ToString().Contains("Deliveries stopped at 3.2s.", StringComparison.Ordinal));
    }

    [Fact]
    public void Queue_BacklogOutlastsTheWait_NamesBothRates()
    {
        var queue = new SimulatedQueue { Capacity = 10 };

        var report = new QueueRun(queue) { Rate = 20, Wait = 6 }.Run();

        var waiting = queue.Log.Count(message => message.Delays is []);
        Assert.Equal($"The consumers of 'shipped' handled 10/s of 20/s, and {waiting} messages were still waiting.", report.Sentence.Text);
        Assert.Equal((Verdict.Failed, null), (report.Verdict, report.Queues!.Value[0].Drain));
    }

    [Theory]
    [InlineData(6)]
    [InlineData(30)]
    public void Queue_BacklogAndRealLosses_DoesNotCallThoseWaiting(int wait)
    {
        var queue = new SimulatedQueue { Capacity = 10, Fates = number => number == 20 ? Fate.Dropped : default };

        Assert.Equal("check-broker-log", new QueueRun(queue) { Rate = 20, Wait = wait }.Run().Sentence.AdviceCode);
    }

    [Theory]
    [InlineData("errors < 1%", Verdict.Failed)]
    [InlineData("delivery.shipped.lost < 50%", Verdict.Failed)]
    [InlineData("delivery.shipped.lost < 99%", Verdict.Invalid)]
    [Trait("Duration", "Slow")]
    public void Queue_LossesExceedWhatOrcaTracks_KeepsThoseSoFar(string limit, Verdict verdict)
    {
        var queue = Having(Fate.Dropped, 0, int.MaxValue);

        var report = new QueueRun(queue) { Rate = 20_000, Length = 14, Wait = 1, NewLeaderAt = 13, Limits = [limit] }.Run();

        Assert.Equal(verdict, report.Verdict);
        Assert.InRange(report.Queues!.Value[0].Lost, 179_000, 201_000);
    }

    [Fact]
    public void Spare_ConsumesBeforeItHasSlots_MeasuresTheTrueDelays()
    {
        var report = new QueueRun(new()) { Receivers = 0, SpareAt = 2, SpareJoinsAt = 6 }.Run();

        var queue = report.Queues!.Value[0];
        Assert.Equal((Verdict.Passed, 500, 200), (report.Verdict, queue.Delivered, Math.Round(queue.Delay!.Min)));
    }

    [Theory]
    [InlineData(0, Verdict.Invalid)]
    [InlineData(10, Verdict.Failed)]
    public void Spare_NeverGetsSlots_MakesOnlyLaterMessagesUnknown(int dropped, Verdict verdict)
    {
        var report = new QueueRun(Having(Fate.Dropped, 0, dropped)) { Receivers = 0, SpareAt = 7 }.Run();

        Assert.Equal((verdict, dropped), (report.Verdict, report.Queues!.Value[0].Lost));
        Assert.Equal(dropped == 0, report.Sentence.ToString().Contains("A spare drone", StringComparison.Ordinal));
    }

    [Fact]
    public void History_SomeNeverArrive_MarksTheHighPercentilesAsUncertain()
    {
        var figures = ReportFigures.List(new QueueRun(Having(Fate.Dropped, 0, 25)).Run()).Single(one => one.Kind == SubjectKind.Queue);

        Assert.Equal(["p99_ms", "max_ms"], figures.Uncertain);
        Assert.Equal((25, 0, 0), (figures.Find("lost"), figures.Find("late"), figures.Find("withdrawn")));
    }

    [Fact]
    public void Trial_OfAQueue_ShowsTheDeliveries()
    {
        var run = new QueueRun(new());
        Assert.True(TrialRules.Create(run.Plan, name: null, until: null).TryGet(out var rules, out _));

        Assert.Matches(
            @"delivery\.shipped\.p99 200 ms", CapacityExperimentResult.Describe(rules.Judge(new(default, 50), run.Run()), rules));
    }

    [Fact]
    public void Consumers_HaveARate_GetAWarning()
    {
        var run = new QueueRun(new());
        var listeners = run.Plan.Scenarios[1] with { Load = [Load.Rate(2).For(seconds: 10)], MaxUsers = 30 };

        Assert.Equal("consumers-multiply", run.Run(run.Plan with { Scenarios = run.Plan.Scenarios.SetItem(1, listeners) }).Sentence.Code);
    }

    [Fact]
    public void Consumers_LoopUntilCanceledOnABusyMachine_AreToldToListen()
    {
        var report = new QueueRun(new()) { OwnDelay = 0.2, Listen = LoopAsync }.Run();

        Assert.Equal((Verdict.Failed, "listen-with-poll"), (report.Verdict, report.Sentence.AdviceCode));

        static async ValueTask LoopAsync(VirtualUser user, CancellationToken ct)
        {
            while (true)
            {
                await user.ThinkAsync(TimeSpan.FromSeconds(0.7));
            }
        }
    }

    [Fact]
    public void Consumers_OneOfThreeHangsInItsPoll_GetAWarning()
    {
        var report = new QueueRun(new()) { Listen = (user, ct) => user.ListenAsync(token => PollAsync(user, token), ct) }.Run();

        Assert.Equal((Verdict.Passed, "consumers-hung", 1), (report.Verdict, report.Sentence.Code, report.Totals.Interrupted));

        static ValueTask PollAsync(VirtualUser user, CancellationToken ct) =>
            new(user.Id == 0 ? new TaskCompletionSource().Task : Task.Delay(TimeSpan.FromSeconds(0.1), user.Context.Clock, ct));
    }

    private static SimulatedQueue Having(Fate fate, int from, int to) =>
        new() { Fates = number => number >= from && number < to ? fate : Fate.Delivered };
}
