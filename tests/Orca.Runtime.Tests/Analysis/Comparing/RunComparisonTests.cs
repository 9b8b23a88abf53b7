using System.Text.Json;
using Orca.Analysis.Comparing;
using Orca.Analysis.Experiments;
using Orca.Results;

namespace Orca.Tests.Analysis.Comparing;

public sealed class RunComparisonTests
{
    private readonly Random _random = new(1);
    private int _runs;

    [Fact]
    public void Of_HundredComparisonsOnABusyMachine_RaisesFewAlarmsAndMissesFewChanges()
    {
        Assert.InRange(Simulate(50).Count(finding => finding is not (Finding.Same or Finding.CannotTell)), 0, 5);
        Assert.InRange(Simulate(60).Count(finding => finding is Finding.Slower), 95, 100);

        // Other work comes and goes. It adds a little to the median, and up to three times the median to the tail.
        IEnumerable<Finding> Simulate(double time) => Enumerable.Range(0, 100).Select(_ =>
        {
            var isBusy = false;
            var runs = "ABBAABBAAB".ToLookup(side => side, side => Run(side == 'A' ? 50 : time, noise: (isBusy ^= _random.Next(4) == 0) ? 5 : 0.5));
            return ComparisonJudge.Compare(runs['A'], runs['B']).Finding;
        });
    }

    [Fact]
    public void Of_OneEndpointInTenSlowed_NamesOnlyThatOne()
    {
        var comparison = ComparisonJudge.Compare(Five(() => Run(50, endpoints: 10)), Five(() => Run(50, endpoints: 10, seventh: 60)));

        Assert.Equal(["GET /7"], comparison.Rows.Where(row => row.Finding != Finding.Same).Select(row => row.Name));
        Assert.StartsWith("GET /7 is slower: its p50 went from 50", comparison.Sentence);
        Assert.Equal(ExitCode.Failed, comparison.ExitCode);
        Assert.Contains(comparison.Notes, note => note.StartsWith("One build ran before the other", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(60, "60 ms, +20% (+20% to +20%).")]
    [InlineData(175, "175 ms, 3.5 times as long (3.5 to 3.5).")]
    [InlineData(2300, "2.3 s, 46 times as long (46 to 46).")]
    public void Of_SlowerBuild_WordsALargeChangeAsAFactor(double after, string end) =>
        Assert.EndsWith(end, ComparisonJudge.Compare(Five(() => Run(50, noise: 0)), Five(() => Run(after, noise: 0))).Sentence);

    [Theory]
    [InlineData(50, 52, Finding.Same)]
    [InlineData(50, 40, Finding.Faster)]
    [InlineData(0.2, 0.6, Finding.Same)]
    [InlineData(0.2, 2, Finding.Slower)]
    public void Of_CertainDifference_CountsOnlyBeyondBothTolerances(double before, double after, Finding expected) =>
        Assert.Equal(expected, ComparisonJudge.Compare(Five(() => Run(before, noise: 0)), Five(() => Run(after, noise: 0))).Finding);

    [Theory]
    [InlineData(Finding.MoreFailures, 1000)]
    [InlineData(Finding.MoreFailures, 10, 12, 9, 11, 10)]
    [InlineData(Finding.MoreFailures, 0, 0, 0, 0, 1000)]
    [InlineData(Finding.CannotTell, 0, 0, 0, 0, 40)]
    public void Of_BuildThatFailsQuickly_IsNeverFaster(Finding expected, params int[] failures)
    {
        var comparison = ComparisonJudge.Compare(failures.Select(_ => Run(50)), failures.Select(failed => Run(1, failed: failed)));

        Assert.Equal(expected, comparison.Finding);
        Assert.DoesNotContain(comparison.Rows.SelectMany(row => row.Figures), figure => figure.Finding == Finding.Faster);
    }

    [Fact]
    public void Of_BaselineThatFailedQuickly_DoesNotMakeTheRepairSlower() =>
        Assert.Equal(Finding.CannotTell, ComparisonJudge.Compare(Five(() => Run(20, failed: 400)), Five(() => Run(50))).Finding);

    [Theory]
    [InlineData(199, "p50 failed")]
    [InlineData(999, "p50 p95 failed")]
    [InlineData(1000, "p50 p95 p99 failed")]
    public void Of_FewSamples_LeavesOutHighPercentiles(int count, string expected) =>
        Assert.Equal(
            expected.Split(' '),
            ComparisonJudge.Compare([Run(50)], [Run(50, count: count)]).Rows[0].Figures.Select(figure => figure.Name));

    [Theory]
    [InlineData(Finding.CannotTell)]
    [InlineData(Finding.CannotTell, 50, 45, 58, 51)]
    [InlineData(Finding.Slower, 50, 49, 50, 51)]
    public void Judge_OneRunOnEachSide_MustExceedTheSpreadOfEarlierRuns(Finding expected, params int[] earlier)
    {
        var figure = ComparisonJudge.Judge(new([Run(50)], [Run(60)], new()), [.. earlier.Select(time => Run(time))]).Rows[0].Figures[0];

        Assert.Equal((expected, expected == Finding.CannotTell ? 3 : (int?)null), (figure.Finding, figure.MoreRuns));
        Assert.InRange(figure.Change!.Value, figure.Low!.Value, figure.High!.Value);
    }

    [Fact]
    public void Of_RunsThatDoNotFit_AreRefusedWithTheReason()
    {
        var run = Run(50);

        AssertRefused("warmUp is not set in one, and '5s' in the other", Run(50) with { Plan = JsonElement.Parse("""{ "warmUp": "5s" }""") });
        AssertRefused("had 1 drone with 8 CPUs", Run(50) with { Drones = [new() { Id = "a", Rank = 0, Processors = 8 }] });
        AssertRefused("is invalid: Busy.", Run(50) with { Verdict = Verdict.Invalid, Sentence = new("Busy.") });
        AssertRefused("is aborted", Run(50) with { Verdict = Verdict.Aborted });
        AssertRefused("didn't deliver its load: Late.", Run(50) with { Verdict = Verdict.Failed, Reasons = [new() { Verdict = Verdict.Invalid, Text = "Late." }] });
        AssertRefused("was changed by hand", Run(50) with { LoadChanges = [new("1", "shop", "pause", TimeSpan.Zero, "a test")] });
        AssertRefused("measured nothing", Run(50, count: 0));
        AssertRefused("is given twice", run);
        AssertRefused("at least one complete run");
        run = Run(1, failed: 1000);
        AssertRefused("The baseline mostly fails", Run(1, failed: 1000));

        void AssertRefused(string reason, params RunReport[] others)
        {
            var comparison = ComparisonJudge.Compare([run], others);
            Assert.Contains(reason, comparison.Sentence);
            Assert.Equal(ExitCode.Invalid, comparison.ExitCode);
        }
    }

    [Fact]
    public void Compare_TwoRuns_HasFiguresAndCharts()
    {
        var comparison = ComparisonJudge.Compare([Run(50, noise: 0)], [Run(100, noise: 0)]);

        Assert.Equal(1, comparison.Rows[0].Figures[0].Change!.Value, 6);
        Assert.Equal(4 * 2, new ComparisonExperimentResult(comparison).ToHtml().AsSpan().Count("<polyline points"));
    }

    [Fact]
    public void Answer_ManyRowsAndNamesWithMarkup_StaysTextAndFitsAComment()
    {
        var answer = new ComparisonExperimentResult(ComparisonJudge.Compare(Five(() => Marked(50)), Five(() => Marked(60))));

        var summary = ExperimentText.ToMarkdown(answer);

        Assert.StartsWith("❌ **Failed: slower.** GET /", summary);
        Assert.InRange(summary.Length, 1000, 10_000);
        Assert.Contains(@"| &lt;blink>\|x | p50 |", summary);
        Assert.DoesNotContain("<blink>", summary + answer.ToHtml());

        RunReport Marked(double time) => Run(time, endpoints: 200, scenario: "<blink>|x");
    }

    [Theory]
    [InlineData("open", 1000, "shop, open (GET /1), GET /2")]
    [InlineData("GET /1", 1000, "shop, GET /1, GET /2")]
    [InlineData("open", 2000, "shop, open, GET /1, GET /2")]
    public void Answer_StepWithTheRequestsOfOneEndpoint_IsOneRow(string step, int requests, string rows)
    {
        var comparison = ComparisonJudge.Compare(Five(() => WithStep(50)), Five(() => WithStep(60)));

        Assert.Equal(rows, string.Join(", ", new ComparisonExperimentResult(comparison).Table.Rows.Select(row => row.Cells[0]!.Text)));
        Assert.Equal(4, comparison.Rows.Length);

        RunReport WithStep(double time)
        {
            var run = Run(time, endpoints: 2);
            var work = run.Scenarios[0].Measured;
            var (own, other) = (work.Endpoints[0].Http, work.Endpoints[1]);
            work = work with
            {
                Steps = [new() { Name = step, Ok = 1000, Service = own.Total, Http = own with { Requests = requests } }],
                Endpoints = [work.Endpoints[0], other with { Http = other.Http with { BytesReceived = 7 } }],
            };
            return run with { Scenarios = [run.Scenarios[0] with { Measured = work }] };
        }
    }

    [Theory]
    [InlineData(true, """ "target": "http://b/", "seed": 2, "tags": { "a": "b" }, "thresholds": ["p99 < 1s"], """, """ "test": "program" """)]
    [InlineData(true, """ "http": { "version": "1.1", "compression": true, "timeout": "30s", "trust": "machine", "connections": "shared" }, """, """ "maxUsers": 300 """)]
    [InlineData(false, """ "http": { "version": "2" }, """, """ "test": "a" """)]
    [InlineData(false, """ "parameters": { "size": "9" }, """, """ "test": "a" """)]
    [InlineData(false, "", """ "pace": "1s" """)]
    public void Fingerprint_OtherSettings_ChangesOnlyWithTheLoad(bool isSame, string plan, string scenario)
    {
        Assert.Equal(isSame, Of("", """ "connections": "shared", "test": "a" """) == Of(plan, scenario));

        static string Of(string plan, string scenario) => PlanFingerprint.Of(JsonElement.Parse($$"""{ {{plan}} "scenarios": { "a": { "load": [ { "rate": 1 } ], {{scenario}} } } }"""));
    }

    [Theory]
    [InlineData(RequestClock.Kernel, Finding.Slower)]
    [InlineData(RequestClock.Usual, Finding.Same)]
    [InlineData(RequestClock.Mixed, Finding.Same)]
    public void Of_OnlyAnEndpointIsSlower_CountsOnlyWithTheSameClock(RequestClock clock, Finding expected)
    {
        var comparison = ComparisonJudge.Compare(
            Five(() => With(RequestClock.Kernel, Run(50, endpoints: 10), holds: true)),
            Five(() => With(clock, Run(50, endpoints: 10, seventh: 200), holds: false)));

        Assert.Equal(expected, comparison.Finding);
        Assert.Equal(expected == Finding.Same, comparison.Notes.Contains(ComparisonWording.OtherClocks));
        Assert.Contains("GET /7", new ComparisonExperimentResult(comparison).ToHtml());
    }

    [Fact]
    public void Of_SlowerIterationsAndAnotherClock_IsSlower() => Assert.Equal(
        Finding.Slower,
        ComparisonJudge.Compare(Five(() => Run(50)), Five(() => With(RequestClock.Kernel, Run(60), holds: true))).Finding);

    private static RunReport With(RequestClock clock, RunReport run, bool holds) => run with
    {
        Setup = new() { OrcaVersion = "3.0.0", Clock = clock },
        Thresholds =
        [
            .. from text in (string[])["http.p95 < 99ms", "shop/'GET /7' p95 < 99ms"]
               select new ThresholdResult { Text = text, Unit = "ms", Passed = holds },
        ],
    };

    private static IEnumerable<RunReport> Five(Func<RunReport> run) => Enumerable.Range(0, 5).Select(_ => run());

    private RunReport Run(double time, double noise = 0.05, int count = 1000, int failed = 0, int endpoints = 1, double? seventh = null, string scenario = "shop")
    {
        var work = new WorkStatistics
        {
            Finished = count,
            Failed = failed,
            Response = Times(time),
            Endpoints = [.. Enumerable.Range(1, endpoints).Select(i => new EndpointStatistics { Name = $"GET /{i}", Http = new() { Requests = count, Failed = failed, Total = Times(i == 7 ? seventh ?? time : time) } })],
        };
        var intervals = from second in Enumerable.Range(0, 5)
                        let figures = new IntervalFigures { Name = scenario, Response = Times(time) }
                        select new RunInterval { Number = second, From = TimeSpan.FromSeconds(second), To = TimeSpan.FromSeconds(second + 1), Total = figures, Scenarios = [figures] };
        return new()
        {
            RunId = $"r{++_runs}",
            Verdict = Verdict.Passed,
            ExitCode = 0,
            EndTime = DateTimeOffset.UnixEpoch.AddMinutes(_runs),
            Scenarios = [new() { Name = scenario, Test = scenario, Measured = work }],
            Intervals = [.. intervals],
        };

        TimeStatistics Times(double least) => new() { Count = count, P50 = least + (noise * _random.NextDouble()), P95 = least + (noise * _random.Next(1, 10)), P99 = least + (noise * _random.Next(10, 30)) };
    }
}
