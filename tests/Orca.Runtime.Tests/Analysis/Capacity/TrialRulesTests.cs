using Orca.Analysis.Capacity;
using Orca.Measurement;
using Orca.Plans;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Results;

namespace Orca.Tests.Analysis.Capacity;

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
    [InlineData("a", "p99 > 200ms", "The condition 'p99 > 200ms' must say what a trial has to meet, not when to stop.")]
    public void Create_ScenarioAndConditions_AreChosenOrRefused(string? scenario, string? until, string expected) =>
        Assert.Equal(expected, TrialRules.Create(Plan, scenario, until).TryGet(out var rules, out var problems) ? string.Join('|', rules.Conditions.Select(condition => condition.Text)) : problems[0].What);

    [Fact]
    public void CreatePlan_OneIterationBesideAQueue_RunsOnceInEachTrial()
    {
        var plan = Workshop.Good(new RunPlanBuilder("shop").Queue("orders", TimeSpan.FromSeconds(2))
            .Scenario("send", Load.Rate(1).For(seconds: 1)).Scenario("import", Load.Iterations(1, users: 1).For(seconds: 2)).Build([]));
        var rules = Workshop.Good(TrialRules.Create(plan, "send", until: null));

        var trial = rules.CreatePlan(plan, new(10, 100, TimeSpan.FromSeconds(5)), Trial);

        Assert.Equal(1, Assert.IsType<IterationsStage>(Assert.Single(trial.Scenarios[1].Load)).Iterations);
        Assert.True(trial.Scenarios[1].End >= trial.Scenarios[0].End);
    }

    [Fact]
    public void Fuzz_Conditions_AreRefusedOrMakeAPlanThatDronesRead() => Fuzz.Run(1000, random =>
    {
        if (TrialRules.Create(Plan, "a", Fuzz.Mutate(random, "p99 < 200ms, errors < 0.1%", "a/'x, y' p50<1s")).TryGet(out var rules, out _))
        {
            Assert.Empty(PlanFile.Read([new("trial", PlanFile.Write(rules.CreatePlan(Plan, new(10, 100, TimeSpan.FromSeconds(5)), Trial)))], new()).Problems);
        }
    });

    [Theory]
    [InlineData(nameof(DataFeedExhaustedException), CapacityLimit.Test, "The limit is the test, not the target.", "ran out of rows")]
    [InlineData(LimitKind.OpenFiles, CapacityLimit.Generator, "The limit is the generator, not the target.", "ran out of open files")]
    public void Judge_LimitOfTheTestOrTheGenerator_EndsTheSearch(string kind, CapacityLimit limit, string start, string name)
    {
        var trials = new SearchTrials(Plan, Workshop.Good(TrialRules.Create(Plan, "a", null)), new(10, 100, TimeSpan.FromSeconds(5)));
        var failed = Report(500) with { Verdict = Verdict.Failed, Reasons = [new() { Verdict = Verdict.Failed, Text = "Slow." }] };
        var scenario = failed.Scenarios[0] with { Measured = failed.Scenarios[0].Measured with { Errors = [new(kind, 1, null)] } };

        trials.Add(trials.Search.Next!, Report(0));
        trials.Add(trials.Search.Next!, failed with { Scenarios = [scenario] });

        var found = trials.Conclude();
        Assert.Null(trials.Search.Next);
        Assert.Equal((limit, ExitCode.Invalid, null), (found.Limit, found.ExitCode, found.FailedRate));
        Assert.StartsWith(start, found.Sentence);
        Assert.Contains(name, found.Sentence);
    }

    [Theory]
    [InlineData("input-ignored")]
    public void Conclude_PassedTrialThatMayMeanNothing_RepeatsItsWarning(string code)
    {
        var trials = new SearchTrials(Plan, Workshop.Good(TrialRules.Create(Plan, "a", null)), new(10, 20, TimeSpan.FromSeconds(5)));
        while (trials.Search.Next is { } trial)
        {
            trials.Add(trial, Report(0) with { Remarks = [new() { Verdict = Verdict.Passed, Code = code, Text = "All had errors." }] });
        }

        Assert.EndsWith("All had errors.", trials.Conclude().Sentence);
    }

    [Theory]
    [InlineData(0, "the lowest rate of this search: Slow. Saturated. To begin at a lower rate, use --from.")]
    [InlineData(10, ": Slow. Saturated.")]
    public void Conclude_FailureOnASaturatedMachine_SaysSo(int limit, string end)
    {
        var trials = new SearchTrials(Plan, Workshop.Good(TrialRules.Create(Plan, "a", null)), new(10, 100, TimeSpan.FromSeconds(5)));
        var failed = Report(0) with
        {
            Reasons = [new() { Verdict = Verdict.Failed, Text = "Slow." }],
            Remarks = [new() { Verdict = Verdict.Passed, Code = "machine-full", Text = "Saturated." }],
        };

        while (trials.Search.Next is { } trial)
        {
            trials.Add(trial, trial.Rate > limit ? failed : Report(0));
        }

        Assert.EndsWith(end, trials.Conclude().Sentence);
    }

    [Fact]
    public void Judge_TargetDownSinceTheWarmUp_ShowsItsFailures()
    {
        ScenarioReport scenario = new() { Name = "a", Test = "a", Measured = new(), WarmUp = new() { Finished = 10, Failed = 10 } };

        Assert.Equal(1, Workshop.Good(TrialRules.Create(Plan, "a", null)).Judge(Trial, Report(0) with { Scenarios = [scenario] }).Failed);
    }

    [Theory]
    [InlineData(0, "failed   p99 2 s      It was slow.")]
    [InlineData(0.5, "failed   p99 2 s         50% failed")]
    public void Describe_FailedTrial_ShowsItsFailuresOrElseWhyItFailed(double failed, string expected)
    {
        var trial = Trial with { Verdict = Verdict.Failed, P99 = 2000, Failed = failed, Reason = "It was slow." };

        Assert.Equal(expected, CapacityExperimentResult.Describe(trial, Workshop.Good(TrialRules.Create(Plan, "a", null))));
    }

    [Theory]
    [InlineData(null, true, "active.p99 < 1s", 0)]
    [InlineData(null, false, "p99 < 1s", 1)]
    [InlineData("p99 < 1s", true, "p99 < 1s", 1)]
    public void Add_SlowTrial_IsRepeatedWithoutThinkTimeOnlyUnderTheDefault(string? until, bool thinks, string condition, int counted)
    {
        var trials = new SearchTrials(Plan, Workshop.Good(TrialRules.Create(Plan, "a", until)), new(10, 100, TimeSpan.FromSeconds(5)));
        ScenarioReport scenario = new() { Name = "a", Test = "a", Measured = new() { Finished = 10, Active = thinks ? new() : null } };

        trials.Add(Trial, Report(0) with { Scenarios = [scenario], Reasons = [new() { Verdict = Verdict.Failed, Text = "Slow." }] });

        Assert.Equal((condition, counted), (trials.CreatePlan(Trial).Thresholds[^1].Text, trials.Search.Trials.Count));
    }

    [Theory]
    [InlineData("a", 2_400, "10/s (about 24 users at once) passed")]
    [InlineData("a", 3_100, "10/s passed")]
    [InlineData("b", 2_400, "10/s passed")]
    public void Conclude_UsersThatThink_CountsThemIfTheTrialWasLongEnough(string name, double iteration, string expected)
    {
        var rules = Workshop.Good(TrialRules.Create(Plan, name, "p99 < 9s"));
        var trials = new SearchTrials(Plan, rules, new(10, 100, TimeSpan.FromSeconds(5)));
        ScenarioReport scenario = new()
        {
            Name = name,
            Test = name,
            Measured = new() { Finished = 50, Active = new(), Response = new() { Mean = iteration } },
        };

        trials.Add(trials.Search.Next!, Report(0) with { Scenarios = [scenario] });

        Assert.Contains(expected, trials.Conclude().Sentence, StringComparison.Ordinal);
    }

    private static RunReport Report(int rejected) => new()
    {
        RunId = "r",
        Verdict = Verdict.Passed,
        ExitCode = 0,
        Scenarios = [new() { Name = "a", Test = "a", Measured = new() { Finished = 1000, Steps = [new() { Name = "get", Http = new() { Requests = 1000, Failed = rejected } }] } }],
    };
}
