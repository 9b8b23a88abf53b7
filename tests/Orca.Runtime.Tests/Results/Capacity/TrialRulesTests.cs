using Orca.Plans;
using Orca.Results;
using Orca.Results.Capacity;
using Orca.TestKit;

namespace Orca.Tests.Results;

public sealed class TrialRulesTests
{
    private static readonly CapacityTrial Trial = new(TrialKind.Search, 100);

    private static readonly RunPlan Plan = Workshop.Good(new RunPlanBuilder("shop").Scenario("a", Load.Users(1).For(seconds: 1)).Scenario("b", Load.Rate(1).For(seconds: 1))
        .Threshold("a errors < 2%").Threshold("a rate > 500/s").Threshold("b p95 < 1s").Build([]));

    [Theory]
    [InlineData("a", null, "a errors < 2%|p99 < 1s")]
    [InlineData("b", null, "b p95 < 1s")]
    [InlineData("a", "p99\t< 1s,\nerrors <\n1%", "p99 < 1s|errors < 1%")]
    [InlineData("a", "a/'x, y' p99<1s,errors < 0,1%", "a/'x, y' p99<1s|errors < 0,1%")]
    [InlineData(null, null, "A search needs one scenario, but the plan has 2: a, b.")]
    [InlineData("c", null, "The plan has no scenario 'c'.")]
    [InlineData("a", "b p99 < 1s", "The condition 'b p99 < 1s' isn't about the scenario 'a'.")]
    [InlineData("a", "count > 9", "The condition 'count > 9' depends on the rate, which the search changes.")]
    [InlineData("a", "p99 > 200ms", "The condition 'p99 > 200ms' must say what has to hold, not when to stop.")]
    public void Create_ScenarioAndConditions_AreChosenOrRefused(string? scenario, string? until, string expected) =>
        Assert.Equal(expected, TrialRules.Create(Plan, scenario, until).TryGet(out var rules, out var problems) ? string.Join('|', rules.Conditions.Select(condition => condition.Text)) : problems[0].What);

    [Fact]
    public void Fuzz_Conditions_AreRefusedOrMakeAPlanThatDronesRead() => Fuzz.Run(1000, random =>
    {
        if (TrialRules.Create(Plan, "a", Fuzz.Mutate(random, "p99 < 200ms, errors < 0.1%", "a/'x, y' p50<1s")).TryGet(out var rules, out _))
        {
            Assert.Empty(PlanFile.Read([new("trial", PlanFile.Write(rules.CreatePlan(Plan, new(10, 100, TimeSpan.FromSeconds(5)), Trial)))], new()).Problems);
        }
    });

    [Theory]
    [InlineData("p99 < 1s", 5, Verdict.Passed)]
    [InlineData("p99 < 1s", 20, Verdict.Failed)]
    [InlineData("errors < 0.1%", 5, Verdict.Failed)]
    [InlineData("http.errors < 5%", 20, Verdict.Passed)]
    public void Judge_RejectedRequestsInPassedIterations_CountAsErrors(string until, int rejected, Verdict expected) =>
        Assert.Equal(expected, Workshop.Good(TrialRules.Create(Plan, "a", until)).Judge(Trial, Report(rejected)).Verdict);

    [Theory]
    [InlineData(3, Verdict.Failed)]
    [InlineData(150, Verdict.Invalid)]
    public void Judge_UndecidedJustAboveTheLimit_BlamesOnlyAGeneratorThatIsLate(double lateness, Verdict expected)
    {
        const string Until = "p99 < 200ms";
        var report = Report(0) with
        {
            Totals = new() { Lateness = new() { P99 = lateness } },
            Thresholds = [new() { Text = Until, Passed = false, Undecided = true, Value = 202, Limit = 200, Margin = -0.01, Unit = "ms" }],
            Reasons = [new() { Verdict = Verdict.Invalid, Text = "Undecided.", Threshold = Until }],
        };

        Assert.Equal(expected, Workshop.Good(TrialRules.Create(Plan, "a", Until)).Judge(Trial, report).Verdict);
    }

    private static RunReport Report(int rejected) => new()
    {
        RunId = "r",
        Verdict = Verdict.Passed,
        ExitCode = 0,
        Scenarios = [new() { Name = "a", Test = "a", Measured = new() { Finished = 1000, Steps = [new() { Name = "get", Http = new() { Requests = 1000, Failed = rejected } }] } }],
    };
}
