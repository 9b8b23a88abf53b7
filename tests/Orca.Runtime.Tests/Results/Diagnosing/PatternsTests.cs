using System.Collections.Immutable;
using Orca.Plans;
using Orca.Results;
using Orca.Results.Diagnosing;
using Orca.TestKit;
using Orca.Tests.Oracles;

namespace Orca.Tests.Results.Diagnosing;

/// <summary>Runs the real engine against simulated targets whose trouble is known.</summary>
public sealed class PatternsTests
{
    private static readonly ImmutableArray<Act> Visit = [Step("list"), Step("pay")];

    [Fact]
    public void Find_HealthyTargetUnderAnyLoad_FindsNothing() => Fuzz.Run(Seeds.Count(few: 12, many: 600), random =>
    {
        var target = Fuzz.OneOf(
            random,
            new TargetKind { Latency = 0.05, Jitter = 0.05 },
            new() { Latency = 0.05, Tail = 1 },
            new() { Latency = 0.1, Jitter = Fuzz.OneOf(random, 1, 8) },
            new() { Latency = 2.1 },
            new() { Latency = 0.05, Capacity = 200 });
        var think = Fuzz.OneOf<Act[]>(random, [], [], [new Think(4, 4)], [new Think(0.1, 9)]);
        var load = DrawLoad(random);
        var change =
            new LoadChange("1", "shop", Fuzz.OneOf(random, "pause", load[0] is RateStage ? "15/s" : "9 users"), Seconds(7), "test");
        var run = new Case([new("shop", load, [.. Visit, .. think]) { Pace = Fuzz.OneOf(random, 0, 0, 0, 3) }], target)
        {
            Seed = random.Next(),
            Drones = random.Next(1, 3),
            WarmUp = Fuzz.OneOf(random, 0, 0, 2.5),
            Changes = random.Next(4) == 0 ? [change, new("2", "shop", "planned", Seconds(12), "test")] : [],
        };

        Assert.Empty(Find(run).Select(finding => $"{finding.Text} {target} {string.Join(", ", load)} {think.FirstOrDefault()}"));
    });

    [Theory]
    [InlineData(QueuePattern.Kind)]
    [InlineData(StallPattern.Kind)]
    [InlineData(OutliersPattern.Kind)]
    [InlineData(DriftPattern.Kind)]
    [InlineData(ColdStartPattern.Kind)]
    [Trait("Duration", "Slow")]
    public void Find_PlantedTrouble_FindsOnlyItsPattern(string kind) => Fuzz.Run(Seeds.Count(few: 2, many: 60), random =>
    {
        var (rate, at) = (Fuzz.OneOf(random, 12, 20), 5 + (8 * random.NextDouble()));
        var open = new RateStage(rate, rate, Seconds(24));
        var load = Fuzz.OneOf<LoadStage>(
            random, open, open.Poisson(), kind == QueuePattern.Kind ? open : new UsersStage(4, 4, Seconds(24)));
        var healthy = new TargetKind { Latency = 0.05, Jitter = 0.02 };
        var target = kind switch
        {
            QueuePattern.Kind => healthy with { Capacity = rate * Fuzz.OneOf(random, 0.5, 0.7), SlowPath = "/pay" },
            StallPattern.Kind => healthy with { FrozenFrom = at, FrozenTo = at + Fuzz.OneOf(random, 2.5, 6) },

            // An even period would hit only one of two drones, which HostsExampleTests covers.
            OutliersPattern.Kind => healthy with { OutlierEvery = Fuzz.OneOf(random, 15, 31), Outlier = 0.8, SlowPath = "/pay" },
            DriftPattern.Kind => healthy with { Drift = Fuzz.OneOf(random, 0.003, 0.005) },
            _ => healthy with { ColdTo = Fuzz.OneOf(random, 1, 3) },
        };
        var think = Fuzz.OneOf<Act[]>(random, [], [new Think(0.05, 0.15)]);

        var found = Find(new([new("shop", [load], [.. Visit, .. think])], target) { Seed = random.Next(), Drones = random.Next(1, 3) });

        Assert.True(found is [var only] && only.Kind == kind, $"{string.Join(' ', found.Select(one => one.Text))} {target} {load}");
    });

    [Fact]
    public void Find_Queue_GivesTheRatesAndTheSparedEndpoint()
    {
        var queue = Assert.Single(Find(Open(20, 10, new() { Latency = 0.018, Capacity = 10, SlowPath = "/pay" })));

        Assert.Matches(@"^Times rose steadily from \d+ ms to 10\.1 s: a queue grew\.$", queue.Text);
        Assert.Equal(
            ["From 5s to 10s, the target finished 10/s of 20/s.", "All endpoints slowed down except GET /list, with a p99 of 18 ms."],
            queue.Evidence.AsEnumerable());
    }

    [Theory]
    [InlineData(8.5, 30, "Nothing finished from 5s to 8s, in any step.")]
    [InlineData(8.5, 0.5, "Nothing got a response from 5s to 8s, in any step.")]
    [InlineData(1e6, 60, "Nothing finished from 5s on, in any step.")]
    public void Find_FrozenTarget_NamesTheIntervalsWithoutAnswer(double to, double timeout, string text)
    {
        var run = Open(20, 12, new() { FrozenFrom = 4.5, FrozenTo = to }) with { Timeout = timeout, Grace = 5 };

        Assert.Equal(text, Assert.Single(Find(run)).Text);
    }

    [Fact]
    public void Find_TargetThatRefusesConnections_IsNoStall() => Assert.Empty(Find(Open(20, 12, new() { DeadFrom = 4.5, DeadTo = 8.5 })));

    [Fact]
    public void Find_Outliers_NamesTheEndpointAndItsSlowestAddresses()
    {
        var script = new Script("shop", [new RateStage(25, 25, Seconds(12))], Visit) { Feed = new(IsUnique: true, 300) };

        var outliers = Assert.Single(Find(new([script], new() { OutlierEvery = 50, Outlier = 0.8, SlowPath = "/pay" })));

        Assert.Matches(@"^2% of GET /pay took about 80\d ms, and the rest 20(\.\d)? ms\.$", outliers.Text);
        Assert.Matches(@"^The slowest went to /pay\?row=\d*9, /pay\?row=\d*9, and /pay\?row=\d*9\.$", outliers.Evidence[0]);
    }

    [Theory]
    [InlineData(0, "Only the first 4s were slow. To leave that out, set 'warmUp' to 4s.")]
    [InlineData(1, "Only the first 3s after the warm-up were slow. To leave that out, set 'warmUp' to 4s.")]
    [InlineData(4, null)]
    public void Find_ColdStart_AdvisesTheWarmUpThatEndsIt(double warmUp, string? text) =>
        Assert.Equal(text, Find(Open(10, 14, new() { ColdTo = 2.9 }) with { WarmUp = warmUp }).SingleOrDefault()?.Text);

    [Fact]
    public void Find_MoreUsersOnATargetAtItsLimit_IsNoDrift() =>
        Assert.Empty(Find(new([new("shop", [new UsersStage(1, 12, Seconds(24))], Visit)], new() { Capacity = 30 })));

    [Theory]
    [InlineData(QueuePattern.Kind)]
    [InlineData(StallPattern.Kind)]
    [InlineData(OutliersPattern.Kind)]
    [InlineData(DriftPattern.Kind)]
    [InlineData(ColdStartPattern.Kind)]
    public void Find_DronesWereLateOrMissing_BlamesNoTarget(string kind)
    {
        var run = new OracleRun(Open(10, 21, kind switch
        {
            QueuePattern.Kind => new() { Capacity = 7, SlowPath = "/pay" },
            StallPattern.Kind => new() { FrozenFrom = 4.5, FrozenTo = 8.5 },
            OutliersPattern.Kind => new() { OutlierEvery = 20, Outlier = 0.8, SlowPath = "/pay" },
            DriftPattern.Kind => new() { Drift = 0.002 },
            _ => new() { ColdTo = 2 },
        }));
        var report = run.Run();

        Assert.Equal(kind, report.Diagnosis?.First?.Kind);
        Assert.Empty(Changed(interval => interval with { Drones = [new() { Drone = "d0", SchedulingDelayP99 = 5_000 }] }));
        Assert.Empty(Changed(interval => interval with { Missing = ["d1"] }));
        Assert.Empty(Changed(interval => interval with { Wide = true }));

        ImmutableArray<DiagnosisFinding> Changed(Func<RunInterval, RunInterval> change) =>
            Patterns.Find(report with { Intervals = [.. report.Intervals.Select(change)] }, run.Plan, (_, _, _) => false);
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    private static InStep Step(string name) => new(name) { Parts = [new Get($"/{name}", Handling.Ensure)] };

    private static Case Open(int rate, int seconds, TargetKind target) =>
        new([new("shop", [new RateStage(rate, rate, Seconds(seconds))], Visit)], target);

    private static ImmutableArray<DiagnosisFinding> Find(Case run) => new OracleRun(run).Run().Diagnosis?.Patterns ?? [];

    private static ImmutableArray<LoadStage> DrawLoad(Random random)
    {
        var (rate, users, all, half) = (Fuzz.OneOf(random, 1, 6, 15), Fuzz.OneOf(random, 1, 3, 6), Seconds(24), Seconds(10));
        return random.Next(9) switch
        {
            0 => [new RateStage(rate, rate, all)],
            1 => [new RateStage(rate, rate, all).Poisson()],
            2 => [new RateStage(0, rate, all)],
            3 => [new RateStage(rate, 0, all)],
            4 => [new RateStage(rate, rate, half), new PauseStage(Seconds(4)), new RateStage(2 * rate, 2 * rate, half)],
            5 => [new UsersStage(users, users, all)],
            6 => [new UsersStage(0, 2 * users, all)],
            7 => [new UsersStage(2 * users, 2 * users, half), new UsersStage(1, 1, half)],
            _ => [new UsersStage(users, users, half), new PauseStage(Seconds(4)), new UsersStage(users, users, half)],
        };
    }
}
