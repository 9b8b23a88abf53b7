using Orca.Analysis.Capacity;
using Orca.Analysis.Leaks;
using Orca.Plans;
using Orca.Plans.FileFormat;
using Orca.Results;
using Orca.TestKit;

namespace Orca.Tests.Plans;

/// <summary>How a plan states a workload, the order of its scenarios, and the target's metrics.</summary>
public sealed class WorkloadTests
{
    private const string Mix = """
        {
          "workload": {
            "startAfter": "seed",
            "load": [ { "rate": "3600/h", "for": "30m", "name": "steady" }, { "users": 10, "for": "1m" } ]
          },
          "scenarios": {
            "seed": { "load": [ { "iterations": 500, "users": 10, "for": "5m" } ] },
            "browse": { "weight": 60 },
            "buy": { "weight": 40 }
          },
          "targetMetrics": { "connections": "sum(pg_stat_activity_count)" },
          "thresholds": [ "*/* p95 < 500ms during steady", "target.cpu.mean < 80% during steady", "target.connections.max < 90" ]
        }
        """;

    [Fact]
    public void Read_Weights_BecomeOrdinaryStages()
    {
        var shares = PlanTexts.Plan(Mix).Scenarios.Skip(1)
            .Select(one => (((RateStage)one.Load[0]).To, one.Load[0].Name, ((UsersStage)one.Load[1]).To, one.Follows));

        Assert.Equal([(0.6m, "steady", 6, "seed"), (0.4m, "steady", 4, "seed")], shares);
    }

    [Fact]
    public void Write_Workload_ReadsBackTheSame()
    {
        var written = PlanWriter.Write(PlanTexts.Plan(Mix)).ToJsonString();

        Assert.Equal(written, PlanWriter.Write(PlanTexts.Plan(written)).ToJsonString());
        Assert.Contains("\"3600/h\"", written, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{ "workload": { "load": [ { "users": 1, "for": "1m", "name": "steady" } ] } }""", "gives each some is 2")]
    [InlineData("""{ "scenarios": { "seed": { "startAfter": "buy" } } }""", "would wait for itself")]
    [InlineData("""{ "workload": { "startAfter": "sead" } }""", "'seed'")]
    [InlineData("""{ "scenarios": { "buy": { "weight": 0 } } }""", "isn't a valid weight")]
    [InlineData("""{ "scenarios": { "buy": { "startAfter": "seed" } } }""", "starts with the workload")]
    [InlineData("""{ "thresholds": [ "p95 < 1s during stedy" ] }""", "'steady'")]
    [InlineData("""{ "thresholds": [ "target.conections.max < 1" ] }""", "'connections'")]
    [InlineData("""{ "thresholds": [ "target.memory.max < 500" ] }""", "500MB")]
    [InlineData("""{ "targetMetrics": { "connections": 5 } }""", "isn't a PromQL query")]
    public void Read_Mistake_HasOneProblemThatSaysWhatToDo(string layer, string text) =>
        Assert.Contains(text, $"{PlanTexts.Problem(Mix, layer)}", StringComparison.Ordinal);

    [Fact]
    public void Read_WeightWithoutAWorkload_IsRejected() => Assert.Contains(
        "the plan has none", PlanTexts.Problem("""{ "scenarios": { "a": { "weight": 1 } } }""").What, StringComparison.Ordinal);

    [Fact]
    public void Read_OnlyFixedIterations_TakesTheFirstFollowerForTheTest()
    {
        const string Load = """ "load": [ { "iterations": 5, "users": 1, "for": "1m" } ] """;

        var plan = PlanTexts.Plan($$"""
            { "scenarios": {
              "seed": { {{Load}} }, "test": { {{Load}}, "startAfter": "seed" }, "end": { {{Load}}, "startAfter": "test" } } }
            """);

        Assert.Equal(["test"], plan.Scenarios.Where(one => !one.IsChore).Select(one => one.Name));
    }

    [Fact]
    public void Keep_WithoutTheScenariosBetweenTwo_KeepsTheirOrder()
    {
        var plan = PlanTexts.Plan(
            Mix, """{ "scenarios": { "end": { "startAfter": "workload", "load": [ { "rate": 1, "for": "1s" } ] } } }""");

        Assert.Equal("seed", Workshop.Good(ScenarioChoice.Keep(plan, ["seed", "end"])).Scenarios[1].Follows);
    }

    [Fact]
    public void Search_ScenarioBesideTheWorkload_KeepsItsThresholds()
    {
        var plan = PlanTexts.Plan(Mix, """
            { "scenarios": { "job": { "load": [ { "rate": 1, "for": "1m" } ] } }, "thresholds": [ "job errors < 50%", "seed p95 < 1s" ] }
            """);

        var conditions = Workshop.Good(TrialRules.Create(plan, name: null, until: null)).Conditions;

        Assert.Equal(["job errors < 50%"], conditions.Where(one => one.Scenario != "swarm").Select(one => one.Text));
    }

    [Fact]
    public void LeakTest_Workload_RunsTheSeedOnceAndKeepsTheMix()
    {
        var load = new LeakLoad(PlanTexts.Plan(Mix), iterations: 10, users: null);

        var round = load.CreatePlan(LeakRoundKind.WarmUp).Scenarios.Select(one => (one.Name, ((IterationsStage)one.Load[0]).Iterations));

        Assert.Equal([("browse", 12L), ("buy", 8L)], round);
        Assert.Equal("seed", Assert.Single(load.CreatePreparation()!.Scenarios).Name);
    }

    [Fact]
    public void OfCount_AnyWeights_AddUpAndAreWithinOneOfTheShare() => Seeds.Each(1, Seeds.Count(few: 300, many: 20_000), seed =>
    {
        var random = new Random(seed);
        decimal[] weights = [.. Enumerable.Range(0, random.Next(1, 9)).Select(_ => random.Next(1, 1_000) / Fuzz.OneOf(random, [1m, 8m]))];
        var total = random.NextInt64(Fuzz.OneOf(random, [20, 1_000_000_000_000]));

        var counts = weights.Select((_, i) => new WorkloadShare([.. weights], i).OfCount(total)).ToList();

        Assert.Equal(total, counts.Sum());
        Assert.All(counts.Zip(weights), one => Assert.InRange(one.First - (total * one.Second / weights.Sum()), -1, 1));
    });

    [Fact]
    public void Read_DamagedPlan_NeverThrows() => Seeds.Each(1, Seeds.Count(few: 300, many: 20_000), seed =>
    {
        var random = new Random(seed);
        var at = random.Next(Mix.Length - 8);
        var text = Mix.Remove(at, random.Next(8)).Insert(at, Fuzz.OneOf(random, ["", "*", "/", "0", "-", ".", " ", "seed", "1e30", "'"]));

        var isRead = PlanTexts.Read(text).TryGet(out var plan, out var problems);

        Assert.True(isRead ? plan!.Scenarios.All(scenario => !scenario.Load.IsEmpty) : !problems.IsEmpty);
    });
}
