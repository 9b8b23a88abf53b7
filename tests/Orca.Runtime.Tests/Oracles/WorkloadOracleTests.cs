using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Plans;

namespace Orca.Tests.Oracles;

/// <summary>Laws 29 and 30: drawn weights, named stages, wildcards, and followers, against the log of the target.</summary>
public sealed class WorkloadOracleTests
{
    private const double HalfTick = 5e-8;

    [Fact]
    public void Seeds_AnyMix_GiveEachScenarioItsShareOfEachStage() => Seeds.Each(1, Seeds.Count(few: 60, many: 2_000), seed =>
    {
        var mix = new Mix(seed);
        var (report, log) = mix.Run();

        Assert.True(report.Verdict == Verdict.Passed, $"{report.Sentence}");
        foreach (var (stage, (from, to)) in mix.ListStages(report).Index())
        {
            var counts = mix.Names.ConvertAll(name => log.Count(line => line.Path == $"/{name}/first" && IsIn(line, from, to)));
            foreach (var (index, name) in mix.Names.Index())
            {
                Assert.Equal(mix.Arrivals[stage] * mix.Weights[index] / mix.Weights.Sum(), counts[index], tolerance: 1.001);
                Assert.Equal(counts[index], Count(report.Scenarios[index].Stages, stage) ?? report.Scenarios[index].Measured.Ok);
            }

            Assert.Equal(counts.Sum(), Count(report.Workload!.Stages, stage) ?? report.Workload.Mix.Sum(share => share.Finished));
        }

        Assert.Equal(
            mix.Names.Select(name => (name, (long)log.Count(line => line.Path == $"/{name}/first"))),
            report.Workload!.Mix.Select(share => (share.Scenario, share.Finished)));
    });

    [Fact]
    public void Seeds_WithAPredecessor_StartTheWorkloadSoonAfterItOrNever() => Seeds.Each(1, Seeds.Count(few: 40, many: 2_000), seed =>
    {
        var mix = new Mix(seed) { Follows = true, SeedFails = seed % 3 == 0 };
        var (report, log) = mix.Run();

        var (before, after) = (log.FindAll(line => line.Path == "/seed"), log.FindAll(line => line.Path != "/seed"));
        Assert.Equal((mix.SeedFails ? Verdict.Failed : Verdict.Passed, mix.SeedFails), (report.Verdict, after is []));
        if (mix.SeedFails)
        {
            Assert.Contains("/seed returned 500", report.Sentence.Text, StringComparison.Ordinal);
            return;
        }

        var (start, ended) = (mix.ListStages(report)[0].From, before.Max(line => line.Answered!.Value));
        Assert.InRange(start, ended, Math.Max(ended, Mix.SeedSeconds + 1) + 3);
        Assert.InRange(after.Min(line => line.Arrived), start - HalfTick, start + 1);
    });

    [Fact]
    public void Seeds_WildcardOnANamedStage_BreakExactlyWhereTheLogIsSlow() => Seeds.Each(1, Seeds.Count(few: 60, many: 2_000), seed =>
    {
        var mix = new Mix(seed) { HasOutliers = true };
        var stage = seed % mix.Arrivals.Count;
        var (report, log) = mix.Run($"*/* max < 500ms during part{stage}", $"*/* max < 500ms during stage {stage + 1}");

        // What begins after the last stage belongs to it.
        var (from, to) = mix.ListStages(report)[stage];
        to = stage == mix.Arrivals.Count - 1 ? double.MaxValue : to;
        var slow = log.Where(line => IsIn(line, from, to) && line.Answered - line.Arrived >= 0.5).Select(line => line.Path).Distinct();

        // The step 'open' has only the first request.
        var expected = slow.SelectMany(path => path.Split('/') is [_, var name, var last] && last == "first"
            ? [$"{name}/'GET {path}'", $"{name}/open"]
            : new[] { $"{path.Split('/')[1]}/'GET {path}'" }).Order().ToList();
        Assert.Equal(expected is [] ? Verdict.Passed : Verdict.Failed, report.Verdict);
        Assert.All(report.Thresholds, result =>
            Assert.Equal(expected, result.Wildcard!.Broken.Select(match => match.Text.Split(" max <")[0]).Order()));
    });

    [Fact]
    public void Follower_UsersLogIn_DoSoAfterThePredecessorAndBeforeTheirArrivals()
    {
        var plan = PlanTexts.Plan("""
            { "target": "http://shop.test/", "seed": 1, "thresholds": [ "shop max < 350ms" ], "scenarios": {
              "seed": { "load": [ { "rate": 5, "for": "2s" } ] },
              "shop": { "startAfter": "seed", "load": [ { "rate": 10, "for": "4s" } ] } } }
            """);
        Script[] scripts = [new("seed", [], [new Get("/seed", Handling.Ignore)]), new("shop", [], [new Get("/", Handling.Ignore)])];
        var run = new OracleRun(new([scripts[0], scripts[1] with { LogsIn = true }], new() { Latency = 0.3 }) { Drones = 2 });

        var report = run.Run(plan);

        var seeded = run.Visits.Where(visit => visit.Scenario == "seed").Max(visit => visit.Ended);
        var logins = run.Visits.FindAll(visit => visit is { Scenario: "shop", Kind: VisitKind.Start });
        Assert.Equal((Verdict.Passed, 10), (report.Verdict, logins.Count));
        Assert.All(logins, login => Assert.InRange(login.Began, seeded, report.Scenarios[1].Period!.From.TotalSeconds - 0.3));
    }

    private static long? Count(ImmutableArray<StageStatistics>? stages, int stage) => stages?[stage].Response!.Count;

    private static bool IsIn(Served line, double from, double to) => line.Arrived >= from - HalfTick && line.Arrived < to - HalfTick;

    private sealed class Mix
    {
        public const int SeedSeconds = 3;

        private readonly int _seed;
        private readonly int _drones;
        private readonly double _latency;
        private readonly JsonArray _stages = [];
        private readonly List<int> _seconds = [];

        public Mix(int seed)
        {
            var random = new Random(_seed = seed);
            Weights = [.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => Fuzz.OneOf(random, [10.0, 10, 25, 33.3, 40, 60]))];
            Names = [.. Weights.Select((_, i) => $"visit{(char)('a' + i)}")];
            (_drones, _latency, Follows) = (random.Next(1, 4), Fuzz.OneOf(random, [0.013, 0.21]), random.Next(2) == 0);
            for (var count = random.Next(1, 4); _stages.Count < count;)
            {
                var (from, seconds) = (random.Next(5, 30), random.Next(5, 10));
                var to = random.Next(3) == 0 ? random.Next(5, 30) : from;
                var (unit, factor) = Fuzz.OneOf(random, [("s", 1), ("min", 60), ("h", 3_600)]);
                _stages.Add(new JsonObject
                {
                    ["rate"] = string.Create(CultureInfo.InvariantCulture, $"{from * factor}/{unit}"),
                    ["to"] = to,
                    ["for"] = $"{seconds}s",
                    ["name"] = $"part{_stages.Count}",
                });
                _seconds.Add(seconds);
                Arrivals.Add((from + to) / 2.0 * seconds);
            }
        }

        public List<double> Weights { get; }

        public List<string> Names { get; }

        /// <summary>Gets how many iterations each stage has.</summary>
        public List<double> Arrivals { get; } = [];

        public bool Follows { get; init; }

        public bool SeedFails { get; init; }

        public bool HasOutliers { get; init; }

        public List<(double From, double To)> ListStages(RunReport report)
        {
            var start = report.Scenarios[0].Period?.From.TotalSeconds ?? 0;
            return [.. _seconds.Select((seconds, i) => (start + _seconds.Take(i).Sum(), start + _seconds.Take(i).Sum() + seconds))];
        }

        public (RunReport Report, List<Served> Log) Run(params string[] thresholds)
        {
            var scenarios = new JsonObject(Names.Zip(Weights, (name, weight) =>
                KeyValuePair.Create(name, (JsonNode?)new JsonObject { ["weight"] = weight })));
            var workload = new JsonObject { ["load"] = _stages.DeepClone() };
            if (Follows)
            {
                scenarios["seed"] = JsonNode.Parse($$"""{ "load": [ { "rate": 5, "for": "{{SeedSeconds}}s" } ] }""");
                workload["startAfter"] = "seed";
            }

            JsonObject plan = new() { ["name"] = "mix", ["target"] = "http://shop.test/", ["seed"] = 42, ["workload"] = workload };
            (plan["scenarios"], plan["thresholds"]) = (scenarios, new JsonArray([.. thresholds.Select(text => (JsonNode)text)]));
            Script[] scripts = [.. Names.Select(Visit), new("seed", [], [new Repeat(1 + (_seed % 20)) { Parts = [Get("/seed")] }])];
            var target = new TargetKind
            {
                Latency = _latency,
                Failing = SeedFails ? "/seed" : "",
                OutlierEvery = HasOutliers ? 40 + (_seed % 200) : 0,
                Outlier = 0.8,
            };
            var run = new OracleRun(new([.. scripts], target) { Drones = _drones, Seed = _seed });
            return (run.Run(PlanTexts.Plan(plan.ToJsonString())), run.Target.Log);

            static Script Visit(string name) =>
                new(name, [], [new InStep("open") { Parts = [Get($"/{name}/first")] }, Get($"/{name}/next")]);

            static Get Get(string path) => new(path, Handling.Ignore);
        }
    }
}
