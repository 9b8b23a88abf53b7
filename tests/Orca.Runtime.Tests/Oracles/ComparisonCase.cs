using Orca.Analysis.Comparing;
using Orca.Plans;
using Orca.Results;

namespace Orca.Tests.Oracles;

/// <summary>A test, two targets, and the finding that their true difference calls for.</summary>
/// <param name="Name">The difference in words.</param>
/// <param name="Baseline">The test with the baseline's target.</param>
/// <param name="New">The target of the new build.</param>
/// <param name="Expected">The finding. <see cref="Finding.Same"/> also allows <see cref="Finding.CannotTell"/>.</param>
internal sealed record ComparisonCase(string Name, Case Baseline, TargetKind New, Finding Expected)
{
    public const int Kinds = 13;

    private const int ManyRows = 100_000;

    private int Rounds { get; init; } = 5;

    /// <summary>Gets the one run in which a side has another target.</summary>
    private (int Round, bool IsBaseline, TargetKind Target)? Outage { get; init; }

    public static ComparisonCase Draw(int seed)
    {
        var random = new Random(seed);
        var (usual, round) = (DrawUsual(random), random.Next(1, 6));
        var target = usual.Target;
        var (slower, dead) = (target with { Latency = 1.5 * target.Latency }, target with { DeadFrom = random.NextDouble() / 2 });
        var open = usual.With(script => script with { Load = [Rate(20)] });
        return (seed % Kinds) switch
        {
            0 => new("slower", usual, slower, Finding.Slower),
            1 => new("slower behind think time", Thinking(usual), slower, Finding.Slower),
            2 => new("far slower in one run", open, target with { Latency = 0.5 }, Finding.Slower) { Rounds = 1 },
            3 => new("slower tail", Single(usual, Rate(100)), target with { OutlierEvery = 50, Outlier = 0.8 }, Finding.Slower),
            4 => new("slower behind a cache", Caching(usual), slower with { Caches = true }, Finding.Slower),
            5 => new("users and a cache", Caching(Single(usual, Users(5))), slower with { Caches = true }, Finding.Slower),
            6 => new("failing elsewhere", Failing(usual, "/a", 404, 3), Failing(usual, "/b", 500, 6).Target, Finding.MoreFailures),
            7 => new("failing otherwise", Failing(usual, "/b", 404, 3), Failing(usual, "/b", 500, 6).Target, Finding.MoreFailures),
            8 => new("new build dies", usual, target, Finding.MoreFailures) { Outage = (round, false, dead) },
            9 => new("baseline dies", usual, slower, Finding.NotComparable) { Outage = (round, true, dead) },
            10 => new("rows run out", open.With(script => script with { Feed = new(IsUnique: true, 230) }), target, Finding.NotComparable),
            11 => new("new build freezes", Single(usual, Users(5), 4), target, Finding.MoreFailures)
            {
                Outage = (round, false, target with { FrozenFrom = 1.5 }),
            },
            _ => new("over a threshold", open with { Limits = [new("shop", null, "max", "< 700ms")] }, Rare(target), Finding.Slower),
        };
    }

    public static ComparisonCase DrawEqual(int seed)
    {
        var random = new Random(seed);
        var usual = DrawUsual(random);
        var both = (seed % 4) switch
        {
            0 => usual with { Target = usual.Target with { OutlierEvery = random.Next(30, 150), Outlier = 0.8 } },
            1 => Failing(usual, "/b", 500, random.Next(5, 100)),
            2 => Caching(usual),
            _ => Thinking(usual) with { Grace = 0.5 },
        };
        return new("equal", both, both.Target, Finding.Same) { Rounds = random.Next(1, 6) };
    }

    /// <summary>Makes the comparison, and says what is wrong with it; null if nothing is.</summary>
    public string? FindFault(int seed)
    {
        var (baseline, candidate) = (new OracleRun(Baseline, 2 * seed), new OracleRun(Baseline with { Target = New }, (2 * seed) + 1));
        var rounds = new ComparisonRounds(Rounds, new());
        for (var count = 0; rounds.Next is { } turn; count++)
        {
            var side = turn.IsBaseline ? baseline : candidate;
            if (Outage is { } outage && (outage.Round, outage.IsBaseline) == (turn.Round, turn.IsBaseline))
            {
                side = new(Baseline with { Target = outage.Target }, seed);
            }

            rounds.Add(side.Run(side.Plan with { Seed = seed + count }, turn.Rows) with { RunId = $"run-{count}" });
        }

        var comparison = rounds.Conclude();
        var isRight = comparison.Finding == Expected || (Expected, comparison.Finding) == (Finding.Same, Finding.CannotTell);
        var repeated = FindRepeatedRow(baseline.Target) ?? FindRepeatedRow(candidate.Target);
        var fault = isRight ? repeated : $"It is {comparison.Finding}, not {Expected}.";
        fault ??= SummaryLaws.FindFault(new ComparisonExperimentResult(comparison));
        return fault is null ? null : $"{Name}: {fault} {comparison.Sentence}";
    }

    public static string? FindRepeatedRow(SimulatedTarget target)
    {
        var repeated = target.Log.Where(served => served.Query != "")
            .CountBy(served => served.Path + served.Query).Count(row => row.Value > 1);
        return repeated > 0 ? $"The target saw {repeated} requests more than once." : null;
    }

    private static Case DrawUsual(Random random)
    {
        var latency = 0.04 + (0.04 * random.NextDouble());
        LoadStage load = random.Next(2) == 0 ? Rate(random.Next(15, 30)) : Users(random.Next(3, 6));
        var script = new Script("shop", [load], [new Get("/a", Handling.Ignore), new Get("/b", Handling.Ignore)]);
        var target = new TargetKind { Latency = latency, Jitter = latency * random.NextDouble() / 3 };
        return new([script], target) { Drones = random.Next(1, 3), Grace = 3 };
    }

    private static RateStage Rate(int rate) => new(rate, rate, TimeSpan.FromSeconds(2));

    private static UsersStage Users(int users) => new(users, users, TimeSpan.FromSeconds(2));

    private static Case Single(Case usual, LoadStage load, double seconds = 2) => usual.With(script => script with
    {
        Load = [load with { Duration = TimeSpan.FromSeconds(seconds) }],
        Acts = [script.Acts[0]],
    });

    private static Case Thinking(Case usual) => usual.With(script => script with
    {
        Load = [script.Load[0] is UsersStage ? new UsersStage(20, 20, TimeSpan.FromSeconds(4)) : script.Load[0]],
        Acts = script.Acts.Add(new Think(1, 2)),
    });

    private static Case Caching(Case usual) =>
        usual.With(script => script with { Feed = new(IsUnique: false, ManyRows) }) with
        {
            Target = usual.Target with { Caches = true },
        };

    private static Case Failing(Case usual, string path, int status, int every) =>
        usual with { Target = usual.Target with { Failing = path, Status = status, FailsEvery = every } };

    // One of a run's 80 requests: too few for any percentile.
    private static TargetKind Rare(TargetKind target) => target with { OutlierEvery = 80, Outlier = 0.8 };
}
