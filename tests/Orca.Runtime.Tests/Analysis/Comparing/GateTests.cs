using Orca.Analysis.Comparing;
using Orca.Measurement;
using Orca.Results;
using Orca.TestKit;
using Orca.Tests.Results;

namespace Orca.Tests.Analysis.Comparing;

/// <summary>What a comparison must never miss, and how seldom it may raise a false alarm.</summary>
public sealed class GateTests(ITestOutputHelper output)
{
    private readonly Random _random = new(1);
    private int _runs;

    [Fact]
    public void Of_NewBuildDownInOneShortRun_Fails()
    {
        var comparison = ComparisonJudge.Compare(
            Runs(30, _ => Run()),
            Runs(30, run => run < 29 ? Run() : Run(count: 11, errors: ("refused", 11))));

        Assert.Equal((ExitCode.Failed, "The new build mostly failed in 1 of 30 runs."), (comparison.ExitCode, comparison.Sentence));
        Assert.Equal(1.0 / 30, comparison.Rows[0].Figures[^1].Candidate, 9);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(11)]
    public void Of_BaselineDownInOneShortRun_IsRefused(int failedOfNew)
    {
        var comparison = ComparisonJudge.Compare(
            Runs(5, run => run < 4 ? Run() : Run(count: 11, errors: ("refused", 11))),
            Runs(5, _ => Run(count: 11, errors: ("refused", failedOfNew))));

        Assert.Equal(ExitCode.Invalid, comparison.ExitCode);
        Assert.Contains("The baseline mostly fails in run r5", comparison.Sentence);
    }

    [Theory]
    [InlineData(nameof(DataFeedExhaustedException), "ran out of rows")]
    [InlineData(LimitKind.Ports, "ran out of local ports")]
    public void Of_LimitOfTheTestOrTheGenerator_IsNotBlamedOnTheNewBuild(string kind, string name)
    {
        var comparison = ComparisonJudge.Compare([Run()], [Run(errors: (kind, 400))]);

        Assert.Equal(ExitCode.Invalid, comparison.ExitCode);
        Assert.Contains(name, comparison.Sentence);
    }

    [Theory]
    [InlineData(5, 0.11, ExitCode.Failed)]
    [InlineData(500, 0, ExitCode.Passed)]
    public void Of_InterruptedIterationsInOneRun_HaveFailedOnlyIfTheyWereStuck(int interrupted, double stuck, int expected)
    {
        var cut = With(Run(), work => work with { Interrupted = interrupted, Stuck = stuck });

        Assert.Equal(expected, ComparisonJudge.Compare(Runs(5, _ => Run()), Runs(4, _ => Run()).Append(cut)).ExitCode);
    }

    [Fact]
    public void Of_NewBuildWhoseUsersCannotStart_Fails()
    {
        var down = With(Run(), _ => new() { Steps = [new() { Name = StepMeasurement.StartUser, Failed = 20 }] });

        Assert.Equal(ExitCode.Failed, ComparisonJudge.Compare([Run()], [down]).ExitCode);
    }

    [Fact]
    public void Of_NewBuildDownSinceTheWarmUp_Fails()
    {
        var down = Run(count: 10, errors: ("refused", 10));
        down = down with { Scenarios = [down.Scenarios[0] with { WarmUp = down.Scenarios[0].Measured, Measured = new() }] };

        Assert.Equal(ExitCode.Failed, ComparisonJudge.Compare([Run()], [down]).ExitCode);
    }

    [Fact]
    public void Of_CheckThatFailsOnBothSides_DoesNotHideNewErrors()
    {
        var comparison = ComparisonJudge.Compare(
            Runs(5, _ => Check(Run(), 160, 0)), Runs(5, _ => Check(Run(errors: ("500", 40)), 160, 0)));

        Assert.Equal(Finding.MoreFailures, comparison.Rows[0].Finding);
        Assert.Equal("GET /a fails more often: its failures went from 0% to 10%.", comparison.Sentence);
    }

    [Fact]
    public void Of_OneCheckRepairedAndAnotherBroken_NamesTheBrokenOne() => Assert.Equal(
        "shop fails more often: its failures (check 'second') went from 0% to 10%.",
        ComparisonJudge.Compare([Check(Run(), 160, 0)], [Check(Run(), 0, 40)]).Sentence);

    [Fact]
    public void Of_OtherErrorsInTheBaseline_DoNotHideNewOnes() => Assert.Equal(
        "GET /a fails more often: its failures (500) went from 0% to 10%.",
        ComparisonJudge.Compare(Runs(5, _ => Run(errors: ("404", 80))), Runs(5, _ => Run(errors: ("500", 40)))).Sentence);

    [Theory]
    [InlineData("503", 64, Finding.MoreFailures)]
    [InlineData("500", 64, Finding.MoreFailures)]
    [InlineData("500", 12, Finding.CannotTell)]
    public void Of_OneBadRunOfTheBaseline_DoesNotHideErrorsInAllNewRuns(string kind, int failed, Finding expected) => Assert.Equal(
        expected,
        ComparisonJudge.Compare(Runs(5, run => Run(errors: (kind, run == 2 ? 190 : 0))), Runs(5, _ => Run(errors: ("500", failed))))
            .Finding);

    [Fact]
    public void Of_OneBadRunOfTheBaseline_DoesNotExcuseASlowerBuild() => Assert.Equal(
        Finding.Slower,
        ComparisonJudge.Compare(Runs(5, run => Run(errors: ("503", run == 2 ? 190 : 0))), Runs(5, _ => Run(time: 40))).Finding);

    [Fact]
    public void Of_EndpointThatOneRunLacks_StillCountsItsFailures()
    {
        var comparison = ComparisonJudge.Compare(Runs(5, run => Rare(Run(), run == 0 ? null : 0)), Runs(5, _ => Rare(Run(), 10)));

        Assert.Equal("GET /rare fails more often: its failures went from 0% to 100%.", comparison.Sentence);

        static RunReport Rare(RunReport run, int? failed) => failed is null ? run : With(run, work => work with
        {
            Endpoints = work.Endpoints.Add(new() { Name = "GET /rare", Http = new() { Requests = 10, Failed = failed.Value } }),
        });
    }

    [Fact]
    public void Of_ThresholdBrokenWithDifferentValues_SaysWhichRunsTheyAreOf()
    {
        var comparison = ComparisonJudge.Compare(Runs(4, _ => Judged(9)), Runs(4, run => Judged(30 + (5 * run))));

        Assert.EndsWith("In those runs, it was 30 ms to 45 ms.", comparison.Sentence, StringComparison.Ordinal);
        Assert.Contains(
            "The new build had failures or broke a threshold in 4 of 4 runs. In the first of them: It was 30.", comparison.Notes);

        RunReport Judged(double value) => Run(draw: () => 20) with
        {
            Verdict = value < 10 ? Verdict.Passed : Verdict.Failed,
            Sentence = new($"It was {value}."),
            Thresholds = [new() { Text = "p95 < 10ms", Passed = value < 10, Unit = "ms", Value = value, Limit = 10 }],
        };
    }

    [Theory]
    [InlineData(4, 4, 0, "ms", Finding.Slower)]
    [InlineData(4, 4, 0, "%", Finding.MoreFailures)]
    [InlineData(3, 3, 0, "ms", Finding.CannotTell)]
    [InlineData(5, 4, 0, "ms", Finding.Same)]
    [InlineData(5, 5, 1, "ms", Finding.Same)]
    public void Of_BrokenThreshold_CountsIfAllRunsAgree(int runs, int brokenInNew, int brokenInBaseline, string unit, Finding expected)
    {
        var comparison = ComparisonJudge.Compare(
            Runs(runs, run => Judged(run >= brokenInBaseline)),
            Runs(runs, run => Judged(run >= brokenInNew)));

        Assert.Equal(expected, comparison.Finding);
        var isNamed = comparison.Sentence == "The new build broke 'x < 1' in all 4 runs, and the baseline in none. It was 2.";
        Assert.Equal(expected >= Finding.Slower, isNamed);

        RunReport Judged(bool holds) =>
            Run(draw: () => 20) with { Thresholds = [new() { Text = "x < 1", Passed = holds, Unit = unit, Reason = "It was 2." }] };
    }

    [Theory]
    [InlineData(262, 4440, 20, Finding.Slower)]
    [InlineData(50, 150, 20, Finding.Slower)]
    [InlineData(100, 299, 20, Finding.CannotTell)]
    [InlineData(10, 109, 20, Finding.CannotTell)]
    [InlineData(262, 4440, 9, Finding.CannotTell)]
    public void Of_OneRunOnEachSide_IsSlowerFromThreeTimesAnd100Milliseconds(int before, int after, int count, Finding expected) =>
        Assert.Equal(
            expected,
            ComparisonJudge.Compare([Run(count: count, draw: () => before)], [Run(count: count, draw: () => after)]).Finding);

    [Theory]
    [InlineData(true, "active.p50", Finding.Slower)]
    [InlineData(false, "p50", Finding.Same)]
    public void Of_ScenarioThatThinks_ComparesActiveTimesIfBothSidesHaveThem(bool baselineHasThem, string name, Finding expected)
    {
        var comparison = ComparisonJudge.Compare(Runs(5, _ => Thinking(20, baselineHasThem)), Runs(5, _ => Thinking(40, true)));

        Assert.Equal((name, expected), (comparison.Rows[0].Figures[0].Name, comparison.Finding));
        Assert.Equal(baselineHasThem, comparison.Notes.Contains("The times of shop are active times: they leave out think time."));
        Assert.Contains($"{name} of all scenarios", new ComparisonExperimentResult(comparison).ToHtml());

        RunReport Thinking(double time, bool hasActive) =>
            With(Run(2000 + time), work => work with { Active = hasActive ? Run(time).Scenarios[0].Measured.Response : null });
    }

    [Fact]
    public void Of_EqualBuildsThatHitACacheHalfOfTheTime_AreNotSlower() => Assert.DoesNotContain(
        Finding.Slower, Enumerable.Range(0, 50).Select(_ => ComparisonJudge.Compare([Cached()], [Cached()]).Finding));

    [Theory]
    [InlineData(200)]
    [InlineData(800)]
    public void Of_OneRequestInFiftySlow_FindsTheTailOverAllRuns(int count)
    {
        var found = Enumerable.Range(0, 50)
            .Select(_ => ComparisonJudge.Compare(
                Runs(5, _ => Run(count: count)), Runs(5, _ => Run(count: count, draw: () => Draw(20, 0.02)))))
            .Where(comparison => comparison.Finding == Finding.Slower).ToList();

        output.WriteLine($"{found.Count} of 50 were found.");
        Assert.InRange(found.Count, count < 800 ? 40 : 49, 50);
        Assert.All(found, comparison => Assert.StartsWith("GET /a is slower: its p99 went from 2", comparison.Sentence));
    }

    [Theory]
    [InlineData(5, 200, null)]
    [InlineData(5, 199, "p99 of shop and GET /a")]
    [InlineData(5, 39, "p95 and p99 of shop and GET /a")]
    [InlineData(2, 800, "p99 of shop and GET /a")]
    public void Of_TooFewSamples_NamesWhatWasLeftOut(int runs, int count, string? expected) => Assert.Equal(
        expected is null ? [] : [$"Not compared, because the runs have too few samples: {expected}."],
        ComparisonJudge.Compare(Runs(runs, _ => Run(count: count)), Runs(runs, _ => Run(count: count)))
            .Notes.Where(note => note.Contains("samples")));

    // Each rule gets its chance: the machine is busy now and then, tails are rare, requests fail in three ways,
    // some runs have an outage, and three thresholds hold every other time.
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(5)]
    [Trait("Duration", "Slow")]
    public void Of_EqualBuilds_RaisesAtMostFiveAlarmsInHundred(int runs)
    {
        var comparisons = Seeds.Count(200, 4000);

        var alarms = Enumerable.Range(0, comparisons)
            .Select(_ => ComparisonJudge.Compare(Runs(runs, _ => Noisy()), Runs(runs, _ => Noisy())))
            .Count(comparison => comparison.Finding is not (Finding.Same or Finding.CannotTell));

        output.WriteLine($"{alarms} alarms in {comparisons} comparisons.");
        Assert.InRange(alarms, 0, comparisons / 20);
    }

    private static IEnumerable<RunReport> Runs(int count, Func<int, RunReport> run) => Enumerable.Range(0, count).Select(run);

    private static RunReport With(RunReport run, Func<WorkStatistics, WorkStatistics> change) =>
        run with { Scenarios = [run.Scenarios[0] with { Measured = change(run.Scenarios[0].Measured) }] };

    private static RunReport Check(RunReport run, int first, int second) =>
        With(run, work => work with { Checks = [new("first", 400 - first, first), new("second", 400 - second, second)] });

    private RunReport Cached() => Run(draw: () => Draw(_random.Next(2) == 0 ? 2 : 200));

    private RunReport Noisy()
    {
        var (time, outage) = (_random.Next(4) == 0 ? 30 : 20, _random.Next(50) == 0 ? 60 : 0);
        var run = Run(count: 400, draw: () => Draw(time, 0.01), errors: [("500", Count(0.01)), ("429", Count(0.03)), ("503", outage)]);
        return Check(run, Count(0.2), Count(0.005)) with
        {
            Thresholds = [.. "abc".Select(name => new ThresholdResult { Text = $"{name} < 1", Passed = _random.Next(2) == 0 })],
        };

        int Count(double chance) => Enumerable.Range(0, 400).Count(_ => _random.NextDouble() < chance);
    }

    private double Draw(double time, double slow = 0) => (_random.NextDouble() < slow ? 800 : time) * (1 + (0.1 * _random.NextDouble()));

    private RunReport Run(double time = 20, int count = 400, Func<double>? draw = null, params (string Kind, int Count)[] errors)
    {
        double[] all = [.. Enumerable.Range(0, count).Select(_ => draw?.Invoke() ?? Draw(time)).Order()];
        var times = new TimeStatistics
        {
            Count = count,
            Min = all[0],
            P50 = At(50),
            P75 = At(75),
            P90 = At(90),
            P95 = At(95),
            P99 = At(99),
            P999 = At(99.9m),
            Max = all[^1],
        };
        var failures = errors.Select(error => new ErrorStatistics(error.Kind, error.Count, null));
        var http = new HttpStatistics { Requests = count, Total = times, Errors = [.. failures] };
        http = http with { Failed = http.Failures.Sum(error => error.Count) };
        var work = new WorkStatistics
        {
            Finished = count,
            Response = times,
            Steps = [new() { Name = "(http)", Http = http }],
            Endpoints = [new() { Name = "GET /a", Http = http }],
        };
        var scenario = new ScenarioReport { Name = "shop", Test = "shop", Measured = work };
        return new() { RunId = $"r{++_runs}", Verdict = Verdict.Passed, ExitCode = 0, Scenarios = [scenario] };

        double At(decimal percentile) => all[(int)Math.Ceiling(percentile * count / 100) - 1];
    }
}
