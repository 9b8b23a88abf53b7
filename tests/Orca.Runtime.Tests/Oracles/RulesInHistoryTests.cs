using Orca.Analysis.Trends;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>Whatever fails a run is a change for the worse in a history. Each rule of the verdict needs a case here, or a reason.</summary>
public sealed class RulesInHistoryTests
{
    private const string IsInvalid = "It makes a run invalid, and then the history's check is undecided.";

    private static readonly Case Shop = new([new("shop", [Load.Rate(10).For(seconds: 3)], [new Get("/", Handling.Ignore)])], new());
    private static readonly JobCase Jobs = new(Load.Users(2).For(seconds: 4), JobTime: 0.4) { PollTimeout = 1, Catches = true };
    private static readonly TargetKind Slow = new() { Latency = 0.9 };

    private static readonly Dictionary<string, string> Reasons = new()
    {
        ["RequestsFailedOnce"] = "It applies only to --once, whose single iteration is no measurement.",
        ["MessagesUnknown"] = IsInvalid,
        ["ArrivalsMissing"] = IsInvalid,
        ["UserTimeMissing"] = IsInvalid,
        ["LoadDelayed"] = IsInvalid,
        ["ThresholdHeld"] = IsInvalid,
    };

    // The code of the bad run's reason, and how to make a good or a bad run.
    private static readonly Dictionary<string, (string Code, Func<bool, RunReport> Run)> Cases = new()
    {
        ["StuckUsers"] = ("stuck-users", isBad => Run(Shop with { Grace = 3 }, isBad, new() { OutlierEvery = 10, Outlier = 100 })),
        ["IterationsFailed"] = ("iterations-failed", isBad => Run(Shop, isBad, new() { Failing = "*", FailsEvery = 5 })),
        ["StraysFailed"] = ("requests-failed", isBad =>
            BackgroundSender.Create(Shop with { Target = new() { Failing = isBad ? "*" : "", FailsEvery = 5 } }).Run()),
        ["SentToLogin"] = ("login-ignored", isBad => Run(Shop, isBad, new() { WantsLogin = true })),
        ["StartsFailed"] = ("starts-failed", isBad => Run(Shop.With(
            script => script with { Load = [Load.Users(4).For(seconds: 2)], Pace = 1, LogsIn = true, LockedOutEvery = isBad ? 2 : 0 }))),
        ["MessagesStopped"] = ("messages-stopped", isBad => new SimulatedRoom(1) { SilentFrom = isBad ? 4 : 1e6 }.Run().Report),
        ["ChannelStopped"] = ("channel-stopped", isBad =>
            new SimulatedRoom(1) { SilentFrom = isBad ? 4 : 1e6 }.Run("gap.max < 1m", "delivery.chat.lost == 0").Report),
        ["MessagesLost"] = ("messages-lost", isBad => RunQueue(number => isBad && number == 7 ? Fate.Dropped : Fate.Delivered)),
        ["QueueUnused"] = ("messages-withdrawn", isBad => RunQueue(_ => isBad ? Fate.Refused : Fate.Delivered)),
        ["ArrivalsDropped"] = ("arrivals-dropped", isBad => Run(Shop.With(script => script with { MaxUsers = 2 }), isBad, Slow)),
        ["IterationsUnfinished"] = ("iterations-unfinished", isBad =>
            Run(Shop.With(script => script with { Load = [Load.Iterations(20, 1).For(seconds: 2)] }), isBad, Slow)),
        ["NoneFinished"] = ("none-finished", isBad => Run(isBad ? Shop.With(script => script with { Acts = [new Think(60, 60)] }) : Shop)),
        ["PollsUnfinished"] = ("polls-unfinished", isBad => new JobRun(Jobs with { EndlessEvery = isBad ? 1 : 0 }).Report),
        ["NothingMeasured"] = ("nothing-measured", isBad => Run(
            Shop.With(script => script with { Load = [Load.Users(1).For(seconds: 1)] }) with { WarmUp = 0.5 },
            isBad,
            new() { Latency = 2 })),
        ["PartFailed"] = ("teardown-failed", isBad =>
            Run(Shop.With(script => script with { TearDown = isBad ? Hook.Throws : Hook.Works }))),
        ["EndedByThreshold"] = ("iterations-failed", isBad => Run(Shop, isBad, new() { DeadFrom = -1 })),
        ["ThresholdBroken"] = ("threshold-failed", isBad =>
            Run(Shop with { Limits = [new("shop", null, "p95", "< 21ms")] }, isBad, new() { Latency = 0.022 })),
    };

    public static TheoryData<string> Rules { get; } = [.. Enum.GetNames<Orca.Results.Verdicts.Rule>().Except(Reasons.Keys)];

    [Theory]
    [MemberData(nameof(Rules))]
    public void History_RunsBeginToBreakARule_ChangesForTheWorse(string rule)
    {
        Assert.True(Cases.TryGetValue(rule, out var known), $"Add a case for the rule {rule}, or a reason why it needs none.");

        var (good, bad) = (known.Run(false), known.Run(true));

        Assert.Equal((Verdict.Passed, Verdict.Failed), (good.Verdict, bad.Verdict));
        Assert.Contains(known.Code, bad.Reasons.Select(reason => reason.Code));
        Assert.Contains(FindChanges(good, bad), change => change is { IsWorse: true, IsWarning: false, First: 10 });
    }

    [Fact]
    public void History_FailingRunsBeginToHang_ChangesForTheWorse()
    {
        var failing = Shop with { Grace = 3, Limits = [new("shop", null, "p50", "< 1ms")] };

        var change = Assert.Single(FindChanges(Run(failing), Cases["StuckUsers"].Run(true)));

        Assert.Equal((MetricChange.Unfinished, 0, 0.1), (change.Metric, change.Before, change.After));
    }

    [Theory]
    [InlineData(0.1, 1)]
    [InlineData(0.9, 2)]
    public void History_ExpectedErrorsRise_WarnsWithoutHidingWhatIsSlower(double latency, int changes)
    {
        var shop = Shop.With(script => script with { Acts = [new Get("/", Handling.Expect)] }) with { Target = new() { Latency = 0.1 } };
        TargetKind limiting = new() { Latency = latency, Failing = "*", Status = 429, FailsAtOnce = latency < 0.5, FailsFrom = 0.3 };

        var found = FindChanges(Run(shop), Run(shop, isBad: true, limiting));

        Assert.Equal((changes, 1), (found.Count, found.Count(change => change.IsWarning)));
        Assert.All(found, change => Assert.True(change.IsWorse));
    }

    private static List<MetricChange> FindChanges(RunReport good, RunReport bad)
    {
        var runs = Enumerable.Repeat(good, 10).Concat(Enumerable.Repeat(bad, 4));
        return MetricChange.FindByCause([.. runs.Select(run => ReportFigures.WithVerdict(ReportFigures.List(run), run.Verdict))])
            .ConvertAll(cause => cause[0]);
    }

    private static RunReport Run(Case shop, bool isBad = false, TargetKind? bad = null) =>
        new OracleRun(isBad ? shop with { Target = bad! } : shop).Run();

    private static RunReport RunQueue(Func<int, Fate> fates) => new QueueRun(new() { Fates = fates }) { Length = 2, Wait = 1 }.Run();
}
